/** A database on one server. Transactions lock rows with `SELECT … FOR UPDATE`, and keep them until they end. */

import { DurableValue, writeJson } from '../../building-blocks/durable-value.ts';
import { nothing, number, object, record, text } from '../../building-blocks/shape.ts';
import { viewKind } from '../../building-blocks/view-kind.ts';
import { commitContract } from '../../contracts/commit.ts';
import { type Host, Refused } from '../../host.ts';
import type { DatabaseOptions } from './options.ts';
import { type DeadlockRules, RowLocks } from './row-locks.ts';

export type DatabaseWire = {
  begin(request: null): { readonly transaction: string };
  /** The latest value of a row, once it is durable. It takes no lock. */
  read(request: { readonly row: string }): { readonly value: number };
  /** Locks a row and returns its value. The answer comes when the transaction has the lock. */
  lock(request: { readonly transaction: string; readonly row: string }): { readonly value: number };
  /** Writes rows that the transaction has locked, and ends it. */
  commit(request: { readonly transaction: string; readonly values: Readonly<Record<string, number>> }): null;
  rollback(request: { readonly transaction: string }): void;
};

/** The exposed state. */
export interface DatabaseView {
  readonly role: 'database';
  /** Transactions that wait, each with the one that holds the row it needs. */
  readonly waitingFor: ReadonlyMap<string, string>;
  readonly deadlocks: number;
}

export const databaseView = viewKind<DatabaseView>('database');

type Rows = Readonly<Record<string, number>>;

export async function databaseServer(
  host: Host<DatabaseWire>,
  { transactionTimeout }: DatabaseOptions,
  rules: DeadlockRules,
): Promise<void> {
  const rows = await DurableValue.open<Rows>(host.disk, 'rows', {}, writeJson);
  const locks = new RowLocks(rules, (cycle, victim) =>
    host.log('deadlock found', { cycle, rolledBack: victim }),
  );
  /** The transactions of former lives are over. */
  const life = host.random.below(2 ** 32, 'life').toString(36);
  let begun = 0;

  host.accept({
    begin: nothing,
    read: object({ row: text }),
    lock: object({ transaction: text, row: text }),
    commit: object({ transaction: text, values: record(number) }),
    rollback: object({ transaction: text }),
  });
  host.on('begin', () => {
    begun += 1;
    const transaction = `${life}-${begun}`;
    locks.begin(transaction);
    // Its client may be gone.
    host.clock.after(transactionTimeout, () => locks.end(transaction, 'the transaction took too long'));
    return { transaction };
  });
  host.on('read', async ({ row }) => {
    const value = rows.latest[row] ?? 0;
    await rows.settled();
    return { value };
  });
  host.on('lock', async ({ transaction, row }, client) => {
    const holder = locks.holderOf(row);
    if (holder !== undefined && holder !== transaction) {
      host.log('transaction waits', { transaction, row, for: holder, client });
    }
    await locks.lock(transaction, row);
    return { value: rows.latest[row] ?? 0 };
  });
  host.on('commit', async ({ transaction, values }) => {
    const isLocked = Object.keys(values).every((row) => locks.holderOf(row) === transaction);
    if (!isLocked) throw new Refused('the transaction is over, or has not locked these rows');
    rows.set({ ...rows.latest, ...values });
    await rows.settled();
    locks.end(transaction);
    return null;
  });
  host.on('rollback', ({ transaction }) => locks.end(transaction));
  host.expose(() =>
    databaseView.mark({
      role: 'database',
      waitingFor: locks.waitingFor,
      deadlocks: locks.deadlocks,
    }),
  );
  host.report(commitContract, () => ({
    type: 'gained',
    amount: Object.values(rows.latest).reduce((sum, value) => sum + value, 0),
  }));
}
