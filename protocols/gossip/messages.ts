/** The messages between servers, and those from clients. */

import { count, flag, list, object, record, scalar, text } from '../building-blocks/shape.ts';
import type { Value } from '../clients.ts';
import type { Shapes } from '../host.ts';
import type { Entry, Timestamp, VersionVector } from './entries.ts';

/** Which version of a key a server has. */
export type DigestLine = Timestamp & { readonly key: string };

export type GossipWire = {
  /**
   * Anti-entropy (Demers et al. §1.3): compares the sender's digest with the receiver's copy.
   * @returns `entries`, if `pull`: those that are newer at the receiver; `needs`, if `push`: the keys that are newer at
   * the sender; `writer`: the name under which the receiver writes. Without a disk, it is another one after a restart
   */
  exchange(request: {
    readonly digest: readonly DigestLine[];
    readonly pull: boolean;
    readonly push: boolean;
  }): {
    readonly entries: readonly Entry[];
    readonly needs: readonly string[];
    readonly seen: VersionVector;
    readonly writer: string;
  };
  /**
   * Sends the entries that the receiver needs after an `exchange`. Together with those that it had then, they include everything in
   * `seen`. A receiver with another name than `writer` has lost what it had.
   */
  update(request: {
    readonly entries: readonly Entry[];
    readonly seen: VersionVector;
    readonly writer: string;
  }): void;
  /** Sends recent entries, and returns the keys of those that were new to the receiver. */
  rumour(request: { readonly entries: readonly Entry[] }): { readonly news: readonly string[] };
  read(request: { readonly key: string }): { readonly value: Value };
  /** The value null deletes the key. */
  write(request: { readonly key: string; readonly value: Value }): void;
};

const line = { key: text, version: count, writer: text };
const entries = list(object({ ...line, value: scalar }));
const versions = record(count);

export const gossipShapes: Shapes<GossipWire> = {
  exchange: object({ digest: list(object(line)), pull: flag, push: flag }),
  update: object({ entries, seen: versions, writer: text }),
  rumour: object({ entries }),
  read: object({ key: text }),
  write: object({ key: text, value: scalar }),
};
