/**
 * When a tombstone may be dropped, and how its server then recognizes obsolete copies of the deleted entry.
 *
 * Dropping a tombstone because of its age is not safe: a server that was disconnected for longer still has the deleted
 * entry, and spreads it again (Demers et al. §2). The paper keeps *dormant* death certificates at some servers for
 * longer, which makes this unlikely. Resetting servers that were away for too long would lose the writes that only they
 * have, and after a partition neither side knows that it was the one away. So here a server keeps a tombstone until it
 * knows that every other server has seen it.
 *
 * This is sufficient. Let D be the tombstone of a key and e an older entry for it. The writer of e wrote it before it
 * saw D, or keeps D until e is on its disk, and then discards e. A server takes note that another one has seen D only when
 * it has itself seen everything that the other one has. So the version vector of a server that drops D includes e, and
 * however late a copy of e arrives, it is recognized as obsolete.
 */
import { includes, type Timestamp, type VersionVector } from './entries.ts';

export interface TombstoneRules {
  readonly canDrop: typeof canDrop;
  readonly isObsolete: typeof isObsolete;
}

export interface Tombstone {
  /** Milliseconds since this server received it. */
  readonly age: number;
  /** Milliseconds for which tombstones are kept in any case. */
  readonly lifetime: number;
  /** Whether all servers, this one included, are known to have seen it. */
  isSeenEverywhere(): boolean;
}

export function canDrop({ age, lifetime, isSeenEverywhere }: Tombstone): boolean {
  return age >= lifetime && isSeenEverywhere();
}

/** Whether an entry for an unknown key is not new, but was deleted and its tombstone dropped. */
export function isObsolete(entry: Timestamp, seen: VersionVector): boolean {
  return includes(seen, entry);
}

export const soundRules: TombstoneRules = { canDrop, isObsolete };
