/**
 * Explores what else a route can do once a request to it works, since races often hide behind optional fields such as coupons and
 * idempotency keys. It tries each absent field that the handler looked for, and other values for the fields that were sent. As in
 * coverage-guided fuzzing, a variant that runs different statements becomes a separate request; other fields are added to the original.
 */

import { isDeepStrictEqual } from 'node:util';
import { guesses } from '../../../sim/http/guesses.ts';
import type { FullStep } from '../../../sim/http/requests/notation.ts';
import { isWrite } from '../../../sim/http/routes/route.ts';
import type { LearntRequest, RouteFeature, SentField, ServiceKnowledge } from './knowledge.ts';
import { withFields } from './requests/fields.ts';
import { featureName, freeName } from './requests/names.ts';
import { effectsOf, hasWorked, type Reaction } from './requests/reaction.ts';
import type { RequestPlace } from './requests/reads.ts';
import { type RequestAttempt, RequestSearch } from './requests/search.ts';
import type { TrialSession } from './requests/session.ts';
import { replaced } from './requests/values.ts';

/** The most optional fields to try for a route, and the most alternative values to try for each of its requests. */
const limits = { fields: 40, values: 12 };
const attemptsMax = { body: 8, other: 3 };

/** A request to the route, and what the service has done with it from the saved state. */
interface Behaviour {
  readonly request: LearntRequest;
  seen: Reaction;
}

export class BehaviourSearch {
  readonly #session: TrialSession;
  readonly #request: LearntRequest;
  /** Whether the clients can go on after a request that has just been sent. */
  readonly #isHarmless: (seen: Reaction) => Promise<boolean>;
  /**
   * The behaviours found so far, starting with the original request's. Each is explored in turn, since a handler may only read one field
   * when another is present.
   */
  readonly #found: Behaviour[] = [];
  readonly #tried = new Set<string>();

  constructor(
    session: TrialSession,
    request: LearntRequest,
    isHarmless: (seen: Reaction) => Promise<boolean>,
  ) {
    this.#session = session;
    this.#request = request;
    this.#isHarmless = isHarmless;
  }

  /** Adds fields to the request, and further requests to the knowledge. The service is left in its saved state. */
  async run(): Promise<void> {
    const [session, request] = [this.#session, this.#request];
    session.startAfresh();
    await session.save();
    // Use the second attempt as the reference, since the first may also fill caches. It is fine if it fails: an optional field may be what
    // lets the request create a second resource.
    await session.attempt(request);
    this.#found.push({ request, seen: await session.attempt(request) });
    for (const behaviour of this.#found) {
      while (await this.#tryFields(behaviour));
      if (isWrite(request.route)) await this.#tryValues(behaviour);
    }
    const twin = session.knowledge.requests.get(`${request.id} #2`);
    if (twin !== undefined) twin.step = replaced(request.step, 'key', '{key}x');
    session.undo();
  }

  /**
   * Tries the absent fields that the handler looked for. Returns whether any were merged into the request, as it may then look for more.
   */
  async #tryFields(behaviour: Behaviour): Promise<boolean> {
    const [session, { request }] = [this.#session, behaviour];
    const quiet: RequestAttempt[] = [];
    for (const path of request.missed) {
      const name = path.join('.');
      const isOfMiddleware = isReadEverywhere(session.knowledge, path);
      if (
        this.#tried.has(name) ||
        this.#tried.size >= limits.fields ||
        (isOfMiddleware && !isWrite(request.route))
      )
        continue;
      this.#tried.add(name);
      const found = await this.#tryField(behaviour, path);
      const isOther = found !== undefined && (await this.#differs(found.seen, behaviour));
      if (found === undefined || (isOfMiddleware && !isOther)) continue;
      if (!isWrite(request.route)) {
        // Keep a variant of a read only if it reads a new table. Other parameters just filter the same data.
        if (found.seen.read.some((table) => !behaviour.seen.read.includes(table)))
          this.#add(request, found, { path });
      } else if (effectsOf(behaviour.seen).length === 0 && effectsOf(found.seen).length > 0) {
        // The request changes nothing without this field, so add the field to the request itself.
        this.#extend(request, found);
        behaviour.seen = found.seen;
      } else if (effectsOf(found.seen).length === 0 && effectsOf(behaviour.seen).length > 0) continue;
      // A field that needs another response also gets a separate request if others depend on this one. They would otherwise gain a new,
      // possibly circular dependency.
      else if (
        isOther ||
        (session.sourcesIn(found.fields.map(({ value }) => value)).length > 0 &&
          this.#dependentsOf(request).length > 0)
      )
        this.#add(request, found, { path });
      else quiet.push(found);
    }
    if (quiet.length > 0) await this.#merge(request, quiet);
    return quiet.length > 0;
  }

  /**
   * Whether a reaction has different statements than the reference. If so, the reference is sent again to confirm it, since a cache that has
   * filled or expired in the meantime also changes the statements.
   */
  async #differs({ statements }: Reaction, behaviour: Behaviour): Promise<boolean> {
    if (isDeepStrictEqual(statements, behaviour.seen.statements)) return false;
    const seen = await this.#session.attempt(behaviour.request);
    if (hasWorked(seen)) behaviour.seen = seen;
    return !isDeepStrictEqual(statements, behaviour.seen.statements);
  }

  /**
   * Adds a field to the request, and returns the working attempt that runs the most statements, if any. A made-up value is sent first, to
   * see in which tables to look for a real one.
   */
  async #tryField({ request, seen }: Behaviour, path: RequestPlace): Promise<RequestAttempt | undefined> {
    const search = new RequestSearch(request.route, this.#session, { base: request });
    const field = search.fields.add(path, true);
    if (field === undefined) return undefined;
    const { fields } = search;
    // A field such as `requestId` may only look like a reference. Accept a made-up value for it if that makes the handler write more.
    const isUsable = async ({ works, seen: reaction }: RequestAttempt) =>
      works &&
      field.value !== undefined &&
      (!fields.isDangling(field) || effectsOf(reaction).length > effectsOf(seen).length) &&
      this.#isHarmless(reaction);
    const countIn = ({ read }: Reaction, table: string) => read.filter((other) => other === table).length;
    let best: RequestAttempt | undefined;
    for (const limit of [1, attemptsMax[path[0] === 'body' ? 'body' : 'other']]) {
      const first = await search.repair(limit);
      const { value: madeUp } = field;
      if (await isUsable(first)) best = first;
      const tables = first.seen.read.filter((table) => countIn(first.seen, table) > countIn(seen, table));
      for (const value of fields.existingValues(field, tables)) {
        fields.set(field, value);
        const next = await search.attempt();
        if (next.seen.statements.length > (best?.seen.statements.length ?? -1) && (await isUsable(next)))
          best = next;
      }
      if (best !== undefined || first.works) break;
      field.value = madeUp;
    }
    return best;
  }

  async #tryValues({ request }: Behaviour): Promise<void> {
    const session = this.#session;
    const choices = request.fields.flatMap((field) =>
      field.choices.map((value) => ({ ...field, value, choices: [] })),
    );
    for (const field of choices.slice(0, limits.values)) {
      const name = JSON.stringify([field.path, field.value]);
      if (this.#tried.has(name)) continue;
      this.#tried.add(name);
      const search = new RequestSearch(request.route, session, {
        base: { ...request, step: withFields(session, request, [field]) },
      });
      const found = { ...(await search.attempt()), fields: [field] };
      const isNew = !this.#found.some(({ seen }) =>
        isDeepStrictEqual(seen.statements, found.seen.statements),
      );
      if (found.works && isNew && effectsOf(found.seen).length > 0 && (await this.#isHarmless(found.seen)))
        this.#add(request, found, field);
    }
  }

  /** Adds fields to a request, except those after which it or another request fails. They get a request of their own. */
  async #merge(request: LearntRequest, attempts: readonly RequestAttempt[]): Promise<void> {
    const session = this.#session;
    const stepWith = (some: readonly RequestAttempt[]) =>
      withFields(
        session,
        request,
        some.flatMap(({ fields }) => fields),
      );
    const dependents = this.#dependentsOf(request);
    // Keep unfamiliar flags out of the main request: one such as `banned: true` may change how a resource behaves, even if nothing fails.
    const isSuspect = ({ fields }: RequestAttempt) =>
      fields.some(({ path, value }) => value === true && !guesses.flag.test(path.at(-1)!));
    const [plain, others] = [attempts.filter((attempt) => !isSuspect(attempt)), attempts.filter(isSuspect)];
    const failing = await this.#brokenBy(request, stepWith(plain), [request, ...dependents]);
    const failingAnyway = await this.#brokenBy(request, request.step, failing);
    const broken = failing.filter((other) => !failingAnyway.includes(other));
    const kept: RequestAttempt[] = [];
    for (const attempt of plain) {
      const isFine =
        broken.length === 0 ||
        (await this.#brokenBy(request, stepWith([...kept, attempt]), broken)).length === 0;
      (isFine ? kept : others).push(attempt);
    }
    const rest = { ...others[0]!, step: stepWith(others), fields: others.flatMap(({ fields }) => fields) };
    if (others.length > 0 && hasWorked(await session.attempt({ ...request, step: rest.step })))
      this.#add(request, rest, { path: rest.fields[0]!.path });
    for (const attempt of kept) this.#extend(request, { ...attempt, step: stepWith([attempt]) });
  }

  /**
   * The requests in `some` that fail while `request` uses `step` instead of its own. If others depend on `request`, it must work twice in a
   * row.
   */
  async #brokenBy(
    request: LearntRequest,
    step: FullStep,
    some: readonly LearntRequest[],
  ): Promise<LearntRequest[]> {
    const [session, usual] = [this.#session, request.step];
    const broken: LearntRequest[] = [];
    request.step = step;
    try {
      for (const other of some) {
        session.undo();
        if (other === request && this.#dependentsOf(request).length > 0) await session.perform(request);
        session.startAfresh();
        if (!hasWorked(await session.perform(other))) broken.push(other);
      }
      return broken;
    } finally {
      request.step = usual;
    }
  }

  #dependentsOf({ id }: LearntRequest): LearntRequest[] {
    return [...this.#session.knowledge.requests.values()].filter(
      (other) =>
        !other.logsOut &&
        (other.after === id || this.#session.sourcesIn(other.step).some(({ request }) => request === id)),
    );
  }

  #extend(
    request: LearntRequest,
    { step, fields, missed, seen: { read, changed, prospect, lacks } }: RequestAttempt,
  ): void {
    request.plainStep ??= request.step;
    Object.assign(request, { step, read, changed, prospect, lacks, fields: joined(request.fields, fields) });
    request.missed.push(...missed.filter((path) => !this.#tried.has(path.join('.'))));
  }

  #add(from: LearntRequest, found: RequestAttempt, feature: RouteFeature): void {
    const { requests } = this.#session.knowledge;
    const id = freeName(`${this.#request.id} #with ${featureName(feature)}`, requests.keys());
    const request = { ...from, id, feature, isAuxiliary: false, missed: [] };
    this.#extend(request, found);
    requests.set(id, { ...request, plainStep: undefined });
    this.#found.push({ request: requests.get(id)!, seen: found.seen });
  }
}

/** Whether a field seems to be read by middleware: the service looked for it in vain in most requests, including at least one read. */
export function isReadEverywhere({ requests }: ServiceKnowledge, field: RequestPlace): boolean {
  const all = [...requests.values()].filter(({ id }) => !id.includes(' #'));
  const some = all.filter(({ missed }) => missed.some((path) => isDeepStrictEqual(path, field)));
  return some.length > Math.max(2, all.length / 2) && some.some(({ route }) => !isWrite(route));
}

const joined = (fields: readonly SentField[], later: readonly SentField[]): SentField[] => [
  ...new Map([...fields, ...later].map((field) => [field.path.join('.'), field])).values(),
];
