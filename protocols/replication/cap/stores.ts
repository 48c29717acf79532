/** The stores behind the strategies. */
import { answerOf, type RetryOptions } from '../../building-blocks/calls.ts';
import type { VersionedClient, VersionedRead } from '../../building-blocks/consistency.ts';
import type { LeaderClient } from '../../building-blocks/log/leader-watch.ts';
import { majority } from '../../building-blocks/quorum.ts';
import type { ServerReport, StatusClient, StatusWire } from '../../building-blocks/status.ts';
import type { MembersClient } from '../../clients.ts';
import type { AnyProgram, Host, HostId } from '../../host.ts';
import { defaultsOf } from '../../options.ts';
import { raft } from '../../raft/index.ts';
import type { SiblingsClient } from '../leaderless/client.ts';
import type { ObjectsClient } from '../multi-primary/client.ts';
import { multiPrimary } from '../multi-primary/index.ts';
import type { MultiPrimaryWire } from '../multi-primary/messages.ts';
import { primarySecondary } from '../primary-secondary/index.ts';
import type { CapOptions } from './options.ts';

/** Only some strategies have a leader. */
type StoreClient = VersionedClient & StatusClient & Partial<LeaderClient>;

export type ConnectStore<T> = (host: Host<never>, servers: readonly HostId[]) => T;

export interface Store {
  readonly program: AnyProgram;
  /** How many of the servers must reach each other. */
  availableMin(servers: number): number;
  readonly connect: ConnectStore<StoreClient>;
  readonly connectMembers: ConnectStore<MembersClient>;
  /** Only if several primaries can combine concurrent changes. */
  readonly connectObjects?: ConnectStore<ObjectsClient>;
  readonly connectSiblings?: ConnectStore<SiblingsClient>;
  /** What a single server has, which may be old. */
  readAt(
    host: Host<never>,
    server: HostId,
    key: string,
    options?: VersionedRead,
  ): ReturnType<VersionedClient['read']>;
  /** Called on a server that reaches another one again. Resolves with whether it has caught up. */
  catchUp(host: Host<never>, other: HostId): Promise<boolean>;
}

const storeHost = (host: Host<never>): Host<never> => host.mount('store') as unknown as Host<never>;

/** The members of the store, according to the server on this machine; undefined if it does not reply. */
export async function membersOn(
  host: Host<never>,
  timeoutMs: number,
): Promise<readonly HostId[] | undefined> {
  const store = host.mount<StatusWire<ServerReport & { readonly members: readonly HostId[] }>>('store');
  return (await answerOf(store.call(host.id, 'status', null, { timeoutMs })))?.members;
}

export function createStore({
  strategy,
  conflict,
  heartbeatInterval,
  attemptTimeout,
  requestTimeout,
}: CapOptions): Store {
  const timeouts = { attemptTimeout, requestTimeout };
  if (strategy === 'ap') {
    // The servers only notice the loss of a single write when they compare their data.
    const exchangeInterval = 2 * heartbeatInterval;
    const options = { ...defaultsOf(multiPrimary.options), ...timeouts, conflict, exchangeInterval };
    const connect: Store['connect'] = (host, servers) =>
      multiPrimary.clients.kv(storeHost(host), servers, options);
    return {
      program: multiPrimary.roles.node.program(options),
      availableMin: () => 1,
      connect,
      connectMembers: (host, servers) => multiPrimary.clients.members(storeHost(host), servers, options),
      connectObjects: (host, servers) => multiPrimary.clients.objects(storeHost(host), servers, options),
      connectSiblings: (host, servers) => multiPrimary.clients.siblings(storeHost(host), servers, options),
      readAt: (host, server, key, overrides) => connect(host, [server]).read(key, overrides),
      async catchUp(host, other) {
        const store = host.mount<MultiPrimaryWire>('store');
        const asked = store.call(host.id, 'synchronize', { other }, { timeoutMs: requestTimeout });
        return (await answerOf(asked))?.done === true;
      },
    };
  }
  return strategy === 'cp'
    ? replicatedLog(raft, { ...defaultsOf(raft.options), ...timeouts }, majority)
    : replicatedLog(
        primarySecondary,
        { ...defaultsOf(primarySecondary.options), ...timeouts, mode: 'in-sync', reads: 'leased' },
        (servers) => servers,
      );
}

interface LogProtocol<Options> {
  readonly roles: { readonly node: { program(options: Options): AnyProgram } };
  readonly clients: {
    kv(host: Host<never>, servers: readonly HostId[], options: Options): StoreClient;
    members(host: Host<never>, servers: readonly HostId[], options: RetryOptions): MembersClient;
  };
}

function replicatedLog<Options extends RetryOptions>(
  { roles, clients }: LogProtocol<Options>,
  options: Options,
  availableMin: Store['availableMin'],
): Store {
  const connect = (host: Host<never>, servers: readonly HostId[]) =>
    clients.kv(storeHost(host), servers, options);
  return {
    program: roles.node.program(options),
    availableMin,
    connect,
    connectMembers: (host, servers) => clients.members(storeHost(host), servers, options),
    readAt: (host, server, key, overrides) =>
      connect(host, [server]).read(key, { ...overrides, consistency: 'eventual' }),
    // The log brings the server up to date; a read shows that there is someone who can.
    catchUp: async (host) =>
      (await answerOf(
        connect(host, host.peers)
          .get('')
          .then(() => true),
      )) === true,
  };
}
