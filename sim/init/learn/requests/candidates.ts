/** Tries a way to send a refused request, which may need further requests. */
import type { LearntRequest, ValueSource } from '../knowledge.ts';
import { hasWorked, type Reaction } from './reaction.ts';
import type { TrialSession } from './session.ts';

/** A request that is well-formed, but lacks a state or a user. */
export type RefusedStep = Pick<LearntRequest, 'route' | 'step' | 'fields'>;

/** A way to send a request, with what would have to be added to the knowledge for it. */
export interface RequestCandidate extends Pick<LearntRequest, 'step' | 'after'> {
  readonly added: readonly LearntRequest[];
  readonly sources: readonly ValueSource[];
}

export interface WorkingCandidate extends Pick<RequestCandidate, 'step' | 'after'> {
  readonly seen: Reaction;
}

/** Begins from the saved state. What the candidate adds to the knowledge only stays if it works. */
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
