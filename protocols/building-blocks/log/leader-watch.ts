/** How clients learn of a new leader (or primary) without a failed request. */

import { clientKind } from '../../clients.ts';
import type { Clock, Host, HostId } from '../../host.ts';
import { inBackground } from '../background.ts';
import { answerOf, retryPauseMs } from '../calls.ts';
import { count, object } from '../shape.ts';
import type { LeaderRoute, RouteOptions } from './route.ts';

/** A client that tracks the current leader. */
export interface LeaderClient {
  /**
   * Calls `listener` with the current leader (or primary) and its term (or epoch). Shortly after each failover, the client calls
   * it again with the new leader and starts sending operations there. Returns a function that unsubscribes the listener.
   */
  onLeader(listener: (leader: HostId, epoch: number) => void): () => void;
}

/**
 * The client kind for stores that have a leader, including Raft, stores built on Raft, and primary-secondary replication. Use it
 * with `sim.use` or in a workload to get a `LeaderClient`.
 *
 * @example
 * import { raft } from 'skerry/protocols/raft';
 * import { leaderClients } from 'skerry/protocols/replication';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * test('clients hear of a new leader', () =>
 *   simulate({ scenario: { protocol: raft }, faults: [] }, async (sim) => {
 *     const heard: string[] = [];
 *     await sim.use(leaderClients, async (map) => map.onLeader((leader) => heard.push(leader)));
 *     sim.kill(await sim.leader());
 *     await sim.until(() => heard.length > 1);
 *   }));
 */
export const leaderClients = clientKind<LeaderClient>('kv');

export interface LeaderTerm {
  /** The term of a Raft leader, or the epoch of a primary; 0 if there has been none yet. */
  readonly epoch: number;
  readonly leader: HostId | null;
}

export type LeaderWatchWire = {
  /** Asks for a leader of a later epoch. The reply takes a while if there is none. */
  successor(request: { readonly epoch: number }): LeaderTerm;
};

export const leaderWatchShapes = { successor: object({ epoch: count }) };

/** The server's side: answers requests when there is a later leader than the client knows. */
export class LeaderWatch {
  #latest: LeaderTerm = { epoch: 0, leader: null };
  readonly #waiting = new Set<() => void>();

  /** To be called with every sign of a leader, which may be an old one. */
  heard(epoch: number, leader: HostId): void {
    if (epoch <= this.#latest.epoch) return;
    this.#latest = { epoch, leader };
    for (const wake of this.#waiting) wake();
  }

  /** Resolves to the latest leader that this server knows, after `ms` milliseconds or when its epoch is later than `epoch`. */
  async after(epoch: number, clock: Pick<Clock, 'after'>, ms: number): Promise<LeaderTerm> {
    if (this.#latest.epoch <= epoch) {
      await new Promise<void>((resolve) => {
        const wake = () => {
          timer.cancel();
          this.#waiting.delete(wake);
          resolve();
        };
        const timer = clock.after(ms, wake);
        this.#waiting.add(wake);
      });
    }
    return this.#latest;
  }
}

/** The client's side: `onLeader` of a client whose operations take this route. */
export function followLeaders(
  host: Host<LeaderWatchWire>,
  servers: readonly HostId[],
  { attemptTimeout }: RouteOptions,
  route: Pick<LeaderRoute<never>, 'leads'>,
  listener: (leader: HostId, epoch: number) => void,
): () => void {
  let isOver = false;
  const heard = (leader: HostId, epoch: number) => {
    route.leads(leader);
    listener(leader, epoch);
  };
  inBackground(
    host.clock,
    pollLeaders(host, servers, attemptTimeout, heard, () => isOver),
  );
  return () => {
    isOver = true;
  };
}

/**
 * Calls `onLeader` with the current leader, and with every later one, until `isOver`. It asks one server after another, because any of
 * them may be cut off.
 */
async function pollLeaders(
  host: Host<LeaderWatchWire>,
  servers: readonly HostId[],
  timeoutMs: number,
  onLeader: (leader: HostId, epoch: number) => void,
  isOver: () => boolean,
): Promise<void> {
  let known = 0;
  for (let next = host.random.below(servers.length, 'informant'); !isOver(); next++) {
    const server = servers[next % servers.length]!;
    const latest = await answerOf(host.call(server, 'successor', { epoch: known }, { timeoutMs }));
    if (isOver()) return;
    if (latest === undefined) await host.clock.sleep(retryPauseMs);
    else if (latest.epoch > known && latest.leader !== null) {
      known = latest.epoch;
      onLeader(latest.leader, known);
    }
  }
}
