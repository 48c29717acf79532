/** Whether clients were served: for enough of the time, and never without a success for too long. */
import {
  type AvailabilityLevel,
  type ClientAttempt,
  type During,
  type FaultTimeline,
  Measurement,
  meet,
  servedShare,
  weightUsOf,
} from '../availability.ts';
import { maxBy } from '../collections.ts';
import type { History } from '../history.ts';
import { showUs } from '../plain.ts';
import { failed, inconclusive, passed, shownByOperations, type Verdict, type Violation } from '../verdict.ts';

export interface AvailableOptions {
  /** An operation is in time if it succeeds within this time. */
  readonly withinUs: number;
  /** The proportion of the time in which operations must succeed in time, from 0 to 1. */
  readonly share: number;
  /** The longest time without a success. Default: no limit. */
  readonly gapUs?: number;
  /** Which operations count: all, those during faults, or the others. Default: `all`. */
  readonly during?: During;
  /** Whether the guarantee holds for all clients together, or for each of them. Default: `together`. */
  readonly clients?: 'together' | 'each';
}

const name = 'available';
const operationsMax = 5;

/**
 * Operations succeed in time, for enough of their clients' time. A refused operation has not succeeded. Operations of a client that was down or paused
 * are not judged, nor are those that had no time to end before the observation did. Inconclusive if there is nothing to judge.
 */
export function available(
  history: History,
  faultTimeline: FaultTimeline,
  options: AvailableOptions,
): Verdict {
  const { withinUs, during = 'all', clients = 'together' } = options;
  const measured = new Measurement(history, faultTimeline, withinUs);
  const violations: Violation[] = [];
  let isJudged = false;
  for (const client of clients === 'each' ? measured.clients : [undefined]) {
    const level = measured.level(during, client);
    if (level === undefined) continue;
    isJudged = true;
    const attempts = measured.attempts(during, client);
    violations.push(
      ...tooSeldom(level, attempts, options, client, faultTimeline),
      ...tooLong(level, attempts, options, client),
    );
  }
  if (violations.length > 0) return failed(...violations);
  return isJudged ? passed : inconclusive(`${nothing[during]}, so nothing shows whether clients are served`);
}

const nothing = {
  all: 'no operation was due',
  'fault-free': 'there was no operation without a fault',
  faults: 'there was no operation during a fault',
} as const;

const periods = { all: '', 'fault-free': ' without a fault', faults: ' during faults' } as const;

function tooSeldom(
  level: AvailabilityLevel,
  attempts: readonly ClientAttempt[],
  { withinUs, share, during = 'all' }: AvailableOptions,
  client: string | undefined,
  faultTimeline: FaultTimeline,
): Violation[] {
  if (servedShare(level) >= share) return [];
  const whose = client === undefined ? '' : ` of ${client}`;
  const message =
    `operations${whose} succeeded within ${showUs(withinUs)} for ${percent(servedShare(level))} of the time${periods[during]}, ` +
    `but the option share requires ${percent(share)}` +
    (servedShare(level) > 0 ? courseText(level, attempts, faultTimeline, withinUs) : '');
  return [
    buildViolation(
      message,
      attempts
        .filter(({ result }) => result === 'late')
        .sort((left, right) => right.weightUs - left.weightUs),
    ),
  ];
}

/** Tells a slow start, a failover and an outage apart, since all miss a high share. Empty if it was none of them. */
function courseText(
  { gapFromUs, gapUs }: AvailabilityLevel,
  attempts: readonly ClientAttempt[],
  { faults = [] }: FaultTimeline,
  withinUs: number,
): string {
  const late = attempts.filter(({ result }) => result === 'late');
  const firstUs = gapFromUs + gapUs;
  const isStart = attempts.every(({ result, toUs }) => result !== 'in time' || toUs >= firstUs);
  if (isStart && faults.every(({ fromUs }) => gapFromUs + withinUs < fromUs) && gapUs > withinUs)
    return `; none succeeded until ${showUs(firstUs)}, not even before any fault. If the system takes that long to start, begin the faults later, and write available: { during: faults }`;
  const lastUs = maxBy(late, ({ toUs }) => toUs)!.toUs;
  const next = attempts.find(({ result, fromUs }) => result === 'in time' && fromUs >= lastUs);
  const causes = faults.filter((fault) => late.some((attempt) => meet(fault, attempt)));
  const hasRecovered =
    next !== undefined &&
    late.every(({ isDisturbed }) => isDisturbed) &&
    causes.every(({ toUs }) => next.toUs < toUs);
  if (!hasRecovered)
    return gapUs > withinUs
      ? `; none succeeded from ${showUs(gapFromUs)} to ${showUs(gapFromUs + gapUs)}`
      : '';
  const disturbed = attempts.filter(({ isDisturbed, result }) => isDisturbed && result !== 'open');
  const hint =
    2 * weightUsOf(late) <= weightUsOf(disturbed)
      ? '; to allow for a failover or for contention, make the fault long and write available: { during: faults, share: 50% }'
      : '';
  return `; the system did recover by ${showUs(lastUs)}, while the fault lasted${hint}`;
}

function tooLong(
  { gapUs, gapFromUs }: AvailabilityLevel,
  attempts: readonly ClientAttempt[],
  { gapUs: gapUsMax = Number.POSITIVE_INFINITY, during = 'all' }: AvailableOptions,
  client: string | undefined,
): Violation[] {
  if (gapUs <= gapUsMax) return [];
  const toUs = gapFromUs + gapUs;
  const who = client === undefined ? 'no client had a' : `${client} had no`;
  const message =
    `${who} successful operation${periods[during]} from ${showUs(gapFromUs)} to ${showUs(toUs)}, which is longer than ` +
    showUs(gapUsMax);
  const inGap = attempts.filter((attempt) => attempt.toUs > gapFromUs && attempt.fromUs < toUs);
  return [{ ...buildViolation(message, inGap), atUs: toUs }];
}

function buildViolation(message: string, attempts: readonly ClientAttempt[]): Violation {
  const operations = attempts.slice(0, operationsMax).map(({ operation }) => operation);
  return { check: name, message, ...shownByOperations(operations) };
}

/** Rounded down, so that only everything is 100%. */
const percent = (share: number): string => `${Math.floor(share * 100_000 + 1e-6) / 1000}%`;
