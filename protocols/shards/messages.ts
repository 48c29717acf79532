/** What clients and servers ask of a group, and what it answers: plain data. */

import {
  anything,
  count,
  either,
  integer,
  list,
  nullable,
  object,
  oneOf,
  optional,
  type Shape,
  scalar,
  text,
  variants,
} from '../building-blocks/shape.ts';
import type { Value } from '../clients.ts';
import type { Message } from '../host.ts';

/** Expects a value of a key, stores one, or both. Null stands for no value. */
export type Step = {
  readonly key: string;
  readonly from?: Value | undefined;
  readonly to?: Value | undefined;
};

export type Decision = 'commit' | 'abort';

/** What a client asks of one shard. */
export type ShardOperation =
  /** Carries out all steps, if every key has the value that is expected of it. The result says whether it did. */
  | { readonly kind: 'write'; readonly steps: readonly Step[] }
  /**
   * Asks for a vote. After a yes (`true`) the keys are locked until the transaction ends.
   *
   * @property shards all shards of the transaction; the first one records the decision
   */
  | { readonly kind: 'prepare'; readonly steps: readonly Step[]; readonly shards: readonly number[] }
  /** Ends a transaction. The result is the decision: at the first shard, the first `finish` to arrive decides. */
  | { readonly kind: 'finish'; readonly decision: Decision }
  /** To the first shard: all others have finished the transaction, so its decision may be forgotten. */
  | { readonly kind: 'end' };

/** A transaction that has locked a key. */
type Blocker = { readonly transaction: string; readonly shards: readonly number[] };

/** Nothing happened, because a transaction has locked one of the keys. */
export type Locked = { readonly status: 'locked'; readonly by: Blocker };

export type ShardReply =
  | { readonly status: 'done'; readonly result: boolean | Decision | null }
  | Locked
  /** A later request of the session has been executed. */
  | { readonly status: 'superseded' }
  | Split;

/** The group does not own the shard, and nothing happened. */
export type Elsewhere = { readonly status: 'elsewhere' };

/** One of the keys has become part of another shard, and nothing happened. */
export type Split = {
  readonly status: 'split';
  /** The first key of the other shard, and the group in which it was created. */
  readonly at: string;
  readonly into: number;
  readonly group: number;
};

export type GroupOperation =
  | {
      readonly kind: 'ask';
      readonly shard: number;
      readonly session: string;
      /** Counts the requests of a session; a retry keeps its number, whichever group it is sent to. */
      readonly sequence: number;
      readonly operation: ShardOperation;
    }
  /** Stops serving a shard, and returns its contents; null if the new owner has them. */
  | { readonly kind: 'release'; readonly shard: number; readonly move: number }
  /** Divides a shard; the result is the part that begins with `at`. */
  | ({ readonly kind: 'split'; readonly shard: number } & Omit<Split, 'status'>)
  /** Takes over a shard. */
  | { readonly kind: 'adopt'; readonly shard: number; readonly move: number; readonly contents: Message }
  /** Deletes the contents of a shard that was released. */
  | { readonly kind: 'forget'; readonly shard: number; readonly move: number };

/** Some keys, or all from one key up to another one, which is not included. */
export type Wanted = readonly string[] | { readonly from: string; readonly to: string | null };

export type GroupQuery = { readonly shard: number; readonly keys: Wanted };

export type Entry = readonly [key: string, value: Value];

export type Found =
  { readonly status: 'done'; readonly values: readonly Entry[] } | Split | Locked | Elsewhere;

const steps = list(object({ key: text, from: optional(scalar), to: optional(scalar) }));
const moving = { shard: count, move: integer(1) };

export const groupShapes: { readonly operation: Shape<GroupOperation>; readonly query: Shape<GroupQuery> } = {
  operation: variants('kind', {
    ask: object({
      shard: count,
      session: text,
      sequence: count,
      operation: variants('kind', {
        write: object({ steps }),
        prepare: object({ steps, shards: list(count) }),
        finish: object({ decision: oneOf('commit', 'abort') }),
        end: object({}),
      }),
    }),
    release: object(moving),
    adopt: object({ ...moving, contents: anything }),
    forget: object(moving),
    split: object({ shard: count, at: text, into: count, group: count }),
  }),
  query: object({ shard: count, keys: either(list(text), object({ from: text, to: nullable(text) })) }),
};
