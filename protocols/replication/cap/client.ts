import { inBackground } from '../../building-blocks/background.ts';
import { answerOf } from '../../building-blocks/calls.ts';
import type { Version, VersionedClient, VersionedRead } from '../../building-blocks/consistency.ts';
import type { LeaderClient } from '../../building-blocks/log/leader-watch.ts';
import { reportsOf, type ServerReport, type StatusClient } from '../../building-blocks/status.ts';
import { clientKind, type MembersClient, type Value } from '../../clients.ts';
import { type Host, type HostId, Refused, TimedOut } from '../../host.ts';
import type { SiblingsClient } from '../leaderless/client.ts';
import type { ObjectsClient } from '../multi-primary/client.ts';
import type { CapView, CapWire, Mode } from './messages.ts';
import type { CapOptions } from './options.ts';
import { type ConnectStore, createStore } from './stores.ts';

/**
 * A value and a bound on its staleness. Writes made in the last `ageMs` milliseconds may be missing.
 *
 * An age of 0 means that no write is known to be missing. `Infinity` means that any write may be missing, either because no
 * server could tell or because the responding server has just started.
 */
export interface Dated {
  readonly value: Value;
  readonly version: Version;
  readonly ageMs: number;
}

/** A key-value client whose reads report how stale they may be. */
export interface DatedClient extends VersionedClient {
  read(key: string, options?: VersionedRead): Promise<Dated>;
  /**
   * Calls `listener` with the mode of the server that this client uses, and again shortly after each change. The mode is
   * `unreachable` if no server responds. A mode that lasts less than `heartbeatInterval` may be missed. Returns a function that
   * unsubscribes the listener.
   */
  onMode(listener: (mode: Mode | 'unreachable') => void): () => void;
}

/**
 * The client kind for stores that report how stale a read may be. Use it with `sim.use` or in a workload to get a
 * `DatedClient`.
 */
export const datedClients = clientKind<DatedClient>('dated');

export interface ClientRules {
  /** The error of a write that a client gives up because too few servers are left. It may have taken effect. */
  readonly interrupted: (message: string) => Error;
}

export const soundClientRules: ClientRules = { interrupted: (message) => new TimedOut(message) };

/** Decides what becomes of operations, depending on whether there are enough servers. */
interface Gate {
  /**
   * Performs a read, or asks only the given server if there are too few and the option `tooFew` allows that.
   * @param at receives the age of what that server has, too
   */
  read<T>(operation: () => Promise<T>, at: (server: HostId, ageMs: number) => Promise<T>): Promise<T>;
  write<T>(operation: () => Promise<T>): Promise<T>;
  status(): Promise<Status>;
  readonly onMode: DatedClient['onMode'];
}

interface Status extends Pick<CapView, 'isEnough'> {
  readonly mode: Mode | 'unreachable';
  readonly ageMs: number;
  /** The server that said so; undefined if none answered. */
  readonly by?: HostId;
}

/**
 * Regularly asks a server that it can reach whether there are enough. Operations only wait for the answer if the last one said no,
 * or is older than the time in which servers notice a partition.
 */
function createGate(
  host: Host<CapWire>,
  servers: readonly HostId[],
  options: CapOptions,
  rules: ClientRules,
): Gate {
  const { clock } = host;
  const { heartbeatInterval, heartbeatsMissed, requestTimeout, tooFew } = options;
  /** The server that is asked, by its index. */
  let home = host.random.below(servers.length, 'home');
  let lookups = 0;
  let wasEnough = false;
  let askedMs = Number.NEGATIVE_INFINITY;
  const noticedMs = heartbeatInterval * heartbeatsMissed;

  let asking: Promise<Status> | undefined;
  const status = (): Promise<Status> => {
    asking ??= ask().finally(() => {
      asking = undefined;
    });
    return asking;
  };

  async function ask(): Promise<Status> {
    askedMs = clock.elapsed();
    for (let tried = 0; tried < servers.length; tried++) {
      const by = servers[home]!;
      const answer = await answerOf(host.call(by, 'status', null, { timeoutMs: noticedMs }));
      if (answer !== undefined) {
        wasEnough = answer.isEnough;
        if (!wasEnough) inBackground(clock, lookElsewhere());
        return { ...answer, ageMs: answer.ageMs ?? Number.POSITIVE_INFINITY, by };
      }
      home = (home + 1) % servers.length;
    }
    wasEnough = false;
    return { mode: 'unreachable', isEnough: false, ageMs: Number.POSITIVE_INFINITY };
  }

  /** The server that has reported too few may have been removed without ever learning of it. So the others get a turn, one at a time. */
  async function lookElsewhere(): Promise<void> {
    const other = ++lookups % servers.length;
    if (other === home) return;
    const answer = await answerOf(host.call(servers[other]!, 'status', null, { timeoutMs: noticedMs }));
    if (answer?.isEnough && !wasEnough) home = other;
  }

  /**
   * Performs an operation, or `instead` if there are too few servers.
   * @param instead receives what a server said, and whether the operation has begun; undefined: the operation waits
   */
  async function perform<T>(
    operation: () => Promise<T>,
    instead: ((found: Status, hasBegun: boolean) => Promise<T>) | undefined,
  ): Promise<T> {
    const deadlineMs = clock.elapsed() + requestTimeout;
    const sinceMs = clock.elapsed() - askedMs;
    if (sinceMs > noticedMs) wasEnough = false;
    else if (sinceMs > heartbeatInterval) inBackground(clock, status());
    while (!wasEnough) {
      const found = await status();
      if (found.isEnough) break;
      if (instead !== undefined) return instead(found, false);
      if (clock.elapsed() > deadlineMs) throw new Refused('there were too few servers');
      await clock.sleep(heartbeatInterval);
    }
    let isDone = false;
    const result = operation().finally(() => {
      isDone = true;
    });
    const watch = async (): Promise<T> => {
      for (;;) {
        await clock.sleep(heartbeatInterval);
        if (isDone || instead === undefined) return result;
        const found = await status();
        if (!found.isEnough && !isDone) return instead(found, true);
      }
    };
    return Promise.race([result, watch()]);
  }

  async function follow(listener: Parameters<DatedClient['onMode']>[0], isOver: () => boolean) {
    for (let known: string | undefined; !isOver(); await clock.sleep(heartbeatInterval)) {
      const { mode } = await status();
      if (mode !== known && !isOver()) listener(mode);
      known = mode;
    }
  }

  const servesOld = tooFew === 'read-only' || tooFew === 'stale';
  const message = 'too few servers reach each other';
  const refuse = () => Promise.reject(new Refused(message));
  return {
    status,
    onMode(listener) {
      let isOver = false;
      inBackground(
        clock,
        follow(listener, () => isOver),
      );
      return () => {
        isOver = true;
      };
    },
    read: (operation, at) =>
      perform(
        operation,
        servesOld
          ? ({ by = servers[home]!, ageMs }) => at(by, ageMs)
          : tooFew === 'wait'
            ? undefined
            : refuse,
      ),
    write: (operation) =>
      perform(
        operation,
        tooFew === 'wait' || tooFew === 'stale'
          ? undefined
          : (_, hasBegun) => (hasBegun ? Promise.reject(rules.interrupted(message)) : refuse()),
      ),
  };
}

export type Connect<T> = (
  host: Host<CapWire>,
  servers: readonly HostId[],
  options: CapOptions,
  rules: ClientRules,
) => T;

export const capClient: Connect<DatedClient & LeaderClient & StatusClient<CapView & ServerReport>> = (
  host,
  servers,
  options,
  rules,
) => {
  const store = createStore(options);
  const anyHost = host as unknown as Host<never>;
  const client = store.connect(anyHost, servers);
  const { read, write, status, onMode } = createGate(host, servers, options, rules);
  const find = (key: string, overrides?: VersionedRead): Promise<Dated> =>
    read(
      // Enough servers vouch for the value.
      async () => ({ ...(await client.read(key, overrides)), ageMs: 0 }),
      async (server, ageMs) => ({ ...(await store.readAt(anyHost, server, key, overrides)), ageMs }),
    );
  return {
    get: async (key, overrides) => (await find(key, overrides)).value,
    async read(key, overrides) {
      if (options.strategy !== 'ap') return find(key, overrides);
      // Each server answers alone, and only knows how old its own data are.
      const { ageMs, by } = await status();
      const found = by === undefined ? find(key, overrides) : store.readAt(anyHost, by, key, overrides);
      return { ...(await found), ageMs };
    },
    write: (key, value, overrides) => write(() => client.write(key, value, overrides)),
    put: (key, value, overrides) => write(() => client.put(key, value, overrides)),
    delete: (key, overrides) => write(() => client.delete(key, overrides)),
    cas: (key, from, to) => write(() => client.cas(key, from, to)),
    onMode,
    onLeader(listener) {
      if (client.onLeader === undefined) throw new Refused('no server leads with the strategy ap');
      return client.onLeader(listener);
    },
    async status() {
      const asking = reportsOf(host, servers, options.attemptTimeout);
      const [views, found] = await Promise.all([asking, client.status()]);
      const both = servers.map((server) => {
        const [view, report] = [views[server], found.servers[server]];
        return [server, view && report ? { ...report, ...view } : null] as const;
      });
      return { ...found, servers: Object.fromEntries(both) };
    },
  };
};

/** Uses a client that only the strategy `ap` has; the others refuse its operations. */
function ofSeveralPrimaries<T>(
  connect: ConnectStore<T> | undefined,
  host: Host<CapWire>,
  servers: readonly HostId[],
  { read, write }: Gate,
) {
  const connectTo = (some: readonly HostId[]) => {
    if (connect === undefined) throw new Refused('siblings, counters, sets and maps need the strategy ap');
    return connect(host as unknown as Host<never>, some);
  };
  let connected: T | undefined;
  const client = () => {
    connected ??= connectTo(servers);
    return connected;
  };
  return {
    ask: <R>(question: (client: T) => Promise<R>) =>
      read(
        async () => question(client()),
        async (server) => question(connectTo([server])),
      ),
    change: <R>(operation: (client: T) => Promise<R>) => write(async () => operation(client())),
  };
}

export const capMembersClient: Connect<MembersClient> = (host, servers, options) =>
  createStore(options).connectMembers(host as unknown as Host<never>, servers);

/** Counters, sets and maps, whose changes on both sides of a partition are combined. */
export const capObjectsClient: Connect<ObjectsClient> = (host, servers, options, rules) => {
  const gate = createGate(host, servers, options, rules);
  const { ask, change } = ofSeveralPrimaries(createStore(options).connectObjects, host, servers, gate);
  return {
    add: (counter, amount) => change((objects) => objects.add(counter, amount)),
    sum: (counter) => ask((objects) => objects.sum(counter)),
    insert: (set, element) => change((objects) => objects.insert(set, element)),
    remove: (set, element) => change((objects) => objects.remove(set, element)),
    elements: (set) => ask((objects) => objects.elements(set)),
    put: (map, field, value) => change((objects) => objects.put(map, field, value)),
    fields: (map) => ask((objects) => objects.fields(map)),
  };
};

/** With `conflict: siblings`, the values that were written on both sides of a partition. */
export const capSiblingsClient: Connect<SiblingsClient> = (host, servers, options, rules) => {
  const gate = createGate(host, servers, options, rules);
  const { ask, change } = ofSeveralPrimaries(createStore(options).connectSiblings, host, servers, gate);
  return {
    get: (key, overrides) => ask((map) => map.get(key, overrides)),
    put: (key, value, context, overrides) => change((map) => map.put(key, value, context, overrides)),
    delete: (key, context, overrides) => change((map) => map.delete(key, context, overrides)),
  };
};
