/**
 * Decides what a client sends while there is no scenario to say so. It makes up the values of a step, sends the requests that produce its
 * variables first, and asks a guarded route whether a session has ended. How a request is filled, sent and repeated is up to `sim/http`.
 */

import { CookieJar } from '../../../../sim/http/client/cookies.ts';
import {
  type RetryPolicy,
  retryPolicies,
  sendWithRetries,
} from '../../../../sim/http/client/retry-policies.ts';
import type { Received } from '../../../../sim/http/messages.ts';
import { fill } from '../../../../sim/http/requests/fill.ts';
import type { FullStep } from '../../../../sim/http/requests/notation.ts';
import { planRequests, type RequestPlan } from '../../../../sim/http/requests/plan.ts';
import { variablesIn } from '../../../../sim/http/template.ts';
import { Identity } from '../../../../sim/http/workload/identity.ts';
import { mayExpireWithin, renewSessions } from '../../../../sim/http/workload/renewal.ts';
import type { HeaderTemplates, LearntRequest, ServiceKnowledge, SignIn, ValueSource } from '../knowledge.ts';
import { hasPassed, hasWorked, isUnauthorized, type Reaction, type ServiceInspector } from './reaction.ts';
import { literal } from './values.ts';

/** Each attempt gets a new `{key}`, so that it conflicts with no earlier one. None is the name of a client, such as `c1`. */
const keyOf = (count: number): string => String.fromCharCode(100 + (count % 23)) + Math.floor(count / 23);

export class TrialSession {
  readonly inspector: ServiceInspector;
  readonly knowledge: ServiceKnowledge;
  /** Is called before a route is tried, so that it can be left out if it ends the run. */
  readonly onRoute: (title: string) => void;
  readonly client = new Identity();
  /** The values of the variables. `key` is that of the last request. */
  readonly values = this.client.values;
  /** The emails that have already been read. */
  readonly mails = new Set<string>();
  /** The requests whose latest responses are still good to use. */
  #fresh = new Set<string>();
  /** Restores the client to the state that it had when the service was last saved. */
  #restore = () => {};
  /** When the session of each user was last renewed, by the user's headers. */
  #signedInMs = new Map<HeaderTemplates, number>();
  /** The number of long waits for a rate limit, and how many there had been when the client last checked its own session. */
  readonly #waits = { all: 0, checked: 0 };
  /** Whether the last write succeeded without changing a store. It presumably changed the service's memory, which `undo` cannot restore. */
  #hasChangedMemory = false;
  #isStranger = false;
  /** Whether an `sql` step has run since the saved state. The stores only notice what programs change. */
  #hasRunSql = false;
  #count = 0;
  #keys = 0;

  constructor(inspector: ServiceInspector, knowledge: ServiceKnowledge, onRoute: (title: string) => void) {
    this.onRoute = onRoute;
    this.inspector = inspector;
    this.knowledge = knowledge;
    this.values.client = 'c1';
  }

  get signIn(): SignIn {
    return this.knowledge.signIn!;
  }

  /** Makes the next requests create new resources instead of reusing the current ones. */
  startAfresh(): void {
    this.#fresh.clear();
  }

  sourcesIn(template: unknown): ValueSource[] {
    const names = variablesIn(template);
    return this.knowledge.sources.filter(({ variable }) => names.includes(variable));
  }

  /** Makes the present state of the service and of this client the saved one. */
  async save(): Promise<void> {
    const { stores } = this.inspector;
    if (!stores.isAsSaved || this.#hasRunSql) await stores.save();
    this.#hasRunSql = false;
    const [restoreClient, fresh, signedInMs] = [this.client.save(), [...this.#fresh], [...this.#signedInMs]];
    const { checked } = this.#waits;
    this.#restore = () => {
      restoreClient();
      this.#waits.checked = checked;
      [this.#fresh, this.#signedInMs] = [new Set(fresh), new Map(signedInMs)];
    };
  }

  /** Returns to the saved state. If the service keeps its data in memory, the next request gets new resources instead. */
  undo(): void {
    const { stores } = this.inspector;
    if (!stores.isAsSaved || this.#hasRunSql) {
      this.#hasRunSql = false;
      stores.restore('saved');
      this.#restore();
    }
    if (this.#hasChangedMemory) this.startAfresh();
    this.#hasChangedMemory = false;
  }

  /**
   * Restores the saved state, creates and saves any resources that the request needs, and sends it. Its effects stay until the next undo.
   */
  async attempt({ step, after = '' }: Pick<LearntRequest, 'step' | 'after'>): Promise<Reaction> {
    this.undo();
    if (await this.#produce(step)) await this.save();
    const before = this.knowledge.requests.get(after);
    if (before !== undefined) await this.perform(before);
    const seen = await this.send(step, before !== undefined);
    this.#hasChangedMemory = hasWorked(seen) && seen.changed.length === 0 && !step.request.startsWith('GET ');
    return seen;
  }

  /** Sends the requests whose responses a step needs. Returns whether there were any. */
  async #produce(step: FullStep): Promise<boolean> {
    const count = this.#count;
    for (const { request } of this.sourcesIn(step)) {
      const producer = this.knowledge.requests.get(request);
      if (producer !== undefined && !this.#fresh.has(request)) await this.perform(producer);
    }
    return this.#count > count;
  }

  /** @param keepsKey whether it continues the flow of the request before it */
  async send(step: FullStep, keepsKey = false, retryPolicy?: RetryPolicy): Promise<Reaction> {
    await this.#produce(step);
    await this.#catchUp(step);
    const seen = await this.#fillAndSend(step, keepsKey, retryPolicy);
    return isUnauthorized(seen) && (await this.#renewIfExpired(step))
      ? this.#fillAndSend(step, true, retryPolicy)
      : seen;
  }

  #fillAndSend(
    step: FullStep,
    keepsKey: boolean,
    retryPolicy: RetryPolicy = retryPolicies.trial,
  ): Promise<Reaction> {
    const { values, inspector, knowledge } = this;
    Object.assign(values, knowledge.signIn?.variables);
    for (const [name, [first]] of knowledge.pools) values[name] = first;
    this.#count += 1;
    this.#hasRunSql ||= step.local?.kind === 'sql';
    if (!keepsKey && (variablesIn(step).includes('key') || !('key' in values)))
      values.key = keyOf(this.#keys++);
    values.uuid = `00000000-0000-4000-8000-${String(this.#count).padStart(12, '0')}`;
    values.value = this.#count;
    const [template] = this.#planOf(values, [], [step]).login;
    return sendWithRetries(retryPolicy, {
      send: (timeoutMs) =>
        inspector.send(fill(template!, values, inspector.target), this.client.jar, timeoutMs),
      sleep: inspector.sleep,
      awaitLimit: async (ms) => {
        await inspector.sleep(ms);
        if (!mayExpireWithin(ms) || step.request === this.signIn.guarded?.request) return;
        this.#waits.all += 1;
        await this.#catchUp(step);
      },
    });
  }

  /** Renews the client's session if it has ended during a wait. A step that works without it would otherwise be taken for a logout. */
  async #catchUp(step: FullStep): Promise<void> {
    const waits = this.#waits;
    if (waits.checked === waits.all || this.#isSigningIn(step)) return;
    waits.checked = waits.all;
    if (!(await this.isSignedIn())) await this.renewSessions([]);
  }

  #isSigningIn(step: FullStep): boolean {
    const { setup, login } = this.signIn;
    return this.#isStranger || [...setup, ...login].some((request) => request.step === step);
  }

  /** @param known the variables that have values before the first step. Headers that need others are left out */
  #planOf(known: object, setup: FullStep[], login: FullStep[]): RequestPlan {
    const variables = Object.fromEntries(Object.keys(known).map((name) => [name, []]));
    return planRequests({ headers: this.signIn.headers, variables, setup, login });
  }

  /** Sends a request literally, without filling in variables. */
  sendExactly(method: string, url: string, json: unknown): Promise<Reaction> {
    return this.send(literal({ request: `${method} ${url}`, json }) as FullStep);
  }

  /** Sends a request that has worked before. If it fails now, its variables keep their old values, as they do in a scenario. */
  async perform(request: LearntRequest, retryPolicy?: RetryPolicy): Promise<Reaction> {
    this.#fresh.add(request.id);
    const before = this.knowledge.requests.get(request.after ?? '');
    if (before !== undefined) await this.perform(before);
    const seen = await this.send(request.step, before !== undefined, retryPolicy);
    if (seen.response?.answer.kind === 'success') this.capture(request, seen.response);
    return seen;
  }

  capture({ id, step }: LearntRequest, response: Received): void {
    const sources = this.knowledge.sources.filter(({ request }) => request === id);
    const queries = Object.fromEntries(sources.map(({ variable, capture }) => [variable, capture]));
    this.client.capture(
      { name: id, capture: { ...queries, ...step.capture } },
      { values: this.values, response },
    );
  }

  /** Returns the first step that fails, with what has happened to it. */
  async #performAll(requests: readonly LearntRequest[], retryPolicy?: RetryPolicy) {
    for (const request of requests) {
      const seen = await this.perform(request, retryPolicy);
      if (!hasPassed(seen)) return { request, seen };
    }
    return undefined;
  }

  /** Sends `setup` as a scenario does. */
  setUp() {
    return this.#performAll(this.signIn.setup, retryPolicies.setUp);
  }

  /** Becomes a new client, and sends `login` as a scenario does. */
  logIn() {
    const { login } = this.signIn;
    if (login.length > 0) this.client.jar = new CookieJar();
    for (const name of login.flatMap(({ step }) => Object.keys(step.capture ?? {}))) delete this.values[name];
    this.values.client = keyOf(this.#keys++);
    this.startAfresh();
    return this.#performAll(login, retryPolicies.setUp);
  }

  /** @param headers the headers of another user, to check that user's session instead of the client's */
  async isSignedIn(headers?: HeaderTemplates): Promise<boolean> {
    const { guarded } = this.signIn;
    if (guarded === undefined) return true;
    const step = headers ? { ...guarded, headers: { ...guarded.headers, ...headers } } : guarded;
    const { key } = this.values;
    const seen = await this.#fillAndSend(step, false);
    this.values.key = key ?? this.values.key;
    return !isUnauthorized(seen);
  }

  /** Sends the steps that follow a logout in the scenario. Returns whether the client is signed in after them. */
  async logInAgain(): Promise<boolean> {
    return (await this.#performAll(this.signIn.renewal)) === undefined && this.isSignedIn();
  }

  /** Gives the client and some other users new sessions, as a run does. Returns whether that has worked. */
  async renewSessions(others = otherUsersOf(this.signIn)): Promise<boolean> {
    const { inspector, signIn, client, values } = this;
    const stepsOf = (stage: 'setup' | 'login') => signIn[stage].map(({ step }) => step);
    const planned = this.#planOf(signIn.variables ?? {}, stepsOf('setup'), stepsOf('login'));
    const named = (stage: 'setup' | 'login') =>
      planned[stage].map((request, at) => ({ ...request, name: signIn[stage][at]!.id }));
    const plan = { target: inspector.target, setup: named('setup'), login: named('login') };
    const users = [signIn.headers, ...others];
    const [tokens, startMs] = [variablesIn(users), inspector.elapsedMs()];
    const secrets = await renewSessions(
      { plan, senders: { setup: client, login: client }, tokens, known: values },
      async (request, jar) => {
        const send = (timeoutMs?: number) => inspector.send(request, jar, timeoutMs);
        return (await sendWithRetries(retryPolicies.trialLogin, { send, sleep: inspector.sleep })).response;
      },
    );
    for (const user of users) this.#signedInMs.set(user, startMs);
    if (typeof secrets === 'string') return false;
    Object.assign(values, secrets.values);
    client.beginSession(secrets.jar);
    return true;
  }

  /** Renews the session of a step's sender if the guarded route now rejects it. Returns whether it was renewed. */
  async #renewIfExpired(step: FullStep): Promise<boolean> {
    const { signIn, inspector } = this;
    const sender = otherUsersOf(signIn).find((headers) => isSentWith(headers, step));
    const hasExpired = async () =>
      mayExpireWithin(inspector.elapsedMs() - (this.#signedInMs.get(sender ?? signIn.headers) ?? 0)) &&
      !(await this.isSignedIn(sender));
    const renew = () => this.renewSessions(sender ? [sender] : []);
    if (this.#isSigningIn(step) || !(await hasExpired()) || !(await renew())) return false;
    // Renew again if needed: the client logs in last, and a rate limit may have delayed it until the sender's new session had expired.
    return !(await hasExpired()) || renew();
  }

  /** Performs a task as a new client with cookies of its own. */
  async asStranger<T>(task: () => Promise<T>): Promise<T> {
    const [{ jar }, { csrf, id_token }] = [this.client, this.values];
    [this.client.jar, this.#isStranger] = [new CookieJar(), true];
    const result = await task();
    [this.client.jar, this.#isStranger] = [jar, false];
    Object.assign(this.values, csrf && { csrf }, id_token && { id_token });
    return result;
  }
}

/** The headers with which a client acts as each user of the set-up. */
const otherUsersOf = ({ admin, guestHeaders, roles = [] }: SignIn): HeaderTemplates[] =>
  [admin?.headers ?? [], guestHeaders ?? [], roles.map(({ headers }) => headers)].flat();

/** Whether a step is sent as the user who has these headers. */
export const isSentWith = (headers: HeaderTemplates, step: FullStep): boolean =>
  Object.entries(headers).every(([name, value]) => step.headers?.[name] === value);
