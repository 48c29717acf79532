/**
 * How protocols offer client libraries, and the kinds that many protocols share. Every other kind belongs to the
 * protocol family that defines it.
 */
import type { Host, HostId, Wire } from './host.ts';

/**
 * Creates a client library on a host. `servers` lists every server in a fixed order, including spare ones that have not
 * joined yet; `options` holds a value for every option of the protocol.
 */
export interface Connect<T> {
  // biome-ignore lint/suspicious/noExplicitAny: a client calls its own protocol's messages, which the caller cannot name.
  (host: Host<any>, servers: readonly HostId[], options: never): T;
  /** What the library guarantees, such as its `isolation`. Each entry is the default of a workload's option with that name. */
  readonly guarantees?: Readonly<Record<string, string>> | undefined;
}

/**
 * The client libraries of a protocol, by the name of their kind. Protocols and workloads may define kinds of their own;
 * the simulator itself uses those named here.
 */
export interface Clients {
  /** The workload `kv` leaves out `cas` and `delete` if the client has no such methods. */
  readonly kv?: Connect<Pick<KvClient, 'get' | 'put'> & Partial<KvClient & SteerableClient>>;
  readonly members?: Connect<MembersClient>;
  readonly learners?: Connect<LearnersClient>;
  readonly [kind: string]: Connect<unknown> | undefined;
}

/** A named client interface that several protocols can implement. */
export interface ClientKind<T> {
  readonly name: string;
  /** Returns the protocol's implementation of this kind of client, or `undefined` if it has none. */
  of(protocol: { readonly clients: Clients }): Connect<T> | undefined;
  /**
   * Creates a client for another protocol in the same scenario, as in `lockClients.connect(host, 'locks')`.
   *
   * @param host The host of the calling protocol, which must be an entry in `machines`.
   * @param entry The name of the entry to connect to.
   * @throws TypeError if the entry does not exist or its protocol has no client of this kind.
   */
  connect<W extends Wire>(host: Host<W>, entry: string): T;
}

/** The key under which the hosts of a system of several protocols have a `ConnectTo`. */
export const connectTo: unique symbol = Symbol.for('skerry.connectTo');
export type ConnectTo = (entry: string, kind: string) => unknown;

/**
 * Defines a kind of client, so that workloads can request it in a type-safe way. For example:
 * `const queueClients = clientKind<QueueClient>('queue')`.
 */
export const clientKind = <T>(name: string): ClientKind<T> => ({
  name,
  // Names are matched at run time, so this is the one place that takes a protocol's word for the type.
  of: ({ clients }) => clients[name] as Connect<T> | undefined,
  connect(host, entry) {
    const connect = (host as { readonly [connectTo]?: ConnectTo })[connectTo];
    if (connect !== undefined) return connect(entry, name) as T;
    throw new TypeError(`${host.id} cannot reach "${entry}": list both protocols under machines`);
  },
});

/** A client library of any kind may offer this, unless its guarantees only hold while it stays with one server. */
export interface SteerableClient {
  /** Makes the next operation go to this server first. Attacks call it, and so does `server` in a script. */
  useServer(server: HostId): void;
}

/** What a key may hold; null stands for nothing. */
export type Value = string | number | null;

/**
 * A client for a key-value store.
 *
 * Any method can reject. `Refused` means that the operation had no effect. After any other error, the outcome is unknown: the
 * operation may have taken effect or may still do so. A programming error, such as a `TypeError`, fails the run.
 */
export interface KvClient {
  /** Resolves with the key's value, or `null` if it has none. */
  get(key: string): Promise<Value>;
  put(key: string, value: Value): Promise<void>;
  delete(key: string): Promise<void>;
  /**
   * Performs a compare-and-set, which writes `to` only if the current value is `from`. Pass `null` as `from` to require that the
   * key has no value. Resolves with `true` if the value was written, and `false` otherwise.
   */
  cas(key: string, from: Value, to: Value): Promise<boolean>;
}

/**
 * The client kind for key-value stores. Pass it to `sim.use` to get a `KvClient`.
 *
 * @example
 * import { kvClients } from 'skerry';
 * import type { ScenarioSim } from 'skerry/sim';
 *
 * export const copy = (sim: ScenarioSim, from: string, to: string) =>
 *   sim.use(kvClients, async (kv) => kv.put(to, await kv.get(from)));
 */
export const kvClients = clientKind<KvClient>('kv');

/**
 * Adds servers to a cluster and removes them, one at a time. Both methods resolve once the change is committed, or if there was
 * nothing to change.
 *
 * If a method rejects with `Refused`, the change did not happen. After any other error, the outcome is unknown. A programming
 * error, such as a `TypeError`, fails the run.
 */
export interface MembersClient {
  add(server: HostId): Promise<void>;
  remove(server: HostId): Promise<void>;
}

/**
 * The client kind for protocols that can add and remove servers. Pass it to `sim.use` to get a `MembersClient`.
 *
 * @example
 * import { memberClients } from 'skerry';
 * import type { ScenarioSim } from 'skerry/sim';
 *
 * export const replace = (sim: ScenarioSim, old: string, spare: string) =>
 *   sim.use(memberClients, async (members) => {
 *     await members.add(spare);
 *     await members.remove(old);
 *   });
 */
export const memberClients = clientKind<MembersClient>('members');

/**
 * Changes the membership of a cluster that supports learners. A learner is a server that receives all data but does not count
 * towards quorums.
 */
export interface LearnersClient extends MembersClient {
  /** Adds a learner, or demotes a full member to a learner. Use `add` to promote a learner and `remove` to remove it. */
  addLearner(server: HostId): Promise<void>;
}

/**
 * The client kind for protocols that support learners. Pass it to `sim.use` to get a `LearnersClient`.
 *
 * @example
 * import { learnerClients } from 'skerry';
 * import type { ScenarioSim } from 'skerry/sim';
 *
 * export const prepare = (sim: ScenarioSim, spare: string) =>
 *   sim.use(learnerClients, (members) => members.addLearner(spare));
 */
export const learnerClients = clientKind<LearnersClient>('learners');

/** Reaches ordinary programs that run on machines. */
export interface ProgramClient {
  /**
   * Sends a request like the global function, and resolves when the whole response has arrived, or the head of a
   * `text/event-stream`. Rejects with a `TypeError` if there is none.
   */
  fetch(url: string, init?: RequestInit): Promise<Response>;
  /** Closes the connections that `fetch` has kept for later requests. */
  closeIdleConnections(): void;
  /** Opens a connection. Rejects like Node's sockets do: with an error whose `code` is `ECONNREFUSED`, for example. */
  connect(port: number, machine: string): Promise<NodeJS.ReadWriteStream>;
}

/** Clients of scenarios with `machines`. */
export const programClients = clientKind<ProgramClient>('programs');
