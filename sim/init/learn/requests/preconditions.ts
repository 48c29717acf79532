/** Looks for the circumstances in which a well-formed request succeeds: after another write, on another kind of thing, or as another user. */
import type { FullStep } from '../../../web/http/requests/notation.ts';
import { isWrite, type ServiceRoute, titleOf } from '../../../web/routes/route.ts';
import type { LearntRequest } from '../knowledge.ts';
import { withFields } from './fields.ts';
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
const variantsMax = 6;

/** Copies of a request that each have another plausible value in one field, such as a flipped flag or another member of an enum. */
const variantsOf = (session: TrialSession, request: LearntRequest): FullStep[] =>
  request.fields
    .flatMap((field) =>
      field.choices.slice(0, 3).map((value) => withFields(session, request, [{ ...field, value }])),
    )
    .slice(0, variantsMax);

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
    for (const variant of [helper.step, ...(isWrite(route) ? variantsOf(session, helper) : [])]) {
      session.undo();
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
      // Other requests go on using the original.
      const { requests } = session.knowledge;
      const id = variant === helper.step ? helper.id : `${helper.id} #before ${titleOf(route)}`;
      if (id !== helper.id)
        requests.set(id, {
          ...helper,
          id,
          step: variant,
          plainStep: undefined,
          fields: [],
          isExplored: true,
        });
      return { step: sent, seen: next, after: id };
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
    session.undo();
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
    for (const variant of variantsOf(session, write)) {
      // Other requests go on using the original, so the variant is a request of its own.
      const count = sources.length;
      const copyOf = (request: LearntRequest) => ({
        ...request,
        id: `${request.id} #variant${count}`,
        isAuxiliary: true,
        fields: [],
        plainStep: undefined,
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
