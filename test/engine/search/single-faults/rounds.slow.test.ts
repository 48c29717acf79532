/** Each read and write of a round has a planted bug that is missed without it. */
import { afterEach, expect, test, vi } from 'vitest';
import {
  dataRound,
  preparations,
} from '../../../../sim/engine/search/strategies/single-faults/data-round.ts';
import { lockRound } from '../../../../sim/engine/search/strategies/single-faults/lock-round.ts';
import { fixture, onlyFaults, phaseOf, resultOf, sessions, store } from './phase.ts';

afterEach(() => vi.restoreAllMocks());

const parts = [...preparations, ...dataRound.moves, ...lockRound.moves];

function leaveOut(name: string): void {
  // biome-ignore lint/correctness/useYield: it stands in for code that waits
  const nothing = function* () {
    return true;
  };
  vi.spyOn(parts.find((part) => part.name === name)!, 'play').mockImplementation(nothing as never);
}

const ofStores = [
  ['first write', 'reboot', 'overwrites in place'],
  ['reads that fill caches', 'isolation', 'falls back on a copy'],
  ['reads at once', 'isolation', 'serves an unconfirmed write'],
  ['reads as soon as the others answer', 'reboot', 'syncs with the next write'],
  [
    'reads when the interrupted write has ended',
    'isolation',
    'acknowledges a write when it finds itself alone',
  ],
  ['write that the victim misses', 'isolation', 'trusts a lease that nobody honours'],
  ['reads after that write', 'isolation', 'trusts a lease that nobody honours'],
  ['steady reads while a copy may be stale', 'isolation', 'keeps a copy for as long as it is read'],
  ['wait', 'isolation', 'undoes a write that a front has missed'],
  ['reads after the wait', 'isolation', 'undoes a write that a front has missed'],
  ['write after the wait', 'isolation', 'drops writes without a front'],
  ['reads that meet the end of the fault', 'freeze', 'answers before it notices a pause'],
  ['reads when the victim first speaks', 'isolation', 'serves before it has caught up'],
  ['rest', 'isolation', 'reloads old copies after its first return'],
  ['last reads', 'isolation', 'reloads old copies after its first return'],
] as const;

/** What the scenarios of some bugs need besides. */
const settings: Record<string, object> = {
  'acknowledges a write when it finds itself alone': { workload: { type: 'kv', timeout: '2s' } },
  'keeps a copy for as long as it is read': { checks: [{ 'bounded-staleness': { within: '1s' } }] },
};

test.each(ofStores)('without the %s, no %s shows a store that %s', async (name, fault, bug) => {
  const { result } = await phaseOf({ ...store(bug), ...settings[bug] });
  onlyFaults(fault);
  expect(await result()).toMatch(/^(linearizable|bounded-staleness)$/);
  leaveOut(name);
  expect(await result()).toBe('passed');
});

const ofClients = [
  ['calls of the same client', 'cancelled call', 'takes a write right after a cancelled call for its retry'],
  ['fresh client during the fault', 'isolation', 'starts out empty if the backup does not answer'],
] as const;

test.each(ofClients)('without the %s, no %s shows a client that %s', async (name, fault, bug) => {
  const { machines, ...rest } = sessions(bug);
  const { result } = await phaseOf({ machines: { ...machines, backup: machines.store }, ...rest });
  onlyFaults(fault);
  expect(await result()).toBe('linearizable');
  leaveOut(name);
  expect(await result()).toBe('passed');
});

const locks = (BUG = 'none') => ({
  machines: { locks: { run: fixture('lock-server'), env: { BUG } } },
  workload: { type: 'mutex', run: fixture('lock-client'), lease: '2s', hold: '1s' },
  readBack: 'reads',
});

const ofLocks = [
  ['requests during the fault', 'reboot', 'grants at once after a restart'],
  ['requests after the fault', 'freeze', 'releases the lock of another'],
] as const;

test.each(ofLocks)('without the %s, no %s shows a lock server that %s', async (name, fault, bug) => {
  const { result } = await phaseOf(locks(bug));
  onlyFaults(fault);
  expect(await result()).toBe('lease');
  leaveOut(name);
  expect(await result()).toBe('passed');
});

test('every part of a round has such a bug', () => {
  const names = parts.map(({ name }) => name).filter((name) => name !== 'end of the fault');
  expect(new Set([...ofStores, ...ofClients, ...ofLocks].map(([name]) => name))).toEqual(new Set(names));
});

test.each([
  ['store', store()],
  ['lock server', locks()],
  ['store with sessions', sessions()],
])('the %s without a bug passes the whole phase', async (_, system) => {
  expect(await resultOf(system)).toBe('passed');
});
