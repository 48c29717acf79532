/** A server that has stopped answering. Clients turn to the others, so the system as a whole still makes progress. */
import { answerOf } from '../answers.ts';
import type { History, Operation } from '../history.ts';
import { showUs } from '../plain.ts';
import { shownByOperations, type Violation } from '../verdict.ts';
import { failuresMin } from './serving.ts';

const isUnanswered = (operation: Operation): boolean => answerOf(operation) === 'none';

/**
 * Warns of a server that has answered no request of some kind since a wall clock stepped, although every such request was answered before.
 * It is no error, because clients stop asking that server, so nothing shows how long it stays silent.
 */
export function silentServerIn(history: History, stepUs: number): Violation | undefined {
  const ended = history.filter(
    ({ answer, returnUs }) => answer?.by !== undefined && typeof returnUs === 'number',
  );
  for (const [f, kind] of Map.groupBy(ended, (operation) => operation.f)) {
    const before = kind.filter(({ returnUs }) => returnUs! < stepUs);
    // Followers may ignore requests, and any server may have become one.
    if (before.some(isUnanswered)) continue;
    for (const [server, requests] of Map.groupBy(kind, ({ answer }) => answer!.by!)) {
      const since = requests.filter(({ callUs }) => callUs! >= stepUs);
      const hasAnswered = before.some(({ answer }) => answer!.by === server);
      if (!hasAnswered || since.length < failuresMin || !since.every(isUnanswered)) continue;
      return {
        check: 'progress',
        message: `${server} has answered none of its ${since.length} ${f} requests since a wall clock stepped at ${showUs(stepUs)}, so it may have stalled for good`,
        ...shownByOperations(since.slice(0, failuresMin)),
        cause: {
          name: 'server that stops answering after a step of the clock',
          identity: { kind: 'silent server', details: [f] },
          severity: 'warning',
        },
        variant: 'silent server',
      };
    }
  }
  return undefined;
}
