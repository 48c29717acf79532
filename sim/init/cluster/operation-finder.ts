/** Starts the nodes of a cluster in a simulation, and finds a put and a get by writing values and reading them back. */

import type { Host } from '../../../protocols/host.ts';
import { distinctBy } from '../../check/collections.ts';
import type { Clients } from '../../engine/run/drivers/clients.ts';
import type { Machine } from '../../engine/world/machines/machine.ts';
import type { InspectedThread, ProgramInspector } from '../../engine/world/programs/inspector.ts';
import { CookieJar } from '../../http/client/cookies.ts';
import { deliver, type Sender } from '../../http/client/exchange.ts';
import type { Replica } from '../../http/client/replicas.ts';
import {
  excerptOf,
  type Received,
  type ResponseCondition,
  type ResponseMeanings,
} from '../../http/messages.ts';
import { fill } from '../../http/requests/fill.ts';
import { type RouteName, titleOf } from '../../http/requests/routes.ts';
import { meets } from '../../http/responses/conditions.ts';
import { placeOf } from '../../http/responses/replies.ts';
import { RouteFinder } from '../../http/routes/finder.ts';
import { connectionOf } from '../../http/workload/user.ts';
import { type Clues, getCandidates, isDocumented, putCandidates, type RequestGuess } from './candidates.ts';
import { absenceIn, leaderIn, refusalIn } from './meanings.ts';
import { words } from './words.ts';

export interface OperationSearch extends Omit<Clues, 'routes'> {
  /** Whether the project calls itself a commit or a saga. The requests of its README are then also sent as they are. */
  readonly isCommit: boolean;
  readonly goal: SearchGoal;
}

/** Whether to only watch the nodes start, to guess a put and a get, or to try the two that the user has named. */
export type SearchGoal = 'start' | 'guess' | PutAndGet;

export interface PutAndGet {
  readonly put: RequestGuess;
  readonly get: RequestGuess;
}

/** A request that has succeeded, and the base URL at which it first did. */
export interface Success {
  readonly origin: string;
  readonly request: RequestGuess;
  /** Set if it has written a value that another request has returned. */
  readonly wasReadBack?: true;
}

/** A put and a get that work. */
export interface Operations {
  /** The base URLs of the nodes that serve or refuse them. */
  readonly targets: readonly string[];
  readonly put: RequestGuess & ResponseMeanings;
  readonly get: RequestGuess & ResponseMeanings & { readonly place: string };
  /** A node that has not returned a value which was written through another one, even after a while. */
  readonly unsharedWrite?: { readonly writer: string; readonly reader: string };
  /** The targets that neither carry out the put nor refuse it in a way that is understood, as machines. */
  readonly failing: readonly string[];
  /** Whether a value is still there after all nodes have been restarted. Absent if the trial has ended before that was known. */
  readonly isDurable?: boolean;
}

/** What the search has found so far. */
export interface Findings {
  /** The ports that speak HTTP, as base URLs. */
  origins: string[];
  routes: string[];
  /** Those of the routes that nodes have called on each other. */
  peerRoutes: string[];
  /** For each route, the nodes' distinct responses to the first, simplest put that was tried, and to a get that the user has named. */
  answers: Record<string, string[]>;
  /** The first request that has succeeded on each route. */
  successes: Success[];
  /** The ports to which nodes have connected, as `<machine>:<port>`. */
  peerPorts: string[];
  /** The machines that have exchanged something with another one. */
  connected: string[];
  /** Pairs of machines of which the first has connected to the second as soon as it started. */
  startUpCalls: (readonly [from: string, to: string])[];
  /** The machines whose programs exited before they got any request, and came up when they were started again. */
  restarted: string[];
  /** The machines whose programs exit again and again, before they get any request. */
  exiting: string[];
  /** Why the `setup` of the workload has failed, if it has. */
  setUpFailure?: string | undefined;
  operations?: Operations;
}

/** A port that speaks HTTP. */
interface Endpoint extends Replica {
  readonly machine: string;
  readonly group: string;
}

/** A value that was written, and read back. */
interface Pair {
  readonly put: RequestGuess;
  readonly get: RequestGuess;
  readonly place: string;
  readonly at: Endpoint;
}

/** Connections made within this time count as part of a node's start-up, since no election timer fires this early. */
const startUpUs = 80_000;
const listenMsMax = 30_000;
const portsMs = 4_000;
/** The pauses before each round of attempts, during which the nodes may elect a leader. */
const electionMs = [2_000, 6_000, 12_000, 24_000];
/** The pauses before a value is read back. A node may acknowledge a write before it has applied it. */
const applyMs = [200, 2_500];
const timeoutMs = 3_000;
/** How many keys to write so that a sharded store involves all its nodes. */
const spreadWrites = 12;
/** How much of a response is kept. It is generous because a validator may echo the whole request before it says what is wrong. */
const answerLengthMax = 600;
const ownAgent = 'skerry';

const bodyOf = (body: unknown) => body !== null && (typeof body === 'string' ? { body } : { json: body });

/** Reading back takes seconds, so it is not tried after a response that reports an error in its body. */
const mayBeStored = (response: Received | undefined): boolean =>
  response?.answer.kind === 'success' || response?.status === 202;

export class OperationFinder implements ProgramInspector {
  readonly findings: Findings = {
    origins: [],
    routes: [],
    peerRoutes: [],
    answers: {},
    successes: [],
    peerPorts: [],
    connected: [],
    startUpCalls: [],
    restarted: [],
    exiting: [],
  };
  readonly #plan: OperationSearch;
  readonly #finder = new RouteFinder();
  /** The requests that nodes have sent each other, with the route that the finder was calling at the time. */
  readonly #peerCalls = new Map<string, RouteName & { readonly machine: string; readonly during: string }>();
  /** `#inspected` holds the machines that run Node, and `#httpPorts` their HTTP servers, as `<machine> <port>`. */
  readonly #inspected = new Set<string>();
  readonly #httpPorts = new Set<string>();
  /** By base URL: what a node answers to a route that cannot exist. Some take that for a success. */
  readonly #answersToNonsense = new Map<string, string | undefined>();
  /** Set if a node may leave the body of a request unread, and take it for the beginning of the next one. */
  #needsNewConnections = false;
  #calling = '';
  #values = 7000;
  #host!: Host<never>;
  #sender!: Sender;

  constructor(plan: OperationSearch) {
    this.#plan = plan;
  }

  started(thread: InspectedThread): void {
    this.#inspected.add(thread.host);
    this.#finder.started(thread);
    this.#noteHttpPorts(thread);
    const channels = thread.builtin('diagnostics_channel') as typeof import('node:diagnostics_channel');
    channels.subscribe('http.server.request.start', (message) => {
      const {
        method = '',
        url = '',
        headers,
      } = (message as { request: import('node:http').IncomingMessage }).request;
      if (headers['user-agent'] === ownAgent) return;
      const path = url
        .split('?')[0]!
        .replace(/\bk\d+\b/, '{key}')
        .replace(/\b\d{4}$/, '{value}');
      this.#notePeerCall({ method, path }, thread.host);
    });
  }

  #notePeerCall(route: RouteName, machine: string): void {
    const call = { ...route, machine, during: this.#calling };
    this.#peerCalls.set(JSON.stringify(call), call);
    this.findings.peerRoutes = distinctBy([...this.findings.peerRoutes, titleOf(call)]);
  }

  /**
   * Records the ports on which a Node program serves HTTP, since an HTTP request to any other port might crash it. Other programs cannot be
   * inspected, so all their ports have to be tried.
   */
  #noteHttpPorts({ host, builtin }: InspectedThread): void {
    const ports = this.#httpPorts;
    const { prototype } = (builtin('http') as typeof import('node:http')).Server;
    const { listen } = prototype;
    prototype.listen = function (this: typeof prototype, ...args: never[]) {
      this.once('listening', () => ports.add(`${host} ${(this.address() as { port?: number }).port}`));
      return listen.apply(this, args as never);
    };
  }

  loading = (file: string): void => this.#finder.loading(file);
  loaded = (file: string, exports: () => unknown): void => this.#finder.loaded(file, exports);

  /** Runs on the machine of a client. */
  async run(clients: Clients, host: Host<never>): Promise<void> {
    const { world } = clients.run;
    this.#host = host;
    this.#sender = connectionOf(clients.context, host)(new CookieJar(), timeoutMs);
    this.#watchConnections(clients);
    await clients.sleep(startUpUs);
    const refusedAtFirst = world.network.refusals.list();
    const endpoints = await this.#findEndpoints(world.serverMachines);
    // Count refused connections to localhost as start-up calls, too. Their target is only known now that a machine listens on the port.
    for (const { from, to } of refusedAtFirst) {
      const owner = world.serverMachines.find(({ listened }) =>
        listened.some(({ port }) => to === `localhost:${port}`),
      );
      if (owner !== undefined) this.findings.startUpCalls.push([from, owner.id]);
    }
    if (endpoints.length === 0 || this.#plan.goal === 'start') return host.clock.sleep(electionMs[1]!);
    this.findings.setUpFailure = (await clients.run.workload.setUp?.(clients.context, host))?.message;
    const clues = new Map<string, Clues>();
    for (const [group, members] of Map.groupBy(endpoints, (endpoint) => endpoint.group))
      clues.set(group, { ...this.#plan, routes: await this.#routesOf(members) });
    // Forget the peer routes seen so far: nodes may just have forwarded the requests that were sent to discover their routes.
    this.findings.peerRoutes = [];
    for (const { url } of endpoints)
      this.#answersToNonsense.set(
        url,
        (await this.#send(url, { method: 'GET', path: '/no-such-route' }))?.text,
      );
    for (const pauseMs of electionMs) {
      await host.clock.sleep(pauseMs);
      if (this.#plan.isCommit) await this.#sendExamples(endpoints);
      if ((await this.#pairsAmong(endpoints, clues)).length === 0) continue;
      // Search again: the leader may have been elected partway through the first search, after the best candidates had been tried.
      const pair = (await this.#pairsAmong(endpoints, clues)).find(
        (found) => this.#plan.goal !== 'guess' || !this.#isForPeers(found, endpoints),
      );
      if (pair === undefined) continue;
      this.findings.operations = await this.#survey(pair, endpoints);
      this.findings.operations = {
        ...this.findings.operations,
        isDurable: await this.#isDurable(pair, clients),
      };
      return;
    }
  }

  async #sendExamples(endpoints: readonly Endpoint[]): Promise<void> {
    for (const { method, url, body } of this.#plan.examples) {
      const { pathname, search, port } = new URL(url);
      if (method === 'DELETE' || words.harmful.test(pathname)) continue;
      const request = {
        method,
        path: pathname,
        ...(search !== '' && { query: search.slice(1) }),
        ...bodyOf(body),
      };
      const named = endpoints.filter((endpoint) => new URL(endpoint.url).port === port);
      for (const at of named.length > 0 ? named : endpoints) await this.#send(at.url, request);
    }
  }

  #watchConnections({ run: { world } }: Clients): void {
    const servers = world.serverMachines.length;
    const [connected, peerPorts] = [new Set<string>(), new Set<string>()];
    world.observers.subscribe({
      arrival: (packet) => {
        const { from, to, kind, carrier } = packet;
        if (from >= servers || to >= servers || from === to) return;
        const port = kind.name === 'tcp/connect' && carrier?.describe(packet)?.ports[1];
        if (port) this.findings.peerPorts = [...peerPorts.add(`${world.names[to]}:${port}`)];
        if (kind.name === 'tcp/connect' && world.nowUs < startUpUs)
          this.findings.startUpCalls.push([world.names[from]!, world.names[to]!]);
        // For a program that cannot be inspected, take the request's method and the start of its path from the network event.
        const [, method, path] = /^tcp\/([A-Z]+) (\/\S*)/.exec(kind.name) ?? [];
        if (method && path && !this.#inspected.has(world.names[to]!))
          this.#notePeerCall({ method, path }, world.names[to]!);
        this.findings.connected = [...connected.add(world.names[from]!).add(world.names[to]!)];
      },
    });
  }

  async #findEndpoints(machines: readonly Machine[]): Promise<Endpoint[]> {
    const { clock } = this.#host;
    const isStarting = ({ listened, hasDatagramSocket, output }: Machine) =>
      listened.length === 0 && !hasDatagramSocket && output.exitStatus === undefined;
    while (machines.some(isStarting) && clock.elapsed() < listenMsMax) await clock.sleep(250);
    // A node may only open the port for its clients once it has joined the others.
    const portCount = () => machines.flatMap(({ listened }) => listened).length;
    for (let known = -1; known < portCount() && clock.elapsed() < listenMsMax; await clock.sleep(portsMs))
      known = portCount();
    const isRestarting = ({ up }: Machine) => !up;
    while (machines.some(isRestarting) && clock.elapsed() < listenMsMax) await clock.sleep(1_300);
    this.findings.restarted = machines.flatMap(({ id, up, boots }) => (up && boots > 1 ? id : []));
    this.findings.exiting = machines.flatMap(({ id, up, boots }) => (!up && boots > 1 ? id : []));
    const all = machines.flatMap(({ id, group, listened }) =>
      listened
        .filter(({ port }) => this.#httpPorts.has(`${id} ${port}`) || !this.#inspected.has(id))
        .map(({ port, address = id }): Endpoint => {
          const url = `http://${address.startsWith('127.') || address === '::1' ? 'localhost' : id}:${port}`;
          return { id: url, url, machine: id, group };
        }),
    );
    const endpoints: Endpoint[] = [];
    for (const endpoint of distinctBy(all)) {
      const response = await this.#send(endpoint.url, { method: 'OPTIONS', path: '/' });
      this.#needsNewConnections ||= words.leavesBodies.test(response?.headers.get('server') ?? '');
      // That status is how a server for WebSockets turns other requests down.
      const isOther = response?.status === 426 || words.https.test(response?.text ?? '');
      if (response === undefined ? this.#inspected.has(endpoint.machine) : !isOther) endpoints.push(endpoint);
    }
    this.findings.origins = endpoints.map(({ url }) => url);
    return endpoints;
  }

  /**
   * Collects the routes of every node. Nodes that run the same file may still have different routes, as a controller and its workers do.
   */
  async #routesOf(endpoints: readonly Endpoint[]): Promise<RouteName[]> {
    const routes: RouteName[] = [];
    for (const { machine, url } of distinctBy(endpoints, (endpoint) => endpoint.machine)) {
      const ask = (method: string, path: string, json?: unknown) => this.#send(url, { method, path, json });
      await this.#finder.list(machine, ask, (found) =>
        routes.push(...found.map(({ method, path }) => ({ method, path }))),
      );
    }
    this.findings.routes = distinctBy([...this.findings.routes, ...routes.map(titleOf)]);
    return distinctBy(routes);
  }

  async #send(base: string, request: RequestGuess, key = '', value = 0): Promise<Received | undefined> {
    const { response } = await this.#deliver(base, request, key, value);
    if (response?.answer.kind === 'success') this.#noteSuccess({ origin: base, request }, response);
    return response;
  }

  #deliver(base: string, request: RequestGuess, key = '', value = 0) {
    const { method, path, query, body, json, headers } = request;
    const url = base + path + (query === undefined ? '' : `?${query}`);
    const template = {
      method,
      url,
      headers: { 'user-agent': ownAgent, ...headers },
      json,
      ...(body !== undefined && { body }),
    };
    this.#values += 1;
    const values = { key, value, uuid: `request-${this.#values}` };
    const model = { operation: value === 0 ? 'read' : 'write' } as const;
    if (this.#needsNewConnections) this.#sender.client.closeIdleConnections();
    return deliver(this.#sender, { model, ...fill(template, values, '') });
  }

  #noteSuccess(success: Success, { text }: Received): void {
    const answers = this.#answersToNonsense;
    if (!answers.has(success.origin) || answers.get(success.origin) === text) return;
    this.findings.successes = distinctBy([...this.findings.successes, success], ({ request }) =>
      titleOf(request),
    );
  }

  async #write(at: Endpoint, put: RequestGuess, key = `k${this.#values + 1}`) {
    const value = this.#values + 1;
    this.#calling = `${at.group} ${titleOf(put)}`;
    return { at, key, value, response: await this.#send(at.url, put, key, value) };
  }

  /** Where the response to a read has the value. Undefined if it does not have it. */
  async #placeAt({ url }: Endpoint, get: RequestGuess, { key, value }: { key: string; value: number }) {
    const response = await this.#send(url, get, key);
    if (typeof this.#plan.goal === 'object') this.#noteAnswers(get, [response]);
    return response && response.status < 300 ? placeOf(value, key, response) : undefined;
  }

  /** For each route through which a value can be written and read back: the first way to do that. */
  async #pairsAmong(endpoints: readonly Endpoint[], clues: ReadonlyMap<string, Clues>): Promise<Pair[]> {
    const { goal } = this.#plan;
    const pairs: Pair[] = [];
    for (const [group, members] of Map.groupBy(endpoints, (endpoint) => endpoint.group)) {
      for (const shapes of typeof goal === 'object' ? [[goal.put]] : putCandidates(clues.get(group)!)) {
        const pair = await this.#firstPair(shapes, members, clues.get(group)!);
        if (pair === undefined) continue;
        // Other routes are only tried to tell which ones are for peers, and that costs a busy cluster much of its budget.
        if (isDocumented(pair.put, this.#plan)) return [pair];
        pairs.push(pair);
      }
    }
    return pairs;
  }

  async #firstPair(
    shapes: readonly RequestGuess[],
    endpoints: readonly Endpoint[],
    clues: Clues,
  ): Promise<Pair | undefined> {
    const { goal } = this.#plan;
    for (const put of shapes) {
      const writes = await Promise.all(endpoints.map((at) => this.#write(at, put)));
      const responses = writes.map(({ response }) => response);
      const isAbsent = responses.every((response) => !response || [404, 405].includes(response.status));
      if (isAbsent && goal === 'guess') return undefined;
      if (put === shapes[0]) this.#noteAnswers(put, responses);
      const accepted = writes.filter(({ response }) => mayBeStored(response));
      for (const pauseMs of accepted.length > 0 ? applyMs : []) {
        await this.#host.clock.sleep(pauseMs);
        for (const get of typeof goal === 'object' ? [goal.get] : getCandidates(clues, put)) {
          const places = await Promise.all(accepted.map((write) => this.#placeAt(write.at, get, write)));
          const found = places.findIndex((place) => place !== undefined);
          if (found < 0) continue;
          const pair = { put, get, place: places[found]!, at: accepted[found]!.at };
          const others = this.findings.successes.filter(({ request }) => titleOf(request) !== titleOf(put));
          this.findings.successes = [...others, { origin: pair.at.url, request: put, wasReadBack: true }];
          if (await this.#overwrites(pair, accepted[found]!.key)) return pair;
        }
      }
    }
    return undefined;
  }

  #noteAnswers(request: RequestGuess, responses: readonly (Received | undefined)[]): void {
    const answers = responses.flatMap((response) =>
      response ? `${response.status} ${excerptOf(response.text, answerLengthMax)}` : [],
    );
    // Ignore long numbers when removing duplicates: each node was sent a different key and value, which its response may quote.
    this.findings.answers[titleOf(request)] = distinctBy(answers, (answer) => answer.replace(/\d{4,}/g, ''));
  }

  /** Whether a second put replaces the value of the first, and whether the get tells keys apart. */
  async #overwrites({ put, get, place, at }: Pair, key: string): Promise<boolean> {
    const write = await this.#write(at, put, key);
    await this.#write(at, put);
    for (const pauseMs of applyMs) {
      await this.#host.clock.sleep(pauseMs);
      if ((await this.#placeAt(at, get, write)) === place) return true;
    }
    return false;
  }

  /**
   * Whether the put's route is internal to the cluster: nodes called it on each other while the finder was not trying it. Calls while it was
   * being tried do not count, since a follower may just have forwarded the request.
   */
  #isForPeers({ put, at }: Pair, endpoints: readonly Endpoint[]): boolean {
    // With JSON-RPC, one path serves everybody.
    if (JSON.stringify(put).includes('jsonrpc')) return false;
    return [...this.#peerCalls.values()].some(
      (call) =>
        [titleOf(call), `${titleOf(call)}/{key}`].includes(titleOf(put)) &&
        endpoints.some(({ machine, group }) => machine === call.machine && group === at.group) &&
        call.during !== `${at.group} ${titleOf(put)}`,
    );
  }

  /** Sends the pair to every node, to learn which ones serve it and how the others refuse. */
  async #survey({ put, get, place, at }: Pair, all: readonly Endpoint[]): Promise<Operations> {
    const endpoints = all.filter(({ group }) => group === at.group);
    for (let count = 0; count < spreadWrites; count += 1) await this.#write(at, put);
    const known = await this.#write(at, put);
    const writes = await Promise.all(endpoints.map((endpoint) => this.#write(endpoint, put)));
    await this.#host.clock.sleep(applyMs.at(-1)!);
    const answers = await Promise.all(
      writes.map(async (write) => {
        const places = await Promise.all([at, write.at].map((reader) => this.#placeAt(reader, get, write)));
        const read = await this.#send(write.at.url, get, known.key);
        const hasRead = read !== undefined && placeOf(known.value, known.key, read) !== undefined;
        return {
          at: write.at,
          put: places.includes(place) ? 'served' : write.response,
          get: hasRead ? 'served' : read,
        } as const;
      }),
    );
    const successes = [known.response, await this.#send(at.url, get, known.key)];
    const refusalOf = (answer: Received | 'served' | undefined) => {
      const refusal = typeof answer === 'object' ? refusalIn(answer) : undefined;
      return refusal && !successes.some((success) => success && meets(success, [refusal]))
        ? refusal
        : undefined;
    };
    const serving = answers.filter((answer) =>
      [answer.put, answer.get].some((each) => each === 'served' || refusalOf(each)),
    );
    // Keep nodes whose get fails as targets, too: a follower may fail without saying why, and be the leader in the next run. Such errors do
    // no harm, unless they look like a missing value.
    const erring = answers.filter(
      (answer) =>
        typeof answer.get === 'object' &&
        !['success', 'missing'].includes(answer.get.answer.kind) &&
        serving.every((other) => other.at.machine !== answer.at.machine),
    );
    const usable = answers.filter((answer) => serving.includes(answer) || erring.includes(answer));
    const targets = usable.map((answer) => answer.at);
    const meaningsOf = (operation: 'put' | 'get'): ResponseMeanings => {
      const refusals = serving.flatMap((answer) =>
        refusalOf(answer[operation]) ? [answer[operation] as Received] : [],
      );
      const leaders = serving.filter((answer) => answer[operation] === 'served').map((answer) => answer.at);
      const leader = refusals.map((response) => leaderIn(response, leaders, targets)).find(Boolean);
      const refused = distinctBy(refusals.map(refusalIn) as ResponseCondition[]);
      return { ...(refused.length > 0 && { refused }), ...(leader && { leader }) };
    };
    const unwritten = await this.#send(at.url, get, 'k0');
    const absence = unwritten && absenceIn(unwritten, place);
    const servedBy = (operation: 'put' | 'get') =>
      serving.filter((answer) => !refusalOf(answer[operation])).map((answer) => answer.at);
    const unsharedWrite = await this.#findUnsharedWrite(
      { put, get, place, at },
      servedBy('put'),
      servedBy('get'),
    );
    return {
      ...(unsharedWrite && { unsharedWrite }),
      targets: targets.map(({ url }) => url),
      failing: usable.flatMap((answer) =>
        answer.put === 'served' || refusalOf(answer.put) || answer.put?.answer.kind === 'rejected'
          ? []
          : answer.at.machine,
      ),
      put: { ...put, ...meaningsOf('put') },
      get: { ...get, place, ...meaningsOf('get'), ...(absence && { missing: [absence] }) },
    };
  }

  async #findUnsharedWrite(
    { put, get }: Pair,
    writers: readonly Endpoint[],
    readers: readonly Endpoint[],
  ): Promise<Operations['unsharedWrite']> {
    const writes = await Promise.all([...writers, ...writers].map((writer) => this.#write(writer, put)));
    await this.#host.clock.sleep(applyMs.at(-1)!);
    for (const write of writes.filter(({ response }) => mayBeStored(response)))
      for (const reader of readers.filter((other) => other !== write.at))
        if ((await this.#placeAt(reader, get, write)) === undefined)
          return { writer: write.at.machine, reader: reader.machine };
    return undefined;
  }

  async #isDurable({ put, get, at }: Pair, { run: { world, faults } }: Clients): Promise<boolean> {
    const write = await this.#write(at, put);
    await this.#host.clock.sleep(applyMs.at(-1)!);
    if (world.serverMachines.every(({ files }) => files.listWritten().length === 0)) return false;
    const restart = { kind: 'kill', targets: [...world.servers], storage: 'keep' } as const;
    world.at(world.nowUs, () => faults.start(restart, { label: 'restart', forUs: 10_000 }));
    for (const pauseMs of electionMs) {
      await this.#host.clock.sleep(pauseMs);
      // Write again before reading, since a new leader only applies earlier log entries once it commits one of its own.
      for (const url of this.findings.operations!.targets) await this.#write({ ...at, url }, put);
      await this.#host.clock.sleep(applyMs.at(-1)!);
      for (const url of this.findings.operations!.targets)
        if ((await this.#placeAt({ ...at, url }, get, write)) !== undefined) return true;
    }
    return false;
  }
}
