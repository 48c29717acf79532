/**
 * Works out a request for each route. One request may create what others need, so the learner goes over the routes until nothing new
 * works (after Atlidakis et al., *RESTler: Stateful REST API Fuzzing*, ICSE 2019, §III).
 */

import { guesses } from '../../../sim/http/guesses.ts';
import type { Received } from '../../../sim/http/messages.ts';
import type { FullStep } from '../../../sim/http/requests/notation.ts';
import { titleOf } from '../../../sim/http/requests/routes.ts';
import { find } from '../../../sim/http/responses/captures.ts';
import { shapeOf } from '../../../sim/http/routes/paths.ts';
import { type ApplicationRoute, isWrite } from '../../../sim/http/routes/route.ts';
import { fillJson, variablesIn } from '../../../sim/http/template.ts';
import { BehaviourSearch } from './behaviours.ts';
import type { HeaderTemplates, LearntRequest, Setback } from './knowledge.ts';
import { brokenWriteIdOf, failsAfterWrite } from './requests/broken-writes.ts';
import { complaintsIn } from './requests/complaints.ts';
import { RequestFields } from './requests/fields.ts';
import { isLogout, isRemoval, nounOf, routeSubject, routeWords } from './requests/names.ts';
import { idsFor, quotationIn } from './requests/quoted-values.ts';
import {
  effectsOf,
  hasWorked,
  Interrupted,
  isUnauthorized,
  obstacleIn,
  progressOf,
  type Reaction,
} from './requests/reaction.ts';
import { type RequestAttempt, RequestSearch } from './requests/search.ts';
import type { TrialSession } from './requests/session.ts';
import {
  addMailSource,
  addPartSources,
  addSources,
  capturableValues,
  isSessionToken,
  looksLikeReference,
  missedSource,
  sourcesFor,
} from './requests/sources.ts';
import { varyStoredValue } from './requests/stored-values.ts';
import { replaced } from './requests/values.ts';
import { LearntWalks, writesIn } from './requests/walks.ts';
import { isRequestTo, routeOf, withSourceVariables } from './scenario/workload.ts';
import { learntFrom, withCapture } from './sign-in/entry.ts';
import { SessionGate, tokensIn } from './sign-in/gate.ts';
import { fetchMail } from './sign-in/mail.ts';
import { MissingRows } from './sign-in/missing-rows.ts';
import { addRoleAccounts, sqliteRoleIn } from './sign-in/roles.ts';

/** Requests that the learner has not found by itself. */
export interface GivenRequests {
  /** Requests that the user wrote in the scenario. They are tried before any search. */
  readonly written: readonly FullStep[];
  /** Requests that were learnt before. They are tried if the search finds nothing. */
  readonly earlier: readonly FullStep[];
}

const passesMax = 6;
const fixedNames = { '{key}': 'a', '{uuid}': 'aaaaaaaa-aaaa-4aaa-8aaa-aaaaaaaaaaaa' };

const creates = (route: ApplicationRoute): boolean =>
  isWrite(route) && route.method === 'POST' && !isRemoval(route) && !guesses.update.test(routeWords(route));

/** The order in which routes are tried: creations, reads, other writes, removals, logout. Parents are created first and deleted last. */
function rankOf(route: ApplicationRoute): number {
  const depth = 10 * route.path.split('{').length + routeWords(route).split(' ').length;
  if (isLogout(route)) return 5_000;
  return isRemoval(route) ? 4_000 - depth : depth + (creates(route) ? 0 : isWrite(route) ? 2_000 : 1_000);
}

/** Whether the effects of a request must stay: it changes the session, or it may add to a list from which other requests choose. */
const isLasting = ({ route, step, logsOut }: LearntRequest, seen: Reaction): boolean =>
  !isWrite(route) ||
  logsOut === true ||
  step.capture !== undefined ||
  (!isRemoval(route) && effectsOf(seen).some((table) => !seen.updated.includes(table)));

export class Learner {
  readonly #session: TrialSession;
  readonly #given: GivenRequests;
  /** The reads that seem to show no stored data, with their answers. */
  readonly #mayBeCached = new Map<LearntRequest, string>();
  readonly #failures = new Map<Setback, RequestAttempt>();

  constructor(session: TrialSession, given: GivenRequests) {
    this.#given = given;
    this.#session = session;
  }

  /** @throws Interrupted */
  async run(): Promise<void> {
    const { routes, requests, obstacles, setbacks } = this.#session.knowledge;
    const { setup, login } = this.#session.signIn;
    const entrances = [...setup, ...login].map(({ route }) => titleOf(route));
    // Add the routes of the given requests, since inspecting the router may not have revealed them.
    for (const step of [...this.#given.written, ...this.#given.earlier])
      if (!routes.some((route) => isRequestTo(route, step, /./)))
        routes.push(...routeOf(step, this.#session.inspector.mailboxes));
    // Routes that an earlier run gave up on are not tried again, unless another request may help them.
    const open = routes
      .filter(
        (route) =>
          !entrances.includes(titleOf(route)) &&
          (setbacks.has(titleOf(route)) || (obstacles.get(titleOf(route))?.kind ?? 'missing') === 'missing'),
      )
      .sort((left, right) => rankOf(left) - rankOf(right));
    await this.#session.inspector.spreadIds();
    await this.#repeatSignUp();
    for (const stage of ['patient', 'all', 'removals']) {
      for (let pass = 0; pass < passesMax; pass += 1) {
        const known = requests.size;
        for (const route of open) {
          const isDestructive = (isRemoval(route) && !this.#actsOnNewThing(route)) || isLogout(route);
          if (!requests.has(titleOf(route)) && (stage === 'removals' || !isDestructive))
            await this.#consider(route, stage === 'patient');
        }
        // Optional fields come once no more routes can be learnt without them, since they may refer to any other route.
        if (requests.size > known) continue;
        if (stage === 'patient' || !((await this.#explore()) || (await this.#addMissingRows(open)))) break;
      }
    }
    await this.#explore();
    // Drop the routes that we only assumed to exist and that never worked: the service no longer has them.
    this.#session.knowledge.routes = routes.filter(
      (route) => !route.isAssumed || requests.has(titleOf(route)),
    );
  }

  /** As a last resort, inserts the rows that failed writes have looked for, and learns those routes again. Returns whether it has added any. */
  async #addMissingRows(routes: readonly ApplicationRoute[]): Promise<boolean> {
    const { signIn } = this.#session;
    const { addedRows } = signIn;
    // Reads come last, since they only profit from the rows of writes.
    for (const route of routes.toSorted((left, right) => Number(isWrite(right)) - Number(isWrite(left))))
      await this.#addRowsFor(route);
    return signIn.addedRows !== addedRows;
  }

  async #addRowsFor(route: ApplicationRoute): Promise<void> {
    const session = this.#session;
    const setback = session.knowledge.setbacks.get(titleOf(route));
    if (setback === undefined || setback.missingRow !== undefined) return;
    const { emptyLookup } = (await this.#failureOf(route, setback)).seen;
    if (emptyLookup === undefined) return;
    session.onRoute(titleOf(route));
    await session.save();
    const seen = await session.attempt(setback);
    session.undo();
    const missing = new MissingRows(session);
    const rows = await missing.behind(seen);
    const hasRowByNow = session.signIn.addedRows?.some(
      ({ table }) => emptyLookup.tables.includes(table) && !seen.emptyLookup?.tables.includes(table),
    );
    const isAdded = isWrite(route) && (await missing.add(rows, setback.step, seen));
    setback.missingRow = rows[0];
    if (isAdded || hasRowByNow) await this.#learn(route);
    // The handler may now miss its next row.
    if (isAdded) await this.#addRowsFor(route);
  }

  /** Learns the other behaviours of the routes that work. Returns whether there were any such routes. */
  async #explore(): Promise<boolean> {
    const session = this.#session;
    const { requests, obstacles, setbacks } = session.knowledge;
    const nameOf = ({ id }: LearntRequest) => `${id} #optional`;
    const open = [...requests.values()]
      .filter(
        (request) =>
          !request.isExplored && request.id === titleOf(request.route) && !obstacles.has(nameOf(request)),
      )
      .filter(({ logsOut, step, isAuxiliary }) => !logsOut && !isAuxiliary && step.capture === undefined)
      .sort(
        (left, right) =>
          Number(isWrite(right.route)) - Number(isWrite(left.route)) || right.prospect - left.prospect,
      );
    for (const request of open) {
      const { route, step } = request;
      session.onRoute(nameOf(request));
      if (
        request.missed.length > 0 ||
        (isWrite(route) && request.fields.some(({ choices }) => choices.length > 0))
      )
        await new BehaviourSearch(session, request, (seen) => this.#isHarmless(request, seen)).run();
      if (isWrite(route) && !isRemoval(route)) {
        session.startAfresh();
        await session.save();
        const seen = await session.attempt(request);
        if (hasWorked(seen) && request.step !== step) await this.#keep(request, seen.response!);
        if (hasWorked(seen)) await varyStoredValue(session, request, seen);
        session.undo();
      }
      request.isExplored = true;
    }
    // A field that has been added to one request may be what another has lacked.
    for (const [title, setback] of setbacks) {
      const attempt = this.#failures.get(setback);
      if (attempt === undefined) continue;
      const producers = session.sourcesIn(attempt.step).map(({ request }) => requests.get(request)!);
      if (!producers.some((producer) => open.includes(producer) && producer.plainStep)) continue;
      session.onRoute(title);
      session.startAfresh();
      const seen = await session.attempt(attempt);
      if (hasWorked(seen) || progressOf(seen) > progressOf(attempt.seen)) {
        setbacks.delete(title);
        obstacles.delete(title);
      }
      session.undo();
    }
    return open.length > 0;
  }

  /** Whether the client can still sign in after a request. If not, the service is brought back to a state in which it can. */
  async #isHarmless({ route, changed }: LearntRequest, seen: Reaction): Promise<boolean> {
    const session = this.#session;
    const isAsUsual = seen.changed.length > 0 && seen.changed.every((place) => changed.includes(place));
    if (isAsUsual && !seen.response?.changesCookies && !this.#mayLockOut(route, seen)) return true;
    if (
      !isWrite(route) ||
      ((await session.isSignedIn()) && (!this.#mayLockOut(route, seen) || (await session.logInAgain())))
    )
      return true;
    session.undo();
    await this.#recover();
    await session.save();
    return false;
  }

  #mayLockOut(route: ApplicationRoute, seen: Reaction): boolean {
    const ofAccounts = this.#session.signIn.renewal.flatMap(({ read }) => read);
    // Without a database, there is no telling what a write has changed.
    return (
      effectsOf(seen).some((table) => ofAccounts.includes(table)) ||
      (ofAccounts.length === 0 && guesses.aboutAccount.test(routeWords(route)))
    );
  }

  /** Adds signing up as an ordinary request, because two people may try to take the same name at once. */
  async #repeatSignUp(): Promise<void> {
    const session = this.#session;
    const { signIn, knowledge } = session;
    const signUp = signIn.login.find(
      (request) =>
        isWrite(request.route) &&
        !signIn.renewal.includes(request) &&
        JSON.stringify(request.step).includes('{client}'),
    );
    if (signUp === undefined || knowledge.requests.has(titleOf(signUp.route))) return;
    const { capture: _, ...step } = replaced(signUp.step, 'client', '{key}');
    session.onRoute(titleOf(signUp.route));
    const jar = session.client.jar.copy();
    await session.save();
    const { seen, missed } = await new RequestSearch(signUp.route, session, { base: { step } }).attempt();
    session.client.jar = jar;
    // If signing up sets cookies, the client is now signed in as the new user.
    const logsOut = seen.response?.changesCookies === true;
    if (hasWorked(seen) && !(logsOut && signIn.renewal.length === 0)) {
      const request = { ...learntFrom(signUp.route, { step, seen, missed }), logsOut };
      if (logsOut) knowledge.requests.set(request.id, request);
      else await this.#keep(request, seen.response!);
    }
    if (!(await session.isSignedIn())) await session.logIn();
  }

  /** @param isPatient whether a route waits until there are values for its references */
  async #consider(route: ApplicationRoute, isPatient: boolean): Promise<void> {
    const { obstacles, setbacks } = this.#session.knowledge;
    const title = titleOf(route);
    const setback = setbacks.get(title);
    if (route.encoding?.kind === 'multipart') return void obstacles.set(title, { kind: 'upload' });
    if (obstacles.get(title)?.kind === 'locks-out') return;
    // If the same handler is mounted at several paths, only try this one if the first failed in a way that its middleware could explain.
    const { kind = 'invalid' } = obstacles.get(route.sameAs ?? '') ?? {};
    if (route.sameAs !== undefined && !['refused', 'missing', 'error'].includes(kind)) return;
    if (setback === undefined) {
      const fields = new RequestFields(route, this.#session);
      if (!isPatient || !fields.sent.some(fields.isDangling)) await this.#learn(route);
    } else if (
      setback.offer !== this.#offerFor(route, await this.#failureOf(route, setback), setback.references)
    )
      await this.#learn(route);
    else if (!isPatient) await this.#prepare(route, setback);
  }

  #actsOnNewThing(route: ApplicationRoute): boolean {
    return this.#session
      .sourcesIn(new RequestFields(route, this.#session).step)
      .some(({ origin }) => origin === 'created');
  }

  #offerFor(route: ApplicationRoute, attempt: RequestAttempt, references: Setback['references']): string {
    const { sources, names } = this.#session.knowledge;
    const given = [...this.#given.written, ...this.#given.earlier].filter((step) => isRequestTo(route, step));
    const best = [
      missedSource(attempt.seen, sources),
      ...references.map((reference) => sourcesFor(reference, sources)[0]),
    ];
    return JSON.stringify([
      best.map((source) => source?.variable),
      attempt.quotation && idsFor(attempt.quotation, attempt.seen, sources),
      references.map(({ path }) => names.get(shapeOf(path))),
      given.map((step) => withSourceVariables(step, sources)),
    ]);
  }

  async #learn(route: ApplicationRoute): Promise<void> {
    const session = this.#session;
    const title = titleOf(route);
    session.onRoute(title);
    if (isWrite(route)) session.startAfresh();
    // An earlier attempt may have used up the tokens of the session.
    if (guesses.refresh.test(routeWords(route)) || isLogout(route)) await session.logInAgain();
    if (await this.#tryGiven(route, this.#given.written)) return;
    let search = new RequestSearch(route, session);
    let attempt = await search.run();
    const isSignedOut = isUnauthorized(attempt.seen) && !(await session.isSignedIn());
    if (isSignedOut) await this.#recover();
    if (
      isSignedOut ||
      (!attempt.works && (await new SessionGate(session).adaptHeaders(attempt.step, attempt.seen)))
    ) {
      search = new RequestSearch(route, session);
      attempt = await search.run();
    }
    if (isUnauthorized(attempt.seen) && !isLogout(route))
      for await (const headers of this.#otherCredentials(route, attempt.seen)) {
        const asOther = new RequestSearch(route, session, { headers });
        const next = await asOther.run();
        if (isUnauthorized(next.seen) && progressOf(next.seen) <= progressOf(attempt.seen)) continue;
        [search, attempt] = [asOther, next];
        if (!isUnauthorized(next.seen)) break;
      }
    const isRedirect = isLogout(route) && attempt.seen.response?.answer.kind === 'success';
    const { fields } = search;
    const readsNothing =
      !isWrite(route) &&
      fields.sent.some(fields.isDangling) &&
      /^\s*(<|null|$)/.test(attempt.seen.response?.text ?? '');
    if (attempt.works && isWrite(route) && !isRemoval(route))
      for (const placeholder of ['{key}', '{uuid}'] as const) {
        attempt = await this.#withFixedName(route, attempt, placeholder);
        // The mail that a request has sent is looked up by this key.
        session.values.key = attempt.key;
      }
    if ((attempt.works && !readsNothing) || isRedirect) return this.#adopt(route, attempt);
    if (await this.#tryGiven(route, this.#given.earlier)) return;
    const references = fields.sent
      .map((field) => fields.referenceOf(field))
      .filter((reference) => looksLikeReference(reference) || obstacleIn(attempt.seen).kind === 'missing');
    const offer = this.#offerFor(route, attempt, references);
    const setback = {
      step: attempt.step,
      fields: attempt.fields,
      references,
      offer,
      tried: new Set<string>(),
    };
    const { setbacks, obstacles, requests } = session.knowledge;
    this.#failures.set(setback, attempt);
    setbacks.set(title, setback);
    obstacles.set(title, obstacleIn(attempt.seen));
    const id = brokenWriteIdOf(route);
    if (isWrite(route) && failsAfterWrite(attempt.seen))
      requests.set(id, { ...learntFrom(route, attempt), id });
    else requests.delete(id);
    if (isRemoval(route)) await this.#prepare(route, setback);
  }

  /**
   * Yields other credentials to try, as headers, after a route has refused the client. Users with other roles are only created once the
   * existing accounts have all been refused.
   */
  async *#otherCredentials(route: ApplicationRoute, refusal: Reaction): AsyncGenerator<HeaderTemplates> {
    const session = this.#session;
    const { signIn, knowledge } = session;
    const refresh = knowledge.sources.find(
      ({ origin, capture }) => origin === 'self' && guesses.refresh.test(capture),
    );
    if (refresh && guesses.refresh.test(routeWords(route)))
      yield { authorization: `Bearer {${refresh.variable}}` };
    if (signIn.admin) yield signIn.admin.headers;
    // On a session route such as a login, 401 means a wrong password or code, so another role would not help.
    if (refusal.response?.status !== 403 && guesses.aboutSessions.test(routeWords(route))) return;
    signIn.roles ??= await addRoleAccounts(session);
    signIn.sqliteRole = sqliteRoleIn(session.inspector.columns);
    yield* signIn.roles.map(({ headers }) => headers);
  }

  /**
   * Returns the failed attempt for a route that does not work yet. If it failed in an earlier run, resends the request to observe it again.
   */
  async #failureOf(route: ApplicationRoute, setback: Setback): Promise<RequestAttempt> {
    const session = this.#session;
    if (!this.#failures.has(setback)) {
      session.onRoute(titleOf(route));
      const attempt = await new RequestSearch(route, session, { base: setback }).run(1);
      const quotation = quotationIn(attempt.seen, setback.fields, { ...session.values, key: attempt.key });
      session.undo();
      session.knowledge.obstacles.set(titleOf(route), obstacleIn(attempt.seen));
      this.#failures.set(setback, { ...attempt, fields: setback.fields, quotation });
    }
    return this.#failures.get(setback)!;
  }

  /**
   * Tries replacing a placeholder in the path with a fixed name. Where clients name a resource themselves, such as a key or a queue, this
   * makes all requests use the same one.
   */
  async #withFixedName(
    { path }: ApplicationRoute,
    attempt: RequestAttempt,
    placeholder: keyof typeof fixedNames,
  ): Promise<RequestAttempt> {
    const segments = attempt.step.request.split('?')[0]!.split('/');
    if (!segments.some((segment) => segment.includes(placeholder))) return attempt;
    const fixed = (text: string) => text.replaceAll(placeholder, fixedNames[placeholder]);
    const step = { ...attempt.step, request: attempt.step.request.replace(/^[^?]*/, fixed) };
    const seen = await this.#session.send(step);
    const key = String(this.#session.values.key);
    if (!hasWorked(seen)) return attempt;
    // A UUID that has an effect only once identifies the request itself, and must stay fresh.
    if (placeholder === '{uuid}') {
      const again = await this.#session.send(step);
      if (!hasWorked(again) || (effectsOf(seen).length > 0 && effectsOf(again).length === 0)) return attempt;
    }
    for (const [at, segment] of segments.entries())
      if (segment.includes(placeholder))
        this.#session.knowledge.names.set(
          shapeOf(path.split('/').slice(0, at).join('/')),
          decodeURIComponent(fixed(segment)),
        );
    return {
      ...attempt,
      step,
      seen,
      key,
      fields: attempt.fields.filter(({ path: [part] }) => part !== 'parameters'),
    };
  }

  async #prepare(route: ApplicationRoute, setback: Setback): Promise<void> {
    const session = this.#session;
    const attempt = await this.#failureOf(route, setback);
    const { kind } = obstacleIn(attempt.seen);
    const isMalformed =
      complaintsIn(attempt.seen).some(({ subjects }) => subjects.length > 0) &&
      attempt.seen.read.length === 0;
    const mayLackData = isWrite(route) ? !['upload', 'unsupported'].includes(kind) : kind === 'missing';
    if (!mayLackData || isMalformed || hasWorked(attempt.seen)) return;
    session.onRoute(titleOf(route));
    await session.save();
    const found = await new LearntWalks(session, { ...setback, route }, attempt.seen).find(setback.tried);
    if (found === undefined) return session.undo();
    const missed = new RequestSearch(route, session, { base: found }).missedIn(found.seen, found.step);
    await this.#adopt(route, { ...attempt, ...found, missed }, found.after);
  }

  /** Tries the first of these steps that goes to a route, once its variables have values. */
  async #tryGiven(route: ApplicationRoute, steps: readonly FullStep[]): Promise<boolean> {
    const session = this.#session;
    const { sources, pools } = session.knowledge;
    const given = steps.find((other) => isRequestTo(route, other));
    const step = given && withSourceVariables(given, sources);
    const known = [
      ...Object.keys(session.values),
      ...pools.keys(),
      ...sources.map(({ variable }) => variable),
    ];
    if (step === undefined || !variablesIn(step).every((name) => known.includes(name))) return false;
    const attempt = await new RequestSearch(route, session, { base: { step } }).run(1);
    if (attempt.works) await this.#adopt(route, attempt);
    return attempt.works;
  }

  /** Keeps a request that has worked, unless the clients cannot go on after it. */
  async #adopt(route: ApplicationRoute, attempt: RequestAttempt, after?: string): Promise<void> {
    const session = this.#session;
    const { signIn, knowledge } = session;
    const response = attempt.seen.response!;
    const request = { ...learntFrom(route, attempt), after };
    if (!isWrite(route) && !isLogout(route) && !response.changesCookies && response.body !== null)
      return this.#keep(request, response);
    request.step = withCapture(request.step, this.#renewedBy(request, response));
    session.capture(request, response);
    const { key } = session.values;
    const revokesToken = isRemoval(route) && session.sourcesIn(request.step).some(isSessionToken);
    const isSignedOut = !(await session.isSignedIn());
    // Clients that share a session would end it for each other.
    const canLogInAgain = signIn.login.length > 0 && signIn.renewal.length > 0;
    // A logout may leave the access token valid, and revoke only the others.
    request.logsOut =
      isSignedOut || (canLogInAgain && signIn.guarded !== undefined && (isLogout(route) || revokesToken));
    const needsLogin = request.logsOut || this.#mayLockOut(route, attempt.seen);
    if ((canLogInAgain || !isSignedOut) && (!needsLogin || (await session.logInAgain()))) {
      session.values.key = key;
      await this.#keep(request, response);
      if (!isLasting(request, attempt.seen) && !response.changesCookies) return session.undo();
      await session.save();
      if (attempt.seen.updated.length > 0) await this.#findRefill(request);
      return;
    }
    knowledge.obstacles.set(request.id, { kind: 'locks-out' });
    session.undo();
    await this.#recover();
  }

  /**
   * Checks that a write whose response other requests need can be repeated. It may use up what an earlier write created, as an order
   * empties a cart. If so, finds that earlier write and records it in `request.after`.
   */
  async #findRefill(request: LearntRequest): Promise<void> {
    const session = this.#session;
    if (
      request.after !== undefined ||
      !session.knowledge.sources.some((source) => source.request === request.id)
    )
      return;
    session.startAfresh();
    const again = await session.send(request.step);
    if (!hasWorked(again)) request.after = await new LearntWalks(session, request, again).findWrite();
    session.undo();
  }

  async #recover(): Promise<void> {
    const session = this.#session;
    if ((await session.renewSessions()) && (await session.isSignedIn())) return;
    if (
      session.signIn.login.length === 0 ||
      (await session.logIn()) !== undefined ||
      !(await session.isSignedIn())
    )
      throw new Interrupted('damage');
  }

  /** The captures with which a response replaces the tokens of the session. */
  #renewedBy({ route, step }: LearntRequest, response: Received): Record<string, string> {
    const session = this.#session;
    const spent = session.sourcesIn(step).filter(isSessionToken);
    const usesCookie = session.sourcesIn(step).length === 0 && guesses.refresh.test(routeWords(route));
    if (spent.length === 0 && !usesCookie) return {};
    const lastName = (capture: string) =>
      nounOf(
        capture
          .split('.')
          .slice(capture.endsWith('.token') ? -2 : -1)
          .join(),
      );
    const renewed = spent.flatMap(({ variable, capture }) =>
      capturableValues(response.body)
        .filter((leaf) => lastName(leaf.capture) === lastName(capture))
        .slice(0, 1)
        .map((leaf) => [variable, leaf.capture]),
    );
    const [token] = session.signIn.login.some((other) => other.step.capture?.token) ? tokensIn(response) : [];
    return { ...Object.fromEntries(renewed), ...(token && { token }) };
  }

  async #keep(request: LearntRequest, response: Received): Promise<void> {
    const session = this.#session;
    const { knowledge, signIn } = session;
    const { id, route, step } = request;
    knowledge.requests.set(id, request);
    knowledge.requests.delete(brokenWriteIdOf(route));
    knowledge.obstacles.delete(id);
    knowledge.setbacks.delete(id);
    this.#addGivenSources(request, response);
    if (!isWrite(route)) return this.#noteRead(request, response);
    // Whatever a route is called, this status says that it has created something.
    const isCreated = response.status === 201 && response.body !== null;
    if ((isRemoval(route) && !isCreated) || request.logsOut || step.capture !== undefined) return;
    const isNew = request.changed.length > 0 || request.read.length === 0;
    if (isNew && (isCreated || creates(route) || session.sourcesIn(step).length === 0))
      addSources(knowledge, request, response, 'created');
    // An action on an existing resource echoes its id, which must not be mistaken for the id of a new one.
    const needed = session.sourcesIn(step).map(({ variable }) => session.values[variable]);
    session.capture(request, response);
    for (const source of knowledge.sources)
      if (
        source.request === id &&
        String(session.values[source.variable]).length > 2 &&
        needed.includes(session.values[source.variable])
      )
        source.isMain = false;
    const addresses = [
      ...capturableValues(step.json ?? step.form).map(({ value }) => value),
      ...(guesses.sendsMail.test(routeWords(route)) ? Object.values(signIn.identity) : []),
    ];
    const address = addresses.map(String).find((value) => /@.*\./.test(value));
    const mail = address === undefined ? undefined : await fetchMail(session, address, id);
    if (mail !== undefined) {
      knowledge.requests.set(mail.request.id, { ...mail.request, after: id, isAuxiliary: true });
      addMailSource(knowledge, mail.request.id, route.operation ?? route.path, mail.capture);
    }
    if (creates(route)) await this.#findInLists(request);
    await this.#findCachedReads(request);
  }

  /** Makes the values that the given requests to this route capture available under their names. */
  #addGivenSources({ id, route }: LearntRequest, response: Received): void {
    const { sources } = this.#session.knowledge;
    for (const step of [...this.#given.written, ...this.#given.earlier].filter((other) =>
      isRequestTo(route, other),
    ))
      for (const [variable, capture] of Object.entries(step.capture ?? {})) {
        if (
          sources.some((source) => source.variable === variable) ||
          !find(capture, response)?.length ||
          variable in this.#session.values
        )
          continue;
        const unranked = {
          resource: '',
          field: '',
          isMain: false,
          origin: 'listed',
          path: route.path,
          tables: [],
        } as const;
        sources.push({ ...unranked, variable, capture, request: id });
      }
  }

  /**
   * After a write, rechecks the reads that touched no store, since they may have been served from a cache. A read is kept in the scenario
   * if it now loads data or returns a value that the write sent.
   */
  async #findCachedReads({ step }: LearntRequest): Promise<void> {
    const session = this.#session;
    const sent = capturableValues(fillJson(step.json ?? step.form, session.values)).map(({ value }) =>
      String(value),
    );
    for (const [request, before] of this.#mayBeCached) {
      const seen = await session.send(request.step, true);
      const isShown = (value: string) =>
        value.length > 3 && seen.response!.text.includes(value) && !before.includes(value);
      if (!hasWorked(seen) || (seen.read.length === 0 && !sent.some(isShown))) continue;
      this.#mayBeCached.delete(request);
      request.isAuxiliary = false;
    }
  }

  async #noteRead(request: LearntRequest, response: Received): Promise<void> {
    const session = this.#session;
    const isAboutSelf =
      guesses.ownAccount.test(routeWords(request.route)) && !request.route.path.includes('{');
    const isData = !/^\s*</.test(response.text) && response.text !== 'OK' && response.text.length < 50_000;
    if (isData && typeof response.body === 'object') {
      if (request.route.path.endsWith('}')) addPartSources(session.knowledge, request, response);
      else addSources(session.knowledge, request, response, isAboutSelf ? 'self' : 'listed');
    }
    session.capture(request, response);
    // Health checks, metrics and documentation show nothing of what the writes do.
    const writes = writesIn(session);
    const mayShowMemory = isData && writes.some(({ read, changed }) => read.length + changed.length === 0);
    const ofAccounts = session.signIn.renewal.flatMap(({ read, changed }) => [...read, ...changed]);
    const isMerePage =
      !isData && effectsOf({ changed: request.read }).every((table) => ofAccounts.includes(table));
    if (request.read.length === 0 || isMerePage)
      request.isAuxiliary =
        !mayShowMemory || (await session.send(request.step, true)).response?.text !== response.text;
    if (request.isAuxiliary && request.read.length === 0 && isData)
      this.#mayBeCached.set(request, response.text);
    for (const write of writes.filter(({ route }) => creates(route)))
      await this.#findInLists(write, [request]);
  }

  /** If the response to a write does not identify what it created, looks for the new resource in a list. */
  async #findInLists(
    write: LearntRequest,
    reads = [...this.#session.knowledge.requests.values()],
  ): Promise<void> {
    const session = this.#session;
    const { knowledge } = session;
    if (knowledge.sources.some(({ request, isMain }) => request === write.id && isMain)) return;
    const needed = session.sourcesIn(write.step).map(({ request }) => request);
    const list = reads.find(
      ({ id, route, after }) =>
        !isWrite(route) &&
        after === undefined &&
        !needed.includes(id) &&
        !route.path.endsWith('}') &&
        routeSubject(route) === routeSubject(write.route),
    );
    if (list === undefined) return;
    const request = {
      ...list,
      id: `${list.id} #new`,
      after: write.id,
      changed: write.changed,
      isAuxiliary: true,
    };
    const seen = await session.perform(request);
    if (!hasWorked(seen)) return;
    knowledge.requests.set(request.id, request);
    addSources(knowledge, request, seen.response!, 'created');
    session.capture(request, seen.response!);
  }
}
