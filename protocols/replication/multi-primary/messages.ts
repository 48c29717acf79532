/** Messages between the clients and primaries of a store. */

import { count, list, nothing, object, oneOf, optional, record, text } from '../../building-blocks/shape.ts';
import type { StatusWire } from '../../building-blocks/status.ts';
import type { HostId, Shapes } from '../../host.ts';
import type { Context, SiblingsState, Stamp } from '../conflicts/resolution.ts';
import { keepSiblings } from '../conflicts/siblings.ts';
import { type Part, type PartName, type Type, types } from './parts.ts';

/** The state of a part, or a change to it: the two are merged in the same way. */
export interface Entry {
  /** The name of the part as a text. */
  readonly name: string;
  readonly state: SiblingsState;
}

/** What a primary replies to operators. */
export interface PrimaryStatus {
  /** The members that the primary knows. */
  readonly members: readonly HostId[];
  readonly statistics: Readonly<Statistics>;
}

/** Since the last boot. */
export interface Statistics {
  /** How often this primary received a version of a register or a field that was concurrent with one that it had. */
  conflicts: number;
  /** Changes that were only received when copies were compared. */
  exchanged: number;
  /** How often additions to a counter were replaced by their sum. */
  summed: number;
}

/** What a client needs to write a part. */
export interface Prepared {
  readonly name: string;
  readonly stamp: Stamp;
  /** The writes that the primary has seen. */
  readonly context: Context;
}

export type MultiPrimaryWire = StatusWire<PrimaryStatus> & {
  // From a client to any primary. All of them may be repeated, at any primary.

  /** Refused by a primary that has not received all writes of `atLeast`, which only registers support. */
  read(ask: { readonly type: Type; readonly key: string; readonly atLeast?: Context }): {
    readonly parts: readonly Part[];
  };
  prepare(ask: PartName): Prepared;
  /** Answered once the change is durable. */
  write(ask: Entry): null;
  /** Answered once the change is complete. */
  change(ask: { readonly change: 'add' | 'remove'; readonly server: HostId }): null;

  // Between primaries.

  replicate(ask: { readonly entries: readonly Entry[] }): null;
  /** Compares hashes of all data, and returns the leaves of the hash tree that differ, with everything under them. */
  compare(ask: { readonly hashes: readonly number[] }): {
    readonly leaves: readonly number[];
    readonly entries: readonly Entry[];
  };

  // From a primary that changes the members, or from the machine itself, for a layer above the store.

  /** Fetches everything that another primary has. Returns whether that one answered. */
  synchronize(ask: { readonly other: HostId }): { readonly done: boolean };
};

const { state } = keepSiblings;
const entry = { name: text, state } as const;
const type = oneOf(...types);

export const multiPrimaryShapes = {
  read: object({ type, key: text, atLeast: optional(record(list(count))) }),
  prepare: object({ type, key: text, part: text }),
  write: object(entry),
  replicate: object({ entries: list(object(entry)) }),
  compare: object({ hashes: list(count) }),
  change: object({ change: oneOf('add', 'remove'), server: text }),
  synchronize: object({ other: text }),
  status: nothing,
} as Shapes<MultiPrimaryWire>;
