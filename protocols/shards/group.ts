/**
 * The shards of one Raft group, as a replicated state machine. Which shards it serves follows from its log alone, whatever clients
 * and servers know of the shard map: the old owner stops at the log entry that releases a shard, and only then does the new owner
 * start. Moves are numbered, so that late copies of requests change nothing.
 */

import { hashText, withMember } from '../building-blocks/hash.ts';
import { viewKind } from '../building-blocks/view-kind.ts';
import type { Message } from '../host.ts';
import type { StateMachine } from '../raft/index.ts';
import {
  type Elsewhere,
  type Found,
  type GroupOperation,
  type GroupQuery,
  groupShapes,
  type Locked,
  type ShardReply,
  type Split,
} from './messages.ts';
import type { ShardRules } from './rules.ts';
import { type SavedShard, Shard } from './shard.ts';

interface Slot {
  /** The last move of the shard that concerned this group; 0 for none. */
  readonly move: number;
  /** Null if the group has nothing of the shard. */
  readonly shard: Shard | null;
  readonly isReleased: boolean;
  readonly hash: number;
}

type SavedSlot = readonly [number: number, move: number, shard: SavedShard | null, isReleased: boolean];

/** What servers expose as `machine`. */
export interface GroupView {
  /** The number of shards that the group has taken over, as far as this server has applied the log. */
  readonly adopted: number;
  /** The number of shards that it has split, likewise. */
  readonly split: number;
}

export const groupView = viewKind<GroupView>('shard-group');

const elsewhere: Elsewhere = { status: 'elsewhere' };

export class Group implements StateMachine<GroupOperation, GroupQuery> {
  readonly shapes = groupShapes;
  readonly #sessionsMax: number;
  readonly #rules: ShardRules;
  readonly #slots = new Map<number, Slot>();
  readonly #view = groupView.mark({ adopted: 0, split: 0 });

  /** @param owned the shards that the group has from the beginning */
  constructor(owned: readonly number[], sessionsMax: number, rules: ShardRules) {
    this.#sessionsMax = sessionsMax;
    this.#rules = rules;
    for (const number of owned) this.#set(number, 0, new Shard(number, sessionsMax), false);
  }

  get hash(): number {
    let hash = 0;
    for (const slot of this.#slots.values()) {
      hash = withMember(withMember(hash, slot.hash), slot.shard?.hash ?? 0);
    }
    return hash;
  }

  view(): GroupView {
    return this.#view;
  }

  apply(operation: GroupOperation, index: number): ShardReply | Elsewhere | SavedShard | null {
    const { shard: number } = operation;
    switch (operation.kind) {
      case 'ask': {
        const { session, sequence, operation: asked } = operation;
        return this.#served(number)?.apply(session, sequence, asked, index) ?? elsewhere;
      }
      case 'release':
        return this.#release(number, operation.move);
      case 'adopt':
        this.#adopt(number, operation.move, operation.contents);
        return null;
      case 'split':
        return this.#split(operation);
      case 'forget':
        if (this.#slots.get(number)?.move === operation.move) this.#set(number, operation.move, null, true);
        return null;
    }
  }

  read({ shard: number, keys }: GroupQuery): Found {
    return this.#served(number)?.read(keys) ?? elsewhere;
  }

  save(): Message {
    return [...this.#slots].map(
      ([number, { move, shard, isReleased }]): SavedSlot => [number, move, shard?.save() ?? null, isReleased],
    );
  }

  load(saved: Message): void {
    this.#slots.clear();
    for (const [number, move, contents, isReleased] of saved as readonly SavedSlot[]) {
      this.#set(number, move, contents === null ? null : this.#shardOf(number, contents), isReleased);
    }
  }

  #served(number: number): Shard | undefined {
    const slot = this.#slots.get(number);
    if (slot?.shard === null || !this.#rules.serves(slot?.isReleased ?? true)) return undefined;
    return slot?.shard;
  }

  #release(number: number, move: number): SavedShard | null {
    const slot = this.#slots.get(number);
    if (slot === undefined || slot.shard === null || slot.move > move) return null;
    if (slot.move < move) this.#set(number, move, slot.shard, true);
    return this.#rules.handedOver(slot.shard.save());
  }

  #adopt(number: number, move: number, contents: Message): void {
    if ((this.#slots.get(number)?.move ?? 0) >= move) return;
    this.#set(number, move, this.#shardOf(number, contents as SavedShard), false);
    this.#view.adopted++;
  }

  /** Returns the split also if it is not the first to ask for it. */
  #split({
    shard: number,
    at,
    into,
    group,
  }: GroupOperation & { readonly kind: 'split' }): Split | Locked | Elsewhere {
    const slot = this.#slots.get(number);
    const shard = this.#served(number);
    if (slot === undefined || shard === undefined) return elsewhere;
    const split: Split = { status: 'split', at, into, group };
    const other = shard.split(split, this.#rules.splitWaits);
    if (!(other instanceof Shard)) return other;
    // Later moves have greater numbers.
    this.#set(into, into, other, false);
    this.#view.split++;
    return split;
  }

  #shardOf(number: number, contents: SavedShard): Shard {
    const shard = new Shard(number, this.#sessionsMax);
    shard.load(contents);
    return shard;
  }

  #set(number: number, move: number, shard: Shard | null, isReleased: boolean): void {
    const hash = hashText(`${number} ${move} ${shard === null} ${isReleased}`);
    this.#slots.set(number, { move, shard, isReleased, hash });
  }
}
