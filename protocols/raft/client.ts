/** Clients of a Raft cluster. */
import { type Consistency, offeredLevel, type VersionedClient } from '../building-blocks/consistency.ts';
import { LogClient } from '../building-blocks/log/client.ts';
import type { Operation, Query, Result } from '../building-blocks/log/entry.ts';
import { followLeaders, type LeaderClient } from '../building-blocks/log/leader-watch.ts';
import { leveledClient, type MapWire } from '../building-blocks/log/leveled.ts';
import { LeaderRoute, type RouteOptions } from '../building-blocks/log/route.ts';
import { tokenAfter } from '../building-blocks/log/token.ts';
import { type StatusClient, statusOf } from '../building-blocks/status.ts';
import type { Host, HostId, Message } from '../host.ts';
import type { RaftWire } from './messages.ts';
import { offered } from './options.ts';
import type { RaftStatus } from './status.ts';

/** A client of any state machine. */
export class RaftClient implements LeaderClient, StatusClient<RaftStatus> {
  readonly #host: Host<RaftWire>;
  readonly #servers: readonly HostId[];
  readonly #options: RouteOptions;
  readonly #route: LeaderRoute<RaftWire>;
  readonly #log: LogClient;

  constructor(host: Host<RaftWire>, servers: readonly HostId[], options: RouteOptions) {
    this.#host = host;
    this.#servers = servers;
    this.#options = options;
    this.#route = new LeaderRoute(host, servers, options);
    this.#log = new LogClient(this.#route);
  }

  /**
   * Queries the state machine, as it is at some moment during the call.
   *
   * @throws Refused | TimedOut there was no reply
   */
  async read(query: Query): Promise<Message> {
    const { value } = await this.#route.request('read', query, this.#route.deadline());
    return value;
  }

  /**
   * Has the state machine execute an operation exactly once.
   *
   * @throws Refused the operation was not executed and never will be
   * @throws TimedOut the outcome is unknown
   */
  async submit(operation: Operation): Promise<Result> {
    const { result } = await this.#log.submit(operation);
    return result;
  }

  /** A server leads, according to others: requests go there first. */
  leads(server: HostId): void {
    this.#route.leads(server);
  }

  onLeader(listener: Parameters<LeaderClient['onLeader']>[0]): () => void {
    return followLeaders(this.#host, this.#servers, this.#options, this, listener);
  }

  status() {
    return statusOf(this.#host, this.#servers, this.#options.attemptTimeout);
  }
}

/** A client of the replicated map. */
export function raftClient(
  host: Host<RaftWire>,
  servers: readonly HostId[],
  options: RouteOptions & { readonly consistency?: string; readonly maxAge?: number },
): VersionedClient & LeaderClient & StatusClient<RaftStatus> {
  const usual = offeredLevel(offered, options.consistency as Consistency | undefined) ?? 'strong';
  // The map replies with values only.
  const settings = {
    offered,
    usual,
    tokenAfter,
    ...(options.maxAge && { maxAgeMs: options.maxAge }),
  };
  return {
    ...leveledClient(host as unknown as Host<MapWire>, servers, options, settings),
    status: () => statusOf(host, servers, options.attemptTimeout),
  };
}
