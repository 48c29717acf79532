/** How long the faults last that are aimed at a step. Each search has its own choices, by what it knows of the timers of a system. */
import type { RandomStream } from '../../kernel/choices.ts';
import { type Calibration, knownTimeouts } from '../../run/profile/calibration.ts';
import { progressCheck } from '../../scenario/progress-bound.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { outlastFactor, Timeouts } from '../../world/machines/timeouts.ts';
import type { World } from '../../world/world.ts';
import { watchSteps } from './steps.ts';

/** A deadline that is only compared with a clock cannot be measured, so waits go on for this long if that is cheap. */
const hiddenTimeoutUs = 75_000_000;
/** A longer timer is more likely to be a chore than a timeout. */
const timerUsMax = { test: 30_000_000, cluster: 300_000_000 };

/** For the search for end states, which measures no timers. */
export const applicationLengthsUs = {
  restart: 1_000_000,
  slowAnswer: 4_000_000,
  /** Longer than a few quick retries take. */
  absence: 10_000_000,
  /** Outlasts the usual timeouts and leases of 30 seconds. */
  silence: 35_000_000,
  /** A proxy resets a connection that has been silent for a minute. */
  deadConnection: 65_000_000,
};

/** For a test. The longest is enough for a link to notice. */
const testLengthsUs = [10_000, 100_000, 300_000, 1_000_000, 3_500_000];

/** Returns a function that lists the lengths for a test, including one that outlasts each timer so far. */
export function watchTestLengths(world: World): () => number[] {
  const timeouts = new Timeouts();
  watchSteps(world, { wait: (us) => us <= timerUsMax.test && timeouts.note(us) });
  return () => [...testLengthsUs, ...timeouts.all.map((us) => Math.ceil(outlastFactor * us))];
}

/** A fault of a test that lasts longer than this is a *long* one. */
export const longFaultUsMin = 4_000_000;

/**
 * Returns a function that draws the length of a long fault. A lease is often only a comparison with the clock, so no timer shows it. A
 * fault that ends shortly before the test does outlasts the most leases, and its victim still gets to act.
 * @param calmUs how long the test takes without faults
 */
export function watchLongLengths(world: World, calmUs: number, random: RandomStream): () => number {
  const timers = new Timeouts();
  watchSteps(world, { wait: (us) => timers.note(us) });
  const between = (fromUs: number, toUs: number) =>
    fromUs + Math.floor(((toUs - fromUs) * random.below(1000)) / 1000);
  return () => {
    const choices = [
      // Each doubling is as likely as the next.
      () => between(longFaultUsMin, 2 * longFaultUsMin) * random.pick([1, 2, 4, 8]),
      ...(timers.longestUs > longFaultUsMin ? [() => Math.ceil(outlastFactor * timers.longestUs)] : []),
    ];
    const leftUs = calmUs - world.nowUs;
    const fitsTest = leftUs > 2 * longFaultUsMin && random.below(leftUs > hiddenTimeoutUs / 2 ? 16 : 4) > 0;
    return fitsTest ? between(Math.floor(0.55 * leftUs), Math.floor(0.9 * leftUs)) : random.pick(choices)();
  };
}

/** For a protocol: just shorter or longer than one of its timeouts, or than `defaultUs` if it has shown none. */
export function aroundTimeoutUs({ all }: Timeouts, defaultUs: number, random: RandomStream): number {
  const timeoutUs = all.length > 0 ? random.pick(all) : defaultUs;
  return Math.ceil(timeoutUs * random.pick([0.1, 0.9, 1.1, 1.1, 2.2]));
}

/** The time scale of the attacks on a system: a failover, or a guess if there is none. A few operations always fit into it. */
export const unitUsOf = ({ study, operationUs, writeUs = 0 }: Calibration): number =>
  Math.max(study?.failoverUs ?? Math.max(500_000, 4 * writeUs), 4 * operationUs);

const usOf = (ms: unknown): number => 1000 * (Number(ms) || 0);

/** For the single faults of a cluster; see the fields of `RoundSession`. */
export function waitsOf({ workload, checks }: Scenario, calibration: Calibration) {
  const bounds = checks
    .filter(({ name }) => name !== progressCheck)
    .map(({ options }) => usOf(options.within));
  const { leasesUs, study: { timeoutsUs = [] } = {} } = calibration;
  const holdUs = usOf(workload.options.hold);
  const withinUs = outlastFactor * Math.max(0, ...bounds);
  const awaitedUs = [
    2 * unitUsOf(calibration),
    holdUs,
    usOf(workload.options.lease),
    ...leasesUs,
    ...timeoutsUs,
  ];
  const longUs = Math.max(withinUs, outlastFactor * Math.max(...awaitedUs));
  const timersUs = knownTimeouts(calibration).filter((us) => us <= timerUsMax.cluster);
  return {
    holdUs,
    withinUs,
    longUs,
    longestUs: Math.max(longUs, hiddenTimeoutUs, outlastFactor * Math.max(0, ...timersUs)),
  };
}
