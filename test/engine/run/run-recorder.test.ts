import { describe, expect, test } from 'vitest';
import { DiskError, Refused, TimedOut } from '../../../protocols/host.ts';
import { Recorder } from '../../../sim/engine/run/observing/recorder.ts';
import { runOf } from './fixture.ts';

const host = { id: 'c1' } as never;
const put = { f: 'put', key: 'a', value: 1 };

describe('an operation is recorded as', () => {
  test.each([
    ['fail if it was refused', new Refused(), 'fail'],
    ['fail if another copy of the host module refused it', refusedElsewhere(), 'fail'],
    ['info after a timeout', new TimedOut(), 'info'],
    ['info after a disk error', new DiskError('io', 'broken'), 'info'],
    ['info after any other error', 'nonsense', 'info'],
  ])('%s', async (_, error, type) => {
    const recorder = new Recorder(() => 5);
    const session = recorder.session(host);
    expect(await session.operate(put, () => Promise.reject(error))).toBeUndefined();
    expect(recorder.history()).toMatchObject([{ type, f: 'put', key: 'a', client: 'c1' }]);
    expect(recorder.ok).toBe(0);
  });

  test('ok with the reply', async () => {
    const recorder = new Recorder(() => 5);
    const reply = await recorder.session(host).operate({ f: 'get', key: 'a' }, async () => ({ value: 7 }));
    expect(reply).toEqual({ value: 7 });
    expect(recorder.history()).toMatchObject([{ type: 'ok', f: 'get', output: 7 }]);
    expect(recorder.ok).toBe(1);
  });
});

test('a client continues with a new process id after an unknown outcome', async () => {
  const recorder = new Recorder(() => 0);
  const session = recorder.session(host);
  await session.operate(put, () => Promise.reject(new Refused()));
  await session.operate(put, () => Promise.reject(new TimedOut()));
  await session.operate(put, async () => ({}));
  const processes = recorder.history().map(({ process, type }) => `${process} ${type}`);
  expect(processes).toEqual(['0 fail', '0 info', '1 ok']);
});

test('calls that overlap belong to separate processes and sessions, and a kill ends all of them', async () => {
  const recorder = new Recorder(() => 0);
  const session = recorder.session(host);
  await Promise.all([session.operate(put, async () => ({})), session.operate(put, async () => ({}))]);
  for (let call = 0; call < 2; call += 1) void session.operate(put, () => new Promise(() => {}));
  recorder.killed('c1');
  const operations = recorder
    .history()
    .map(({ session, process, type, returnUs }) => `${session} ${process} ${type} ${returnUs}`);
  expect(operations.sort()).toEqual(['0 0 info 0', '0 0 ok 0', '1 1 info 0', '1 1 ok 0']);
  expect([recorder.callsInFlight, recorder.isWaiting('c1')]).toEqual([2, false]);
});

test('a client that restarts has a new session and a new process id', async () => {
  const recorder = new Recorder(() => 0);
  const before = recorder.session(host);
  await before.operate(put, () => Promise.reject(new TimedOut()));
  await before.operate(put, async () => ({}));
  const after = recorder.session(host);
  await after.operate(put, async () => ({}));
  expect(recorder.history().map(({ session, process }) => [session, process])).toEqual([
    [0, 0],
    [0, 1],
    [1, 2],
  ]);
});

test('an operation without an answer stays open', async () => {
  const recorder = new Recorder(() => 0);
  void recorder.session(host).operate(put, () => new Promise(() => {}));
  await recorder.session(host).operate({ f: 'get', key: 'a' }, async () => ({ value: 1 }));
  expect(recorder.history()).toMatchObject([
    { type: 'info', f: 'put', return: null },
    { type: 'ok', f: 'get' },
  ]);
});

test('a kill ends the open operation of this client only', async () => {
  const recorder = new Recorder(() => 0);
  recorder.killed('c1');
  void recorder.session(host).operate(put, () => new Promise(() => {}));
  recorder.killed('c2');
  expect(recorder.history()).toMatchObject([{ type: 'info', return: null }]);
  recorder.killed('c1');
  recorder.killed('c1');
  expect(recorder.history()).toMatchObject([{ type: 'info', return: 1 }]);
});

test('an operation that kills its own client never settles, and its outcome is unknown', async () => {
  const recorder = new Recorder(() => 0);
  let isSettled = false;
  const operation = recorder.session(host).operate({ f: 'put', key: 'a' }, async () => {
    recorder.killed('c1');
    return {};
  });
  void operation.then(() => {
    isSettled = true;
  });
  await new Promise(setImmediate);
  expect(isSettled).toBe(false);
  expect(recorder.history()).toMatchObject([{ type: 'info', f: 'put' }]);
  expect(recorder.ok).toBe(0);
});

test('the operation of a killed client has an unknown outcome, even if the server answers later', async () => {
  // The server is paused when the client sends the put, and resumes after the client was killed.
  const { record, operations } = await runOf({
    client: async (store, session, { id, clock }) => {
      await clock.sleep(400);
      if (id !== 'c1') return;
      await session.operate({ f: 'put', key: 'a', value: 1 }, () => store.put('a', 1).then(() => ({})));
      await session.operate({ f: 'get', key: 'a' }, async () => ({ value: await store.get('a') }));
    },
    lines: [
      'faults:',
      '  - { at: 300ms, for: 300ms, pause: { targets: [n1] } }',
      '  - { at: 425ms, kill: { targets: [c1] }, restartAfter: 300ms }',
    ],
    options: { record: 'full' },
  });
  const { history } = record!;
  expect(history.map(({ f, type }) => `${f} ${type}`)).toEqual(['put info', 'put ok', 'get ok']);
  expect(history[0]!.returnUs).toBe(425_000);
  expect(history[0]!.process).not.toBe(history[1]!.process);
  expect(operations).toMatchObject({ invoked: 3, ok: 2, info: 1, fail: 0 });
});

/** An error of another copy of `protocols/host.ts`, which only its brand identifies. */
function refusedElsewhere(): Error {
  return Object.defineProperty(new Error('refused'), Symbol.for('skerry.Refused'), { value: true });
}

test('an admitted task that has slept waits for an operation that began in the meantime', async () => {
  const sleep = () => new Promise<void>((resolve) => setImmediate(resolve));
  const recorder = new Recorder(() => 5);
  const { operate } = recorder.session({ id: 'c1', clock: { sleep } } as never);
  recorder.close();
  const task = recorder.admitting('c1', () => sleep().then(() => operate({ f: 'probe' }, async () => ({}))));
  void operate({ f: 'straggler' }, () => sleep().then(() => ({})));
  await task;
  expect(recorder.history()).toMatchObject([
    { f: 'straggler', call: 0, return: 1 },
    { f: 'probe', call: 2, type: 'ok' },
  ]);
});
