/**
 * How protocols offer client libraries, and the kinds that many protocols share. Every other kind belongs to the
 * protocol family that defines it.
 */
import type { Host, HostId, Wire } from './host.ts';

/**
 * Creates a client library on a host. `servers` lists every server in a fixed order, including spare ones that have not
 * joined yet; `options` holds a value for every option of the protocol.
 */
export type Connect<T> = (
  // biome-ignore lint/suspicious/noExplicitAny: a client calls its own protocol's messages, which the caller cannot name.
  host: Host<any>,
  servers: readonly HostId[],
  options: never,
) => T;

/**
 * The client libraries of a protocol, by the name of their kind. Protocols and workloads may define kinds of their own;
 * the simulator itself uses those named here.
 */
export interface Clients {
  readonly kv?: Connect<KvClient>;
  readonly members?: Connect<MembersClient>;
  readonly learners?: Connect<LearnersClient>;
  readonly [kind: string]: Connect<unknown> | undefined;
}

/** An interface that several protocols may implement for their clients, under one name. */
export interface ClientKind<T> {
  readonly name: string;
  /** The implementation of a protocol; undefined if it has none. */
  of(protocol: { readonly clients: Clients }): Connect<T> | undefined;
  /**
   * Creates a client of another protocol of the same scenario: `lockClients.connect(host, 'locks')`.
   *
   * @param host the host of a protocol that is an entry of `machines`
   * @param entry the name of the other entry
   * @throws TypeError there is no such entry, or its protocol has no clients of this kind
   */
  connect<W extends Wire>(host: Host<W>, entry: string): T;
}

/** The key under which the hosts of a system of several protocols have a `ConnectTo`. */
export const connectTo: unique symbol = Symbol.for('skerry.connectTo');
export type ConnectTo = (entry: string, kind: string) => unknown;

/**
 * Defines a kind of client, so that workloads can ask for it and get its type:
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

/** What a key may hold; null stands for nothing. */
export type Value = string | number | null;

/**
 * A map from keys to values. Every method may reject: with `Refused` (it did not happen), or with any other error
 * (outcome unknown: it may have happened, or may still happen).
 */
export interface KvClient {
  /** The value, or null if there is none. */
  get(key: string): Promise<Value>;
  put(key: string, value: Value): Promise<void>;
  delete(key: string): Promise<void>;
  /** Writes `to` if the current value is `from` (null: if there is none). Resolves with whether it did. */
  cas(key: string, from: Value, to: Value): Promise<boolean>;
}

/**
 * Clients of protocols that store keys and values.
 *
 * @example
 * import { kvClients, type TestWorld } from 'skerry';
 *
 * export const copy = (world: TestWorld, from: string, to: string) =>
 *   world.use(kvClients, async (kv) => kv.put(to, await kv.get(from)));
 */
export const kvClients = clientKind<KvClient>('kv');

/**
 * Changes which servers make up the cluster, one at a time. Both methods resolve once the change is committed, or if
 * there was nothing to change. They reject with `Refused` (it did not happen) or any other error (outcome unknown).
 */
export interface MembersClient {
  add(server: HostId): Promise<void>;
  remove(server: HostId): Promise<void>;
}

/**
 * Clients of protocols whose servers can be added and removed.
 *
 * @example
 * import { memberClients, type TestWorld } from 'skerry';
 *
 * export const replace = (world: TestWorld, old: string, spare: string) =>
 *   world.use(memberClients, async (members) => {
 *     await members.add(spare);
 *     await members.remove(old);
 *   });
 */
export const memberClients = clientKind<MembersClient>('members');

/** Changes the members of a cluster that may include learners: servers that receive all data, but do not count for quorums. */
export interface LearnersClient extends MembersClient {
  /** Adds a learner, or turns a full member into one. `add` promotes a learner, `remove` removes it. */
  addLearner(server: HostId): Promise<void>;
}

/**
 * Clients of protocols with learners.
 *
 * @example
 * import { learnerClients, type TestWorld } from 'skerry';
 *
 * export const prepare = (world: TestWorld, spare: string) =>
 *   world.use(learnerClients, (members) => members.addLearner(spare));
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
