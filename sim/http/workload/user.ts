/** One client, which sends requests and records them as operations. */

import { hashText } from '../../../protocols/building-blocks/hash.ts';
import type { ProgramClient } from '../../../protocols/clients.ts';
import type { Host } from '../../../protocols/host.ts';
import { getOrCreate } from '../../check/collections.ts';
import { isMap } from '../../check/plain.ts';
import { ServerChoice } from '../../engine/scenario/catalogue/server-choice.ts';
import type { ClientCommand, Invocation, Reply, Session } from '../../engine/scenario/catalogue/session.ts';
import type { WorkloadContext } from '../../engine/scenario/catalogue/workload.ts';
import type { Gate } from '../../engine/scenario/interruption.ts';
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import type { CookieJar } from '../client/cookies.ts';
import { drawHangUpMs, type Sender, sendWithRetries } from '../client/exchange.ts';
import { type Replica, replicasAt, replicasNamedBy } from '../client/replicas.ts';
import type { Route } from '../evidence.ts';
import { bodyText, exchangeText, type Outgoing, type Received } from '../messages.ts';
import { fill, type Template } from '../requests/fill.ts';
import { isGraphQl, isReadRequest } from '../requests/graphql.ts';
import { type RequestPlan, type RequestTemplate, stepsOf } from '../requests/plan.ts';
import { capturedMax, find } from '../responses/captures.ts';
import { modelReply, wholeReply } from '../responses/replies.ts';
import { fillText, variablesIn } from '../template.ts';
import type { LoginResponse } from './expiry.ts';
import type { Identity } from './identity.ts';
import { type Bindings, createMemory, type Memory, type Note, type Sent } from './memory.ts';
import { createOldSessions } from './old-sessions.ts';
import { References } from './references.ts';
import { type Chooser, contextOf, Variables } from './variables.ts';

/** The value of an operation that says everything about its request. */
export type Described = Bindings & {
  /** The `id` that the operation gets. Scripts store it here, so that later operations can refer to it. */
  readonly label?: string;
  /** A request that the scenario does not list. */
  readonly request?: Template;
  /** The operations from whose responses its cookies come, besides those of the login. */
  readonly cookiesFrom?: readonly string[];
  /** Its first attempt is given up after this time. */
  readonly hangUpMs?: number;
  /** The machine to which it is sent, whichever one its URL names. */
  readonly replica?: string;
};

/**
 * The value of a command that the history records with the key and value of a model, but which needs more than those to be repeated.
 */
interface WithVariables {
  readonly label: string;
  readonly variables: Bindings;
  /** What the history records as the value. */
  readonly value?: unknown;
}

export const isSuccess = (response: Received | undefined): boolean => response?.answer.kind === 'success';

/** A request that the scenario does not list. */
export const unlisted = (name: string, request: Template, variables: readonly string[]): RequestTemplate => ({
  ...request,
  name,
  path: ['workload', 'run'],
  capture: {},
  retries: 0,
  isRead: isReadRequest(request),
  variables,
});

/** The cache of network clients, by host. A machine must use a single network stack for each boot. */
const createClients = () => new Map<Host<never>, ProgramClient>();

/** @param timeoutMs default: the workload's `timeout` */
type Connection = (jar: CookieJar, timeoutMs?: number) => Sender;

/** What a client sends its requests through, in a run and in `skerry init` alike. */
export function connectionOf(context: WorkloadContext, host: Host<never>): Connection {
  const clients = context.shared!(createClients);
  const client = getOrCreate(clients, host, () => context.connect(host) as ProgramClient);
  return (jar, timeoutMs = Number(context.options.timeout)) => ({ host, client, jar, timeoutMs });
}

interface UserOptions {
  readonly plan: RequestPlan;
  /** Whether operations contain whole requests and responses, rather than the keys and values of a model. */
  readonly recordsResponses: boolean;
  /** Whether operations belong to a built-in model. */
  readonly hasModel: boolean;
}

interface SendOptions {
  /** Default: the next one of the client, unless the invocation has one. */
  readonly label?: string;
  readonly gate?: Gate | undefined;
}

/** What a client has received since its login and sends with a request that has these variables: cookies, and renewed tokens. */
function credentialsOf({ jar: { sources }, renewed }: Identity, variables: readonly string[]): Described {
  const tokens = Object.entries(renewed).filter(([name]) => variables.includes(name));
  return { cookiesFrom: sources, ...Object.fromEntries(tokens) };
}

export class User {
  readonly host: Host<never>;
  readonly plan: RequestPlan;
  readonly memory: Memory;
  readonly variables: Variables;
  readonly references: References;
  /** Absent if the client never logs in again. */
  logins?: {
    readonly isDue: boolean;
    observe(response: LoginResponse): void;
    renew(): Promise<void>;
    trust(): void;
  };
  readonly #context: WorkloadContext<ProgramClient>;
  readonly #recordsResponses: boolean;
  readonly #hasModel: boolean;
  readonly #choice: ServerChoice | undefined;
  readonly #connection: Connection;
  readonly #identity: Identity;
  /** Records this client's operations in the history, one at a time. */
  readonly #session: Session;

  constructor(
    context: WorkloadContext<ProgramClient>,
    host: Host<never>,
    { plan, recordsResponses, hasModel }: UserOptions,
    session = context.session(host),
  ) {
    this.host = host;
    this.plan = plan;
    this.#recordsResponses = recordsResponses;
    this.#hasModel = hasModel;
    // Choose among the servers explicitly. If the client simply kept its connection, the model would only ever check one replica.
    this.#choice = context.isCluster || hasModel ? new ServerChoice(context, host) : undefined;
    this.memory = context.shared!(createMemory);
    this.variables = new Variables(context, plan);
    this.references = new References(context, this.memory);
    this.#context = context;
    this.#connection = connectionOf(context, host);
    this.#identity = this.memory.identityOf(host.id);
    this.#session = session;
  }

  sender(jar = this.#identity.jar, timeoutMs?: number): Sender {
    return this.#connection(jar, timeoutMs);
  }

  /** Waits without using up the duration of the run. */
  waitInSetUp(ms: number): Promise<void> {
    this.#context.noteSetUpWait?.(ms);
    return this.host.clock.sleep(ms);
  }

  get isCluster(): boolean {
    return this.#context.isCluster === true;
  }

  /** The label that the client's next request gets. */
  get nextLabel(): string {
    return `${this.host.id}.${this.#identity.operations + 1}`;
  }

  /**
   * The command that sends a request. It contains every choice, so that it stays the same when shrinking removes other commands.
   * Undefined if something that the request needs was not captured.
   * @param given the variables that are chosen already
   * @param command its name, and the key and value of a model
   */
  commandFor(
    request: RequestTemplate,
    given: Bindings,
    command: ClientCommand,
    chooser: Chooser,
  ): ClientCommand | undefined {
    const ofModel = modelValues(command);
    const chosen = this.variables.bind(request, { ...given, ...ofModel }, chooser);
    if (chosen === undefined) return undefined;
    const { f, value } = command;
    const label = this.nextLabel;
    if (this.#recordsResponses || isDescribed(value)) {
      const described = this.#describeNew(request, command, label, chooser);
      return { f, value: { ...described, ...(isDescribed(value) && value), ...chosen } };
    }
    const variables = Object.fromEntries(Object.entries(chosen).filter(([name]) => !(name in ofModel)));
    const isReferredTo = stepsOf(this.plan).some(({ capture }) => Object.keys(capture).length > 0);
    if (Object.keys(variables).length === 0 && !isReferredTo) return command;
    return {
      ...command,
      value: { label, variables, ...(value !== undefined && { value }) } satisfies WithVariables,
    };
  }

  /** Performs a command. Does nothing if it refers to a response that this run lacks. */
  async repeat(invocation: Invocation, gate?: Gate): Promise<Reply | undefined> {
    const { f, value } = invocation;
    const listed = () => stepsOf(this.plan).find(({ name }) => name === f)!;
    if (!this.#recordsResponses && hasVariables(value)) {
      const { label, variables } = value;
      return (await this.perform(listed(), variables, { ...invocation, value: value.value }, { gate, label }))
        ?.reply;
    }
    const {
      label: _,
      cookiesFrom: __,
      hangUpMs: ___,
      replica: ____,
      request: template,
      ...bindings
    } = isDescribed(value) ? value : {};
    const request = template === undefined ? listed() : unlisted(f, template, Object.keys(bindings));
    return (await this.perform(request, bindings, invocation, { gate }))?.reply;
  }

  /**
   * Sends a request and records it. Undefined if something that it needs was not captured.
   * @param given the variables that are chosen already
   * @param invocation how it is recorded; with `model: self`, its bindings are added
   */
  async perform(
    request: RequestTemplate,
    given: Bindings,
    invocation: Invocation,
    { label: wanted = this.nextLabel, gate = (_, send) => send() }: SendOptions = {},
  ): Promise<Sent | undefined> {
    const { host, memory, plan } = this;
    const identity = this.#identity;
    const { isRead } = request;
    const chosen = this.variables.bind(request, { ...given, ...modelValues(invocation) }, host);
    if (chosen === undefined) return undefined;
    const written: Described = isDescribed(invocation.value) ? invocation.value : {};
    identity.firstJar ??= identity.jar.copy();
    identity.operations += 1;
    // An operation that names its cookies is being repeated, and sends what it has sent before. A new one sends what its client has now.
    const described =
      written.cookiesFrom === undefined
        ? { ...this.#describeNew(request, invocation, wanted, host), ...written }
        : written;
    const { label = '', cookiesFrom = [] } = described;
    const renewed = request.variables.filter((name) => name in identity.values && name in described);
    const bindings = { ...chosen, ...Object.fromEntries(renewed.map((name) => [name, described[name]])) };
    const values = memory.valuesOf(bindings);
    if (values === undefined) return undefined;
    const outgoing = fill(request, { ...this.variables.knownValues(host.id), ...values }, plan.target);
    const jar = memory.jarAfter(identity, cookiesFrom);
    const { f } = invocation;
    const [route, idempotence] = [routeOf(request, outgoing), idempotenceOf(outgoing)];
    const note: Note = {
      route,
      idempotence,
      url: outgoing.url,
      ...(this.#recordsResponses && { request: outgoing }),
      isRead,
      jar,
      sent: Object.values(values),
    };
    memory.notes.set(label, note);

    const isWhole = this.#recordsResponses || described.request !== undefined;
    const recorded = isWhole
      ? {
          f,
          id: described.label,
          title: titleOf(request, outgoing, bindings, plan.target),
          request: identityOf(outgoing),
          value: { ...described, ...bindings },
        }
      : { id: written.label, ...invocation };
    const result: { response?: Received; error?: unknown } = {};
    const exchange = async (): Promise<Reply> => {
      const retries = {
        count: request.retries,
        hangUpMs: invocation.isUndisturbed ? undefined : described.hangUpMs,
        onRepeat: () => {
          note.wasRepeated = true;
        },
      };
      const operation = operationOf(recorded, request);
      const replicas = this.#choice && { choice: this.#choice, all: this.replicasFor(request, outgoing) };
      const { replica } = described;
      const machineFor = ({ host: name }: URL) => (name === new URL(outgoing.url).host ? replica : undefined);
      const usual = this.sender(jar);
      const sender = {
        ...usual,
        timeoutMs: usual.timeoutMs * (invocation.timeoutFactor ?? 1),
        ...(replica === undefined ? replicas && { replicas } : { machineFor }),
      };
      const received = await sendWithRetries(
        { operation: label, ...sender },
        this.#hasModel ? { model: { operation, ...request.meanings }, ...outgoing } : outgoing,
        retries,
      ).catch((error) => {
        result.error = error;
        throw error;
      });
      const response =
        replica === undefined ? received : { ...received, answer: { by: replica, ...received.answer } };
      result.response = response;
      const { value } = recorded;
      if (isDescribed(value)) return wholeReply(response);
      return modelReply(response, {
        value,
        resultAt: request.resultAt && fillText(request.resultAt, values),
        keysAt: request.resultAt?.match(/^(.*?)[.['"]*\{key\}/)?.[1],
        wasRepeated: note.wasRepeated === true,
        isTrial: memory.isTrial,
      });
    };
    const sentMs = this.#context.elapsedMs();
    // Attach the request and its response to the error, so that a report can explain why a system never works.
    const explained = (error: Error): never => {
      const url = request.isRelative ? outgoing.url.slice(plan.target.length) : outgoing.url;
      throw Object.assign(error, { exchange: exchangeText({ ...outgoing, url }, result.response ?? error) });
    };
    const reply = await gate(label, () =>
      this.#session.operate(recorded, this.#recordsResponses ? exchange : () => exchange().catch(explained)),
    );
    const { response, error } = result;
    note.result = { label, bindings: chosen, error };
    if (response === undefined) return note.result;
    note.response = response;
    identity.jar.adopt(jar, label);
    const captured = isSuccess(response) ? this.#capture(request, label, chosen, note) : {};
    const observed = { f, isRead, sentMs, status: response.status, isSuccess: isSuccess(response) };
    if (this.logins) this.logins.observe(observed);
    else this.#context.shared!(createOldSessions).observe(this.host.id, observed);
    // Do not log in again after a request from a workload function: the function keeps the session with which it began its turn.
    if (described.request === undefined) await this.logins?.renew();
    note.result = { label, bindings: { ...chosen, ...captured }, response, reply };
    return note.result;
  }

  /** The servers among which a client may choose for a request. */
  replicasFor({ isRelative }: RequestTemplate, { url }: Outgoing): Replica[] {
    const { targets, target } = this.plan;
    if (!isRelative || targets.length < 2) return replicasNamedBy(url, this.#context.servers);
    const ownerOf = (port: number) => (this.host as ProcessHost).sockets.ownerOf(port);
    return replicasAt(targets, url.slice(target.length), ownerOf);
  }

  #describeNew(
    { retries, isRead, variables }: RequestTemplate,
    { isUndisturbed }: Invocation,
    label: string,
    chooser: Chooser,
  ): Described {
    const hangUpMs = retries > 0 && !isRead && !isUndisturbed ? drawHangUpMs(chooser) : undefined;
    return {
      label,
      ...credentialsOf(this.#identity, variables),
      ...(hangUpMs !== undefined && { hangUpMs }),
    };
  }

  /**
   * Stores the values that a request captures from its response. New values for the login's variables, such as tokens, stay with this
   * client. All others are shared between clients.
   */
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
        for (const index of all.slice(0, capturedMax).keys())
          this.memory.capture(name, { ...contextOf(request, bindings), ...together(index) });
      } else if (all.length > 0) this.#identity.renewed[name] = reference(all[0]!.at);
    }
    return together(0);
  }
}

const isDescribed = (value: unknown): value is Described => isMap(value);

const hasVariables = (value: unknown): value is WithVariables =>
  isDescribed(value) && value.label !== undefined && isDescribed(value.variables);

function operationOf(
  { f, value }: Invocation,
  { resultAt }: RequestTemplate,
): NonNullable<Outgoing['model']>['operation'] {
  if (Array.isArray(value)) return resultAt === undefined ? 'bare cas' : 'cas';
  return value === undefined && f !== 'delete' ? 'read' : 'write';
}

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

/** The route of a request. Where one path serves all operations, as with GraphQL and JSON-RPC, the request's name is added as a label. */
function routeOf({ name, method, url, path }: RequestTemplate, outgoing: Outgoing): Route {
  // The requests of a function are named after their routes already.
  if (path[1] === 'run') return { name };
  const body = bodyText(outgoing);
  const isShared = isGraphQl({ url: outgoing.url, body }) || body?.includes('"jsonrpc"') === true;
  return {
    name: `${method} ${url.replace(/^https?:\/\/[^/]*|\?.*/g, '') || '/'}`,
    ...(isShared && { label: name }),
  };
}

/** See RFC 9110, §9.2.2 and §13.1. */
function idempotenceOf({ method, headers }: Outgoing): Note['idempotence'] {
  if (Object.keys(headers).some((name) => /^if-/i.test(name))) return undefined;

  return method === 'PUT' ? 'replaces' : method === 'DELETE' ? 'removes' : undefined;
}
