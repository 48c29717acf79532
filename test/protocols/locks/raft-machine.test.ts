/** Locks as a replicated state machine. */
import { describe, expect, test } from 'vitest';
import { type Command, encodeEntry } from '../../../protocols/building-blocks/log/entry.ts';
import { Log } from '../../../protocols/building-blocks/log/log.ts';
import { freshness } from '../../../protocols/building-blocks/log/sessions.ts';
import { ReplicatedState, type StateMachine } from '../../../protocols/building-blocks/log/state.ts';
import { LockMachine, type LockOperation } from '../../../protocols/locks/raft/machine.ts';
import { soundRules } from '../../../protocols/locks/rules.ts';
import { ClusterClock, clusterTime, lastTimeMs } from '../../../protocols/raft/cluster-time.ts';
import { rethrow } from '../building-blocks/log/logs.ts';

const acquire = (owner: string): LockOperation => ({
  kind: 'acquire',
  key: 'a',
  owner,
  ttlMs: 100,
  fair: false,
});
/** Locks that entries of one term change. */
function machine() {
  const state = new ReplicatedState(
    new LockMachine(soundRules) as unknown as StateMachine,
    ['n1'],
    10,
    freshness,
    rethrow,
  );
  return {
    state,
    machine: state.machine,
    apply: (index: number, command: Command) => state.apply(index, { term: 1, command }),
  };
}
const write = (seq: number, operation: LockOperation, at: number): Command => ({
  kind: 'write',
  session: '1.1',
  seq,
  operation,
  at,
});

describe('a lock in the log', () => {
  test('its token is the index of the entry that granted it (Burrows 2006, §2.4: sequencers)', () => {
    const locks = machine();
    locks.apply(1, { kind: 'register' });
    expect(locks.apply(7, write(1, acquire('x'), 0))).toMatchObject({ result: { token: 7 } });
  });

  test('thesis §6.3 a retried command gets the same answer, and no second token', () => {
    const locks = machine();
    locks.apply(1, { kind: 'register' });
    locks.apply(2, write(1, acquire('x'), 0));
    expect(locks.apply(3, write(1, acquire('x'), 50))).toMatchObject({ result: { token: 2 } });
  });

  test('thesis §6.3 it expires at the time written in the log, on all replicas alike', () => {
    const [left, right] = [machine(), machine()];
    const log: Command[] = [
      { kind: 'register' },
      write(1, acquire('x'), 1000),
      write(2, acquire('y'), 1099),
      write(3, acquire('y'), 1100),
    ];
    const results = log.map((command, at) => left.apply(at + 1, command));
    expect(results.slice(1)).toMatchObject([
      { result: { token: 2 } },
      { result: null },
      { result: { token: 4 } },
    ]);
    log.map((command, at) => right.apply(at + 1, command));
    expect(right.state.hash).toBe(left.state.hash);
  });

  test('it also expires by an entry that contains only the time', () => {
    const locks = machine();
    const time = locks.machine.time!;
    locks.apply(1, { kind: 'register' });
    locks.apply(2, write(1, acquire('x'), 1000));
    expect(time.dueMs).toBe(1100);
    const before = locks.state.hash;
    locks.apply(3, { kind: 'time', at: 1100 });
    expect([time.dueMs, locks.machine.read({ key: 'a' }, 0)]).toEqual([null, null]);
    expect(locks.state.hash).not.toBe(before);
  });

  test('a read returns how long the holder has had it, and still has it', () => {
    const locks = machine();
    locks.apply(1, { kind: 'register' });
    locks.apply(2, write(1, acquire('x'), 1000));
    expect(locks.machine.read({ key: 'a' }, 1030)).toMatchObject({
      owner: 'x',
      token: 2,
      heldMs: 30,
      leftMs: 70,
    });
  });
});

test('a replica that was restored from a snapshot grants, queues and expires locks like the others', () => {
  const [left, right] = [machine(), machine()];
  const fair = (owner: string): LockOperation => ({
    kind: 'acquire',
    key: 'a',
    owner,
    ttlMs: 100,
    fair: true,
  });
  const forever: LockOperation = { kind: 'acquire', key: 'b', owner: 'x', ttlMs: null, fair: true };
  const before: Command[] = [
    { kind: 'register' },
    write(1, acquire('x'), 1000),
    write(2, fair('y'), 1010),
    write(3, fair('z'), 1020),
    write(4, forever, 1030),
  ];
  for (const [at, command] of before.entries()) left.apply(at + 1, command);
  right.state.load(JSON.parse(JSON.stringify(left.state.save())));
  expect(right.state.hash).toBe(left.state.hash);
  const after: Command[] = [{ kind: 'time', at: 1100 }, write(5, fair('z'), 1101), write(6, fair('y'), 1102)];
  for (const [at, command] of after.entries()) {
    expect(right.apply(at + 6, command)).toEqual(left.apply(at + 6, command));
    expect(right.state.hash).toBe(left.state.hash);
  }
});

describe('cluster time', () => {
  const clockAt = (now: { ms: number }) => ({ elapsed: () => now.ms }) as never;

  test('continues from the last time in the log with the monotonic clock of the leader', () => {
    const now = { ms: 5000 };
    const clock = new ClusterClock(clockAt(now), 70, clusterTime);
    expect(clock.now()).toBe(70);
    now.ms += 12.9;
    expect(clock.now()).toBe(82);
  });

  test('the last time in a log is that of the last entry with a time', () => {
    const log = new Log();
    const { state } = machine();
    expect(lastTimeMs({ log, state })).toBe(0);
    state.apply(1, { term: 1, command: { kind: 'time', at: 30 } });
    expect(lastTimeMs({ log, state }), 'the log was compacted').toBe(30);
    const commands: Command[] = [
      { kind: 'time', at: 40 },
      write(1, acquire('x'), 70),
      { kind: 'noop' },
      { kind: 'write', session: '1.1', seq: 2, operation: null },
    ];
    for (const command of commands) log.append({ term: 1, command }, encodeEntry({ term: 1, command }));
    expect(lastTimeMs({ log, state })).toBe(70);
  });
});
