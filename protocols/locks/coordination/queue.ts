/** Who of those that wait for a key may hold it: decided by every client alike, from the same queue. */
import type { Item } from '../../coordination/messages.ts';
import type { AcquireRequest } from '../messages.ts';

/** What an entry in the queue is for. */
export interface Wish {
  readonly isShared: boolean;
  /** How many may hold the key at the same time; null without a limit. */
  readonly limit: number | null;
  readonly metadata: string | null;
  /** Wall time of the client in milliseconds. */
  readonly askedAt: number;
}

export interface QueueEntry extends Wish {
  /** The key in the store. It disappears with the session of the owner. */
  readonly name: string;
  readonly owner: string;
  /** The revision that created it: the order of the queue, and the fencing token. */
  readonly token: number;
}

export const wishOf = ({ shared, limit, metadata }: AcquireRequest, askedAt: number): Wish => ({
  isShared: shared === true,
  limit: limit ?? null,
  metadata: metadata ?? null,
  askedAt,
});

/** The entries in a folder, first come first. */
export const queueOf = (items: readonly Item[]): readonly QueueEntry[] =>
  items
    .map(({ key: name, value, created: token, session }) => {
      const wish = JSON.parse(String(value)) as Wish;
      return { ...wish, name, owner: session ?? '', token };
    })
    .sort((left, right) => left.token - right.token);

/**
 * What has to change before a wish can be granted: the entry or folder to watch, or undefined if it can be granted now.
 *
 * An exclusive owner waits for the entry before it, and a shared one for the last exclusive entry before it, so that a release
 * wakes a single client (Hunt et al., *ZooKeeper*, USENIX ATC 2010, §2.4: locks without herd effect). With a limit, everyone
 * before can make room.
 */
export function blockerOf(before: readonly QueueEntry[], { isShared, limit }: Wish): string | undefined {
  if (limit !== null) return before.length < limit ? undefined : folderOf(before[0]!.name);
  return before.findLast((entry) => !isShared || !entry.isShared)?.name;
}

/** The folder of an entry. */
export const folderOf = (name: string): string => name.slice(0, name.lastIndexOf('/') + 1);
