/** Chooses which of the requests around a crash or a hang are shown. */

import { distinctBy } from '../../check/collections.ts';
import type { History } from '../../check/index.ts';
import type { Candidate } from '../../engine/explain/candidates.ts';
import type { TraceEventOf } from '../../engine/world/events.ts';
import { intersect } from '../../engine/world/programs/read-write-sets.ts';
import type { InvolvedRequest } from '../evidence.ts';

const rivalsMax = 2;

/**
 * Picks the concurrent requests to show next to an operation, at most one per route. Prefers those that wrote data which the operation
 * uses, and then those that were answered.
 */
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
  const ranked = alongside.toSorted((left, right) => weightOf(right) - weightOf(left));
  return distinctBy(ranked, ({ route }) => route).slice(0, rivalsMax);
}

/**
 * Creates a report step for the end of each shown request. Its `alike` counts the similar requests that are not shown.
 * @param endUs the time for a request that is still running
 */
export function involvedSteps(
  shown: readonly InvolvedRequest[],
  alongside: readonly InvolvedRequest[],
  history: History,
  seq: number,
  endUs: number,
): Candidate[] {
  const hidden = alongside.filter(({ operation }) => shown.every((other) => other.operation !== operation));
  const likest = ({ route, isAnswered }: InvolvedRequest) => {
    const ofRoute = shown.filter((request) => request.route === route);
    return ofRoute.findLast((request) => request.isAnswered === isAnswered) ?? ofRoute.at(-1);
  };
  return shown.flatMap((request): Candidate[] => {
    const operation = history.find(({ id }) => id === request.operation);
    if (operation === undefined) return [];
    const alike = hidden.filter((other) => likest(other) === request).length;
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
