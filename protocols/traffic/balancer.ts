/** Load balancing: which server gets a request. */
import { answerOf } from '../building-blocks/calls.ts';
import { type CallOptions, type Host, type HostId, isCallError } from '../host.ts';
import { rendezvous } from '../placement/rendezvous.ts';
import type { Call } from './call.ts';

/** What a strategy may know. */
interface Choice {
  /** The healthy servers, at least one. */
  readonly servers: readonly HostId[];
  readonly key: string;
  readonly random: Host['random'];
  /** The number of requests so far. */
  readonly count: number;
  /** Unanswered requests of this client to a server. */
  inflight(server: HostId): number;
  /** How many requests a server gets compared with others; from 1. */
  weight(server: HostId): number;
}

type Strategy = (choice: Choice) => HostId;

const anyOf = ({ servers, random }: Choice): HostId => servers[random.below(servers.length, 'server')]!;

export const strategies = {
  'round-robin': ({ servers, count }) => servers[count % servers.length]!,
  random: anyOf,
  /** In proportion to the weights. */
  weighted({ servers, random, weight }) {
    let left = random.below(
      servers.reduce((sum, server) => sum + weight(server), 0),
      'server',
    );
    return servers.find((server) => {
      left -= weight(server);
      return left < 0;
    })!;
  },
  /** The server with the fewest unanswered requests of this client; a random one of several. */
  'least-connections'(choice) {
    const { servers, inflight } = choice;
    const least = Math.min(...servers.map(inflight));
    return anyOf({ ...choice, servers: servers.filter((server) => inflight(server) === least) });
  },
  /** The less busy of two random ones (Mitzenmacher, *The Power of Two Choices in Randomized Load Balancing*, 2001). */
  'two-choices'(choice) {
    const [left, right] = [anyOf(choice), anyOf(choice)];
    return choice.inflight(right) < choice.inflight(left) ? right : left;
  },
  /** The same server for the same key, as long as it is healthy. */
  'consistent-hash': ({ servers, key, weight }) =>
    rendezvous(servers.map((id) => ({ id, weight: weight(id) }))).owners(key, 1)[0]!,
} satisfies Record<string, Strategy>;

/**
 * The strategy that a load balancer uses to choose a server: round robin, random, weighted, least busy, the less busy of two
 * random servers, or a hash of the request's key.
 */
export type StrategyName = keyof typeof strategies;

/** How a load balancer chooses a server, and when it stops using one that fails. */
export interface BalancerOptions {
  readonly strategy: StrategyName;
  /** The number of consecutive failures after which a server stops receiving requests. Use 0 to never exclude a server. */
  readonly failuresMax: number;
  /** How long a failing server is excluded, in milliseconds. After that, one request determines whether it is healthy again. */
  readonly restMs: number;
  readonly weight?: (server: HostId) => number;
}

/** What a client knows of a server. */
interface Standing {
  inflight: number;
  failures: number;
  /** Until when it gets no requests. */
  restsUntilMs: number;
}

/** A client-side load balancer, which spreads one client's requests across servers and avoids failing ones. */
export class Balancer {
  readonly #host: Pick<Host, 'clock' | 'random'>;
  readonly #servers: readonly HostId[];
  readonly #options: BalancerOptions;
  readonly #standings: ReadonlyMap<HostId, Standing>;
  #count = 0;

  constructor(host: Pick<Host, 'clock' | 'random'>, servers: readonly HostId[], options: BalancerOptions) {
    this.#host = host;
    this.#servers = servers;
    this.#options = options;
    this.#standings = new Map(servers.map((id) => [id, { inflight: 0, failures: 0, restsUntilMs: 0 }]));
  }

  /**
   * The servers that currently receive requests. If none is healthy, all servers are used, so that a false alarm cannot cause an
   * outage.
   */
  get healthy(): readonly HostId[] {
    const now = this.#host.clock.elapsed();
    const healthy = this.#servers.filter((id) => this.#standings.get(id)!.restsUntilMs <= now);
    return healthy.length > 0 ? healthy : this.#servers;
  }

  /** Returns a call that sends `request` to a server chosen by the strategy. The server is chosen again for each attempt. */
  call<T>(key: string, request: (server: HostId, options: CallOptions) => Promise<T>): Call<T> {
    return async (options) => {
      const server = this.#choose(key);
      const standing = this.#standings.get(server)!;
      standing.inflight += 1;
      try {
        const answer = await request(server, options);
        standing.failures = 0;
        return answer;
      } catch (error) {
        if (isCallError(error) && options.signal?.aborted !== true) this.#failed(standing);
        throw error;
      } finally {
        standing.inflight -= 1;
      }
    };
  }

  /** Runs a health check on every server, so that failures are detected before they affect requests. Call it periodically. */
  async check(ask: (server: HostId) => Promise<unknown>): Promise<void> {
    const checkOne = async (server: HostId) => {
      const standing = this.#standings.get(server)!;
      if ((await answerOf(ask(server).then(() => true))) === undefined) this.#failed(standing);
      else Object.assign(standing, { failures: 0, restsUntilMs: 0 });
    };
    await Promise.all(this.#servers.map(checkOne));
  }

  #choose(key: string): HostId {
    const { strategy, weight = () => 1 } = this.#options;
    const inflight = (server: HostId) => this.#standings.get(server)!.inflight;
    const { random } = this.#host;
    this.#count += 1;
    return strategies[strategy]({ servers: this.healthy, key, random, count: this.#count, inflight, weight });
  }

  #failed(standing: Standing): void {
    const { failuresMax, restMs } = this.#options;
    standing.failures += 1;
    if (failuresMax === 0 || standing.failures < failuresMax) return;
    standing.restsUntilMs = this.#host.clock.elapsed() + restMs;
  }
}
