/** Tries one way of getting a refused request to work, which may involve sending other requests first. */
import type { LearntRequest, ValueSource } from '../knowledge.ts';
import { hasWorked, type Reaction } from './reaction.ts';
import type { TrialSession } from './session.ts';

/** A well-formed request that was refused because the service was in the wrong state, or the wrong user sent it. */
export type RefusedStep = Pick<LearntRequest, 'route' | 'step' | 'fields'>;

/** A way to send a request, with the extra requests and value sources that it needs in `session.knowledge`. */
export interface RequestCandidate extends Pick<LearntRequest, 'step' | 'after'> {
  readonly added: readonly LearntRequest[];
  readonly sources: readonly ValueSource[];
}

export interface WorkingCandidate extends Pick<RequestCandidate, 'step' | 'after'> {
  readonly seen: Reaction;
}

/** Restores the service's saved state and sends the candidate. Its additions to `session.knowledge` are rolled back unless it works. */
export async function tryCandidate(
  session: TrialSession,
  { step, after, added, sources }: RequestCandidate,
): Promise<WorkingCandidate | undefined> {
  const { knowledge } = session;
  session.undo();
  session.startAfresh();
  const count = knowledge.sources.length;
  knowledge.sources.push(...sources);
  for (const { variable } of sources) delete session.values[variable];
  for (const request of added) knowledge.requests.set(request.id, request);
  let working: WorkingCandidate | undefined;
  try {
    if (after !== undefined) await session.perform(knowledge.requests.get(after)!);
    const seen = await session.send(step, after !== undefined);
    if (hasWorked(seen)) working = { step, after, seen };
    return working;
  } finally {
    if (working === undefined) {
      knowledge.sources.length = count;
      for (const { id } of added) knowledge.requests.delete(id);
    }
  }
}
