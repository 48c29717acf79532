/**
 * How the requests of a new view follow from view changes that carry no signatures (Castro & Liskov, *Practical Byzantine Fault
 * Tolerance and Proactive Recovery*, ACM TOCS 20(4), 2002, §4.5.2). Every replica decides for itself, with the same result.
 */
import type { ViewChange, Vote } from './messages.ts';
import { faultsOf, quorumOf } from './quorums.ts';

export interface Plan {
  /** The checkpoint from which the view continues. */
  readonly start: number;
  /** The requests that follow it. An empty one takes a place that no request can have got. */
  readonly requests: readonly string[];
}

/**
 * Any request that may have been executed somewhere keeps its number: a quorum has prepared it, so that at least f + 1 correct
 * replicas report it in any 2f + 1 view changes.
 *
 * @param size the number of replicas
 * @returns undefined if these view changes leave a choice open; more of them decide it
 */
export function planNewView(changes: readonly ViewChange[], size: number): Plan | undefined {
  const isQuorum = (fits: (change: ViewChange) => boolean) => changes.filter(fits).length >= quorumOf(size);
  const isOneCorrect = (fits: (change: ViewChange) => boolean) =>
    changes.filter(fits).length > faultsOf(size);

  const start = Math.max(
    ...changes
      .flatMap(({ checkpoints }) => checkpoints)
      .filter(
        (number) =>
          isQuorum(({ stable }) => stable <= number) &&
          isOneCorrect(({ checkpoints }) => checkpoints.includes(number)),
      ),
  );
  if (start < 0) return undefined;

  /** Whether the request may have been committed in its view, and no other one can have been since. */
  const isSafe = ({ sequence, view, request }: Vote) =>
    isQuorum(
      ({ stable, prepared }) =>
        stable < sequence &&
        prepared.every(
          (other) =>
            other.sequence !== sequence ||
            other.view < view ||
            (other.view === view && other.request === request),
        ),
    ) &&
    isOneCorrect(({ accepted }) =>
      accepted.some(
        (other) => other.sequence === sequence && other.view >= view && other.request === request,
      ),
    );

  const candidates = changes.flatMap(({ prepared }) => prepared).filter(({ sequence }) => sequence > start);
  const last = Math.max(start, ...candidates.map(({ sequence }) => sequence));
  const requests: string[] = [];
  for (let sequence = start + 1; sequence <= last; sequence++) {
    const chosen = candidates.find((vote) => vote.sequence === sequence && isSafe(vote));
    const isFree = isQuorum(
      ({ stable, prepared }) => stable < sequence && prepared.every((vote) => vote.sequence !== sequence),
    );
    if (chosen === undefined && !isFree) return undefined;
    requests.push(chosen?.request ?? '');
  }
  return { start, requests };
}
