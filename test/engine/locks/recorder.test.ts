/** What is recorded as a hindrance, for a worker and a database. Times are in milliseconds. */
import { expect, test } from 'vitest';
import { faultBehind } from '../../../sim/engine/locks/fault-effects.ts';
import { LockRecorder } from '../../../sim/engine/locks/recorder.ts';
import type { Subscriber } from '../../../sim/engine/world/observers.ts';
import { Accesses } from '../../../sim/engine/world/programs/accesses.ts';

/** @param started the faults */
function recording(database: object = { service: 'postgres' }, started: object[] = []) {
  const [worker, db] = [
    { id: 'w1', up: true, stalled: false },
    { id: 'db', up: true, stalled: false, database: {} },
  ] as const;
  let subscriber!: Required<Subscriber<object>>;
  const subscribe = (given: typeof subscriber) => (subscriber = given);
  const world = {
    nowUs: 0,
    machines: [worker, db],
    observers: { subscribe },
    programs: { accesses: new Accesses() },
    machine: () => db,
  };
  const network = { latency: { dist: 'constant', valueUs: 1000 } };
  const scenario = {
    machines: { db: { kind: 'service', settings: {}, ...database } },
    workload: { options: {} },
    network,
  };
  const recorder = new LockRecorder(
    ...([scenario, world, { started }] as unknown as ConstructorParameters<typeof LockRecorder>),
  );
  const at = (ms: number) => {
    world.nowUs = 1000 * ms;
    return subscriber;
  };
  const pass = (ms: number, from: number) => {
    for (const stage of ['sent', 'received'] as const) at(ms).transit(stage, from, from, 1 - from, 1 - from);
  };
  return {
    request: (ms: number) => pass(ms, 0),
    reply: (ms: number) => pass(ms, 1),
    slowReply: (ms: number, stage: 'sent' | 'received') => at(ms).transit(stage, 1, 1, 0, 0),
    reset: (ms: number) => at(ms).transit('broken', 0, 0, 1, 1),
    change: (ms: number, id: string, state: object) =>
      at(ms).turn(Object.assign(id === 'db' ? db : worker, state)),
    recorder,
    ofWorker: () => recorder.hindrances().filter(({ machine }) => machine === 'w1'),
  };
}

test('a database that answers late has kept its client waiting', () => {
  const { request, reply, ofWorker } = recording();
  request(0);
  reply(5);
  request(100);
  reply(400);
  expect(ofWorker()).toEqual([{ kind: 'wait', machine: 'w1', peer: 'db', fromUs: 100_000, toUs: 400_000 }]);
});

test('a stall has the time of the last message that arrived during it', () => {
  const { reply, change, ofWorker } = recording();
  change(100, 'w1', { stalled: true });
  reply(700);
  change(900, 'w1', { stalled: false });
  expect(ofWorker()).toMatchObject([
    { kind: 'stall', fromUs: 100_000, toUs: 900_000, lastArrivalUs: 700_000 },
  ]);
});

test('the outage of a database lasts until its client sends it something again', () => {
  const { request, reply, reset, change, ofWorker } = recording();
  request(0);
  reply(1);
  change(100, 'db', { up: false });
  change(200, 'db', { up: true });
  expect(ofWorker()).toMatchObject([
    { kind: 'crash', toUs: 200_000 },
    { kind: 'outage', toUs: Infinity },
  ]);
  request(500);
  reset(501);
  expect(ofWorker()).toMatchObject([
    { kind: 'crash' },
    { kind: 'outage', fromUs: 100_000, toUs: 500_000 },
    { kind: 'reset' },
  ]);
});

test.each([
  [{}, 'keep', true],
  [{ appendonly: 'yes' }, 'keep', false],
  [{ appendonly: 'yes' }, 'lose-all', true],
  [{ appendonly: 'yes', appendfsync: 'always' }, 'lose-all', false],
  [{ appendonly: 'yes', appendfsync: 'always' }, 'wipe', true],
])('Redis with %o and the storage %s may forget its locks: %s', (settings, lastCrash, expected) => {
  const { request, change, ofWorker } = recording({ service: 'redis', settings });
  request(0);
  change(100, 'db', { up: false, lastCrash });
  change(200, 'db', { up: true });
  expect(ofWorker().some(({ kind }) => kind === 'crash')).toBe(expected);
});

test('a broken connection does not end a lock in Redis', () => {
  const { request, reset, ofWorker } = recording({ service: 'redis' });
  request(0);
  reset(1);
  expect(ofWorker()).toMatchObject([{ kind: 'outage' }]);
});

test.each([
  [{ offsetUs: -5000 }, { jumpUs: -5000 }],
  [{ freeze: true }, { driftPpm: -1_000_000 }],
  [{ driftPpm: -200 }, { driftPpm: -200, isPermanent: true, isMonotonicOnly: false }],
  [{ skipUs: 5000 }, { jumpUs: 5000, isPermanent: true, isMonotonicOnly: true }],
])('the fault %o of the clock of a store reaches its users with its direction', (fault, error) => {
  const line = { fault: { kind: 'clock', ...fault }, atUs: 100 };
  const { request, ofWorker, recorder } = recording(undefined, [
    { line, hosts: ['db'], down: [], endedUs: 900 },
  ]);
  request(0);
  expect(ofWorker()).toEqual([{ kind: 'clock', machine: 'w1', peer: 'db', fromUs: 100, toUs: 900, error }]);
  expect(recorder.faultBehind(ofWorker()[0]!)).toMatch(/clock.*db/);
});

test('the reply of a database that has crashed is late if it still arrives, and no exemption if it never does', () => {
  const { request, slowReply, change, ofWorker } = recording();
  const delays = () => ofWorker().filter(({ kind }) => kind === 'delay');
  request(0);
  slowReply(1, 'sent');
  change(2, 'db', { up: false });
  change(5000, 'db', { up: true });
  expect(delays()).toEqual([]);
  slowReply(9000, 'received');
  expect(delays()).toMatchObject([{ fromUs: 1000, toUs: 9_000_000 }]);
});

test('a partition is named with the store that it has cut off', () => {
  const partition = { line: { atUs: 0, fault: { kind: 'partition' } }, hosts: ['w1', 'db'], down: [] };
  expect(
    faultBehind({ kind: 'delay', machine: 'w1', peer: 'db', fromUs: 1, toUs: 2 }, [partition as never]),
  ).toBe('a partition that cut off w1 from db');
});
