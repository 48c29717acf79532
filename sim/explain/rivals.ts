/** Chooses which of the requests around a crash or a hang are shown. */
import type { History, InvolvedRequest } from '../check/index.ts';
import type { TraceEventOf } from '../world/events.ts';
import { intersect } from '../world/programs/footprints.ts';
import type { Candidate } from './candidates.ts';

const rivalsMax = 2;

/** One request of each route. Those that have changed data which the operation uses come first, and then those that were answered. */
export function rivalsOf(
  operation: string | undefined,
  alongside: readonly InvolvedRequest[],
  sent: readonly TraceEventOf<'statement'>[],
): InvolvedRequest[] {
  const sentBy = (id: string | undefined) => sent.filter(({ task }) => task.operation === id);
  const used = sentBy(operation).flatMap(({ reads, writes }) => [...reads, ...writes]);
  const weightOf = (rival: InvolvedRequest) =>
    2 * Number(sentBy(rival.operation).some(({ writes }) => intersect(writes, used))) +
    Number(rival.isAnswered);
  return alongside
    .toSorted((left, right) => weightOf(right) - weightOf(left))
    .filter(({ route }, at, all) => all.findIndex((other) => other.route === route) === at)
    .slice(0, rivalsMax);
}

/**
 * The ends of some requests. The last one of each route stands for those that are not shown.
 * @param endUs the time for a request that is still running
 */
export function involvedSteps(
  shown: readonly Pick<InvolvedRequest, 'route' | 'operation'>[],
  alongside: readonly InvolvedRequest[],
  history: History,
  seq: number,
  endUs: number,
): Candidate[] {
  const hidden = alongside.filter(({ operation }) => shown.every((other) => other.operation !== operation));
  return shown.flatMap((request): Candidate[] => {
    const operation = history.find(({ id }) => id === request.operation);
    if (operation === undefined) return [];
    const isLast = shown.findLast(({ route }) => route === request.route) === request;
    const alike = isLast ? hidden.filter(({ route }) => route === request.route).length : 0;
    const atUs = operation.returnUs ?? endUs;
    const step = {
      type: 'operation',
      atUs,
      operation,
      isInvolved: true,
      ...(alike > 0 && { alike }),
    } as const;
    return [{ step, seq, score: 0 }];
  });
}
