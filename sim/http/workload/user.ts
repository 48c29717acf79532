/** One client, which sends requests and records them as operations. */

import type { ProgramClient } from '../../../protocols/clients.ts';
import { hashText } from '../../../protocols/hash.ts';
import type { Host } from '../../../protocols/host.ts';
import type { WorkloadContext } from '../../scenario/content.ts';
import type { Invocation, Reply, Session } from '../../scenario/session.ts';
import { type Sender, sendWithRetries } from '../client/exchange.ts';
import { bodyText, type Outgoing, type Received } from '../messages.ts';
import { fill, type Template } from '../requests/fill.ts';
import { isReadRequest } from '../requests/graphql.ts';
import type { RequestPlan, RequestTemplate } from '../requests/plan.ts';
import { find } from '../responses/captures.ts';
import { modelReply, wholeReply } from '../responses/replies.ts';
import { variablesIn } from '../template.ts';
import { type Bindings, createMemory, type Identity, type Memory, type Note } from './memory.ts';
import { References } from './references.ts';
import { contextOf, Variables } from './variables.ts';

/** The value of an operation that says everything about its request. */
export type Described = Bindings & {
  /** Identifies the operation in its run: `c1.3`. */
  readonly label?: string;
  /** A request that the scenario does not list. */
  readonly request?: Template;
};

/** A request that was sent. */
export interface Sent {
  readonly label: string;
  /** Its variables, and those that it has captured. */
  readonly bindings: Bindings;
  /** Absent if there was none in time. */
  readonly response?: Received;
  readonly error?: unknown;
  /** Absent unless the operation was recorded as `ok`. */
  readonly reply?: Reply | undefined;
}

export const isSuccess = (response: Received | undefined): boolean => response?.answer.kind === 'success';

/** A request that the scenario does not list. */
export const unlisted = (name: string, request: Template, variables: readonly string[]): RequestTemplate => ({
  ...request,
  name,
  path: ['workload', 'run'],
  capture: {},
  retries: 0,
  isRead: isReadRequest(request, true),
  variables,
});

/** A machine has one network stack for each boot. */
const createClients = () => new Map<Host<never>, ProgramClient>();

interface UserOptions {
  readonly plan: RequestPlan;
  /** Whether operations contain whole requests and responses, rather than the keys and values of a model. */
  readonly recordsResponses: boolean;
}

export class User {
  readonly host: Host<never>;
  readonly plan: RequestPlan;
  readonly memory: Memory;
  readonly variables: Variables;
  readonly references: References;
  readonly #context: WorkloadContext<ProgramClient>;
  readonly #recordsResponses: boolean;
  readonly #client: ProgramClient;
  readonly #identity: Identity;
  /** A session records one operation at a time. */
  readonly #idleSessions: Session[];

  constructor(
    context: WorkloadContext<ProgramClient>,
    host: Host<never>,
    { plan, recordsResponses }: UserOptions,
  ) {
    this.host = host;
    this.plan = plan;
    this.#recordsResponses = recordsResponses;
    this.memory = context.shared!(createMemory);
    this.variables = new Variables(context, plan);
    this.references = new References(context, this.memory);
    this.#context = context;
    const clients = context.shared!(createClients);
    this.#client = clients.get(host) ?? context.connect(host);
    clients.set(host, this.#client);
    this.#identity = this.memory.identityOf(host.id);
    this.#idleSessions = [context.session(host)];
  }

  sender({ jar }: Pick<Identity, 'jar'> = this.#identity): Sender {
    return { host: this.host, client: this.#client, jar, timeoutMs: Number(this.#context.options.timeout) };
  }

  /** Performs an operation of a script or of another run. Does nothing if it refers to a response that this run lacks. */
  async repeat(invocation: Invocation): Promise<void> {
    const { f, value } = invocation;
    const { label: _, request: template, ...bindings } = isDescribed(value) ? value : {};
    const { flows, observe } = this.plan;
    const request =
      template === undefined
        ? [...flows.flatMap(({ steps }) => steps), ...observe].find(({ name }) => name === f)!
        : unlisted(f, template, Object.keys(bindings));
    await this.perform(request, bindings, invocation);
  }

  /**
   * Sends a request and records it. Undefined if something that it needs was not captured.
   * @param given the variables that are chosen already
   * @param invocation how it is recorded; with `model: self`, its bindings are added
   * @param original what a function has given to `fetch`. It is sent as it is, and the template only serves to repeat it
   */
  async perform(
    request: RequestTemplate,
    given: Bindings,
    invocation: Invocation,
    original?: Outgoing,
  ): Promise<Sent | undefined> {
    const bindings = this.variables.bind(request, { ...given, ...modelValues(invocation) }, this.host);
    const values = bindings && this.memory.valuesOf(bindings);
    if (bindings === undefined || values === undefined) return undefined;
    const outgoing =
      original ?? fill(request, { ...this.variables.knownValues(this.host.id), ...values }, this.plan.target);
    const described: Described = isDescribed(invocation.value) ? invocation.value : {};
    this.#identity.operations += 1;
    const { label = `${this.host.id}.${this.#identity.operations}` } = described;
    const note: Note = { label, url: outgoing.url, isRead: request.isRead };
    this.memory.notes.set(label, note);
    this.memory.noteUse(bindings);

    const isWhole = this.#recordsResponses || described.request !== undefined;
    const recorded = isWhole
      ? {
          f: invocation.f,
          title: titleOf(request, outgoing, bindings, this.plan.target),
          request: identityOf(outgoing),
          value: { label, ...described, ...bindings },
        }
      : invocation;
    const { response, error, reply } = await this.#record(recorded, request, outgoing, note, invocation);
    if (response === undefined || invocation.isUnanswered) return { label, bindings, error };
    note.response = response;
    note.isUsed ||= response.changesCookies;
    const captured = isSuccess(response) ? this.#capture(request, label, bindings, note) : {};
    return { label, bindings: { ...bindings, ...captured }, response, reply };
  }

  async #record(
    invocation: Invocation,
    { retries, resultAt }: RequestTemplate,
    outgoing: Outgoing,
    note: Note,
    { isUnanswered = false, isUndisturbed = false }: Invocation,
  ): Promise<Pick<Sent, 'response' | 'error' | 'reply'>> {
    const session = this.#idleSessions.pop() ?? this.#context.session(this.host);
    const { jar } = this.#identity;
    const result: { response?: Received; error?: unknown } = {};
    const reply = await session.operate(invocation, async () => {
      const response = await sendWithRetries(
        { operation: note.label, ...this.sender({ jar: isUnanswered ? jar.copy() : jar }) },
        outgoing,
        {
          count: retries,
          mayBeImpatient: !isUndisturbed && !note.isRead,
          onRepeat: () => {
            note.wasRepeated = true;
          },
        },
      ).catch((error) => {
        result.error = error;
        throw error;
      });
      result.response = response;
      const { value } = invocation;
      if (isDescribed(value)) return wholeReply(response);
      return modelReply(response, { value, resultAt, wasRepeated: note.wasRepeated === true });
    });
    this.#idleSessions.push(session);
    return { ...result, reply };
  }

  /** What a login captures stays with its client. Everything else is for all clients. */
  #capture(request: RequestTemplate, label: string, bindings: Bindings, note: Note): Bindings {
    const found = Object.entries(request.capture).map(([name, query]) => ({
      name,
      all: find(query, note.response!) ?? [],
    }));
    const reference = (at: string) => this.memory.referenceTo(label, at);
    // Values from the same element of a list belong together.
    const together = (index: number) =>
      Object.fromEntries(
        found.flatMap(({ name, all }) =>
          all.length === 0 ? [] : [[name, reference((all[index] ?? all[0]!).at)]],
        ),
      );
    for (const { name, all } of found) {
      if (!(name in this.#identity.values)) {
        for (const index of all.keys())
          this.memory.capture(name, { ...contextOf(request, bindings), ...together(index) });
      } else if (all.length > 0) {
        this.#identity.values[name] = all[0]!.value;
        note.isUsed = true;
      }
    }
    return together(0);
  }
}

const isDescribed = (value: unknown): value is Described =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** The variables that an operation of a model such as `kv` stands for. */
function modelValues({ key, value }: Invocation): Bindings {
  const [from, to] = Array.isArray(value) ? value : [];
  const all = { key, from, to, value: isDescribed(value) ? undefined : value };
  return Object.fromEntries(Object.entries(all).filter(([, part]) => part !== undefined));
}

/** `POST /orders {"item":1} [idempotency-key: a]`, with those headers that differ between requests, and short UUIDs. */
function titleOf(request: RequestTemplate, outgoing: Outgoing, bindings: Bindings, target: string): string {
  const { method, url, headers, body } = outgoing;
  const varies = ([header, value]: readonly [string, string]) =>
    header !== 'authorization' && variablesIn(value).some((name) => name in bindings);
  const shown = Object.entries(request.headers)
    .filter(varies)
    .map(
      ([name]) =>
        `[${name}: ${headers[name]!.length > 12 ? `${headers[name]!.slice(0, 8)}…` : headers[name]}]`,
    );
  const address =
    target !== '' && url.startsWith(`${target}/`) ? url.slice(target.length) : url.replace(/^http:\/\//, '');
  const content = body === undefined ? [] : [bodyText(outgoing) ?? `(${body.length} bytes)`];
  return [method, address, ...content, ...shown]
    .join(' ')
    .replace(/(?<=[\da-f]{8})(-[\da-f]{4}){3}-[\da-f]{12}/g, '…');
}

/** The method and the URL as a server logs them, and a hash of the body. */
function identityOf(outgoing: Outgoing): Readonly<Record<string, string>> {
  const { method, url, body } = outgoing;
  const { pathname = url, search = '' } = URL.canParse(url) ? new URL(url) : {};
  const bodyHash = body !== undefined && {
    bodyHash: String(hashText(bodyText(outgoing) ?? body.toString())),
  };
  return { method, url: pathname + search, ...bodyHash };
}
