/** Gets accounts: one for each client if anybody may sign up, and that of an administrator if the service has one. */

import { CookieJar } from '../../../../sim/http/client/cookies.ts';
import { retryPolicies } from '../../../../sim/http/client/retry-policies.ts';
import { type Guess, guesses } from '../../../../sim/http/guesses.ts';
import type { Received } from '../../../../sim/http/messages.ts';
import type { FullStep } from '../../../../sim/http/requests/notation.ts';
import { titleOf } from '../../../../sim/http/requests/routes.ts';
import { type ApplicationRoute, isWrite } from '../../../../sim/http/routes/route.ts';
import { escapeTemplate } from '../../../../sim/http/template.ts';
import type { LearntRequest, SignIn } from '../knowledge.ts';
import { routeWords } from '../requests/names.ts';
import { effectsOf, hasWorked, obstacleIn, type Reaction } from '../requests/reaction.ts';
import { type RequestAttempt, RequestSearch, type RequestSearchOptions } from '../requests/search.ts';
import type { TrialSession } from '../requests/session.ts';
import { addSources, addWrittenSources, capturableValues } from '../requests/sources.ts';
import { replaced } from '../requests/values.ts';
import { type Entry, learntFrom, withCapture } from './entry.ts';
import type { Credential, SessionGate } from './gate.ts';
import { fetchMail, isCode } from './mail.ts';
import { OtherUsers, stepsFor } from './other-users.ts';
import { PasswordlessSearch } from './passwordless.ts';
import { type ProjectPasswords, seededAccounts } from './seeded-accounts.ts';

/** What the routes for each purpose may be called, the likeliest first. */
const entrances = {
  firstAdmin: [guesses.firstAdmin],
  signUp: [guesses.signUp, guesses.users],
  logIn: [guesses.logIn, guesses.newSession],
  confirm: [guesses.confirmation],
};
const entrancesMax = 3;

type Identity = SignIn['identity'];

const identityIn = ({ json, form }: FullStep): Identity =>
  Object.fromEntries(capturableValues(json ?? form).map(({ steps, value }) => [steps.at(-1), value]));

export class SignInSearch {
  readonly #session: TrialSession;
  readonly #gate: SessionGate;
  readonly #responses = new Map<LearntRequest, Received>();

  /** @param gate must have finished its `survey` */
  constructor(session: TrialSession, gate: SessionGate) {
    this.#session = session;
    this.#gate = gate;
  }

  /**
   * Fills in the `signIn` of the session, and leaves the session signed in if it can.
   * @param passwords those that the project's seeds may have used
   */
  async run(passwords: ProjectPasswords): Promise<void> {
    const [session, gate] = [this.#session, this.#gate];
    const { signIn } = session;

    if (signIn.account === 'written') return this.#checkWritten();
    const [logIn] = this.#routesFor('logIn');
    const json = { email: 'ann@example.com', password: 'secret' };
    if (logIn) signIn.example = [{ request: `POST ${logIn.path}`, json, capture: { token: '$.token' } }];
    let admin = gate.hasGuardedRoutes
      ? ((await this.#signUp('firstAdmin')) ?? (await this.#seededAdmin(passwords)))
      : undefined;
    const adminJar = session.client.jar;
    let user = await this.#signUp('signUp');
    if (user === undefined && gate.hasGuardedRoutes) {
      const found = await new PasswordlessSearch(session, gate, this.#responses).run();
      [user, admin] = [found.user, admin ?? found.admin];
    }
    const others = new OtherUsers(session, this.#responses);
    const guest = user && (await others.send(stepsFor('guest', user.steps)));
    if (user !== undefined && guest === undefined) {
      // Many products let only their first user sign up.
      const name = String(session.values.client);
      for (const request of user.steps) request.step = replaced(request.step, 'client', name);
      [admin, user] = [{ ...user, identity: replaced(user.identity, 'client', name) }, undefined];
    } else if (user === undefined) session.client.jar = adminJar;
    const entry = user ?? admin;
    const key = admin === undefined && gate.hasGuardedRoutes ? await this.#configuredKey() : undefined;
    const credential = entry?.credential ?? key;
    signIn.account = user ? 'own' : credential ? 'shared' : gate.hasGuardedRoutes ? 'missing' : 'unneeded';
    signIn.setup = admin?.steps ?? (user ? [] : await gate.fetchCsrf());
    this.#addSources(entry?.steps ?? [], 'self');
    if (user !== undefined && guest !== undefined) {
      const login = (admin && (await others.send(admin.renewal))) ?? [];
      signIn.setup = [...signIn.setup.slice(0, signIn.setup.length - login.length), ...login];
      const headers = admin
        ? others.headersOf('admin', signIn.setup, admin.credential.headers)
        : key?.headers;
      // The steps that create an administrator always stay, because the first client might otherwise become one.
      if (headers) signIn.admin = { headers, steps: login };
      signIn.guestHeaders = others.headersOf('guest', guest, user.credential.headers);
      others.addToSetUp(guest, headers);
      this.#addSources(guest, 'guest');
    }
    Object.assign(signIn, {
      login: user?.steps ?? [],
      renewal: entry?.renewal ?? [],
      identity: entry?.identity ?? {},
      headers: { ...signIn.headers, ...credential?.headers },
      guarded: credential?.guarded,
    });
  }

  async #checkWritten(): Promise<void> {
    const session = this.#session;
    const { signIn } = session;
    for (const stage of ['setup', 'login'] as const) {
      if (stage === 'setup' || signIn.login.length > 0) session.client.jar = new CookieJar();
      for (const request of signIn[stage]) {
        const seen = await session.perform(request, retryPolicies.setUp);
        if (seen.response?.answer.kind !== 'success') this.#noteRefusal(request.route, seen);
        // The user's steps stay as they are, so only what they capture is available.
        else
          addWrittenSources(
            session.knowledge,
            request,
            seen.response,
            stage === 'login' || signIn.login.length === 0 ? 'self' : 'guest',
          );
      }
    }
    signIn.guarded = await this.#gate.firstAcceptedWith({});
    if (signIn.login.length > 0 && tokenOf('admin') in session.values)
      signIn.admin = {
        headers: replaced(signIn.headers, tokenOf('user'), `{${tokenOf('admin')}}`),
        steps: [],
      };
    const steps = signIn.login.length > 0 ? signIn.login : signIn.setup;
    const at = steps.findLastIndex(({ route }) =>
      entrances.logIn.some((guess) => guess.test(routeWords(route))),
    );
    if (at >= 0)
      Object.assign(signIn, {
        renewal: steps.slice(at).filter(({ step }) => !step.local),
        identity: identityIn(steps[at]!.step),
      });
  }

  #routesFor(purpose: keyof typeof entrances): ApplicationRoute[] {
    const routes = this.#session.knowledge.routes
      .filter((route) => !this.#session.knowledge.obstacles.has(titleOf(route)) && !route.sameAs)
      .filter(
        (route) =>
          purpose === 'confirm' || (route.method === 'POST' && isWrite(route) && !route.path.includes('{')),
      )
      .filter((route) => !guesses.notEntrance.test(routeWords(route)))
      .sort((left, right) => titleOf(left).length - titleOf(right).length);
    return [
      ...new Set(
        entrances[purpose].flatMap((guess) => routes.filter((route) => guess.test(routeWords(route)))),
      ),
    ].slice(0, entrancesMax);
  }

  #asStranger(): Promise<LearntRequest[]> {
    this.#session.client.jar = new CookieJar();
    return this.#gate.fetchCsrf();
  }

  async #search(route: ApplicationRoute, options: RequestSearchOptions): Promise<RequestAttempt> {
    this.#session.onRoute(titleOf(route));
    const found = await new RequestSearch(route, this.#session, options).run();
    const isRepeated = !found.works && (await this.#gate.adaptHeaders(found.step, found.seen));
    return isRepeated ? new RequestSearch(route, this.#session, options).run() : found;
  }

  #noteRefusal(route: ApplicationRoute, seen: Reaction): void {
    const answer = hasWorked(seen)
      ? `${seen.response!.status}, but no session that other routes accept`
      : obstacleIn(seen).detail;
    this.#session.signIn.refusals.push(`${titleOf(route)} got ${answer}`);
  }

  /** Without a database to observe, there is no telling whether a redirect means success, so assume that it does. */
  #hasMadeAccount(seen: Reaction): boolean {
    return (
      hasWorked(seen) ||
      (this.#session.inspector.columns.length === 0 && seen.response?.answer.kind === 'success')
    );
  }

  async #signUp(purpose: 'firstAdmin' | 'signUp'): Promise<Entry | undefined> {
    const session = this.#session;
    const role = purpose === 'signUp' ? 'user' : 'admin';
    for (const route of this.#routesFor(purpose)) {
      const before = await this.#asStranger();
      // A service without a validator would also make an account without a password.
      const accepts = async (seen: Reaction, step: FullStep) =>
        this.#hasMadeAccount(seen) &&
        (!seen.lookups.some((path) => guesses.password.test(path.at(-1)!)) ||
          Object.keys(identityIn(step)).some(guesses.password.test));
      const found = await this.#search(route, { accepts, isAboutAccount: true });
      if (!found.works) {
        this.#noteRefusal(route, found.seen);
        continue;
      }
      session.values.client = found.key;
      const step = replaced(found.step, 'key', role === 'user' ? '{client}' : found.key);
      const [signUp, identity] = [learntFrom(route, { ...found, step }, role), identityIn(step)];
      this.#responses.set(signUp, found.seen.response!);
      const confirmation = await this.#confirm(identity, found.seen.response!, signUp);
      const { jar } = session.client;
      // A login is preferred to the session of the sign-up, since clients can repeat it.
      const login = await this.#logIn([identity], role);
      if (login !== undefined)
        return { ...login, steps: [...before, signUp, ...confirmation, ...login.steps] };
      session.client.jar = jar;
      const credential = await this.#gate.credentialIn(found.seen, tokenOf(role));
      if (credential === undefined) {
        this.#noteRefusal(route, found.seen);
        continue;
      }
      signUp.step = withCapture(signUp.step, credential.capture);
      const steps = [...before, signUp, ...confirmation, ...(await this.#gate.fetchCsrf())];
      return { steps, renewal: [], credential, identity };
    }
    return undefined;
  }

  /** The steps that confirm a new account with the code from a mail, or from the response of a service in development. */
  async #confirm(identity: Identity, response: Received, signUp: LearntRequest): Promise<LearntRequest[]> {
    const session = this.#session;
    const address = Object.values(identity).find((value) => /@.*\./.test(String(value)));
    const mail = address === undefined ? undefined : await fetchMail(session, String(address), signUp.id);
    const capture =
      mail?.capture ??
      capturableValues(response.body).find(
        (leaf) =>
          guesses.code.test(leaf.capture) &&
          (guesses.confirmation.test(leaf.capture) || leaf.steps.at(-1) === 'otp'),
      )?.capture;
    if (capture === undefined) return [];
    const holder = mail?.request ?? signUp;
    const step = withCapture(holder.step, { code: capture });
    session.capture({ ...holder, step }, mail?.response ?? response);
    const preferences = (name: string) => (isCode(name) ? ['{code}'] : [identity[name] ?? []].flat());
    const accepts = async (seen: Reaction, sent: FullStep) =>
      JSON.stringify(sent).includes('{code}') &&
      seen.response?.answer.kind === 'success' &&
      (effectsOf(seen).length > 0 || (session.inspector.columns.length === 0 && hasWorked(seen)));
    for (const route of [...this.#routesFor('confirm'), ...(mail?.link ? [mail.link] : [])]) {
      const found = await this.#search(route, { preferences, accepts });
      if (!found.works) continue;
      holder.step = step;
      return [...(mail ? [holder] : []), learntFrom(route, found, `after ${signUp.id}`)];
    }
    return [];
  }

  /** Logs in with the first identity that works. */
  async #logIn(identities: readonly Identity[], role: 'user' | 'admin'): Promise<Entry | undefined> {
    const gate = this.#gate;
    for (const route of this.#routesFor('logIn')) {
      let last: RequestAttempt | undefined;
      for (const identity of identities) {
        // With the cookies of a sign-up, any response would seem to start a session.
        const before = await this.#asStranger();
        const { csrf } = this.#session.values;
        let credential: Credential | undefined;
        const accepts = async (seen: Reaction) => {
          credential = await gate.credentialIn(seen, tokenOf(role));
          return credential !== undefined;
        };
        const valuesLike = (guess: Guess) =>
          Object.entries(identity).flatMap(([name, value]) => (guess.test(name) ? [value] : []));
        const preferences = (name: string) =>
          guesses.password.test(name)
            ? valuesLike(guesses.password).slice(0, 1)
            : [
                identity[name] ?? [],
                guesses.loginName.test(name) ? valuesLike(guesses.loginName) : [],
              ].flat();
        last = await this.#search(route, { preferences, accepts, isAboutAccount: true });
        if (credential === undefined) continue;
        const login = learntFrom(route, { ...last, step: withCapture(last.step, credential.capture) }, role);
        this.#responses.set(login, last.seen.response!);
        const steps = [...before, login, ...(await gate.refreshCsrf(csrf))];
        // Log in again, this time with cookies: some services only check the origin of requests that have them.
        if (last.seen.response!.changesCookies) {
          await gate.adaptHeaders(login.step, await this.#session.perform(login));
          await gate.fetchCsrf();
        }
        return { steps, renewal: steps, credential, identity };
      }
      if (last !== undefined) this.#noteRefusal(route, last.seen);
    }
    return undefined;
  }

  async #seededAdmin(passwords: ProjectPasswords): Promise<Entry | undefined> {
    const identities = seededAccounts(this.#session.inspector, passwords).map(({ names, password }) => ({
      ...Object.fromEntries(
        names.map((name) => [name.includes('@') ? 'email' : 'username', escapeTemplate(name)]),
      ),
      password: escapeTemplate(password),
    }));
    // A service without a sign-up may have one account, or let anybody in.
    const guess =
      this.#routesFor('signUp').length === 0
        ? [{ username: 'admin', email: 'admin@example.com', password: 'admin' }]
        : [];
    return this.#logIn([...identities, ...guess], 'admin');
  }

  /** A key that the scenario gives to the service as an environment variable. */
  async #configuredKey(): Promise<Credential | undefined> {
    const session = this.#session;
    const { jar } = session.client;
    const keys = Object.entries(session.inspector.env).filter(([name]) => guesses.apiKey.test(name));
    let credential: Credential | undefined;
    session.client.jar = new CookieJar();
    for (const key of new Set(
      keys.map(([, value]) => value.split(',')[0]!).filter((value) => /^[!-~]+$/.test(value)),
    ))
      credential ??= await this.#gate.credentialOf(escapeTemplate(key));
    session.client.jar = jar;
    return credential;
  }

  /** Adds the last step first: among equal sources the first is chosen, and the tokens from the login are the valid ones. */
  #addSources(steps: readonly LearntRequest[], origin: 'self' | 'guest'): void {
    const mayAddUser = ({ route, step }: LearntRequest) => isWrite(route) || step.local?.kind === 'sql';
    for (const request of steps.toReversed().filter(mayAddUser)) {
      const response = this.#responses.get(request);
      if (response === undefined) continue;
      addSources(this.#session.knowledge, request, response, origin);
      this.#session.capture({ ...request, step: { request: '' } }, response);
    }
  }
}

const tokenOf = (role: 'user' | 'admin'): string => (role === 'user' ? 'token' : 'admin_token');
