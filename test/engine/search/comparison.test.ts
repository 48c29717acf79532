import { expect, test } from 'vitest';
import { byFault, comparisonRow, type Outcome } from '../../../sim/engine/index.ts';
import { loadedNamed, outcomeOf } from '../../determinism/runs.ts';

const loaded = await loadedNamed('locks/comparison');
const { nemesis: _, varied: __, ...faultFree } = loaded.scenario;

test('a scenario is run without faults, with each kind alone, and with all', () => {
  const runs = byFault(loaded.scenario);
  expect(runs.map(({ name }) => name)).toEqual([...['none', 'partition', 'kill', 'pause', 'all']]);
  expect(runs[2]!.scenario.without).toEqual(['partition', 'pause']);
  expect(runs.at(-1)!.scenario.without).toEqual([]);
  expect(byFault(faultFree).map(({ name }) => name)).toEqual(['none']);
});

test('a row separates what must never happen from what has to happen in time', async () => {
  const outcome = await outcomeOf({ ...faultFree, durationUs: 2_000_000, recoveryUs: 0 }, '1');
  const brokenBy = (check: string): Outcome => ({
    ...outcome,
    verdict: 'failed',
    violations: [{ check, message: '', about: {}, atUs: 0 }],
  });
  const row = comparisonRow(
    'kill',
    'raft',
    [
      { ...outcome, figures: { 'locked ms': 1000 } },
      brokenBy('fencing'),
      brokenBy('fencing'),
      brokenBy('progress'),
      brokenBy('lock-freed'),
    ],
    loaded.catalogue,
  );
  expect(row).toMatchObject({
    fault: 'kill',
    subject: 'raft',
    seeds: 5,
    unsafe: { fencing: 2 },
    late: { progress: 1, 'lock-freed': 1 },
  });
  expect(row.served).toBeGreaterThan(0);
  expect(row.messages).toBeGreaterThan(1);
  expect(row.syncs).toBeGreaterThan(0);
  expect(row.figures['locked ms']).toBeGreaterThan(0);
  expect(row.latencyUsP99).toBeGreaterThanOrEqual(row.latencyUsP50!);
});

test('only the operations of one function are measured if one is named', async () => {
  const short = { ...faultFree, durationUs: 2_000_000, recoveryUs: 0 };
  const all = await outcomeOf(short, '1');
  const acquired = await outcomeOf(short, '1', { operation: 'acquire' });
  const countOf = ({ availability }: Outcome) =>
    (availability?.overall.faultFree?.operations ?? 0) + (availability?.overall.faults?.operations ?? 0);
  expect(acquired.fingerprint).toBe(all.fingerprint);
  expect(countOf(acquired)).toBeGreaterThan(0);
  expect(countOf(acquired)).toBeLessThan(countOf(all));
});
