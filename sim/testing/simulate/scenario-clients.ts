/** Lets the body of a test use the protocol, the programs and the databases of a scenario. */
import {
  type ClientKind,
  type KvClient,
  kvClients,
  type ProgramClient,
  programClients,
  type Value,
} from '../../../protocols/clients.ts';
import { type Host, type HostId, isRefused, TimedOut } from '../../../protocols/host.ts';
import { getOrCreate } from '../../check/collections.ts';
import type { DriverContext } from '../../engine/run/driver.ts';
import type { Invocation, Reply, Session } from '../../engine/scenario/catalogue/session.ts';
import { hostsOf } from '../../engine/scenario/hosts.ts';
import { programmingErrorIn } from '../../engine/verdict/programming-errors.ts';
import { inTurnOf } from '../../engine/world/machines/timers.ts';
import { connectionOn } from './test-connection.ts';
import { TestRequests } from './test-requests.ts';
import type { ScenarioSim, Sim } from './types.ts';
import type { BodyWaits } from './waiting.ts';

const leaderRoles: readonly unknown[] = ['leader', 'primary'];

const serversOf = ({ system, scenario, world }: DriverContext): HostId[] =>
  hostsOf(system, scenario)
    .servers.map(({ id }) => id)
    .filter((id) => world.isServer(world.indexOf(id)));

/** @throws TypeError if the protocol has no such client */
function connectorOf<Client>({ system }: DriverContext, kind: ClientKind<Client>) {
  const connect = kind.of(system);
  if (connect !== undefined) return connect;
  const known = Object.keys(system.clients).join(', ') || 'none';
  throw new TypeError(`the scenario has no ${kind.name} client (it has ${known})`);
}

/** Creates a client of the scenario on any machine. */
export const connectTo = <Client>(run: DriverContext, kind: ClientKind<Client>, host: Host<never>): Client =>
  connectorOf(run, kind)(host, serversOf(run), run.scenario.options as never);

/** The global `fetch` of a machine, which reaches the programs of the scenario. */
export function fetchFrom(
  run: DriverContext,
  host: Host<never>,
): (url: string, init?: RequestInit) => Promise<Response> {
  let client: ProgramClient | undefined;
  return (url, init) => {
    client ??= connectTo(run, programClients, host);
    return client.fetch(url, init);
  };
}

/** A client machine since its last boot. */
export interface ClientHost {
  readonly host: Host<never>;
  /** Clients of the protocol, by the name of their kind. */
  readonly clients: Map<string, unknown>;
  /** Is started with the first operation. */
  session?: Session;
}

export class ScenarioClients {
  readonly #run: DriverContext;
  readonly #hosts: ReadonlyMap<HostId, ClientHost>;
  readonly #waiting: BodyWaits;
  readonly #requests: TestRequests;

  /** @param test the machine of the body */
  constructor(
    run: DriverContext,
    test: Host<never>,
    hosts: ReadonlyMap<HostId, ClientHost>,
    waiting: BodyWaits,
  ) {
    [this.#run, this.#hosts, this.#waiting] = [run, hosts, waiting];
    this.#requests = new TestRequests(run, (text) => test.log(text));
  }

  /** Adds the members that only a scenario has. */
  extend(sim: Sim): ScenarioSim {
    const { world } = this.#run;
    const [nodes, { on }] = [serversOf(this.#run), sim];
    const exposed = <V>(id: HostId) => world.machine(id).state() as V | undefined;
    const leaders = () => {
      const term = ({ term, epoch, view }: Record<string, unknown> = {}) =>
        Number(term ?? epoch ?? view ?? 0);
      return nodes
        .filter((id) => leaderRoles.includes(exposed<{ role?: unknown }>(id)?.role))
        .sort((left, right) => term(exposed(right)) - term(exposed(left)));
    };
    const added: Omit<ScenarioSim, keyof Sim> = {
      nodes,
      clients: world.clientMachines.map(({ id }) => id),
      client: (id = 'c1') => this.#storeOn(id),
      use: (kind, task, id) => this.#use(kind, task, id),
      fetch: (resource, init, id) => this.#fetch(resource, init, id),
      connect: async (port, machine, id = 'c1') => {
        const stream = await this.#use(programClients, (client) => client.connect(port, machine), id);
        return connectionOn(stream, (task) => this.#runOn(id, `its connection to ${machine}`, task));
      },
      query: (id, text, parameters) => {
        const { database } = world.machine(id);
        if (database === undefined) throw new TypeError(`${id} is not a service, so it cannot be queried`);
        return this.#waiting.for(database.query(text, parameters) as Promise<never>, `a query on ${id}`);
      },
      async leader(options) {
        await sim.until(() => leaders().length > 0, {
          ...options,
          what: 'a server that exposes the role "leader" or "primary"',
        });
        return leaders()[0]!;
      },
      exposed,
      outputOf: (id) => world.machine(id).output,
      isUp: (id) => world.machine(id).up,
    };
    const onAny = (where: unknown, task: (given: never) => unknown) =>
      typeof where === 'string'
        ? this.#runOn(where, `a task on ${where}`, ({ host }) => task(host as never))
        : on(where as never, task);
    return Object.assign(sim, added, { on: onAny as ScenarioSim['on'] });
  }

  #storeOn(id: HostId): KvClient {
    this.#hostOf(id);
    connectorOf(this.#run, kvClients);
    const ask = (f: string, key: string, value: unknown, task: (store: KvClient) => Promise<Reply>) =>
      this.#record(id, { f, key, ...(value !== undefined && { value }) }, (client) =>
        task(this.#clientOn(client, kvClients)),
      );
    return {
      get: async (key) =>
        (await ask('get', key, undefined, async (kv) => ({ value: await kv.get(key) }))).value as Value,
      put: async (key, value) =>
        void (await ask('put', key, value, (kv) => kv.put(key, value).then(() => ({})))),
      delete: async (key) =>
        void (await ask('delete', key, undefined, (kv) => kv.delete(key).then(() => ({})))),
      cas: async (key, from, to) =>
        (await ask('cas', key, [from, to], async (kv) => ({ ok: await kv.cas(key, from, to) }))).ok!,
    };
  }

  #use<Client, T>(
    kind: ClientKind<Client>,
    task: (client: Client) => T | Promise<T>,
    id: HostId = 'c1',
  ): Promise<T> {
    connectorOf(this.#run, kind);
    return this.#runOn(id, `a task on ${id}`, (client) => task(this.#clientOn(client, kind)));
  }

  #fetch(resource: string, init?: RequestInit, id?: HostId): Promise<Response> {
    const sendAs = (operation: string | undefined) => (client: ProgramClient) => {
      // A test that restarts a machine asks about the new process, not about a connection to the old one.
      if (this.#run.faults.started.length > 0) client.closeIdleConnections();
      return client.fetch(resource, { ...init, ...(operation !== undefined && { operation }) });
    };
    return this.#requests.send(resource, (operation) => this.#use(programClients, sendAs(operation), id));
  }

  /** @throws TypeError if there is no such client machine */
  #hostOf(id: HostId): ClientHost {
    const client = this.#hosts.get(id);
    if (client !== undefined) return client;
    throw new TypeError(
      `there is no client "${id}"; the clients are ${[...this.#hosts.keys()].sort().join(', ')}`,
    );
  }

  /** Each client machine has one client of each kind, until it restarts. */
  #clientOn<Client>({ host, clients }: ClientHost, kind: ClientKind<Client>): Client {
    return getOrCreate(clients, kind.name, () => connectTo(this.#run, kind, host)) as Client;
  }

  /** Runs a task as a recorded operation. Rejects if the task does. */
  async #record(
    id: HostId,
    invocation: Invocation,
    task: (client: ClientHost) => Promise<Reply>,
  ): Promise<Reply> {
    let thrown: { readonly error: unknown } | undefined;
    const reply = await this.#runOn(id, `${id}'s ${invocation.f} "${invocation.key}"`, async (client) => {
      client.session ??= this.#run.recorder.session(client.host);
      const run = async () => {
        try {
          return await task(client);
        } catch (error) {
          thrown = { error };
          // The body may expect even a programming error, which the session would report as a bug.
          throw programmingErrorIn(error) === undefined || isRefused(error) ? error : new Error();
        }
      };
      return client.session.operate(invocation, run);
    });
    if (thrown !== undefined) throw thrown.error;
    return reply!;
  }

  /** Runs a task in a turn of a client machine. Rejects with `TimedOut` if the machine is or goes down. */
  #runOn<T>(id: HostId, what: string, task: (client: ClientHost) => T | Promise<T>): Promise<T> {
    const client = this.#hostOf(id);
    const { incarnation } = this.#run.world.machine(id);
    if (incarnation === undefined) return Promise.reject(new TimedOut(`${id} is down`));
    const done = new Promise<T>((resolve, reject) => {
      inTurnOf(incarnation, 0, () => void (async () => task(client))().then(resolve, reject));
      void incarnation.ended.then(() => reject(new TimedOut(`${id} was killed`)));
    });
    return this.#waiting.for(done, what);
  }
}
