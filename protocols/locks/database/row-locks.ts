/**
 * Exclusive locks on the rows of a database. A transaction waits for at most one row at a time, so there is a deadlock if and
 * only if the transactions that wait for each other form a cycle (Coffman, Elphick & Shoshani, *System Deadlocks*, Computing
 * Surveys 3(2), 1971, §2). Each new wait is checked, because only a new wait can close a cycle.
 */
import { Refused } from '../../host.ts';

interface Waiter {
  readonly transaction: string;
  grant(): void;
  refuse(error: Refused): void;
}

interface Row {
  holder: string;
  /** In order of arrival. */
  readonly queue: Waiter[];
}

/** The transactions that wait, each with the one that holds the row it needs. */
export type WaitForGraph = ReadonlyMap<string, string>;

/** The transactions that `from` waits for, itself first, if they form a cycle. */
export function cycleFrom(from: string, graph: WaitForGraph): readonly string[] | undefined {
  const cycle = [from];
  for (let next = graph.get(from); next !== from; next = graph.get(next)) {
    // A cycle without `from` was there before, and has been dealt with.
    if (next === undefined || cycle.includes(next)) return undefined;
    cycle.push(next);
  }
  return cycle;
}

export interface DeadlockRules {
  readonly cycleFrom: typeof cycleFrom;
  /** Which transaction is rolled back to end a deadlock. `all` are sorted by age, the oldest first. */
  readonly victim: (cycle: readonly string[], all: readonly string[]) => string;
}

export const soundRules: DeadlockRules = {
  cycleFrom,
  // The youngest, which loses the least work.
  victim: (cycle, all) => all.findLast((transaction) => cycle.includes(transaction))!,
};

type OnDeadlock = (cycle: readonly string[], victim: string) => void;

export class RowLocks {
  readonly #rules: DeadlockRules;
  readonly #onDeadlock: OnDeadlock;
  readonly #rows = new Map<string, Row>();
  /** Transactions by age, the oldest first. */
  readonly #transactions = new Set<string>();
  deadlocks = 0;

  constructor(rules: DeadlockRules, onDeadlock: OnDeadlock = () => {}) {
    this.#rules = rules;
    this.#onDeadlock = onDeadlock;
  }

  begin(transaction: string): void {
    this.#transactions.add(transaction);
  }

  isOpen(transaction: string): boolean {
    return this.#transactions.has(transaction);
  }

  /** The transaction that has locked a row. */
  holderOf(row: string): string | undefined {
    return this.#rows.get(row)?.holder;
  }

  get waitingFor(): WaitForGraph {
    const graph = new Map<string, string>();
    for (const { holder, queue } of this.#rows.values()) {
      for (const { transaction } of queue) graph.set(transaction, holder);
    }
    return graph;
  }

  /**
   * Resolves when the transaction holds the row.
   * @throws Refused the transaction is over, or was rolled back because of a deadlock
   */
  lock(transaction: string, name: string): Promise<void> {
    if (!this.isOpen(transaction)) return Promise.reject(new Refused('the transaction is over'));
    const row = this.#rows.get(name);
    if (row === undefined) this.#rows.set(name, { holder: transaction, queue: [] });
    if (row === undefined || row.holder === transaction) return Promise.resolve();
    return new Promise((grant, refuse) => {
      row.queue.push({ transaction, grant, refuse });
      const cycle = this.#rules.cycleFrom(transaction, this.waitingFor);
      if (cycle === undefined) return;
      this.deadlocks += 1;
      const victim = this.#rules.victim(cycle, [...this.#transactions]);
      this.#onDeadlock(cycle, victim);
      this.end(victim, 'rolled back because of a deadlock');
    });
  }

  /** Releases the rows of a transaction, and refuses what it is waiting for. */
  end(transaction: string, reason = 'the transaction is over'): void {
    if (!this.#transactions.delete(transaction)) return;
    for (const [name, row] of this.#rows) {
      for (const waiter of taken(row, transaction)) waiter.refuse(new Refused(reason));
      if (row.holder !== transaction) continue;
      const [next] = row.queue;
      if (next === undefined) {
        this.#rows.delete(name);
        continue;
      }
      row.holder = next.transaction;
      for (const waiter of taken(row, next.transaction)) waiter.grant();
    }
  }
}

/** Removes a transaction from a queue. It may be there twice, because the network may duplicate its request. */
function taken({ queue }: Row, transaction: string): Waiter[] {
  const waiting = queue.filter((waiter) => waiter.transaction === transaction);
  for (const waiter of waiting) queue.splice(queue.indexOf(waiter), 1);
  return waiting;
}
