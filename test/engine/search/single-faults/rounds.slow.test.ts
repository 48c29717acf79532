/** Each read and write of a round has a planted bug that is missed without it. Only a release tests that it is missed. */
import { afterEach, expect, test, vi } from 'vitest';
import { distinctBy } from '../../../../sim/check/collections.ts';
import {
  dataRound,
  preparations,
} from '../../../../sim/engine/search/strategies/single-faults/data-round.ts';
import { lockRound } from '../../../../sim/engine/search/strategies/single-faults/lock-round.ts';
import { forRelease, isRelease } from '../../../release.ts';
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

/** Expects the phase to find a bug, and for a release also to miss it without a part. */
async function expectFoundBy(name: string, system: object, fault: string, check: RegExp): Promise<void> {
  const { result } = await phaseOf(system);
  onlyFaults(fault);
  expect(await result()).toMatch(check);
  if (!isRelease) return;
  leaveOut(name);
  expect(await result()).toBe('passed');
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

/** Some bugs need two parts, and are found by the same runs for both. */
const searched = isRelease ? ofStores : distinctBy(ofStores, ([, , bug]) => bug);

test.each(searched)('only with the %s, the fault "%s" shows a store that %s', (name, fault, bug) =>
  expectFoundBy(name, { ...store(bug), ...settings[bug] }, fault, /^(linearizable|bounded-staleness)$/),
);

const ofClients = [
  ['calls of the same client', 'cancelled call', 'takes a write right after a cancelled call for its retry'],
  ['fresh client during the fault', 'isolation', 'starts out empty if the backup does not answer'],
] as const;

test.each(ofClients)('only with the %s, the fault "%s" shows a client that %s', async (name, fault, bug) => {
  const { machines, ...rest } = sessions(bug);
  const system = { machines: { ...machines, backup: machines.store }, ...rest };
  await expectFoundBy(name, system, fault, /^linearizable$/);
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

test.each(ofLocks)('only with the %s, the fault "%s" shows a lock server that %s', (name, fault, bug) =>
  expectFoundBy(name, locks(bug), fault, /^lease$/),
);

test('every part of a round has such a bug', () => {
  const names = parts.map(({ name }) => name).filter((name) => name !== 'end of the fault');
  expect(new Set([...ofStores, ...ofClients, ...ofLocks].map(([name]) => name))).toEqual(new Set(names));
});

test.each<[string, object]>([
  ['store', store()],
  ['lock server', locks()],
  // `lives.slow.test.ts` passes this one with the faults of clients.
  ...forRelease<[string, object]>(['store with sessions', sessions()]),
])('the %s without a bug passes the whole phase', async (_, system) => {
  expect(await resultOf(system)).toBe('passed');
});
