/**
 * What a secondary can conclude about its log after it has compacted a part of it. Unlike in Raft, committed entries are not
 * final: an asynchronous failover may lose some.
 */
import type { Log, LogEnd } from '../../building-blocks/log/log.ts';
import { afterStart, type Stretch } from '../../building-blocks/log/replication.ts';

/** A secondary's log, and how far it is known to be equal to that of its primary. */
export interface Known {
  readonly log: Log;
  /** The log is equal to the current primary's up to here; -1 if nothing has been compared. */
  readonly agreedTo: number;
}

/**
 * The part of a primary's message that lies after the start of the secondary's log. Null if the compacted part may differ from
 * the primary's log: then the secondary needs a snapshot.
 */
export function comparable({ log, agreedTo }: Known, sent: Stretch): Stretch | null {
  const start = log.firstIndex - 1;
  if (sent.prevIndex >= start) return sent;
  const skipped = start - sent.prevIndex;
  // An entry with the same index and epoch is the same, and so are all entries before it.
  const isSame = sent.entries[skipped - 1]?.term === log.termAt(start);
  if (!isSame && agreedTo < sent.prevIndex + Math.min(skipped, sent.entries.length)) return null;
  return afterStart(log, sent);
}

/** Whether a secondary has all entries that a snapshot of its primary covers. */
export function covers({ log, agreedTo }: Known, { lastIndex, lastTerm }: LogEnd): boolean {
  if (lastIndex <= agreedTo) return true;
  return lastIndex >= log.firstIndex - 1 && lastIndex <= log.lastIndex && log.termAt(lastIndex) === lastTerm;
}
