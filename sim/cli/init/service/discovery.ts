/** Tries requests one at a time, as one user, and learns from the responses how they depend on each other. */
import { bodyText, type Outgoing, type Received } from '../../../http/messages.ts';
import type { Schema } from '../../../http/openapi/document.ts';
import { fieldsIn, resourceOf } from '../../../http/openapi/sources.ts';
import { fill } from '../../../http/requests/fill.ts';
import type { FullStep } from '../../../http/requests/notation.ts';
import { planRequests, type RequestTemplate } from '../../../http/requests/plan.ts';
import { find } from '../../../http/responses/captures.ts';
import { withoutVerbs } from './guesses.ts';

export type Pools = Readonly<Record<string, readonly unknown[]>>;

/** The requests to try. */
export interface Candidates {
  readonly requests: Readonly<Record<string, FullStep>>;
  readonly variables: Pools;
  /** Why some of the requests must not be sent, by their names. */
  readonly excluded?: ReadonlyMap<string, string>;
  /** The headers that could carry a token, with `{token}` in their values. The likeliest comes first. */
  readonly credentials: readonly DiscoveredWorkload['headers'][];
}

/** What became of a request. */
export interface RequestAttempt {
  readonly name: string;
  /** The request as a step of the workload, with the captures that other requests need. */
  readonly step: FullStep;
  readonly role: 'request' | 'login' | 'broken' | 'left out';
  /** The status of the response, or why there is none. The text is safe to write into a file. */
  readonly result: string;
  /** What the service said about a failure. */
  readonly detail?: string;
}

/** The workload that results from trying the requests. */
export interface DiscoveredWorkload {
  readonly attempts: readonly RequestAttempt[];
  readonly setup: readonly FullStep[];
  readonly headers: Readonly<Record<string, string>>;
  /** Guesses for the variables that no response has provided. */
  readonly guessed: Pools;
}

/** Rejects if there is no response. */
export type Send = (request: Outgoing, name: string) => Promise<Received>;

const order = ['POST', 'GET', 'PUT', 'PATCH', 'DELETE'];
/** A service that lets nobody sign up may let its first user become the administrator. */
const firstAdmin = /(create-?admin|setup|install)$/i;
/** Patterns for the path at which users sign up, the likeliest first. */
const signUpPaths = [/sign-?up|regist/i, /users?(\/(create|new|add))?$/i, firstAdmin];
const logIn = /log-?in|sign-?in|sessions?$|tokens?$|auth(enticate)?$/i;
const logOut = /log-?out|sign-?out/i;
/** The ids to guess: those of the first rows of seed data. */
const firstIds = [1, 2];

export class Discovery {
  readonly #candidates: Candidates;
  readonly #send: Send;
  readonly #target: string;
  readonly #waiting: RequestTemplate[];
  readonly #values: Record<string, unknown>;
  readonly #attempts: RequestAttempt[] = [];
  readonly #setup: FullStep[] = [];
  readonly #guessed: Record<string, readonly unknown[]> = {};
  #hasSession = false;
  #headers: DiscoveredWorkload['headers'] = {};
  /** Other ways to send the token, until one of them has helped. */
  #otherHeaders: DiscoveredWorkload['headers'][] = [];

  constructor(candidates: Candidates, target: string, send: Send) {
    const { requests, variables } = candidates;
    this.#candidates = candidates;
    this.#target = target;
    this.#send = send;
    const firstValues = Object.entries(variables).map(([name, [first]]) => [name, first]);
    this.#values = { key: 'a', ...Object.fromEntries(firstValues) };
    // Parents are created before their children, and deleted after them.
    const rank = ({ method, url }: RequestTemplate) =>
      100 * order.indexOf(method) + (method === 'DELETE' ? -1 : 1) * url.split('/').length;
    this.#waiting = planRequests({ requests })
      .flows.flatMap(({ steps }) => steps)
      .sort((left, right) => rank(left) - rank(right));
  }

  async run(): Promise<DiscoveredWorkload> {
    await this.#openAccount();
    const waiting = this.#waiting;
    while (waiting.length > 0) {
      const ready = waiting.findIndex(
        (candidate) => candidate.method !== 'DELETE' && this.#unknownIn(candidate).length === 0,
      );
      const next = waiting.splice(Math.max(ready, 0), 1)[0]!;
      if (this.#endsSession(next))
        this.#note(next, 'left out', 'it could end the session that all clients share');
      else await this.#tryRequest(next);
    }
    return { attempts: this.#attempts, setup: this.#setup, headers: this.#headers, guessed: this.#guessed };
  }

  /** Signs up, and logs in unless that has started a session already. */
  async #openAccount(): Promise<void> {
    const entrances = this.#waiting.filter(
      (candidate) =>
        candidate.method === 'POST' && hasPassword(candidate) && this.#unknownIn(candidate).length === 0,
    );
    const login = entrances.find(({ url }) => logIn.test(url));
    const signUps = signUpPaths.flatMap((path) =>
      entrances.filter((candidate) => candidate !== login && path.test(candidate.url)),
    );
    for (const signUp of new Set(signUps)) if (await this.#enter(signUp, !firstAdmin.test(signUp.url))) break;
    if (login !== undefined) await this.#enter(login, false);
  }

  /** Returns whether the request has succeeded. */
  async #enter(request: RequestTemplate, isSignUp: boolean): Promise<boolean> {
    this.#waiting.splice(this.#waiting.indexOf(request), 1);
    if (this.#hasSession) {
      this.#note(request, 'left out', 'signing up has logged the clients in');
      return false;
    }
    const owner = { ...this.#values, key: 'owner' };
    const response = await this.#attempt(request, owner);
    if (response === undefined) return false;
    const token = leavesOf(request, response).find(({ field }) =>
      /^(access|auth|id)?(token|jwt)$/.test(field),
    );
    const capture = { ...this.#learn(request, response), ...(token && { token: token.query }) };
    this.#remember(capture, response);
    this.#addToSetup(request, owner, capture);
    if (token !== undefined) [this.#headers = {}, ...this.#otherHeaders] = this.#candidates.credentials;
    this.#hasSession = token !== undefined || response.changesCookies;
    // A sign-up is worth repeating, because two people may want the same name at once. But not if it sets a cookie,
    // which would make the client one of those people.
    const isRepeatable = isSignUp && !response.changesCookies;
    this.#note(request, isRepeatable ? 'request' : 'login', String(response.status));
    return true;
  }

  #endsSession(request: RequestTemplate): boolean {
    const isAboutAccount = /^(user|me|account|session|password)$/.test(resourceOf(withoutVerbs(request.url)));
    // Other things than accounts may have passwords.
    const hasOwnPassword =
      hasPassword(request) && /auth|user|account|profile|password|\/me\b|sign|log-?in/i.test(request.url);
    const changesAccount = request.method !== 'GET' && (isAboutAccount || hasOwnPassword);
    return logOut.test(request.url) || (changesAccount && this.#hasSession);
  }

  async #tryRequest(request: RequestTemplate): Promise<void> {
    for (const name of this.#unknownIn(request)) {
      this.#guessed[name] = name.endsWith('_id') ? firstIds : ['a', 'b'];
      this.#values[name] = this.#guessed[name][0];
    }
    const response = await this.#attempt(request, this.#values);
    if (response === undefined) return;
    const lost = Object.values(request.capture).find((query) => find(query, response) === undefined);
    if (lost !== undefined) return this.#note(request, 'broken', `${response.status}, but without ${lost}`);
    const capture = { ...this.#learn(request, response), ...request.capture };
    const isWrittenTo = (name: string) =>
      this.#waiting.some(({ method, variables }) => /^P/.test(method) && variables.includes(name));
    const needed = Object.entries(capture).filter(([name]) => !(name in this.#values) && isWrittenTo(name));
    const isIndependent = request.variables.every(
      (name) => name === 'key' || name in this.#candidates.variables,
    );
    this.#remember(capture, response);
    // Runs are short, so what requests collide on should be there from the start.
    if (isIndependent && needed.length > 0 && needed.every(([name]) => name in this.#values))
      this.#addToSetup(request, this.#values, Object.fromEntries(needed));
    this.#note(request, 'request', String(response.status), { capture });
  }

  /** Sends a request. Returns undefined unless it succeeds. */
  async #attempt(request: RequestTemplate, values: Record<string, unknown>): Promise<Received | undefined> {
    const reason = this.#candidates.excluded?.get(request.name);
    if (reason !== undefined) return void this.#note(request, 'left out', reason);
    const uuid = `00000000-0000-4000-8000-${String(this.#attempts.length).padStart(12, '0')}`;
    const response = await this.#sendWithToken(request, { ...values, uuid }).catch((error: Error) => error);
    if (!('status' in response)) this.#note(request, 'broken', 'no response', { detail: response.message });
    else if (response.answer.kind !== 'success')
      this.#note(request, 'broken', response.answer.label, { detail: response.text });
    else return response;
    return undefined;
  }

  async #sendWithToken(request: RequestTemplate, values: Record<string, unknown>): Promise<Received> {
    const sendWith = (headers: DiscoveredWorkload['headers']) =>
      this.#send(
        fill({ ...request, headers: { ...headers, ...request.headers } }, values, this.#target),
        request.name,
      );
    const response = await sendWith(this.#headers);
    for (const headers of [401, 403].includes(response.status) ? this.#otherHeaders : []) {
      const other = await sendWith(headers);
      if (other.answer.kind !== 'success') continue;
      [this.#headers, this.#otherHeaders] = [headers, []];
      return other;
    }
    return response;
  }

  #unknownIn = ({ variables }: RequestTemplate): string[] =>
    variables.filter((name) => name !== 'uuid' && !(name in this.#values));

  /** Where a response has the values that other requests still need. */
  #learn(request: RequestTemplate, response: Received): Record<string, string> {
    const leaves = leavesOf(request, response);
    const requested = resourceOf(withoutVerbs(request.url));
    const wanted = new Set(this.#waiting.flatMap(this.#unknownIn));
    return Object.fromEntries(
      [...wanted].flatMap((name) => {
        const [resource, field] = name.split('_');
        const alike = leaves.filter((leaf) => leaf.field === field);
        // Many things have an id, but a slug or a username is the same wherever it is.
        const leaf =
          alike.find((candidate) => candidate.resource === resource) ??
          (resource === requested || field !== 'id' ? alike[0] : undefined);
        return leaf === undefined ? [] : [[name, leaf.query]];
      }),
    );
  }

  #remember(capture: Readonly<Record<string, string>>, response: Received): void {
    for (const [name, query] of Object.entries(capture)) {
      const [first] = find(query, response) ?? [];
      if (first !== undefined) this.#values[name] = first.value;
    }
  }

  #addToSetup(
    request: RequestTemplate,
    values: Record<string, unknown>,
    capture: Readonly<Record<string, string>>,
  ): void {
    const outgoing = fill(request, values, '');
    const [url, body] = [outgoing.url, bodyText(outgoing) ?? ''];
    const { capture: _, ...step } = this.#candidates.requests[request.name]!;
    this.#setup.push({
      ...step,
      request: `${request.method} ${url}`,
      ...(request.json !== undefined && { json: JSON.parse(body) }),
      ...(request.form !== undefined && { form: Object.fromEntries(new URLSearchParams(body)) }),
      ...(Object.keys(capture).length > 0 && { capture }),
    });
  }

  #note(
    { name }: RequestTemplate,
    role: RequestAttempt['role'],
    result: string,
    { capture = {}, detail }: Pick<FullStep, 'capture'> & Pick<RequestAttempt, 'detail'> = {},
  ): void {
    const step = { ...this.#candidates.requests[name]!, ...(Object.keys(capture).length > 0 && { capture }) };
    this.#attempts.push({ name, step, role, result, ...(detail && { detail }) });
  }
}

const hasPassword = ({ json, form }: Pick<RequestTemplate, 'json' | 'form'>): boolean =>
  /password\w*":/i.test(JSON.stringify([json, form]));

const leavesOf = ({ url }: RequestTemplate, { body }: Received) =>
  fieldsIn(schemaOf(body), '$', resourceOf(withoutVerbs(url)));

function schemaOf(value: unknown): Schema {
  if (Array.isArray(value)) return { items: schemaOf(value[0]) };
  if (typeof value !== 'object' || value === null) return {};
  const fields = Object.entries(value).filter(([, part]) => part !== null);
  return { properties: Object.fromEntries(fields.map(([name, part]) => [name, schemaOf(part)])) };
}
