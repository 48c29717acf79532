/** Correct protocols pass, in runs that do enough to prove something. */
import { describe, expect, test } from 'vitest';
import { isOpen } from '../../sim/engine/scenario/open.ts';
import { seedsOf } from '../../sim/engine/search/seeds.ts';
import { correct, isLong, seedsOf as seedCount, sweepOver } from './zoo.ts';

const seeds = seedCount(2000, 1);
/** Its check judges reads of keys that a server lacks altogether. That takes many keys, on which operations rarely meet. */
const withManyKeys = 'replication/cap-ages';
/** Invariants that leadership, or a lock, passed from one holder to another. */
const turnovers = ['leader-replaced', 'lock-passed-on', 'leader-replaced'];

describe.each(correct.map((loaded, at) => [loaded.name, loaded, at] as const))('%s', (_, loaded, at) => {
  /** In a sample, the scenarios take turns with the strategies. */
  const from = isLong ? 1 : 1 + (at % 8);

  test(`passes ${seeds} seeds and those pinned, with enough operations, concurrency and faults at the median`, async () => {
    const { medians, sometimes, outcomes, verdict, reasons } = await sweepOver(
      loaded,
      seedsOf({ kind: 'range', from, to: from + seeds - 1 }, loaded.scenario),
    );
    const alarms = outcomes.filter((outcome) => outcome.verdict === 'failed');
    expect(alarms.map(({ seed, violations }) => `seed ${seed}: ${violations[0]?.message}`)).toEqual([]);
    // A few seeds prove nothing else.
    if (!isLong) return;
    expect({ verdict, reasons }).toEqual({ verdict: 'passed', reasons: [] });
    // Short runs are small on purpose. Their verdict already requires `atLeast` and every coverage point.
    if (isOpen(loaded.scenario, 'duration')) return;
    expect(medians.operations).toBeGreaterThanOrEqual(100);
    if (loaded.name !== withManyKeys) expect(medians.overlapping).toBeGreaterThanOrEqual(0.3);
    expect(medians.faults).toBeGreaterThanOrEqual(3);
    const turnover = loaded.scenario.checks.find(({ name }) => turnovers.includes(name))?.name;
    if (turnover === undefined) return;
    expect(sometimes[turnover], 'the holder changes in many seeds').toBeGreaterThan(outcomes.length / 2);
  });
});
