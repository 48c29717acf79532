import { answerOf } from '../../building-blocks/calls.ts';
import {
  type Host,
  type HostId,
  isRefused,
  isTimedOut,
  Refused,
  type ReplyOf,
  type RequestOf,
} from '../../host.ts';
import type { Backend } from '../backend.ts';
import type { LockRequests, OwnedKey } from '../messages.ts';
import type { Relayed, ReplicatedWire } from './messages.ts';

/** For how many timeouts a silent server is only reached through others. */
const relayTimeouts = 20;

/** Locks on a primary with replicas. Finds the primary, or a replica that can reach it. */
export function replicatedLocks(
  host: Host<ReplicatedWire>,
  nodes: readonly HostId[],
  { callTimeout: timeoutMs }: { readonly callTimeout: number },
): Backend {
  /** Index of the server to ask first: the last known primary, or the one after it. */
  let next = 0;
  /** A server that did not answer. It may still be the primary, but out of this client's reach. */
  let silent: { readonly node: HostId; readonly untilMs: number } | null = null;

  const request = async <K extends keyof LockRequests>(
    kind: K,
    ask: RequestOf<LockRequests, K>,
  ): Promise<ReplyOf<LockRequests, K>> => {
    let refusal = new Refused('there are no nodes');
    /** A server that answers, but is not the primary. */
    let replica: HostId | null = null;
    if (silent !== null && host.clock.elapsed() >= silent.untilMs) silent = null;
    for (let attempt = 0; attempt < nodes.length; attempt += 1) {
      const node = nodes[next % nodes.length]!;
      const relay: HostId | null = node === silent?.node ? replica : null;
      try {
        if (relay === null) return await host.call(node, kind, ask, { timeoutMs });
        const relayed = { kind, ask } as Relayed;
        const answer = await host.call(relay, 'relay', relayed, { timeoutMs: 2 * timeoutMs });
        // The next request takes the same route: this replica refuses it, and then relays it.
        next = nodes.indexOf(relay);
        return answer as ReplyOf<LockRequests, K>;
      } catch (error) {
        next = nodes.indexOf(node) + 1;
        if (isTimedOut(error)) silent = { node, untilMs: host.clock.elapsed() + relayTimeouts * timeoutMs };
        if (!isRefused(error)) throw error;
        refusal = error;
        replica = relay ?? node;
      }
    }
    throw refusal;
  };
  const abandon = (held: OwnedKey) => {
    // To all servers, because any of them may be the primary when this arrives. If none is, the lock expires.
    for (const node of nodes) void answerOf(host.call(node, 'release', held, { timeoutMs }));
  };
  return {
    hasQueue: true,
    acquire: (ask) => request('acquire', ask),
    renew: (ask) => request('renew', ask),
    release: (ask) => request('release', ask),
    abandon,
    info: (key) => request('info', { key }),
    forceUnlock: (key) => request('forceUnlock', { key }),
  };
}
