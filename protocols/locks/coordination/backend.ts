import { answerOf } from '../../building-blocks/calls.ts';
import type { Coordination } from '../../coordination/client.ts';
import type { Action, Item } from '../../coordination/messages.ts';
import { Compacted } from '../../coordination/watch.ts';
import type { Clock } from '../../host.ts';
import type { Backend } from '../backend.ts';
import type { OwnedKey } from '../messages.ts';
import { blockerOf, folderOf, type QueueEntry, queueOf, wishOf } from './queue.ts';

/** What a client watches that did not get a key, and from which revision on. */
interface Wait {
  readonly name: string;
  readonly after: number;
}

export interface QueueRules {
  /** What has to change before a wish can be granted, given what the client has waited for so far. */
  readonly blocker: (
    ...asked: [...Parameters<typeof blockerOf>, awaited?: string]
  ) => ReturnType<typeof blockerOf>;
}

/** The folder of the queue for a key. The key may contain slashes. */
const folderFor = (key: string): string => `locks/${encodeURIComponent(key)}/`;

/**
 * Locks in a coordination service: the owners of a key, and those that wait for it in a queue, are the keys of a folder. Each has
 * a session of its own, which lasts as long as the lock.
 *
 * @param wakesAll whether waiting clients watch the whole folder, so that all of them look at it after every release
 */
export function coordinationLocks(
  store: Coordination,
  clock: Clock,
  wakesAll: boolean,
  rules: QueueRules,
): Backend {
  const waits = new Map<string, Wait>();

  const queue = async (key: string) => {
    const { revision, items } = await store.list(folderFor(key));
    return { revision, entries: queueOf(items) };
  };

  const close = async (session: string): Promise<boolean> =>
    (await store.transact({ do: [{ kind: 'close', session }] })).results[0] === true;

  /** Resolves when something has been deleted that a client waits for. */
  const deletion = async ({ name, after }: Wait, ms: number): Promise<void> => {
    const untilMs = clock.elapsed() + ms;
    const watch = store.watch(name, after);
    try {
      while (clock.elapsed() < untilMs) {
        const changes = await watch.next(untilMs - clock.elapsed());
        if (changes.some(({ value }) => value === null)) return;
      }
    } catch (error) {
      if (!(error instanceof Compacted)) throw error;
    }
  };

  return {
    hasQueue: true,
    canShare: true,
    async acquire(ask) {
      const { key, owner: session, ttlMs, fair } = ask;
      const folder = folderFor(key);
      const name = folder + session;
      const wish = wishOf(ask, clock.now());
      /** Whether the client has to wait behind these entries. */
      const isBlocked = (before: readonly QueueEntry[], after: number): boolean => {
        const blocker = rules.blocker(before, wish, waits.get(key)?.name);
        if (blocker === undefined) waits.delete(key);
        else waits.set(key, { name: wakesAll ? folderOf(blocker) : blocker, after });
        return blocker !== undefined;
      };
      const join: readonly Action[] = [
        { kind: 'open', session, ttlMs },
        { kind: 'put', key: name, value: JSON.stringify(wish), session },
      ];
      if (!fair) {
        const { revision, entries } = await queue(key);
        if (isBlocked(entries, revision)) return null;
        const joined = await store.transact({ if: [{ key: folder, revision }], do: join });
        return joined.held ? { token: joined.revision } : null;
      }
      const look = { kind: 'get', key: folder } as const;
      const { revision, results } = await store.transact({
        if: [{ key: name, value: null }],
        do: [...join, look],
        else: [{ kind: 'renew', session, ttlMs }, look],
      });
      const entries = queueOf(results.at(-1) as readonly Item[]);
      const at = entries.findIndex(({ owner }) => owner === session);
      return isBlocked(entries.slice(0, at), revision) ? null : { token: entries[at]!.token };
    },
    async renew({ owner: session, ttlMs }) {
      const { results } = await store.transact({ do: [{ kind: 'renew', session, ttlMs }] });
      return results[0] === true;
    },
    release: ({ owner }) => close(owner),
    abandon: ({ owner }: OwnedKey) => void answerOf(close(owner)),
    async freed(key, ms) {
      const wait = waits.get(key);
      const timeout = clock.sleep(ms);
      // While no leader can be reached, a request may take longer.
      await (wait === undefined ? timeout : Promise.race([deletion(wait, ms), timeout]));
    },
    async info(key) {
      const [holder] = (await queue(key)).entries;
      const session = holder === undefined ? null : await store.sessionInfo(holder.owner);
      if (holder === undefined || session === null) return null;
      const { owner, token, askedAt, metadata } = holder;
      const ttl = session.leftMs;
      return { key, owner, token, acquiredAt: askedAt, expiresAt: clock.now() + ttl, ttl, metadata };
    },
    async forceUnlock(key) {
      const { entries } = await queue(key);
      const holders = entries.filter((entry, at) => blockerOf(entries.slice(0, at), entry) === undefined);
      const closing = holders.map(({ owner: session }): Action => ({ kind: 'close', session }));
      return (await store.transact({ do: closing })).results.includes(true);
    },
  };
}
