/**
 * Works out a request for each route. One request may create what others need, so the learner goes over the routes until nothing new
 * works (after Atlidakis et al., *RESTler: Stateful REST API Fuzzing*, ICSE 2019, §III).
 */
import { CookieJar } from '../http/client/cookies.ts';
import type { Received } from '../http/messages.ts';
import { localScheme } from '../http/requests/local-steps.ts';
import type { FullStep } from '../http/requests/notation.ts';
import { fillJson, variablesIn } from '../http/template.ts';
import type { LearntRequest } from './knowledge.ts';
import { forget } from './rehearsal.ts';
import { complaintsIn } from './requests/complaints.ts';
import { RequestFields } from './requests/fields.ts';
import { isLogout, isRemoval, isWrite, nounOf, routeSubject, routeWords, wordsOf } from './requests/names.ts';
import { afterAnotherWrite, withOtherThings, writesIn } from './requests/preconditions.ts';
import { effectsOf, hasWorked, Interrupted, isUnauthorized, obstacleIn } from './requests/reaction.ts';
import { type RequestAttempt, RequestSearch } from './requests/search.ts';
import type { TrialSession } from './requests/session.ts';
import {
  addMailSource,
  addSources,
  capturableValues,
  isSessionToken,
  looksLikeReference,
  missedSource,
  type ReferringField,
  sourcesFor,
} from './requests/sources.ts';
import { withVaryingValue } from './requests/stored-values.ts';
import { replaced } from './requests/values.ts';
import { shapeOf } from './routes/paths.ts';
import { type ServiceRoute, titleOf } from './routes/route.ts';
import { isRequestTo, withSourceVariables } from './scenario/workload.ts';
import { learntFrom, withCapture } from './sign-in/entry.ts';
import { SessionGate, tokensIn } from './sign-in/gate.ts';
import { fetchMail } from './sign-in/mail.ts';

/** A route that has not worked yet. */
interface Setback {
  readonly attempt: RequestAttempt;
  readonly references: readonly ReferringField[];
  /** The best values that were known for `references`, serialised. The route is tried again when they change. */
  readonly offer: string;
  /** The ids of the writes that have already been tried as its precondition. */
  readonly helpers: Set<string>;
  hasTriedOtherThings?: boolean;
}

const passesMax = 6;

const creates = (route: ServiceRoute): boolean =>
  isWrite(route) &&
  route.method === 'POST' &&
  !isRemoval(route) &&
  !/\b(update|edit|set)\b/.test(routeWords(route));

/** The order in which routes are tried: creations, reads, other writes, removals, logout. Parents are created first and deleted last. */
function rankOf(route: ServiceRoute): number {
  const depth = 10 * route.path.split('{').length + routeWords(route).split(' ').length;
  if (isLogout(route)) return 5_000;
  return isRemoval(route) ? 4_000 - depth : depth + (creates(route) ? 0 : isWrite(route) ? 2_000 : 1_000);
}

export class Learner {
  readonly #session: TrialSession;
  readonly #written: readonly FullStep[];
  /** The reads that seem to show no stored data, with their answers. */
  readonly #mayBeCached = new Map<LearntRequest, string>();
  readonly #setbacks = new Map<string, Setback>();

  /** @param written the requests that the user has added or changed */
  constructor(session: TrialSession, written: readonly FullStep[]) {
    this.#written = written;
    this.#session = session;
  }

  /** @throws Interrupted */
  async run(): Promise<void> {
    const { routes, requests, obstacles } = this.#session.knowledge;
    const { setup, login } = this.#session.signIn;
    const entrances = [...setup, ...login].map(({ route }) => titleOf(route));
    // Routes that an earlier run gave up on are not tried again, unless they only lacked a value from another request.
    const open = routes
      .filter(
        (route) =>
          !entrances.includes(titleOf(route)) &&
          (obstacles.get(titleOf(route))?.kind ?? 'missing') === 'missing',
      )
      .sort((left, right) => rankOf(left) - rankOf(right));
    await this.#session.probe.spreadIds();
    await this.#repeatSignUp();
    for (const stage of ['patient', 'all', 'removals']) {
      for (let pass = 0, known = -1; pass < passesMax && known < requests.size; pass += 1) {
        known = requests.size;
        for (const route of open) {
          const isDestructive = (isRemoval(route) && !this.#actsOnNewThing(route)) || isLogout(route);
          if (!requests.has(titleOf(route)) && (stage === 'removals' || !isDestructive))
            await this.#consider(route, stage === 'patient');
        }
      }
    }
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
    const jar = session.jar.copy();
    const seen = await session.send(step);
    session.jar = jar;
    // If signing up sets cookies, the client is now signed in as the new user.
    const logsOut = seen.response?.changesCookies === true;
    if (hasWorked(seen) && !(logsOut && signIn.renewal.length === 0)) {
      const request = { ...learntFrom(signUp.route, { step, seen }), logsOut };
      if (logsOut) knowledge.requests.set(request.id, request);
      else await this.#keep(request, seen.response!);
    }
    if (!(await session.isSignedIn())) await session.logIn();
  }

  /** @param isPatient whether a route waits until there are values for its references */
  async #consider(route: ServiceRoute, isPatient: boolean): Promise<void> {
    const { obstacles } = this.#session.knowledge;
    const title = titleOf(route);
    const setback = this.#setbacks.get(title);
    if (route.encoding?.kind === 'multipart') return void obstacles.set(title, { kind: 'upload' });
    if (obstacles.get(title)?.kind === 'locks-out') return;
    if (setback === undefined) {
      const fields = new RequestFields(route, this.#session);
      if (!isPatient || !fields.sent.some(fields.isDangling)) await this.#learn(route);
    } else if (setback.offer !== this.#offerFor(route, setback)) await this.#learn(route);
    else if (!isPatient) await this.#tryCircumstances(route, setback);
  }

  #actsOnNewThing(route: ServiceRoute): boolean {
    return this.#session
      .sourcesIn(new RequestFields(route, this.#session).step)
      .some(({ origin }) => origin === 'created');
  }

  #offerFor(route: ServiceRoute, { attempt, references }: Pick<Setback, 'attempt' | 'references'>): string {
    const { sources, names } = this.#session.knowledge;
    const written = this.#written.find((step) => isRequestTo(route, step));
    const best = [
      missedSource(attempt.seen, sources),
      ...references.map((reference) => sourcesFor(reference, sources)[0]),
    ];
    return JSON.stringify([
      best.map((source) => source?.variable),
      references.map(({ path }) => names.get(shapeOf(path))),
      written && withSourceVariables(written, sources),
    ]);
  }

  async #learn(route: ServiceRoute): Promise<void> {
    const session = this.#session;
    const { adminHeaders } = session.signIn;
    const title = titleOf(route);
    session.onRoute(title);
    if (isWrite(route)) session.startAfresh();
    // An earlier attempt may have used up the tokens of the session.
    if (/refresh/.test(routeWords(route)) || isLogout(route)) await session.renew();
    if (await this.#tryWritten(route)) return;
    let search = new RequestSearch(route, session);
    let attempt = await search.run();
    const hasExpired = isUnauthorized(attempt.seen) && !(await session.isSignedIn());
    if (hasExpired) await this.#recover();
    if (
      hasExpired ||
      (!attempt.works && (await new SessionGate(session).adaptHeaders(attempt.step, attempt.seen)))
    ) {
      search = new RequestSearch(route, session);
      attempt = await search.run();
    }
    const refresh = session.knowledge.sources.find(
      ({ origin, capture }) => origin === 'self' && /refresh/i.test(capture),
    );
    const headers = /refresh/.test(routeWords(route))
      ? refresh && { authorization: `Bearer {${refresh.variable}}` }
      : adminHeaders;
    if (headers !== undefined && isUnauthorized(attempt.seen) && !isLogout(route)) {
      search = new RequestSearch(route, session, { headers });
      attempt = await search.run();
    }
    if (attempt.seen.response?.status === 503) await this.#checkAvailability();
    const isRedirect = isLogout(route) && attempt.seen.response?.answer.kind === 'success';
    const { fields } = search;
    const readsNothing =
      !isWrite(route) &&
      fields.sent.some(fields.isDangling) &&
      /^\s*(<|null|$)/.test(attempt.seen.response?.text ?? '');
    if (attempt.works && isWrite(route) && !isRemoval(route))
      attempt = await this.#withFixedNames(route, await withVaryingValue(search, session, attempt));
    if ((attempt.works && !readsNothing) || isRedirect) return this.#adopt(route, attempt);
    const references = fields.sent
      .map((field) => fields.referenceOf(field))
      .filter((reference) => looksLikeReference(reference) || obstacleIn(attempt.seen).kind === 'missing');
    const setback = {
      attempt,
      references,
      offer: this.#offerFor(route, { attempt, references }),
      helpers: new Set<string>(),
    };
    this.#setbacks.set(title, setback);
    session.knowledge.obstacles.set(title, obstacleIn(attempt.seen));
    if (isRemoval(route)) await this.#tryCircumstances(route, setback);
  }

  /** Where the client chooses the name of a thing, such as a key or a queue, all requests use the same one. */
  async #withFixedNames({ path }: ServiceRoute, attempt: RequestAttempt): Promise<RequestAttempt> {
    const segments = attempt.step.request.split('?')[0]!.split('/');
    if (!segments.some((segment) => segment.includes('{key}'))) return attempt;
    const step = { ...attempt.step, request: attempt.step.request.replaceAll('{key}', 'a') };
    const seen = await this.#session.send(step);
    if (!hasWorked(seen)) return attempt;
    for (const [at, segment] of segments.entries())
      if (segment.includes('{key}'))
        this.#session.knowledge.names.set(
          shapeOf(path.split('/').slice(0, at).join('/')),
          decodeURIComponent(segment.replaceAll('{key}', 'a')),
        );
    return { ...attempt, step, seen, variants: [] };
  }

  async #tryCircumstances(route: ServiceRoute, setback: Setback): Promise<void> {
    const session = this.#session;
    const { attempt, helpers } = setback;
    const { kind } = obstacleIn(attempt.seen);
    const isMalformed =
      complaintsIn(attempt.seen).some(({ subjects }) => subjects.length > 0) &&
      attempt.seen.read.length === 0;
    if (!isWrite(route) || isMalformed || hasWorked(attempt.seen) || ['upload', 'unsupported'].includes(kind))
      return;
    session.onRoute(titleOf(route));
    let found = await afterAnotherWrite(session, route, attempt, helpers);
    if (!setback.hasTriedOtherThings) found ??= await withOtherThings(session, attempt.step);
    setback.hasTriedOtherThings = true;
    if (found !== undefined) await this.#adopt(route, { ...attempt, ...found }, found.after);
  }

  /** Tries the request that the user has written for a route, once its variables have values. */
  async #tryWritten(route: ServiceRoute): Promise<boolean> {
    const session = this.#session;
    const written = this.#written.find((step) => isRequestTo(route, step));
    const step = written && withSourceVariables(written, session.knowledge.sources);
    const known = [
      ...Object.keys(session.values),
      ...session.knowledge.sources.map(({ variable }) => variable),
    ];
    const seen =
      step && variablesIn(step).every((name) => known.includes(name)) ? await session.send(step) : undefined;
    if (step === undefined || seen === undefined || !hasWorked(seen)) return false;
    await this.#adopt(route, { step, seen });
    return true;
  }

  /** Keeps a request that has worked, unless the clients cannot go on after it. */
  async #adopt(
    route: ServiceRoute,
    attempt: Pick<RequestAttempt, 'step' | 'seen' | 'variants'>,
    after?: string,
  ): Promise<void> {
    const session = this.#session;
    const { signIn, knowledge } = session;
    const response = attempt.seen.response!;
    const request = { ...learntFrom(route, attempt), after, variants: attempt.variants };
    if (!isWrite(route) && !isLogout(route) && !response.changesCookies && response.body !== null)
      return this.#keep(request, response);
    request.step = withCapture(request.step, this.#renewedBy(request, response));
    session.capture(request, response);
    const { key } = session.values;
    const revokesToken = isRemoval(route) && session.sourcesIn(request.step).some(isSessionToken);
    request.logsOut =
      ((isLogout(route) || revokesToken) && signIn.guarded !== undefined) || !(await session.isSignedIn());
    const ofAccounts = signIn.renewal.flatMap(({ read }) => read);
    const mayLockOut =
      request.changed.some((table) => ofAccounts.includes(table)) ||
      /password|\b(me|user|account)\b/.test(routeWords(route));
    // Clients that share a session would end it for each other.
    const isTolerable = !request.logsOut || (signIn.login.length > 0 && signIn.renewal.length > 0);
    if (isTolerable && (!(request.logsOut || mayLockOut) || (await session.renew()))) {
      session.values.key = key;
      return this.#keep(request, response);
    }
    knowledge.obstacles.set(request.id, { kind: 'locks-out' });
    await this.#recover();
  }

  /** Called after a 503. If a write that used to work gets one too, some request has turned on a maintenance mode or the like. */
  async #checkAvailability(): Promise<void> {
    const session = this.#session;
    const [first, ...others] = writesIn(session).filter((write) => effectsOf(write).length > 0);
    const response = others.length > 0 ? (await session.perform(first!)).response : undefined;
    if (response?.status !== 503) return;
    // The last write may be innocent, since a setting may only apply once a cache expires. Prefer one that the response mentions.
    const named = others.findLast(({ route }) =>
      wordsOf(response.text).split(' ').includes(routeSubject(route)),
    );
    forget(session.knowledge, (named ?? others.at(-1)!).id, { kind: 'locks-out' });
    throw new Interrupted('damage');
  }

  async #recover(): Promise<void> {
    const session = this.#session;
    const { account, setup } = session.signIn;
    // If the client's session has expired, so has the administrator's. Repeat the set-up steps that capture tokens.
    const { jar } = session;
    session.jar = new CookieJar();
    for (const request of account === 'own' ? setup : [])
      if (request.step.capture && !request.step.request.includes(localScheme)) await session.perform(request);
    session.jar = jar;
    if (await session.renew()) return;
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
    const usesCookie = session.sourcesIn(step).length === 0 && /refresh|renew/.test(routeWords(route));
    if (spent.length === 0 && !usesCookie) return {};
    const lastName = (capture: string) =>
      nounOf(
        capture
          .split('.')
          .slice(/\.token$/.test(capture) ? -2 : -1)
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
    knowledge.obstacles.delete(id);
    if (!isWrite(route)) return this.#noteRead(request, response);
    if (isRemoval(route) || request.logsOut || step.capture !== undefined) return;
    const isNew = request.changed.length > 0 || request.read.length === 0;
    if (isNew && (creates(route) || session.sourcesIn(step).length === 0))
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
      ...(/verif|confirm|send/.test(routeWords(route)) ? Object.values(signIn.identity) : []),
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

  /** A read that has used no data may have been answered from memory. If so, some write makes it load again, or gives it a value that it has sent. */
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
      /\b(me|profile|session|current|user|whoami)$/.test(routeWords(request.route)) &&
      !request.route.path.includes('{');
    const isData = !/^\s*</.test(response.text) && response.text !== 'OK' && response.text.length < 50_000;
    if (isData && typeof response.body === 'object' && !request.route.path.endsWith('}'))
      addSources(session.knowledge, request, response, isAboutSelf ? 'self' : 'listed');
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
