/** The laws of verdicts, first for the code that decides, and then for whole runs. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { isWarning } from '../../sim/check/verdict.ts';
import {
  CheckResults,
  type Policy,
  type ResultEntry,
  type RunVerdict,
  verdictOf,
} from '../../sim/engine/verdict/results.ts';
import { untilNothingIsPending } from '../../sim/engine/verdict/waiting.ts';
import { entries } from './entries.ts';
import { judgeProgress, operation, second } from './histories.ts';
import { type Ailment, crash, runOf, shortRunOf, stepBack } from './store.ts';

/** 0 for what lets a sweep pass, 1 for what is inconclusive, and 2 for a failure. */
const badnessOf = ({ verdict, violations }: RunVerdict, { warnings }: Policy = {}): number =>
  violations.some((violation) => warnings === 'fail' || !isWarning(violation))
    ? 2
    : Number(verdict === 'inconclusive');

const anyEntry = fc.constantFrom<ResultEntry>(...Object.values(entries));
const anyPolicy = fc.record({
  warnings: fc.constantFrom('pass', 'fail'),
  regression: fc.constantFrom(undefined, '0'),
});

/** @param checks the entries of each check, stage by stage */
function badnessOfChecks(checks: readonly (readonly ResultEntry[])[], policy: Policy): number {
  const checkResults = new CheckResults();
  for (const [name, stages] of checks.entries())
    for (const entry of stages) checkResults.record(String(name), entry);
  return badnessOf(
    verdictOf(
      new Map(checks.map((_, name) => [String(name), checkResults.entryOf(String(name))])),
      [],
      policy,
    ),
    policy,
  );
}

const anyChecks = fc.array(fc.array(anyEntry, { maxLength: 2 }), { maxLength: 3 });

/** A check that holds from some time on. */
const anyWait = fc.record({ holdsUs: fc.nat(100), timeoutUs: fc.nat(100) });

/** The results of such checks in a stage whose planned end is at 20, and that may end from `earliestUs` on. */
function resultsAfterWaiting(
  checks: readonly { holdsUs: number; timeoutUs: number }[],
  stepUs: number,
  earliestUs: number,
): string[] {
  let nowUs = 0;
  const results: string[] = [];
  const wait = {
    overdueUs: () => nowUs - 20,
    isBusy: () => nowUs < earliestUs,
    advance: (usMax: number) => Math.min(usMax, stepUs),
  };
  const due = checks.map(({ holdsUs, timeoutUs }, at) => ({
    timeoutUs,
    look: () => (nowUs >= holdsUs ? entries.held : { ...entries.error, isPending: true }),
    conclude({ result }: ResultEntry) {
      expect(results[at], 'a check is concluded once').toBeUndefined();
      results[at] = result.is;
    },
  }));
  for (const us of untilNothingIsPending(wait, due)) nowUs += us;
  return results;
}

const anyAilment = fc.record({
  symptom: fc.constantFrom('refuse', 'hang', 'forget'),
  f: fc.constantFrom('get', 'put', undefined),
  key: fc.constantFrom('a', undefined),
  lastsMs: fc.constantFrom(0, 300, 2500, Number.POSITIVE_INFINITY),
});

/** It begins with a restart, or with a step of the clock. */
const ailmentOf =
  ({ symptom, f, key, lastsMs }: typeof anyAilment extends fc.Arbitrary<infer T> ? T : never): Ailment =>
  (moment) =>
    (moment.restarts > 0 || moment.isClockBehind) &&
    moment.upMs < lastsMs &&
    moment.f === (f ?? moment.f) &&
    moment.key === (key ?? moment.key) &&
    symptom;

const anyFile = fc.record({
  faults: fc.subarray<object>([crash, stepBack]),
  readBack: fc.constantFrom('reads', 'restart'),
});
const anySeed = fc.integer({ min: 1, max: 1000 }).map(String);
const someChecks = ['linearizable', { progress: { within: '3s' } }, { 'fresh-at-rest': { settle: '1s' } }];
const fewRuns = { numRuns: 40 };

/** Adds one of these checks to a whole run. */
const adding = (...added: unknown[]) =>
  fc.property(
    anyAilment,
    anyFile,
    anySeed,
    fc.subarray<unknown>(someChecks, { minLength: 1 }),
    fc.constantFrom(...added),
    async (ailment, file, seed, checks, check) => {
      const badnessWith = async (all: unknown[]) =>
        badnessOf(await runOf(ailmentOf(ailment), { ...file, checks: [...new Set(all)] }, seed));
      expect(await badnessWith([check, ...checks])).toBeGreaterThanOrEqual(await badnessWith(checks));
    },
  );

describe('adding a check never improves a verdict', () => {
  test('among the results of checks', async () => {
    await fc.assert(
      fc.property(anyChecks, fc.array(anyEntry), anyPolicy, (checks, added, policy) => {
        expect(badnessOfChecks([...checks, added], policy)).toBeGreaterThanOrEqual(
          badnessOfChecks(checks, policy),
        );
      }),
      { numRuns: 1000 },
    );
  });

  test('in a stage, where each check has its own deadline, however long the others wait and however early it may end', async () => {
    await fc.assert(
      fc.property(
        fc.array(anyWait),
        fc.integer({ min: 1, max: 50 }),
        fc.nat(20),
        (checks, stepUs, earliestUs) => {
          const expected = checks.map(({ holdsUs, timeoutUs }) =>
            holdsUs <= 20 + timeoutUs ? 'held' : 'violated',
          );
          expect(resultsAfterWaiting(checks, stepUs, earliestUs)).toEqual(expected);
        },
      ),
    );
  });

  test('in a run', () =>
    fc.assert(
      adding(...someChecks, 'ticket-expires', 'cannot-tell', { convergence: { settle: '5s' } }),
      fewRuns,
    ));
});

describe('adding a warning never improves a verdict', () => {
  test('among the results of checks, even if the check that warns has given up or failed before', async () => {
    const decided = fc.constantFrom<ResultEntry>(entries.held, entries.gaveUp, entries.error);
    await fc.assert(
      fc.property(anyChecks, decided, anyPolicy, (checks, first, policy) => {
        const before = badnessOfChecks([[first], ...checks], policy);
        expect(badnessOfChecks([[first, entries.warning], ...checks], policy)).toBeGreaterThanOrEqual(before);
      }),
      { numRuns: 1000 },
    );
  });

  test('in a run', () => fc.assert(adding('warns-at-once', 'warns-in-the-end'), fewRuns));
});

describe('tightening a bound never improves a verdict', () => {
  const anyBounds = fc
    .array(fc.constantFrom(0.1, 0.5, 1, 2, 3, 6), { minLength: 2, maxLength: 2 })
    .map((both) => both.sort());

  test('in a history, whose pass never reports a longer recovery than its bound', async () => {
    const anyOperation = fc
      .tuple(
        fc.constantFrom('get', 'put'),
        fc.constantFrom('ok', 'refused', 'refused', 'timeout'),
        fc.nat(100),
        fc.constantFrom(0.01, 0.01, 0.09),
      )
      .map(([f, ending, at, length]) => operation(f, ending, 9 + at / 10, 9 + at / 10 + length));
    await fc.assert(
      fc.property(fc.array(anyOperation, { size: 'medium' }), anyBounds, (history, bounds) => {
        const [tight, loose] = bounds.map((within) => judgeProgress(history, within));
        const order = ['passed', 'inconclusive', 'failed'];
        expect(order.indexOf(tight!.verdict)).toBeGreaterThanOrEqual(order.indexOf(loose!.verdict));
        if (tight?.verdict === 'passed') expect(tight.recoveredUs).toBeLessThanOrEqual(bounds[0]! * second);
      }),
      { numRuns: 500 },
    );
  });

  test('in a run', () =>
    fc.assert(
      fc.property(anyAilment, anyFile, anySeed, anyBounds, async (ailment, file, seed, [tight, loose]) => {
        const badnessWith = async (seconds?: number) =>
          badnessOf(
            await runOf(
              ailmentOf(ailment),
              { ...file, checks: ['linearizable', { progress: { within: `${seconds}s` } }] },
              seed,
            ),
          );
        expect(await badnessWith(tight)).toBeGreaterThanOrEqual(await badnessWith(loose));
      }),
      fewRuns,
    ));
});

test('ending a run early never hides a missed bound', () =>
  fc.assert(
    fc.property(anyAilment, anyFile, anySeed, async (ailment, { readBack }, seed) => {
      const file = { faults: [crash], readBack, recovery: '10s', checks: [{ progress: { within: '1s' } }] };
      const whole = await runOf(ailmentOf(ailment), file, seed);
      expect(badnessOf(await shortRunOf(ailmentOf(ailment), file, seed))).toBeGreaterThanOrEqual(
        badnessOf(whole),
      );
    }),
    fewRuns,
  ));
