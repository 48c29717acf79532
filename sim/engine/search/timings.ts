/**
 * Runs a regression test with other timings. Any change to a program moves its events, so the one timing with which a bug was found says
 * little about whether it still exists. Each seed `N+timing` has the same operations and faults, at other times or in another interleaving.
 */

import { Choices, type RandomStream } from '../kernel/choices.ts';
import type { Outcome } from '../run/outcome.ts';
import type { Seed, Strategy } from '../run/strategy.ts';
import type { Catalogue } from '../scenario/catalogue/catalogue.ts';
import { classOf } from '../scenario/catalogue/check-timing.ts';
import type { Scenario } from '../scenario/index.ts';
import { runsProcesses } from '../scenario/machines/spec.ts';
import { hasRandomFaults } from '../scenario/scenario.ts';
import type { Searchable } from './method.ts';
import { methodOf } from './method.ts';
import { hasRestarts, latenessUsOf, pinnedBaseOf, postponed, type Waits, waitsFor } from './readiness.ts';

export const timing: Strategy = {
  name: 'timing',
  about: 'The operations and faults of a script happen with different timings.',
  appliesTo: () => false,
  install: ({ nemesis }) => nemesis?.start(),
};

export const isOtherTiming = ({ seed }: Pick<Outcome, 'seed'>): boolean => seed.endsWith(`+${timing.name}`);

/** A true fix may make an operation fail during a fault. Without the faults, it must still succeed. */
export const faultless: Strategy = {
  ...timing,
  name: 'faultless',
  about: 'The operations of a script happen without its faults.',
};

/** The first has the saved timing. The others give an operation that is unlucky with that a few more chances. */
export const faultlessSeeds = [1, 2, 3, 4].map((number) => `${number}+${faultless.name}`);

export const isFaultless = ({ seed }: Pick<Outcome, 'seed'>): boolean => faultlessSeeds.includes(seed);

/** How many timings are tried for programs. */
const ofPrograms = 40;
/** Protocols get as many timings as fit into so many events, within bounds. */
const ofProtocols = { events: 1_000_000, min: 20, max: 2_000 };

/**
 * The *patient* timings, which have the numbers after all others, wait this much longer after each restart. The last wait outlasts the
 * probes, so a restart that is slower still makes the test inconclusive.
 */
const patientWaitsUs = [20_000_000, 80_000_000, 320_000_000, 960_000_000];
/** So many timings have each of those waits. The first of them keeps the saved gaps and seed. */
const timingsPerWait = 4;
/** So many of those waits are tried even if no run has lasted as long, since a workload may have no probes that would show the need. */
const patientWaitsMin = 2;

/** Undefined for a timing that is not patient. */
const patientWaitUsOf = (number: number): number | undefined =>
  patientWaitsUs[Math.floor((number - ofProtocols.max - 1) / timingsPerWait)];

/** Whether a scenario is a shrunk failure. One that still has random faults has other seeds instead of other timings. */
export const hasTimings = (scenario: Scenario): boolean =>
  scenario.regression !== undefined &&
  !hasRandomFaults(scenario) &&
  (scenario.workload.script !== undefined || scenario.faults.length > 0);

/**
 * The seeds that must pass before the bug of a regression test counts as fixed.
 * @param outcomes its runs so far, at least one.
 */
export function timingSeeds(searched: Searchable, outcomes: readonly Outcome[]): string[] {
  const { min, max, events } = ofProtocols;
  const fitting = runsProcesses(searched.scenario.machines)
    ? ofPrograms
    : Math.min(max, Math.max(min, Math.floor(events / outcomes[0]!.events)));
  const timings = Array.from(
    { length: methodOf(searched).isMinimal ? 1 : fitting },
    (_, index) => `${index + 1}+${timing.name}`,
  );
  const { scenario } = searched;
  if (!scenario.saved?.succeeded.length) return timings;
  return [...timings, ...faultlessSeeds, ...patientSeeds(scenario, outcomes)];
}

/**
 * If an operation of the script no longer succeeds, that may be the fix, or a restart that has become slow and hides the bug. Only a
 * long wait can tell, and that is costly.
 */
function patientSeeds(scenario: Scenario, outcomes: readonly Outcome[]): string[] {
  const { exercised, operations } = outcomes[0]!;
  const successes = Object.values(exercised?.kinds ?? {}).reduce((sum, { succeeded }) => sum + succeeded, 0);
  if (!hasRestarts(scenario) || successes >= operations.invoked) return [];
  // The probes go on until they are served, so no restart has taken longer than its run.
  const longestUs = outcomes
    .filter(({ seed }) => patientWaitUsOf(Number.parseInt(seed, 10)) === undefined)
    .reduce((us, { virtualUs }) => Math.max(us, virtualUs), 0);
  const waits = Math.max(
    patientWaitsMin,
    1 + patientWaitsUs.slice(0, -1).filter((us) => us < longestUs).length,
  );
  return Array.from(
    { length: waits * timingsPerWait },
    (_, index) => `${ofProtocols.max + 1 + index}+${timing.name}`,
  );
}

/** Whether the times of a seed count from when the system is ready. */
export const isTimedFromReady = ({ saved }: Scenario, { strategy }: Seed): boolean =>
  saved?.readyUs !== undefined || strategy === faultless;

/**
 * The scenario and the random choices that any seed of a scenario stands for.
 * @param readyUs when the system is ready now, if the scenario says when it was
 */
export function asPlayed(
  scenario: Scenario,
  seed: Seed,
  catalogue: Catalogue,
  readyUs: number | undefined,
): [Scenario, Seed] {
  const isRate = () => classOf(scenario.regression ?? '', catalogue) === 'rate';
  const isSaved = scenario.saved !== undefined && !isRate();
  const lateUs = isSaved ? latenessUsOf(scenario, readyUs) : 0;
  const onTime = scenario.saved ? postponed(scenario, waitsFor(lateUs)) : scenario;
  const pinned = () => ({ ...seed, base: pinnedBaseOf(scenario) ?? seed.base });
  if (seed.strategy === faultless) {
    const [timed, chosen] =
      seed.text === faultlessSeeds[0] ? [onTime, pinned()] : retimed(onTime, seed, catalogue);
    // Final reads and probes would succeed in place of the script's own operations.
    return [{ ...timed, faults: [], readBack: 'none', probes: 'none' }, chosen];
  }
  if (seed.strategy !== timing) return [onTime, seed];
  if (!isSaved) return retimed(onTime, seed, catalogue);
  const number = Number(seed.base) || 1;
  // The bug may not care when the system is ready.
  if (number === 1 && lateUs !== 0) return [postponed(scenario, waitsFor(0)), pinned()];
  const waiting = postponed(scenario, waitsOfTiming(number, lateUs));
  const keepsGaps =
    patientWaitUsOf(number) !== undefined && (number - ofProtocols.max) % timingsPerWait === 1;
  return keepsGaps ? [waiting, pinned()] : retimed(waiting, seed, catalogue);
}

/** Only the first start is measured, and only roughly, so the timings differ in how long they wait. */
function waitsOfTiming(number: number, lateUs: number): Waits {
  const { startUs, restartUs } = waitsFor(lateUs);
  const patientUs = patientWaitUsOf(number);
  if (patientUs !== undefined) return { startUs, restartUs: restartUs + patientUs };
  // A restart alone may have become slower, as when a log is now recovered.
  if (number % 7 === 0)
    return {
      startUs: startUs && startUs + 1_000_000,
      restartUs: restartUs + (1_000_000 << ((number / 7) % 4)),
    };
  // A bug of the start itself may happen as early as before.
  if (number % 9 === 0) return waitsFor(0);
  // A slower election does not delay a follower that restarts.
  return { startUs, restartUs: number % 3 === 0 ? 0 : restartUs };
}

/** The scenario and the random choices that a seed `N+timing` stands for. */
export function retimed(scenario: Scenario, seed: Seed, catalogue: Catalogue): [Scenario, Seed] {
  const number = Number(seed.base) || 1;
  const random = new Choices(seed.text).stream('timing');

  // A check of rates says nothing about faults of other lengths.
  if (classOf(scenario.regression ?? '', catalogue) === 'rate') return [scenario, seed];
  // With the pinned seed, the same server is likely to lead, so that the faults hit the right one.
  const base = (number % 2 === 0 && pinnedBaseOf(scenario)) || seed.base;
  // The probes show that a fix has not merely stopped the system from serving.
  const probed: Scenario = { probes: 'last', ...scenario };
  // Every other one of the timings with the pinned seed is aimed at syncs that nobody waits for.
  const aimsAtSyncs =
    number % 4 === 0 && powerFailuresUs(scenario).length > 0 && !scenario.assumes?.synchrony;
  return [aimsAtSyncs ? duringSlowSyncs(probed, random) : shifted(probed, random), { ...seed, base }];
}

const powerFailuresUs = ({ faults }: Scenario): number[] =>
  faults.flatMap(({ fault, atUs }) =>
    fault.kind === 'kill' && fault.storage !== 'keep' ? (atUs ?? []) : [],
  );

/** An operation is taken to wait for at most this many syncs in a row. */
const syncsInRowMax = 5;

/**
 * A program that starts a sync, but does not wait for it, only loses data while that sync lasts. So syncs are made slow, and each power
 * failure that follows an operation comes within a few syncs of it.
 */
function duringSlowSyncs(scenario: Scenario, random: RandomStream): Scenario {
  const syncUs = 16_000 << random.below(3);
  const failuresUs = powerFailuresUs(scenario);
  const callsUs = new Set(scenario.workload.script?.map(({ atUs }) => atUs));
  const gapBetween = (fromUs: number, toUs: number) =>
    callsUs.has(fromUs) && failuresUs.includes(toUs) ? 1 + random.below(syncsInRowMax * syncUs) : undefined;
  return {
    ...shifted(scenario, random, gapBetween),
    disk: { ...scenario.disk, sync: { dist: 'constant', valueUs: syncUs } },
    temporary: { ...scenario.temporary, 'disk.sync': true },
  };
}

/**
 * Stretches or shortens the gaps between all beginnings and ends, so that they keep their order, and then moves a few of them.
 * @param gapBetween the new length of the gap between two of those times, unless that is left to chance
 */
function shifted(
  scenario: Scenario,
  random: RandomStream,
  gapBetween?: (fromUs: number, toUs: number) => number | undefined,
): Scenario {
  const { faults, workload, durationUs } = scenario;
  const { script = [] } = workload;
  const moments = [...faults, ...script].flatMap(({ atUs }) => atUs ?? []);
  const ends = faults.flatMap(({ atUs = 0, forUs = durationUs }) =>
    atUs + forUs < durationUs ? atUs + forUs : [],
  );
  const scaleUs = 1000 << random.below(10);
  const percent = random.pick([100, 100, 100, 70, 125, 150, 200, 300]);
  const oneIn = random.pick([1, 2, 4]);
  const moved = new Map<number, number>();
  let [fromUs, toUs] = [0, 0];
  for (const atUs of [...new Set([...moments, ...ends])].sort((left, right) => left - right)) {
    const noiseUs = fromUs === 0 || random.below(oneIn) === 0 ? random.below(3 * scaleUs) - scaleUs : 0;
    toUs +=
      gapBetween?.(fromUs, atUs) ?? Math.max(1, Math.round(((atUs - fromUs) * percent) / 100) + noiseUs);
    moved.set(atUs, toUs);
    fromUs = atUs;
  }
  const strayUs = () => (random.below(4 * oneIn) === 0 ? random.below(scaleUs) : 0);
  const tailUs = Math.round(((durationUs - fromUs) * Math.max(100, percent)) / 100) + 2 * scaleUs;
  return {
    ...scenario,
    durationUs: toUs + Math.max(1, tailUs) + (scenario.recoveryUs === 0 ? 500_000 : 0),
    faults: faults.map((line) => {
      const { atUs, forUs } = line;
      if (atUs === undefined) return line;
      const startUs = moved.get(atUs)!;
      const lengthUs =
        forUs && (moved.get(atUs + forUs) ?? Math.max(startUs + forUs, toUs + tailUs)) - startUs;
      // Its end stays, so that faults which followed each other never overlap. A clock must not drift further than it did.
      const lateUs = lengthUs ? strayUs() % lengthUs : 0;
      const mostUs = line.fault.kind === 'clock' ? forUs! : Number.POSITIVE_INFINITY;
      return {
        ...line,
        atUs: startUs + lateUs,
        ...(lengthUs && { forUs: Math.min(mostUs, lengthUs - lateUs) }),
      };
    }),
    workload: {
      ...workload,
      ...(workload.script && {
        script: script.map((operation) => ({ ...operation, atUs: moved.get(operation.atUs)! })),
      }),
    },
  };
}

/** How many other timings of a regression test some runs have tried. */
export const timingsIn = (outcomes: readonly Outcome[]): number =>
  outcomes.filter(isOtherTiming).reduce((sum, { methodResults }) => sum + (methodResults?.schedules ?? 1), 0);
