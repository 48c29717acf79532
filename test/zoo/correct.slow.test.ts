/** Correct protocols pass, in runs that do enough to prove something. `shipped.slow.test.ts` runs a few of their seeds. */
import { describe, expect, test } from 'vitest';
import { isOpen } from '../../sim/engine/scenario/open.ts';
import { seedsOf } from '../../sim/engine/search/seeds.ts';
import { correct, seedsOf as seedCount, sweepOver } from './zoo.ts';

const seeds = seedCount(2000, 1);
/** Its check judges reads of keys that a server lacks altogether. That takes many keys, on which operations rarely meet. */
const withManyKeys = 'replication/cap-ages';
/** Invariants that leadership, or a lock, passed from one holder to another. */
const turnovers = ['leader-replaced', 'lock-passed-on', 'leader-replaced'];

describe.each(correct.map((loaded) => [loaded.name, loaded] as const))('%s', (_, loaded) => {
  test(`passes ${seeds} seeds and those pinned, with enough operations, concurrency and faults at the median`, async () => {
    const { medians, sometimes, outcomes, verdict, reasons } = await sweepOver(
      loaded,
      seedsOf({ kind: 'range', from: 1, to: seeds }, loaded.scenario),
    );
    const alarms = outcomes.filter((outcome) => outcome.verdict === 'failed');
    expect(alarms.map(({ seed, violations }) => `seed ${seed}: ${violations[0]?.message}`)).toEqual([]);
    expect({ verdict, reasons }).toEqual({ verdict: 'passed', reasons: [] });
    // Short runs are small on purpose. Their verdict already requires `atLeast` and every sometimes assertion.
    if (isOpen(loaded.scenario, 'duration')) return;
    expect(medians.operations).toBeGreaterThanOrEqual(100);
    if (loaded.name !== withManyKeys) expect(medians.overlapping).toBeGreaterThanOrEqual(0.3);
    expect(medians.faults).toBeGreaterThanOrEqual(3);
    const turnover = loaded.scenario.checks.find(({ name }) => turnovers.includes(name))?.name;
    if (turnover === undefined) return;
    expect(sometimes[turnover], 'the holder changes in many seeds').toBeGreaterThan(outcomes.length / 2);
  });
});
