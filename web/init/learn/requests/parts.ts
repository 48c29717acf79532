/** Guesses that a made-up id stands for a part of what some write creates, such as a stop of a trip. */
import { guesses } from '../../../../sim/http/guesses.ts';
import type { LearntRequest } from '../knowledge.ts';
import type { RefusedStep, RequestCandidate } from './candidates.ts';
import { withFields } from './fields.ts';
import { hasWorked, type Reaction } from './reaction.ts';
import type { TrialSession } from './session.ts';
import { addSources } from './sources.ts';

const candidatesMax = 6;

/**
 * Returns variants of a refused request in which the made-up id is replaced by the id of a part that `write` creates. Some also set another
 * id field to the part's parent. Empty unless `write` changes the table that the refusing handler read last.
 */
export async function withPartsFrom(
  session: TrialSession,
  write: LearntRequest,
  request: RefusedStep,
  refusal: Reaction,
): Promise<RequestCandidate[]> {
  const ids = request.fields.filter(({ path }) => guesses.id.test(path.at(-1)!));
  const madeUp = ids.findLast(({ value }) => session.sourcesIn(value).length === 0);
  if (madeUp === undefined || !write.changed.includes(refusal.read.at(-1)!)) return [];
  session.undo();
  session.startAfresh();
  const seen = await session.perform(write);
  if (!hasWorked(seen)) return [];
  const all = [...session.knowledge.sources];
  addSources({ ...session.knowledge, sources: all }, write, seen.response!, 'created');
  const sources = all.slice(session.knowledge.sources.length);
  const created = all.filter((source) => source.request === write.id && source.field === 'id');
  const whole = created.find(({ isMain }) => isMain);
  const owners = ids.flatMap((field) =>
    whole && field !== madeUp ? { ...field, value: `{${whole.variable}}` } : [],
  );
  return created
    .filter(({ capture }) => capture.includes('[*]'))
    .map(({ variable }) => ({ ...madeUp, value: `{${variable}}` }))
    .flatMap((part) => [...owners.map((owner) => [part, owner]), [part]])
    .slice(0, candidatesMax)
    .map((changes) => ({ step: withFields(session, request, changes), added: [], sources }));
}
