/** The bug of every known-bad protocol is found, by the expected check. */
import { describe, expect, test } from 'vitest';
import { buildCounterexample, type Outcome } from '../../sim/index.ts';
import { recorded } from '../determinism/runs.ts';
import { isSample, judged, knownBad, seedsOf, seedsTo, sweepOver } from './zoo.ts';

/** Besides the pinned ones. */
const seedCount = seedsOf(500, 0);

test('there are known-bad protocols', () => {
  expect(knownBad.length).toBeGreaterThan(60);
});

describe.each(knownBad.map((bad) => [bad.name, bad] as const))('%s', (_, bad) => {
  const { seeds: pinned } = bad.scenario;

  /** The run that is explained, without its record, which is large. */
  const first = once(async () => {
    const { record, ...outcome } = await recorded(bad, pinned[0]!);
    return { outcome, counterexample: buildCounterexample({ ...outcome, record }) };
  });
  const sampled = once(async () => {
    const seeds = seedsTo(seedCount);
    if (!isSample) return sweepOver(bad, seeds);
    // A sample may be too small for the rarest bugs.
    const others = [...new Set([...pinned, ...seeds])].filter((seed) => seed !== pinned[0]);
    return judged(bad, [(await first()).outcome, ...(await sweepOver(bad, others)).outcomes]);
  });

  test('is found at its pinned seeds', async () => {
    expect(pinned.length).toBeGreaterThan(0);
    const { outcomes } = await (isSample ? sampled() : sweepOver(bad, pinned));
    const isMissed = ({ seed, verdict }: Outcome) => pinned.includes(seed) && verdict !== 'failed';
    const missed = outcomes.filter(isMissed).map(({ seed }) => seed);
    if (missed.length === 0) return;
    const others = (await sweepOver(bad, seedsTo(100))).outcomes.filter(
      ({ verdict }) => verdict === 'failed',
    );
    expect.fail(`seeds ${missed.join(', ')} pass; pin one of ${others.map(({ seed }) => seed).join(', ')}`);
  });

  test('is always found by the expected check first', async () => {
    const { expected, reasons, verdict } = await sampled();
    expect({ verdict, expected, reasons }).toEqual({ verdict: 'failed', expected: true, reasons: [] });
  });

  test('has violations that name an operation, a host or an id', async () => {
    for (const { violations } of (await sampled()).outcomes) {
      for (const { about } of violations) {
        expect([about.operations, about.hosts, about.ids].some((some) => some?.length)).toBe(true);
      }
    }
  });

  test('is explained in at most twelve steps, in chronological order', async () => {
    const { steps } = (await first()).counterexample!;
    expect(steps.length).toBeGreaterThan(1);
    expect(steps.length).toBeLessThanOrEqual(12);
    const times = steps.map(({ atUs }) => atUs);
    expect(times).toEqual([...times].sort((left, right) => left - right));
  });
});

/** Calls `make` once and returns its result every time. */
function once<T>(make: () => T): () => T {
  let made: { readonly value: T } | undefined;
  return () => {
    made ??= { value: make() };
    return made.value;
  };
}
