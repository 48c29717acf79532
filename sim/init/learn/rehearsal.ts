/** Repeats what was learnt in a new run, without watching the program. A request may have owed its success to an earlier attempt, or to the seed. */
import { find } from '../../web/http/responses/captures.ts';
import { isWrite, titleOf } from '../../web/routes/route.ts';
import type { LearntRequest, Obstacle } from './knowledge.ts';
import { isLogout, isRemoval } from './requests/names.ts';
import { afterAnotherWrite } from './requests/preconditions.ts';
import { effectsOf, hasWorked, obstacleIn, type Reaction } from './requests/reaction.ts';
import type { TrialSession } from './requests/session.ts';
import { isSessionToken } from './requests/sources.ts';
import { replaced } from './requests/values.ts';
import { neededRequests } from './scenario/workload.ts';

/** Forgets the requests that fail, and those that depend on them. */
export async function rehearse(session: TrialSession): Promise<void> {
  const { knowledge, signIn } = session;
  const failure =
    (await session.setUp()) ??
    (await session.logIn('c1')) ??
    (await session.logIn('c2')) ??
    (await session.logIn('c3'));
  if (failure !== undefined) {
    signIn.refusals.unshift(
      `${titleOf(failure.request.route)} got ${obstacleIn(failure.seen).detail} when it was repeated for three clients`,
    );
    signIn.isUnrepeatable = true;
    return;
  }
  const { requests, sources } = neededRequests(knowledge);
  let last: Reaction | undefined;
  const problemOf = async (request: LearntRequest): Promise<string | undefined> => {
    session.undo();
    if (isWrite(request.route)) session.startAfresh();
    if (session.sourcesIn(request.step).some(isSessionToken)) await session.renew();
    const seen = await session.perform(request);
    last = seen;
    if (request.logsOut) await session.renew();
    if (!hasWorked(seen) && !(isLogout(request.route) && seen.response?.answer.kind === 'success'))
      return obstacleIn(seen).detail;
    if (isLasting(request, seen)) session.save();
    // The request works, but its response may lack some values. Forget only the requests that need those.
    const lost = sources.filter(
      (source) => source.request === request.id && find(source.capture, seen.response!) === undefined,
    );
    for (const { id, step } of requests) {
      const source = lost.length > 0 && session.sourcesIn(step).find((other) => lost.includes(other));
      if (source)
        forget(knowledge, id, { kind: 'unrepeatable', detail: `${request.id} has no ${source.capture}` });
    }
    return undefined;
  };
  session.save();
  for (const request of requests) {
    if (!knowledge.requests.has(request.id)) continue;
    session.onRoute(request.id);
    if ((await problemOf(request)) === undefined) continue;
    session.undo();
    await session.renew();
    session.save();
    const detail = await problemOf(request);
    if (detail === undefined) continue;
    // During learning, keys were longer, and other requests may have left data that this one needs. Or an optional field is to blame.
    const { route, step } = request;
    const failed = { step, seen: last! };
    request.step = replaced(step, 'key', '{key}xx');
    if ((await problemOf(request)) === undefined) continue;
    request.step = request.plainStep ?? step;
    if (request.step !== step && (await problemOf(request)) === undefined) continue;
    request.step = step;
    const later = new Set(requests.slice(requests.indexOf(request)).map(({ id }) => id));
    const helped = !hasWorked(failed.seen) && (await afterAnotherWrite(session, route, failed, later));
    if (helped) [request.step, request.after] = [helped.step, helped.after];
    else forget(knowledge, request.id, { kind: 'unrepeatable', detail });
  }
}

/** Whether the effects of a request must stay: it changes the session, or it may add to a list from which other requests choose. */
export const isLasting = ({ route, step, logsOut }: LearntRequest, seen: Reaction): boolean =>
  !isWrite(route) ||
  logsOut === true ||
  step.capture !== undefined ||
  (!isRemoval(route) && effectsOf(seen).some((table) => !seen.updated.includes(table)));

/** Leaves out a route, and the requests that need it. */
export function forget(knowledge: TrialSession['knowledge'], id: string, obstacle: Obstacle): void {
  const { requests, sources, obstacles } = knowledge;
  obstacles.set(id, obstacle);
  if (!requests.delete(id)) return;
  for (const source of sources) source.isLost ||= source.request === id;
  const placeholders = sources.flatMap(({ request, variable }) => (request === id ? `{${variable}}` : []));
  for (const other of requests.values()) {
    const text = JSON.stringify(other.step);
    if (other.after === id || placeholders.some((placeholder) => text.includes(placeholder)))
      forget(knowledge, other.id, { kind: 'missing', detail: `it needs ${id}` });
  }
}
