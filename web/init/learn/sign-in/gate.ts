/** Finds the routes that refuse anonymous clients, and how the service expects a client to present its session. */

import { CookieJar, nameAndValueOf } from '../../../../sim/http/client/cookies.ts';
import { guesses } from '../../../../sim/http/guesses.ts';
import type { Received } from '../../../../sim/http/messages.ts';
import type { FullStep } from '../../../../sim/http/requests/notation.ts';
import { titleOf } from '../../../../sim/http/requests/routes.ts';
import { find } from '../../../../sim/http/responses/captures.ts';
import { type ApplicationRoute, isWrite } from '../../../../sim/http/routes/route.ts';
import { type HeaderTemplates, type LearntRequest, unobserved } from '../knowledge.ts';
import { isCredential, isLogout, isRemoval, routeWords, usualHeader } from '../requests/names.ts';
import { hasWorked, isUnauthorized, type Reaction } from '../requests/reaction.ts';
import { RequestSearch } from '../requests/search.ts';
import type { TrialSession } from '../requests/session.ts';
import { capturableValues } from '../requests/sources.ts';

/** What authenticates a client. If there are no headers, its cookies do. */
export interface Credential {
  readonly capture: Readonly<Record<string, string>>;
  readonly headers: HeaderTemplates;
  /** A request that works with it and not without. Undefined if no route is known to need a session. */
  readonly guarded: FullStep | undefined;
}

/** At most this many routes of each kind are tried, each at most `attempts` times. */
const surveyed = { reads: 30, writes: 12, guards: 8, attempts: 3 };
const { csrf, aboutSessions, ownAccount, logIn } = guesses;

export const cookiesOf = ({ headers }: Received): string[] =>
  headers.getSetCookie().flatMap((header) => {
    const [name, value] = nameAndValueOf(header);
    return value === '' ? [] : name;
  });

export class SessionGate {
  readonly #session: TrialSession;
  readonly #guards: { readonly route: ApplicationRoute; readonly step: FullStep; readonly seen: Reaction }[] =
    [];
  /** The headers and cookies that the service has looked for. */
  readonly #lookups = new Set<string>();
  /** The requests that give a CSRF token, as `{csrf}`. */
  readonly csrfRequests: LearntRequest[] = [];
  /** The JSON Web Token claims that guarded routes have looked for. Undefined until one of the routes has decoded a token. */
  claims: Set<string> | undefined;

  constructor(session: TrialSession) {
    this.#session = session;
  }

  get hasGuardedRoutes(): boolean {
    return this.#guards.length > 0;
  }

  /**
   * Sends a sample of the requests anonymously, to find the routes that need a session. Returns whether one of them may have changed
   * something that cannot be undone.
   */
  async survey(): Promise<boolean> {
    let hasWritten = false;
    const session = this.#session;
    const rank = (route: ApplicationRoute) =>
      Number(route.path.includes('{')) -
      2 * Number([ownAccount, csrf, logIn].some((guess) => guess.test(routeWords(route))));
    const routes = session.knowledge.routes
      .filter((route) => !isRemoval(route) && !isLogout(route) && !route.sameAs)
      .sort((left, right) => rank(left) - rank(right));
    const writes = routes.filter((route) => isWrite(route) && !aboutSessions.test(routeWords(route)));
    for (const route of [
      ...routes.filter((other) => !isWrite(other)).slice(0, surveyed.reads),
      ...writes.slice(0, surveyed.writes),
    ]) {
      if (session.knowledge.obstacles.has(titleOf(route))) continue;
      session.onRoute(titleOf(route));
      // A service may check the body, or a CSRF token in it, before it asks who has sent it.
      const accepts = async (seen: Reaction, { json, form }: FullStep) =>
        hasWorked(seen) ||
        (isUnauthorized(seen) &&
          (csrf.test(JSON.stringify([json, form])) ||
            !seen.lookups.some(([part, name]) => part === 'body' && csrf.test(name!))));
      // The first user of a service may be special, so none is created here.
      let { step, seen } = await new RequestSearch(route, session, { accepts }).run(
        isWrite(route) && !guesses.users.test(routeWords(route)) ? surveyed.attempts : 1,
      );
      if (await this.adaptHeaders(step, seen)) seen = await session.send(step);
      // A write that has succeeded without a visible change went somewhere that cannot be undone, such as memory.
      hasWritten ||= isWrite(route) && hasWorked(seen) && seen.changed.length === 0;
      if (isWrite(route)) session.undo();
      this.#noteCsrfRequest(route, step, seen);
      // Clear the cookies, since a redirect to an identity provider may have signed the anonymous client in.
      if (session.inspector.providers.length > 0 && this.csrfRequests.length === 0)
        session.client.jar = new CookieJar();
      if (isUnauthorized(seen) && !aboutSessions.test(routeWords(route)))
        this.#guards.push({ route, step, seen });
    }
    const lookups = this.#guards.map(({ seen }) => seen.lookups.map((path) => path.join('.')));
    // Middleware may also look for credentials in the body and the query.
    for (const field of lookups
      .flat()
      .filter((name) => /^(body|query)\./.test(name) && name !== 'body.token'))
      if (
        isCredential(field) &&
        !guesses.id.test(field) &&
        lookups.filter((some) => some.includes(field)).length > 2
      )
        session.knowledge.ambient.add(field);
    // Limit the number of guarded routes, keeping the first ones (reads) and the last three (writes).
    this.#guards.splice(surveyed.guards - 3, Math.max(0, this.#guards.length - surveyed.guards));
    return hasWritten;
  }

  /** The capture for a CSRF token in a response. From now on, requests send that token. */
  csrfCaptureIn({ response }: Reaction): Record<string, string> {
    const capture = response?.answer.kind === 'success' && csrfIn(response);
    if (!capture) return {};
    const { signIn, values } = this.#session;
    values.csrf = find(capture, response)?.[0]?.value;
    signIn.headers = {
      ...signIn.headers,
      [/^cookie xsrf/i.test(capture) ? 'x-xsrf-token' : 'x-csrf-token']: '{csrf}',
    };
    return { csrf: capture };
  }

  #noteCsrfRequest(route: ApplicationRoute, step: FullStep, seen: Reaction): void {
    const capture = isWrite(route) ? {} : this.csrfCaptureIn(seen);
    if ('csrf' in capture)
      this.csrfRequests.push({
        id: `${titleOf(route)} #csrf`,
        route,
        step: { ...step, capture },
        ...unobserved(),
      });
  }

  /** If the service needs a header that browsers send, such as `origin`, adds it to all requests. Returns whether it added one. */
  async adaptHeaders(step: FullStep, seen: Reaction): Promise<boolean> {
    const { signIn, inspector, values } = this.#session;
    for (const path of seen.lookups) this.#lookups.add(path.join(' '));
    const isText =
      seen.response !== undefined && seen.response.status >= 300 && typeof seen.response.body === 'string';
    if (
      isText &&
      !('accept' in signIn.headers) &&
      this.#lookups.has('headers accept') &&
      step.json !== undefined
    ) {
      const headers = { accept: 'application/json' };
      const { response } = await this.#session.send({ ...step, headers: { ...step.headers, ...headers } });
      if (response?.body instanceof Object) {
        signIn.headers = { ...signIn.headers, ...headers };
        return true;
      }
    }
    const misses = ({ response }: Reaction) =>
      response !== undefined && response.status >= 400 && guesses.crossSite.test(response.text);
    if (!misses(seen)) return false;
    const origins = Object.values(inspector.env).flatMap(
      (value) => value.match(/https?:\/\/[\w.:-]+/g) ?? [],
    );
    const candidates = [
      ...('csrf' in values
        ? this.#lookedFor('headers', csrf.test).map((name) => ({ [name]: '{csrf}' }))
        : []),
      ...[
        ...new Set([inspector.target, ...origins, inspector.target.replace(/\/\/[^:]*/, '//localhost')]),
      ].map((origin) => ({ origin })),
    ];
    for (const headers of candidates) {
      if (misses(await this.#session.send({ ...step, headers: { ...step.headers, ...headers } }))) continue;
      signIn.headers = { ...signIn.headers, ...headers };
      return true;
    }
    return false;
  }

  /** Like `fetchCsrf`, but empty if the token has stayed the same. */
  async refreshCsrf(old: unknown): Promise<LearntRequest[]> {
    const requests = await this.fetchCsrf();
    return this.#session.values.csrf === old ? [] : requests;
  }

  /** Gets a CSRF token for the current session. Returns the request that has done so, if the service has any. */
  async fetchCsrf(): Promise<LearntRequest[]> {
    // Some services give a token only to their users.
    for (const { route, step } of this.csrfRequests.length === 0 ? this.#guards : [])
      if (csrf.test(routeWords(route)) || ownAccount.test(routeWords(route)))
        this.#noteCsrfRequest(route, step, await this.#session.send(step));
    for (const request of this.csrfRequests) {
      const { response } = await this.#session.perform(request);
      if (response?.answer.kind === 'success' && find(request.step.capture!.csrf!, response))
        return [request];
    }
    return [];
  }

  /** Finds out by experiment whether a response has started a session. */
  async credentialIn(seen: Reaction, variable: string): Promise<Credential | undefined> {
    const { response } = seen;
    if (response?.answer.kind !== 'success') return undefined;
    const tokens = tokensIn(response);
    const given = this.csrfRequests.length === 0 ? this.csrfCaptureIn(seen) : {};
    // An earlier attempt may have got the cookie of the session already.
    const hasCookies =
      cookiesOf(response).length > 0 ||
      (this.hasGuardedRoutes &&
        this.#session.client.jar.header(new URL(this.#session.inspector.target), 0) !== '');
    if (hasCookies) await this.fetchCsrf();
    const guarded = hasCookies ? await this.firstAcceptedWith({}) : undefined;
    if (guarded !== undefined) return { capture: given, headers: {}, guarded };
    for (const capture of tokens) {
      this.#session.values[variable] = find(capture, response)![0]!.value;
      const credential = await this.credentialOf(`{${variable}}`);
      if (credential !== undefined) return { ...credential, capture: { ...given, [variable]: capture } };
    }
    return hasCookies && !this.hasGuardedRoutes ? { capture: {}, headers: {}, guarded } : undefined;
  }

  /** Tries a token in each place where the service may expect one. */
  async credentialOf(token: string): Promise<Credential | undefined> {
    const forms = [
      { authorization: `Bearer ${token}` },
      ...this.#lookedFor('headers', isCustomCredential).map((name) => ({ [name]: token })),
      ...guesses.tokenScheme.values.map((scheme) => ({ authorization: `${scheme} ${token}` })),
      { authorization: token },
      ...this.#lookedFor('cookies', isCredential).map((name) => ({ cookie: `${name}=${token}` })),
      { 'x-api-key': token },
    ];
    for (const headers of forms) {
      const guarded = await this.firstAcceptedWith(headers);
      if (guarded !== undefined || !this.hasGuardedRoutes) return { capture: {}, headers, guarded };
    }
    return undefined;
  }

  /**
   * The first request that was refused without a session and gets through with these headers.
   * @param sendsAll whether to go on after that one, to see more `claims`
   */
  async firstAcceptedWith(headers: HeaderTemplates, sendsAll = false): Promise<FullStep | undefined> {
    let first: FullStep | undefined;
    for (const { step } of this.#guards) {
      const seen = await this.#session.send({ ...step, headers: { ...step.headers, ...headers } });
      if (seen.claims) this.claims = new Set([...(this.claims ?? []), ...seen.claims]);
      const hasGotFurther =
        (seen.response?.status ?? 500) < 500 || seen.lookups.some(([part]) => part === 'body');
      if (!isUnauthorized(seen) && hasGotFurther && seen.response?.status !== 429) first ??= step;
      if (first !== undefined && !sendsAll) break;
    }
    return first;
  }

  #lookedFor(part: string, isWanted: (name: string) => boolean): string[] {
    return [...this.#lookups]
      .map((path) => path.split(' '))
      .flatMap(([first, name]) => (first === part && isWanted(name!) ? name! : []));
  }
}

const isCustomCredential = (header: string): boolean => isCredential(header) && !usualHeader.test(header);

/** The captures of what may be the token of a session, the likeliest first. */
export function tokensIn({ body, headers }: Received): string[] {
  const inBody = capturableValues(body).filter(
    ({ capture, value }) =>
      typeof value === 'string' &&
      (guesses.credential.test(capture) || /^(Bearer )?eyJ/.test(value)) &&
      !guesses.notCredential.test(capture),
  );
  return [
    ...inBody
      .sort(
        (left, right) => Math.min(32, String(right.value).length) - Math.min(32, String(left.value).length),
      )
      .slice(0, 3)
      .map(({ capture }) => capture),
    ...[...headers.keys()]
      .filter((name) => name === 'authorization' || isCustomCredential(name))
      .map((name) => `header ${name}`),
  ];
}

function csrfIn(response: Received): string | undefined {
  const leaf = capturableValues(response.body).find(
    ({ steps }) => steps.length < 3 && csrf.test(steps.join()),
  );
  const tags = response.text.match(/name=["'][\w-]+["'][^<>]*?(value|content)=["']/gi) ?? [];
  const tag = tags.find(csrf.test);
  const cookie = cookiesOf(response).find(guesses.csrfCookie.test);
  return (
    leaf?.capture ?? (tag ? `regex ${tag.replace(/[^\w "'=-]/g, '.')}([^"']+)` : cookie && `cookie ${cookie}`)
  );
}
