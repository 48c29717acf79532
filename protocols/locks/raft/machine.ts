/**
 * Locks as a replicated state machine. Only the log decides who holds a key and for how long: a lease expires at the
 * cluster time that leaders write to the log (Ongaro, *Consensus: Bridging Theory and Practice*, §6.3; Gray and
 * Cheriton, *Leases*, SOSP 1989). The fencing token is the index of the log entry that granted the lock, which always
 * increases, like the sequencers of Chubby (Burrows, OSDI 2006, §2.4).
 */

import { hashText } from '../../building-blocks/hash.ts';
import { object, text, variants } from '../../building-blocks/shape.ts';
import type { Message } from '../../host.ts';
import type { MachineTime, StateMachine } from '../../raft/index.ts';
import { type AcquireRequest, lockRequests, type OwnedKey, type RenewRequest } from '../messages.ts';
import type { LockRules } from '../rules.ts';
import { LockTable, lockTableView, type TableState } from '../table.ts';

export type LockOperation =
  | ({ readonly kind: 'acquire' } & AcquireRequest)
  | ({ readonly kind: 'renew' } & RenewRequest)
  | ({ readonly kind: 'release' } & OwnedKey)
  | { readonly kind: 'forceUnlock'; readonly key: string };

export type LockQuery = { readonly key: string };

/** The holder of a key. Durations are milliseconds of cluster time. */
export type HolderNow = {
  readonly owner: string;
  readonly token: number | null;
  /** Time since the lock was acquired. */
  readonly heldMs: number;
  /** Time until it expires; null if it never does. */
  readonly leftMs: number | null;
  readonly metadata: string | null;
};

const { acquire, renew, release, forceUnlock } = lockRequests;
const shapes = {
  operation: variants('kind', { acquire, renew, release, forceUnlock }),
  query: object({ key: text }),
};

export class LockMachine implements StateMachine<LockOperation, LockQuery> {
  readonly shapes = shapes;
  readonly time: MachineTime;
  readonly #table: LockTable;
  /** Cluster time. */
  #nowMs = 0;
  #hashed: { readonly state: TableState; readonly hash: number } | undefined;

  constructor(rules: LockRules) {
    const table = new LockTable(rules);
    this.#table = table;
    this.time = {
      get dueMs() {
        return table.dueMs;
      },
      pass: (atMs) => {
        this.#nowMs = atMs;
        table.purge(atMs);
      },
    };
  }

  get hash(): number {
    const { state } = this.#table;
    if (this.#hashed?.state !== state) this.#hashed = { state, hash: hashText(JSON.stringify(state)) };
    return this.#hashed.hash;
  }

  apply(operation: LockOperation, index: number): Message {
    const [table, nowMs] = [this.#table, this.#nowMs];
    switch (operation.kind) {
      case 'acquire':
        return table.acquire(operation, nowMs, nowMs, index);
      case 'renew':
        return table.renew(operation, nowMs);
      case 'release':
        return table.release(operation, nowMs);
      case 'forceUnlock':
        return table.forceUnlock(operation.key, nowMs);
    }
  }

  read({ key }: LockQuery, nowMs: number): HolderNow | null {
    const lease = this.#table.at(key, nowMs);
    if (lease === undefined) return null;
    const { owner, token, acquiredAt, untilMs, metadata = null } = lease;
    const leftMs = untilMs === null ? null : untilMs - nowMs;
    return { owner, token, heldMs: nowMs - acquiredAt, leftMs, metadata };
  }

  save(): TableState {
    return this.#table.state;
  }

  load(saved: Message): void {
    this.#table.restore(saved as TableState);
  }

  view(): TableState {
    return lockTableView.mark({ ...this.#table.state });
  }
}
