/** One client of the service in one run. Before it sends a template, it sends the requests that produce the template's variables. */
import { CookieJar } from '../../../web/http/client/cookies.ts';
import type { Received } from '../../../web/http/messages.ts';
import { fill } from '../../../web/http/requests/fill.ts';
import type { FullStep } from '../../../web/http/requests/notation.ts';
import { planRequests } from '../../../web/http/requests/plan.ts';
import { find } from '../../../web/http/responses/captures.ts';
import { variablesIn } from '../../../web/http/template.ts';
import type { LearntRequest, ServiceKnowledge, SignIn, ValueSource } from '../knowledge.ts';
import { hasPassed, hasWorked, isUnauthorized, type Reaction, type ServiceProbe } from './reaction.ts';
import { literal } from './values.ts';

export class TrialSession {
  readonly probe: ServiceProbe;
  readonly knowledge: ServiceKnowledge;
  /** Is called before a route is tried, so that it can be left out if it ends the run. */
  readonly onRoute: (title: string) => void;
  jar = new CookieJar();
  /** The values of the variables. `key` is that of the last request. */
  readonly values: Record<string, unknown> = { client: 'c1' };
  /** The emails that have already been read. */
  readonly mails = new Set<string>();
  readonly #keyOf: (count: number) => string;
  /** The requests whose latest responses are still good to use. */
  readonly #fresh = new Set<string>();
  /** What the client had in the saved state of the service. */
  #saved = { jar: new CookieJar(), values: {}, fresh: [] as string[] };
  /** Whether a write has worked since then that no undo can take back. */
  #hasChangedMemory = false;
  #count = 0;
  #keys = 0;

  /** @param keyOf gives a new `{key}` for each number, so that no attempt conflicts with an earlier one */
  constructor(
    probe: ServiceProbe,
    knowledge: ServiceKnowledge,
    keyOf: (count: number) => string,
    onRoute: (title: string) => void,
  ) {
    this.onRoute = onRoute;
    this.probe = probe;
    this.knowledge = knowledge;
    this.#keyOf = keyOf;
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
  save(): void {
    this.probe.save();
    this.#saved = { jar: this.jar.copy(), values: { ...this.values }, fresh: [...this.#fresh] };
  }

  /** Returns to the saved state. If the service keeps its data in memory, the next request gets new resources instead. */
  undo(): void {
    if (this.probe.undo()) {
      const { jar, values, fresh } = this.#saved;
      this.jar = jar.copy();
      Object.assign(this.values, values);
      this.#fresh.clear();
      for (const id of fresh) this.#fresh.add(id);
    }
    if (this.#hasChangedMemory) this.startAfresh();
    this.#hasChangedMemory = false;
  }

  /** Sends a request from the saved state, to which the resources that it needs are added. Its effects stay until the next undo. */
  async attempt({ step, after = '' }: Pick<LearntRequest, 'step' | 'after'>): Promise<Reaction> {
    this.undo();
    if (await this.#produce(step)) this.save();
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
  async send(step: FullStep, keepsKey = false): Promise<Reaction> {
    const { values, probe, knowledge } = this;
    await this.#produce(step);
    Object.assign(values, knowledge.signIn?.variables);
    for (const [name, [first]] of knowledge.pools) values[name] = first;
    this.#count += 1;
    if (!keepsKey && (variablesIn(step).includes('key') || !('key' in values)))
      values.key = this.#keyOf(this.#keys++);
    values.uuid = `00000000-0000-4000-8000-${String(this.#count).padStart(12, '0')}`;
    values.value = this.#count;
    const known = Object.entries(knowledge.signIn?.headers ?? {}).filter(([, value]) =>
      variablesIn(value).every((name) => name in values),
    );
    const [template] = planRequests({ headers: Object.fromEntries(known), observe: [step] }).observe;
    return probe.send(fill(template!, values, probe.target), this.jar);
  }

  /** Sends a request literally, without filling in variables. */
  sendExactly(method: string, url: string, json: unknown): Promise<Reaction> {
    return this.send(literal({ request: `${method} ${url}`, json }) as FullStep);
  }

  /** Sends a request that has worked before. If it fails now, its variables keep their old values, as they do in a scenario. */
  async perform(request: LearntRequest): Promise<Reaction> {
    this.#fresh.add(request.id);
    const before = this.knowledge.requests.get(request.after ?? '');
    if (before !== undefined) await this.perform(before);
    const seen = await this.send(request.step, before !== undefined);
    if (seen.response?.answer.kind === 'success') this.capture(request, seen.response);
    return seen;
  }

  capture({ id, step }: LearntRequest, response: Received): void {
    const sources = this.knowledge.sources.filter(({ request }) => request === id);
    for (const [name, query] of [
      ...sources.map(({ variable, capture }) => [variable, capture] as const),
      ...Object.entries(step.capture ?? {}),
    ]) {
      const [found] = find(query, response) ?? [];
      if (found !== undefined) this.values[name] = found.value;
    }
  }

  /** Returns the first step that fails, with what has happened to it. */
  async performAll(requests: readonly LearntRequest[]) {
    for (const request of requests) {
      const seen = await this.perform(request);
      if (!hasPassed(seen)) return { request, seen };
    }
    return undefined;
  }

  /** Sends `setup` as a scenario does. */
  setUp() {
    return this.performAll(this.signIn.setup);
  }

  /** Becomes a new client, and sends `login` as a scenario does. */
  logIn(client = this.#keyOf(this.#keys++)) {
    const { login } = this.signIn;
    if (login.length > 0) this.jar = new CookieJar();
    for (const name of login.flatMap(({ step }) => Object.keys(step.capture ?? {}))) delete this.values[name];
    this.values.client = client;
    this.startAfresh();
    return this.performAll(login);
  }

  async isSignedIn(): Promise<boolean> {
    const { guarded } = this.signIn;
    return guarded === undefined || !isUnauthorized(await this.send(guarded));
  }

  /** Logs in again with the same account. Returns whether that has worked. */
  async renew(): Promise<boolean> {
    return (await this.performAll(this.signIn.renewal)) === undefined && this.isSignedIn();
  }
}
