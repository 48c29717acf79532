/** How fast a protocol is. What seeds draw is scaled to it. */
import { rounded } from '../../scenario/notation/units.ts';
import { isOpen } from '../../scenario/open.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import type { SystemStart } from '../../scenario/slow-start.ts';
import type { ClusterStudy } from '../../scenario/study.ts';
import { medianUs } from '../../world/distribution.ts';

/** What a fault-free run has shown. All times are in microseconds, and lists begin with the shortest. */
export interface Calibration {
  /** The timers that servers have set: heartbeats, elections, leases. */
  readonly timersUs: readonly number[];
  /** The longest of all timers, up to an hour. */
  readonly longestTimerUs: number;
  /** How long servers and clients were willing to wait for replies. */
  readonly callTimeoutsUs: readonly number[];
  /** How long the locks that clients got were valid. */
  readonly leasesUs: readonly number[];
  /** The options that are durations. A server that polls its clock sets no timer for its timeouts, but they may be among these. */
  readonly optionsUs: readonly number[];
  /** The median latency of an operation, which is a few round trips. */
  readonly operationUs: number;
  /** The latency of the quickest write. Absent if none has succeeded. */
  readonly writeUs?: number | undefined;
  /** The number of events until the first operation succeeded, and for each further one. */
  readonly startEvents: number;
  readonly operationEvents: number;
  /** Absent if the system has never worked, or the workload has no operations. */
  readonly start?: SystemStart | undefined;
  /** Whether the run has shown a timeout, and has gone on until an operation succeeded. If not, the pace of the seeds is a guess. */
  readonly isReliable: boolean;
  /** What experiments with faults have measured, such as the failover time. */
  readonly study?: ClusterStudy;
}

/** @param startUs the length of the start, if the scenario gives it */
export function withStudy(calibration: Calibration, study?: ClusterStudy, startUs?: number): Calibration {
  const start = startUs && { trivialKinds: [], ...calibration.start, expectedUs: startUs, waitedUs: startUs };
  const isReliable = calibration.isReliable || studiedTimeouts(study).length > 0;
  return { ...calibration, study, isReliable, ...(start && { start }) };
}

/** The waits that experiments with faults have measured: the failover time, and the timeouts that are at least as long. */
const studiedTimeouts = ({ failoverUs = 0, timeoutsUs = [] }: ClusterStudy = {}): number[] =>
  [failoverUs, ...timeoutsUs].filter((us) => us > 0 && us >= failoverUs);

const timedSettings = [
  'duration',
  'recovery',
  'network.latency',
  'workload.rate',
  'nemesis.every',
  'nemesis.lasts',
];

/** Whether the scenario leaves a setting open that depends on the calibration. */
export const needsCalibration = (scenario: Scenario): boolean =>
  timedSettings.some((path) => isOpen(scenario, path));

/** The timeouts of a protocol, each as often as it should be drawn: long ones make dull runs. Never empty. */
export function weightedTimeouts(calibration: Calibration, scenario: Scenario): number[] {
  const { timersUs, callTimeoutsUs, optionsUs, operationUs } = calibration;
  // With several timers, the shortest is taken to be the heartbeat. It is left out, because missing a single heartbeat triggers nothing.
  const heartbeatUs = timersUs.length > 1 ? timersUs[0]! : 0;
  const lowestUs = Math.max(heartbeatUs, 8 * medianUs(scenario.network.latency));
  const all = [...timersUs, ...callTimeoutsUs, ...optionsUs].filter((us) => us > lowestUs);
  const distinct = [...new Set(all.map(rounded))].sort((left, right) => left - right);
  const [shortestUs = rounded(10 * Math.max(10_000, operationUs))] = distinct;
  const weightOf = (us: number) => (us <= 4 * shortestUs ? 4 : us <= 16 * shortestUs ? 1 : 0);
  return [shortestUs, ...distinct.flatMap((us) => Array.from({ length: weightOf(us) }, () => us))];
}

/**
 * The timeouts that experiments with faults have measured, and that are over four times as long as the usual ones. Faults that are scaled
 * to the usual timeouts would never last long enough to trigger them.
 */
export function hiddenTimeouts(calibration: Calibration, scenario: Scenario): number[] {
  const weighted = weightedTimeouts(calibration, scenario);
  const usualUs = weighted.findLast((us) => us <= 4 * weighted[0]!)!;
  return studiedTimeouts(calibration.study).filter((us) => us > 4 * usualUs);
}

/** Every duration that the protocol is known to wait for, the shortest first. */
export const knownTimeouts = ({
  timersUs,
  callTimeoutsUs,
  leasesUs,
  optionsUs,
  study,
}: Calibration): number[] =>
  [
    ...new Set(
      [...timersUs, ...callTimeoutsUs, ...leasesUs, ...optionsUs, ...studiedTimeouts(study)].map(rounded),
    ),
  ].sort((left, right) => left - right);
