/** The statements that a program keeps sending in vain. A library may swallow their errors, but the database has seen them. */
import { groupBy } from '../../check/collections.ts';
import type { TraceEvent, TraceEventOf } from '../world/events.ts';
import type { Candidate } from './candidates.ts';

const timesMin = 3;
const shownMax = 2;

/**
 * Adds the statements that have failed with the same error at each of their last attempts, up to the end of the trace. The first of those
 * attempts stands for all of them.
 */
export function withFailingStatements(
  chosen: readonly Candidate[],
  trace: readonly TraceEvent[],
): Candidate[] {
  const done = trace.filter(
    (event): event is TraceEventOf<'statement'> =>
      event.type === 'statement' && event.stage === 'done' && event.connection !== undefined,
  );
  const endUs = trace.at(-1)?.atUs ?? 0;
  const identityOf = ({ host, text, parameters }: TraceEventOf<'statement'>) =>
    JSON.stringify([host, text, parameters]);
  const lastSuccesses = new Map(
    done.filter(({ isError }) => !isError).map((event) => [identityOf(event), event.seq]),
  );
  const failures = done.filter(
    (event) => event.isError && event.seq > (lastSuccesses.get(identityOf(event)) ?? -1),
  );
  const series = [...groupBy(failures, ({ host, text, result }) => `${host} ${text} ${result}`).values()]
    .filter((attempts) => attempts.length >= timesMin)
    // A program that has given up, or has long stopped trying, is not stuck on it.
    .filter((attempts) => endUs - attempts.at(-1)!.atUs <= (attempts.at(-1)!.atUs - attempts[0]!.atUs) / 2)
    .sort((left, right) => right.length - left.length)
    .slice(0, shownMax);
  const covered = new Set<unknown>(series.flat());
  return [
    ...chosen.filter(({ step }) => step.type !== 'event' || !covered.has(step.event)),
    ...series.map((attempts): Candidate => {
      const event = attempts[0]!;
      const repetition = { times: attempts.length, fromUs: event.atUs, untilUs: attempts.at(-1)!.atUs };
      return { step: { type: 'event', atUs: event.atUs, event, repetition }, seq: event.seq, score: 0 };
    }),
  ];
}
