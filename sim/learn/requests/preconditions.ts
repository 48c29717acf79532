/** Looks for the circumstances in which a well-formed request succeeds: after another write, on another kind of thing, or as another user. */
import type { FullStep } from '../../http/requests/notation.ts';
import type { LearntRequest } from '../knowledge.ts';
import type { ServiceRoute } from '../routes/route.ts';
import { isWrite } from './names.ts';
import { effectsOf, hasWorked, type Reaction } from './reaction.ts';
import type { TrialSession } from './session.ts';
import { replaced } from './values.ts';

export interface Circumstances {
  readonly step: FullStep;
  readonly seen: Reaction;
  /** The id of the write that has come first. */
  readonly after?: string;
}

const helpersMax = 4;

export const writesIn = ({ knowledge }: TrialSession): LearntRequest[] =>
  [...knowledge.requests.values()].filter(
    ({ route, isAuxiliary, logsOut }) => isWrite(route) && !isAuxiliary && !logsOut,
  );

/**
 * Tries a request after each of the most closely related writes. For example, an order has to be paid before it can be refunded.
 * @param tried the ids of the writes that have been tried already; new ones are added
 */
export async function afterAnotherWrite(
  session: TrialSession,
  route: ServiceRoute,
  { step, seen }: Circumstances,
  tried: Set<string>,
): Promise<Circumstances | undefined> {
  const { guestHeaders } = session.signIn;
  const needed = session.sourcesIn(step);
  const scoreOf = (other: LearntRequest) =>
    Number(session.sourcesIn(other.step).some((source) => needed.includes(source))) +
    Number(effectsOf(other).some((table) => [...seen.read.slice(-3), ...seen.written].includes(table))) +
    Number(route.operation === undefined && route.path.startsWith(other.route.path));
  const helpers = writesIn(session)
    .filter((other) => scoreOf(other) > 0 && !needed.some(({ request }) => request === other.id))
    .sort((left, right) => scoreOf(right) - scoreOf(left))
    .slice(0, helpersMax)
    .filter(({ id }) => !tried.has(id));
  for (const helper of helpers) {
    tried.add(helper.id);
    // Variants are only tried for a write that no other request depends on yet.
    const isFree =
      helper.route.method !== 'POST' && !writesIn(session).some(({ after }) => after === helper.id);
    for (const variant of [helper.step, ...(isFree ? (helper.variants ?? []) : [])]) {
      session.startAfresh();
      await session.perform({ ...helper, step: variant });
      let [sent, next] = [step, await session.send(step, true)];
      if (
        guestHeaders !== undefined &&
        !hasWorked(next) &&
        next.response?.text.length !== seen.response?.text.length
      ) {
        // The write has changed the error. The remaining obstacle may be the user: nobody can bid in their own auction, for example.
        sent = { ...step, headers: { ...step.headers, ...guestHeaders } };
        next = await session.send(sent, true);
      }
      if (!hasWorked(next)) continue;
      helper.step = variant;
      return { step: sent, seen: next, after: helper.id };
    }
  }
  return undefined;
}

/** Tries a request as the guest, and on variants of the resources that it needs: perhaps only a published event can be booked. */
export async function withOtherThings(
  session: TrialSession,
  step: FullStep,
): Promise<Circumstances | undefined> {
  const { requests, sources } = session.knowledge;
  const { guestHeaders } = session.signIn;
  const attempt = async (sent: FullStep) => {
    session.startAfresh();
    const seen = await session.send(sent);
    return hasWorked(seen) ? { step: sent, seen } : undefined;
  };
  const asGuest = async (sent: FullStep) =>
    guestHeaders && attempt({ ...sent, headers: { ...sent.headers, ...guestHeaders } });
  const needed = session.sourcesIn(step).filter(({ origin }) => origin === 'created' || origin === 'mail');
  const found = needed.length > 0 ? await asGuest(step) : undefined;
  if (found !== undefined) return found;
  for (const producer of new Set(needed.flatMap(({ request }) => requests.get(request) ?? []))) {
    const write = isWrite(producer.route) ? producer : requests.get(producer.after!)!;
    for (const variant of write.variants ?? []) {
      // Other requests go on using the original, so the variant is a request of its own.
      const count = sources.length;
      const copyOf = (request: LearntRequest) => ({
        ...request,
        id: `${request.id} #variant${count}`,
        isAuxiliary: true,
        variants: [],
      });
      const copies: LearntRequest[] = [{ ...copyOf(write), step: variant }];
      const isForGuest = JSON.stringify(variant).includes('guest');
      if (write !== producer)
        copies.push({
          ...copyOf(producer),
          after: copies[0]!.id,
          step: isForGuest ? replaced(producer.step, 'key', 'guest') : producer.step,
        });
      for (const copy of copies) requests.set(copy.id, copy);
      let sent = step;
      for (const source of needed.filter(({ request }) => request === producer.id)) {
        const variable = `v${sources.length}`;
        sources.push({ ...source, variable, request: copies.at(-1)!.id });
        delete session.values[variable];
        sent = replaced(sent, source.variable, `{${variable}}`);
      }
      const result = await (isForGuest ? asGuest(sent) : attempt(sent));
      if (result !== undefined) return result;
      sources.length = count;
      for (const { id } of copies) requests.delete(id);
    }
  }
  return undefined;
}
