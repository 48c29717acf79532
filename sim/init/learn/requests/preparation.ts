/** Tries the survey's remedies on a well-formed request that is refused. For example, an order has to be paid before it can be refunded. */
import { guesses } from '../../../web/guesses.ts';
import type { FullStep } from '../../../web/http/requests/notation.ts';
import { bearingOn, type Remedy, remediesAmong } from '../../../web/races/survey/remedies.ts';
import { isWrite, type ServiceRoute, titleOf } from '../../../web/routes/route.ts';
import type { LearntRequest, Setback, ValueSource } from '../knowledge.ts';
import { isBrokenWrite } from './broken-writes.ts';
import { withFields } from './fields.ts';
import { effectsOf, hasWorked, type Reaction } from './reaction.ts';
import type { TrialSession } from './session.ts';
import { addSources } from './sources.ts';
import { replaced } from './values.ts';

/** A way to send the request, with the requests that would have to be added to the knowledge for it. */
interface Candidate extends Pick<LearntRequest, 'step' | 'after'> {
  readonly added: readonly LearntRequest[];
  readonly sources?: readonly ValueSource[];
}

type Refused = Pick<LearntRequest, 'step' | 'fields'>;

const helpersMax = 4;
const variantsMax = 6;
/** Once a route has had this many attempts, it is only tried after single writes that are new. */
const attemptsMax = 24;

export const writesIn = ({ knowledge }: TrialSession): LearntRequest[] =>
  [...knowledge.requests.values()].filter(
    (request) =>
      isWrite(request.route) && !request.isAuxiliary && !request.logsOut && !isBrokenWrite(request),
  );

/** Other requests go on using the original, so a variant is a request of its own. */
const copyOf = (request: LearntRequest, suffix: string): LearntRequest => ({
  ...request,
  id: `${request.id} #${suffix}`,
  ...{ plainStep: undefined, feature: undefined, fields: [], isExplored: true, isAuxiliary: true },
});

export class RequestPreparation {
  readonly #session: TrialSession;
  readonly #route: ServiceRoute;
  readonly #request: Refused;

  constructor(session: TrialSession, route: ServiceRoute, request: Refused) {
    this.#session = session;
    this.#route = route;
    this.#request = request;
  }

  /**
   * Returns the first way in which the request works, and leaves the service as that has. Each attempt begins from the saved state.
   * @param refusal what the service does with the request without a remedy
   */
  async find(
    refusal: Reaction,
    tried: Setback['tried'],
  ): Promise<(Pick<Candidate, 'step' | 'after'> & { readonly seen: Reaction }) | undefined> {
    for (const remedy of remediesAmong(this.#helpersFor(refusal))) {
      const isPlain = remedy.writes.length === 1 && remedy.varies === 'nothing';
      const nameAt = (at: number) => JSON.stringify([remedy.writes.map(({ id }) => id), remedy.varies, at]);
      const candidates = this.#candidatesFor(remedy);
      if (isPlain && !tried.has(nameAt(0)))
        candidates.push(...(await this.#onPartsFrom(remedy.writes[0]!, refusal)));
      for (const [at, candidate] of candidates.entries()) {
        const name = nameAt(at);
        if (tried.has(name) || !(isPlain || (isWrite(this.#route) && tried.size < attemptsMax))) continue;
        const seen = await this.#attempt(candidate);
        if (hasWorked(seen)) return { step: candidate.step, after: candidate.after, seen };
        tried.add(name);
      }
    }
    return undefined;
  }

  /** Like `find`, but only tries single writes, and returns the id of the one that helps. */
  async findWrite(refusal: Reaction): Promise<string | undefined> {
    for (const { id } of this.#helpersFor(refusal))
      if (hasWorked(await this.#attempt({ step: this.#request.step, after: id, added: [] }))) return id;
    return undefined;
  }

  /** The writes that are most closely related to the request. */
  #helpersFor(refusal: Reaction): LearntRequest[] {
    const [session, route] = [this.#session, this.#route];
    const needed = session.sourcesIn(this.#request.step);
    const scoreOf = (other: LearntRequest) =>
      Number(session.sourcesIn(other.step).some((source) => needed.includes(source))) +
      bearingOn(effectsOf(other), refusal) +
      Number(route.operation === undefined && route.path.startsWith(other.route.path));
    return writesIn(session)
      .filter(
        (other) =>
          scoreOf(other) > 0 &&
          other !== this.#request &&
          !needed.some(({ request }) => request === other.id),
      )
      .sort((left, right) => scoreOf(right) - scoreOf(left))
      .slice(0, helpersMax);
  }

  #candidatesFor({ writes, varies }: Remedy<LearntRequest>): Candidate[] {
    const [{ step }, [first, ...later]] = [this.#request, writes];
    const suffix = `before ${titleOf(this.#route)}`;
    const added: LearntRequest[] = [];
    for (const write of later)
      added.push({ ...copyOf(write, `${suffix} ${added.length}`), after: (added.at(-1) ?? first)!.id });
    const plain = { step, added, after: (added.at(-1) ?? first)?.id };
    switch (varies) {
      case 'nothing':
        return [plain];
      case 'values':
        return this.#variantsOf({ ...this.#request, route: this.#route }).map((other) => ({
          ...plain,
          step: other,
        }));
      case 'sender':
        return this.#asGuest(plain);
      case 'earlier values':
        if (first === undefined) return this.#onOtherThings();
        return this.#variantsOf(first).map((other) => {
          const helper = { ...copyOf(first, suffix), step: other, isAuxiliary: false };
          return { step, added: [helper], after: helper.id };
        });
    }
  }

  /** Copies of a request that each have another plausible value in one field, such as a flipped flag or another member of an enum. */
  #variantsOf(request: Pick<LearntRequest, 'route' | 'step' | 'fields'>): FullStep[] {
    return request.fields
      .flatMap((field) =>
        field.choices.slice(0, 3).map((value) => withFields(this.#session, request, [{ ...field, value }])),
      )
      .slice(0, variantsMax);
  }

  /** Nobody can bid in their own auction, for example. */
  #asGuest({ step, ...candidate }: Candidate): Candidate[] {
    const { guestHeaders } = this.#session.signIn;
    const concernsOthers = candidate.after !== undefined || this.#things.length > 0;
    return guestHeaders && concernsOthers
      ? [{ ...candidate, step: { ...step, headers: { ...step.headers, ...guestHeaders } } }]
      : [];
  }

  /** The sources of what other requests make for this one. */
  get #things(): ValueSource[] {
    return this.#session
      .sourcesIn(this.#request.step)
      .filter(({ origin }) => origin === 'created' || origin === 'mail');
  }

  /** The request on variants of the things that it needs: perhaps only a published event can be booked. */
  #onOtherThings(): Candidate[] {
    const {
      requests,
      sources: { length: count },
    } = this.#session.knowledge;
    return [...new Set(this.#things.flatMap(({ request }) => requests.get(request) ?? []))].flatMap(
      (producer) => {
        const write = isWrite(producer.route) ? producer : requests.get(producer.after!)!;
        const needed = this.#things.filter(({ request }) => request === producer.id);
        const step = needed.reduce(
          (sent, { variable }, at) => replaced(sent, variable, `{v${count + at}}`),
          this.#request.step,
        );
        return this.#variantsOf(write).flatMap((variant) => {
          const isForGuest = JSON.stringify(variant).includes('guest');
          const added = [{ ...copyOf(write, `variant${count}`), step: variant }];
          if (write !== producer)
            added.push({
              ...copyOf(producer, `variant${count}`),
              after: added[0]!.id,
              step: isForGuest ? replaced(producer.step, 'key', 'guest') : producer.step,
            });
          const sources = needed.map((source, at) => ({
            ...source,
            variable: `v${count + at}`,
            request: added.at(-1)!.id,
          }));
          return isForGuest ? this.#asGuest({ step, added, sources }) : { step, added, sources };
        });
      },
    );
  }

  /**
   * The request with a made-up id replaced by that of a part which a write creates, such as a stop of a trip. Another of its ids may then
   * have to be that of the whole. Only a write to the table in which the handler has looked last is considered.
   */
  async #onPartsFrom(write: LearntRequest, refusal: Reaction): Promise<Candidate[]> {
    const [session, { step, fields }] = [this.#session, this.#request];
    const ids = fields.filter(({ path }) => guesses.id.test(path.at(-1)!));
    const madeUp = ids.findLast(({ value }) => session.sourcesIn(value).length === 0);
    if (madeUp === undefined || !write.changed.includes(refusal.read.at(-1)!)) return [];
    session.undo();
    session.startAfresh();
    const seen = await session.perform(write);
    if (!hasWorked(seen)) return [];
    const all = [...session.knowledge.sources];
    addSources({ ...session.knowledge, sources: all }, write, seen.response!, 'created');
    const sources = all.slice(session.knowledge.sources.length);
    const created = all.filter(({ request, field }) => request === write.id && field === 'id');
    const whole = created.find(({ isMain }) => isMain);
    const owners = ids.flatMap((field) =>
      whole && field !== madeUp ? { ...field, value: `{${whole.variable}}` } : [],
    );
    return created
      .filter(({ capture }) => capture.includes('[*]'))
      .map(({ variable }) => ({ ...madeUp, value: `{${variable}}` }))
      .flatMap((part) => [...owners.map((owner) => [part, owner]), [part]])
      .slice(0, variantsMax)
      .map((changes) => ({
        step: withFields(session, { route: this.#route, step }, changes),
        added: [],
        sources,
      }));
  }

  /** What a candidate adds to the knowledge only stays if the request works. */
  async #attempt({ step, after, added, sources = [] }: Candidate): Promise<Reaction> {
    const session = this.#session;
    const { knowledge } = session;
    session.undo();
    session.startAfresh();
    const count = knowledge.sources.length;
    knowledge.sources.push(...sources);
    for (const { variable } of sources) delete session.values[variable];
    for (const request of added) knowledge.requests.set(request.id, request);
    let seen: Reaction | undefined;
    try {
      if (after !== undefined) await session.perform(knowledge.requests.get(after)!);
      seen = await session.send(step, after !== undefined);
      return seen;
    } finally {
      if (seen === undefined || !hasWorked(seen)) {
        knowledge.sources.length = count;
        for (const { id } of added) knowledge.requests.delete(id);
      }
    }
  }
}
