/**
 * Redlock: a lock on a majority of independent servers (*Distributed Locks with Redis*, "The Redlock algorithm"). It
 * issues no fencing tokens, because the servers agree on no order of acquisitions (Kleppmann 2016). Two clients may
 * each lock a majority if a server's clock jumps, or if a server forgets its locks in a restart.
 */
import { answerOf } from '../building-blocks/calls.ts';
import { majority, type QuorumSizes } from '../building-blocks/quorum.ts';
import { type Host, type HostId, TimedOut } from '../host.ts';
import type { Backend } from './backend.ts';
import type { LockInfo } from './lock.ts';
import type { LockWire, OwnedKey } from './messages.ts';
import type { NodeOptions } from './options.ts';
import type { LockRules } from './rules.ts';
import { requestsTo } from './single-server.ts';

/** A server's vote; unknown if it did not answer, or refused to. */
type Vote = 'yes' | 'no' | 'unknown';

/**
 * The result of a poll of `size` servers: what the majority says, or unknown if no majority can agree any more.
 * Undefined while the outstanding votes may still decide.
 */
export function tally(votes: readonly Vote[], size: number): Vote | undefined {
  const needed = majority(size);
  const count = (vote: Vote) => votes.filter((cast) => cast === vote).length;
  const outstanding = size - votes.length;
  if (count('yes') >= needed) return 'yes';
  if (count('yes') + outstanding >= needed) return undefined;
  // Even if every silent server did what was asked, the yes votes would be no majority.
  if (count('no') > size - needed) return 'no';
  return outstanding === 0 ? 'unknown' : undefined;
}

/** Every request needs a majority of `size` servers. */
export const redlockQuorums = (size: number): QuorumSizes => ({
  replicas: size,
  read: majority(size),
  write: majority(size),
});

/** A majority of one or two servers is all of them, so that no failure would be tolerated. */
export const redlockServersMin = 3;

/** @throws RangeError fewer than three servers */
export function redlock(
  host: Host<LockWire>,
  nodes: readonly HostId[],
  { callTimeout: timeoutMs }: NodeOptions,
  rules: LockRules,
): Backend {
  if (nodes.length < redlockServersMin) {
    const given = nodes.length === 0 ? 'none' : nodes.join(', ');
    throw new RangeError(
      `Redlock needs at least ${redlockServersMin} nodes, but got ${given}: use 3 or 5, or the lock on a single node`,
    );
  }

  const abandon = ({ key, owner }: OwnedKey) => {
    for (const node of nodes) host.send(node, 'release', { key, owner });
  };

  /** Asks all servers at once and resolves as soon as the result is certain. */
  const poll = (ask: (node: HostId) => Promise<boolean>): Promise<Vote> =>
    new Promise((resolve, reject) => {
      const votes: Vote[] = [];
      const count = (isYes: boolean | undefined) => {
        votes.push(isYes === undefined ? 'unknown' : isYes ? 'yes' : 'no');
        const result = tally(votes, nodes.length);
        if (result !== undefined) resolve(result);
      };
      for (const node of nodes) answerOf(ask(node)).then(count, reject);
    });

  /** @throws TimedOut no majority agrees */
  const agreed = async (ask: (node: HostId) => Promise<boolean>): Promise<boolean> => {
    const result = await poll(ask);
    if (result === 'unknown') throw new TimedOut('no majority of the nodes gave the same answer');
    return result === 'yes';
  };

  return {
    // Each server would queue the clients in a different order.
    hasQueue: false,
    async acquire(ask) {
      const attempt = (node: HostId) => rules.acquire(requestsTo(host, node, timeoutMs), ask);
      const result = await poll(async (node) => (await attempt(node)) !== null);
      if (result === 'yes') return { token: null };
      // On all servers: one whose answer was lost may have locked the key.
      abandon(ask);
      return null;
    },
    renew: (ask) => agreed((node) => host.call(node, 'renew', ask, { timeoutMs })),
    release: (ask) => agreed((node) => host.call(node, 'release', ask, { timeoutMs })),
    abandon,
    async info(key) {
      // All answers are needed: several owners may share the servers without any of them having a majority.
      const answers = await Promise.all(
        nodes.map((node) => answerOf(host.call(node, 'info', { key }, { timeoutMs }))),
      );
      const infos = answers.filter((info) => info !== undefined && info !== null);
      const silent = answers.filter((info) => info === undefined).length;
      return holderOf(infos, silent, nodes.length);
    },
    forceUnlock: (key) => agreed((node) => host.call(node, 'forceUnlock', { key }, { timeoutMs })),
  };
}

/**
 * The owner that has locked a majority of `size` servers, or null if none has. Its lock ends when it expires on the
 * first of them.
 * @param infos the answers of the servers on which the key is locked
 * @param silent number of servers that did not answer
 * @throws TimedOut it depends on the silent servers
 */
export function holderOf(infos: readonly LockInfo[], silent: number, size: number): LockInfo | null {
  const byOwner = infos.map(({ owner }) => infos.filter((info) => info.owner === owner));
  const most = byOwner.reduce((best, ofOwner) => (ofOwner.length > best.length ? ofOwner : best), []);
  if (most.length >= majority(size)) {
    return most.reduce((first, info) => ((info.ttl ?? Infinity) < (first.ttl ?? Infinity) ? info : first));
  }
  if (most.length + silent < majority(size)) return null;
  throw new TimedOut('no majority of the nodes has said who holds the lock');
}
