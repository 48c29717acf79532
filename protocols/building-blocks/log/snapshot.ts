/**
 * Snapshots: the state after an entry, in place of all entries up to it (Ongaro's thesis, §5; Liskov & Cowling, *Viewstamped
 * Replication Revisited*, 2012, §5.1). They are sent in parts (Ongaro & Ousterhout, §7, figure 13).
 */
import type { LogEnd } from './log.ts';
import type { SavedState } from './state.ts';

/** What the text of a snapshot holds. */
export interface Snapshot extends LogEnd {
  /** The hash of the log up to `lastIndex`. */
  readonly hash: number;
  readonly state: SavedState;
}

/** A snapshot as it is stored and sent; `lastIndex` and `lastTerm` are those of the last entry that it covers. */
export interface SnapshotText extends LogEnd {
  readonly text: string;
}

export function snapshotText(snapshot: Snapshot): SnapshotText {
  const { lastIndex, lastTerm } = snapshot;
  return { lastIndex, lastTerm, text: JSON.stringify(snapshot) };
}

export const parseSnapshot = (text: string): Snapshot => JSON.parse(text) as Snapshot;

export interface SnapshotPart extends SnapshotText {
  /** How many characters of the snapshot come before this part. */
  readonly offset: number;
  /** The length of the whole snapshot in characters. */
  readonly length: number;
}

/**
 * Sends a snapshot part by part.
 *
 * @param partMax characters in a part
 * @param send sends a part, and returns how many characters the receiver has by now, so that a receiver which lost them or
 * needs none gets what it lacks; null ends the transfer
 * @returns whether the receiver has the whole snapshot
 */
export async function sendSnapshot(
  { lastIndex, lastTerm, text }: SnapshotText,
  partMax: number,
  send: (part: SnapshotPart) => Promise<number | null>,
): Promise<boolean> {
  const { length } = text;
  for (let offset = 0; offset < length;) {
    const part = { lastIndex, lastTerm, text: text.slice(offset, offset + partMax), offset, length };
    const received = await send(part);
    if (received === null) return false;
    offset = received;
  }
  return true;
}

/** Puts a snapshot together again. Parts may be lost, repeated or late. */
export class IncomingSnapshot {
  #term = 0;
  #lastIndex = 0;
  #text = '';

  /**
   * Takes a part from the leader of `term`, and returns all of the text that has arrived so far. A leader has one snapshot
   * for an index; another leader may have another one, so their parts are never mixed.
   */
  add(term: number, { lastIndex, offset, text }: SnapshotPart): string {
    if (term !== this.#term || lastIndex !== this.#lastIndex) {
      this.#term = term;
      this.#lastIndex = lastIndex;
      this.#text = '';
    }
    if (offset === this.#text.length) this.#text += text;
    return this.#text;
  }
}
