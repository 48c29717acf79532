/**
 * A shard: a part of the keys, and everything that must move with them. It is a participant of transactions, and the first shard
 * of a transaction keeps its decision.
 */
import { hashText, withMember } from '../building-blocks/hash.ts';
import { KeyValues } from '../building-blocks/log/kv.ts';
import { freshness, type SavedSession, Sessions } from '../building-blocks/log/sessions.ts';
import type { Message } from '../host.ts';
import type {
  Decision,
  Entry,
  Found,
  Locked,
  ShardOperation,
  ShardReply,
  Split,
  Step,
  Wanted,
} from './messages.ts';

/** A transaction for which this shard has voted yes. */
type Prepared = { readonly steps: readonly Step[]; readonly shards: readonly number[] };

export type SavedShard = {
  readonly values: Message;
  readonly sessions: Message;
  readonly prepared: readonly (readonly [transaction: string, prepared: Prepared])[];
  readonly committed: readonly string[];
  readonly splits: readonly Split[];
};

const isOneOf = (wanted: Wanted, key: string): boolean =>
  'from' in wanted ? wanted.from <= key && (wanted.to === null || key < wanted.to) : wanted.includes(key);

export class Shard {
  readonly #number: number;
  readonly #sessionsMax: number;
  readonly #values = new KeyValues();
  /** A transaction is a session of its own. */
  readonly #sessions: Sessions;
  readonly #prepared = new Map<string, Prepared>();
  /** Transactions that this shard has committed as the first one, and that others may not have finished yet. */
  readonly #committed = new Set<string>();
  /** What has become other shards, in ascending order. */
  #splits: readonly Split[] = [];
  /** Of everything except values and sessions. */
  #otherHash = 0;

  constructor(number: number, sessionsMax: number) {
    this.#number = number;
    this.#sessionsMax = sessionsMax;
    this.#sessions = new Sessions(sessionsMax);
    this.#otherChanged();
  }

  get hash(): number {
    return withMember(withMember(this.#values.hash, this.#sessions.hash), this.#otherHash);
  }

  /** Executes an operation once. `index` is that of its log entry. */
  apply(session: string, sequence: number, operation: ShardOperation, index: number): ShardReply {
    const last = this.#sessions.find(session);
    const fresh = freshness(last?.seq ?? 0, sequence);
    if (fresh === 'superseded') return { status: 'superseded' };
    if (fresh === 'repeated') return { status: 'done', result: last!.result as boolean | Decision | null };
    if (operation.kind === 'write' || operation.kind === 'prepare') {
      const refusal = this.#splitOrLock(operation.steps.map(({ key }) => key));
      if (refusal !== undefined) return refusal;
    }
    const result = this.#execute(session, operation);
    if (last === undefined) this.#sessions.open(session, index);
    this.#sessions.use(session, index, sequence, result);
    return { status: 'done', result };
  }

  read(wanted: Wanted): Found {
    const refusal = this.#splitOrLock(wanted);
    if (refusal !== undefined) return refusal;
    return {
      status: 'done',
      values: 'from' in wanted ? this.#within(wanted) : wanted.map((key) => this.#value(key)),
    };
  }

  /**
   * Makes the keys from `split.at` on another shard. It gets the sessions, too, so that a write which is repeated there takes effect
   * once. Transactions that have locked such a key must end first, if `waits` is true.
   */
  split(split: Split, waits: boolean): Shard | Split | Locked {
    const wanted = { from: split.at, to: null };
    const refusal = this.#splitBefore([split.at]) ?? (waits ? this.#blocker(wanted) : undefined);
    if (refusal !== undefined) return refusal;
    const values = this.#within(wanted);
    const [before, after] = [true, false].map((isBefore) =>
      this.#splits.filter(({ at }) => at < split.at === isBefore),
    );
    const other = new Shard(split.into, this.#sessionsMax);
    other.load({ ...this.save(), values, prepared: [], committed: [], splits: after! });
    for (const [key] of values) this.#values.apply({ kind: 'delete', key });
    this.#splits = [...before!, split, ...after!];
    this.#otherChanged();
    return other;
  }

  save(): SavedShard {
    return {
      values: this.#values.save(),
      sessions: this.#sessions.save() as Message,
      prepared: [...this.#prepared],
      committed: [...this.#committed],
      splits: this.#splits,
    };
  }

  load({ values, sessions, prepared, committed, splits }: SavedShard): void {
    this.#values.load(values);
    this.#sessions.load(sessions as readonly SavedSession[]);
    for (const [transaction, entry] of prepared) this.#prepared.set(transaction, entry);
    for (const transaction of committed) this.#committed.add(transaction);
    this.#splits = splits;
    this.#otherChanged();
  }

  #execute(session: string, operation: ShardOperation): boolean | Decision | null {
    switch (operation.kind) {
      case 'write': {
        const holds = this.#holds(operation.steps);
        if (holds) this.#store(operation.steps);
        return holds;
      }
      case 'prepare': {
        const { steps, shards } = operation;
        if (!this.#holds(steps)) return false;
        this.#prepared.set(session, { steps, shards });
        this.#otherChanged();
        return true;
      }
      case 'finish':
        return this.#finish(session, operation.decision);
      case 'end':
        this.#committed.delete(session);
        this.#otherChanged();
        return null;
    }
  }

  #finish(transaction: string, decision: Decision): Decision {
    if (this.#committed.has(transaction)) return 'commit';
    const prepared = this.#prepared.get(transaction);
    // It can no longer be prepared either: that request has a lower number.
    if (prepared === undefined) return 'abort';
    this.#prepared.delete(transaction);
    if (decision === 'commit') {
      this.#store(prepared.steps);
      if (prepared.shards[0] === this.#number) this.#committed.add(transaction);
    }
    this.#otherChanged();
    return decision;
  }

  #value(key: string): Entry {
    return [key, this.#values.read({ key })];
  }

  /** The entries of a range, in the order of their keys. */
  #within(wanted: Wanted): readonly Entry[] {
    const entries = (this.#values.save() as readonly Entry[]).filter(([key]) => isOneOf(wanted, key));
    return entries.sort(([left], [right]) => (left < right ? -1 : 1));
  }

  /** Why these keys cannot be used here, or not now. */
  #splitOrLock(wanted: Wanted): Split | Locked | undefined {
    return this.#splitBefore(wanted) ?? this.#blocker(wanted);
  }

  /** The last split after which one of these keys is in another shard. */
  #splitBefore(wanted: Wanted): Split | undefined {
    const isAfter = ({ at }: Split) =>
      'from' in wanted ? wanted.to === null || at < wanted.to : wanted.some((key) => key >= at);
    return this.#splits.filter(isAfter).at(-1);
  }

  #blocker(wanted: Wanted): Locked | undefined {
    for (const [transaction, { steps, shards }] of this.#prepared) {
      if (steps.some(({ key }) => isOneOf(wanted, key)))
        return { status: 'locked', by: { transaction, shards } };
    }
    return undefined;
  }

  #holds(steps: readonly Step[]): boolean {
    return steps.every(({ key, from }) => from === undefined || from === this.#values.read({ key }));
  }

  #store(steps: readonly Step[]): void {
    for (const { key, to } of steps)
      if (to !== undefined) this.#values.apply({ kind: 'put', key, value: to });
  }

  #otherChanged(): void {
    this.#otherHash = hashText(JSON.stringify([[...this.#prepared], [...this.#committed], this.#splits]));
  }
}
