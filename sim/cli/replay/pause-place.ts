/** Finds the point of a run that `--pause-at` names. */
import { moment } from '../../../reports/index.ts';
import type { CounterexampleStep } from '../../engine/explain/candidates.ts';
import type { MessagePassage, RunPoint } from '../../engine/explain/steps.ts';
import type { TraceEvent } from '../../engine/index.ts';
import type { Moment } from '../../engine/run/observing/tap.ts';
import { parseDuration } from '../../engine/scenario/notation/units.ts';
import { UsageError } from '../../platform/usage-error.ts';
import { milliseconds } from '../arguments.ts';

/** A virtual time, or the `seq` of a trace event. */
export type PausePlace =
  { readonly type: 'time'; readonly atUs: number } | { readonly type: 'event'; readonly seq: number };

/** Whether the run has come to the place of `--pause-at`. */
export type IsReached = (now: Moment) => boolean;

/** @throws UsageError the text is neither a whole number nor a time */
export function parsePausePlace(text: string): PausePlace {
  if (/^\d+$/.test(text)) return { type: 'event', seq: Number(text) };
  const reading = parseDuration(text);
  const isZero = reading.ok && reading.value === 0;
  return { type: 'time', atUs: isZero ? 0 : Math.round(milliseconds('pause-at', text, 'virtual')! * 1000) };
}

/**
 * Reports round times to milliseconds, and much may happen in one of those. So a whole number of milliseconds means the first step of the
 * counterexample that is printed with this time, or else the first moment that would be. A finer time is exact.
 * @throws UsageError the trace has no such event
 */
export function reaching(
  place: PausePlace,
  trace: readonly Pick<TraceEvent, 'event'>[],
  steps: readonly CounterexampleStep[],
): IsReached {
  if (place.type === 'event') {
    const wanted = trace[place.seq];
    if (wanted !== undefined) return ({ event }) => event >= wanted.event;
    throw new UsageError(
      `--pause-at ${place.seq}: the run has only ${trace.length} events, numbered from 0`,
      'A time needs a unit: --pause-at 1.5s',
    );
  }
  const isMeant = (atUs: number) => place.atUs % 1000 === 0 && moment(atUs) === moment(place.atUs);
  const step = steps.find(({ atUs }) => isMeant(atUs));
  if (step === undefined) return ({ atUs }) => atUs >= place.atUs || isMeant(atUs);
  const start = startOf(step, steps[steps.indexOf(step) - 1]);
  // Other machines may have their turns in the same microsecond.
  return ({ atUs, event }) => atUs >= start.atUs && event >= start.event;
}

/** A call that is answered at once is printed as one step, with the time of its result. That step begins when the server handles it. */
function startOf(step: CounterexampleStep, previous: CounterexampleStep | undefined): RunPoint {
  const { atUs } = step;
  if (step.type === 'operation' && previous?.type === 'exchange') {
    const isResult = ({ to, ended }: MessagePassage) => to === step.operation.client && ended.atUs === atUs;
    if (previous.answers.some(isResult)) return previous;
  }
  if (!('event' in step)) return { atUs, event: 0 };
  return { atUs, event: typeof step.event === 'number' ? step.event : step.event.event };
}
