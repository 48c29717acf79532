/** The bugs of known-bad protocols are found, each by the expected check. */

import { describe, expect, test } from 'vitest';
import { violationText } from '../../reports/words/anomalies/violation.ts';
import { buildCounterexample } from '../../sim/engine/index.ts';
import { systemName } from '../../sim/engine/scenario/machines/spec.ts';
import type { Loaded } from '../../sim/sweep/load/load.ts';
import { isRelease } from '../release.ts';
import { expectInGallery } from '../transcripts/gallery.ts';
import { pinnedRun } from './pins.ts';
import { judged, knownBad, seedsOf, seedsTo, sweepOver } from './zoo.ts';

/** Besides the first one that fails. */
const seedCount = seedsOf(500, 0);

/** The sample has one in so many known-bad protocols. */
const sampleOneIn = 12;

/** Whether every bug is searched for, and not only the sample and one for each check. `npm run pins` needs that, too. */
const isComplete = isRelease || process.env.UPDATE_PINS === '1' || process.env.UPDATE_TRANSCRIPTS === '1';

/** Declares the tests of the sample that `npm test` runs, or those of the other known-bad protocols. */
export function testKnownBad(part: 'sample' | 'others'): void {
  const chosen = knownBad.filter((bad, index) =>
    index % sampleOneIn === 0 ? part === 'sample' : part === 'others' && (isComplete || ofEachCheck.has(bad)),
  );
  test('there are known-bad protocols', () => expect(knownBad.length).toBeGreaterThan(60));
  for (const bad of chosen) describe(bad.name, () => testBugOf(bad, part === 'sample'));
}

/** The check that finds a bug, or the name of the bug if its scenario leaves that open. */
const checkOf = ({ name, scenario: { expect } }: Loaded): string => ('by' in expect && expect.by) || name;

const ofEachCheck = new Set(new Map(knownBad.map((bad) => [checkOf(bad), bad])).values());

/** Recording and explaining these takes several seconds each. */
const longRuns = /^zoo\/(coordination|events|hlc|leaderless|shards|shipping)-/;

function testBugOf(bad: Loaded, isInSample: boolean): void {
  // A record makes a run several times as expensive, and all checks share the code that explains it.
  const isExplained = isRelease || (isInSample && ofEachCheck.has(bad) && !longRuns.test(bad.name));
  /** The first run that fails, without its record, which is large. */
  const first = once(async () => {
    const { record, ...outcome } = await pinnedRun(bad, isExplained ? 'full' : 'lean');
    return { outcome, counterexample: isExplained ? buildCounterexample({ ...outcome, record }) : undefined };
  });
  const sampled = once(async () => {
    const { outcome } = await first();
    const others = seedsTo(seedCount).filter((seed) => seed !== outcome.seed);
    return judged(bad, [outcome, ...(await sweepOver(bad, others)).outcomes]);
  });

  test('is found within its bound, and always by the expected check first', async () => {
    expect(systemName(bad.scenario.machines)).toBe(bad.name);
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

  test('has the headline that the gallery shows', async () => {
    const { fingerprint, violations } = (await first()).outcome;
    expectInGallery(bad.name, fingerprint, violationText(violations[0]!));
  });

  if (isExplained)
    test('is explained in at most 40 steps, in chronological order', async () => {
      const { steps } = (await first()).counterexample!;
      expect(steps.length).toBeGreaterThan(1);
      expect(steps.length).toBeLessThanOrEqual(40);
      const times = steps.map(({ atUs }) => atUs);
      expect(times).toEqual([...times].sort((left, right) => left - right));
    });
}

/** Calls `make` once and returns its result every time. */
function once<T>(make: () => T): () => T {
  let made: { readonly value: T } | undefined;
  return () => {
    made ??= { value: make() };
    return made.value;
  };
}
