/** Stores with transactions over several keys (Adya, *Weak Consistency*, MIT 1999; Kingsbury & Alvaro, *Elle*, VLDB 2020). */
import { factTable, oneOf, string } from '../building-blocks/fact.ts';
import { type Clients, type Connect, clientKind, type Value } from '../clients.ts';
import type { Contract } from './contract.ts';

/**
 * The levels of Adya's thesis. Under `snapshot-isolation` and `serializable`, a transaction may read from the past. With `strong-session`,
 * it sees the earlier transactions of its client, and with `strong` or `strict`, all that had committed before it began.
 */
export type Isolation =
  | 'read-uncommitted'
  | 'read-committed'
  | 'repeatable-read'
  | 'snapshot-isolation'
  | 'serializable'
  | 'strong-session-snapshot-isolation'
  | 'strong-session-serializable'
  | 'strong-snapshot-isolation'
  | 'strict-serializable';

/** An open transaction. Its methods are called one at a time. If `get` or `put` rejects, the transaction must never take effect. */
export interface Transaction {
  /** Resolves with the key's value, or with `null` or `undefined` if it has none. It sees the earlier writes of this transaction. */
  get(key: string): Promise<Value | undefined>;
  /** Writes a value, or keeps it for `commit`. It may return a promise. */
  put(key: string, value: Value): unknown;
  /**
   * Resolves once all writes are durable. Rejects with `Refused` if none has taken effect, as after a conflict, and with any other error if
   * the outcome is unknown. It must not resolve with `false`.
   */
  commit(): Promise<unknown>;
  /** Is called after `get` or `put` has rejected, so that locks can be released. */
  abort?(): unknown;
}

/** Reads a key, overwrites it, or appends to its list. In a result, a read has what it found in place of `null`. */
export type TransactionStep = readonly [f: 'r' | 'w' | 'append', key: string, value: unknown];

/** The client of a transactional store has one of these two methods. Any string may be a key, and no key has a value at first. */
export type TransactionalClient =
  | { begin(): Transaction | Promise<Transaction> }
  /** For a store that takes a whole transaction at once. Resolves with the steps and their results, and rejects like `Transaction.commit`. */
  | { execute(steps: readonly TransactionStep[]): Promise<readonly TransactionStep[]> };

export const txnClients = clientKind<TransactionalClient>('txn');

/** What the machines of a transactional store report. Each attempt at a transaction needs a name of its own. Repeating a fact is harmless. */
export type TransactionFact =
  /** A server or client knows whether a transaction commits, and acts on that. */
  | { readonly type: 'decided'; readonly transaction: string; readonly decision: 'commit' | 'abort' }
  /** A server has locked a key, or stored a provisional write, and awaits the decision. This only guides the search. */
  | { readonly type: 'prepared'; readonly transaction: string; readonly key: string }
  /** A server has been asked to read a key. This only guides the search. */
  | { readonly type: 'read'; readonly transaction: string; readonly key: string };

interface TransactionContract extends Contract<TransactionalClient, TransactionFact> {
  /** @param guarantees the level that is checked, unless a scenario says `workload: { isolation: … }`. One of the two must name a level */
  clients(connect: Connect<TransactionalClient>, guarantees?: { readonly isolation: Isolation }): Clients;
}

/**
 * The contract of transactional stores. Clients read and write several keys in each transaction. They must see no anomaly that the
 * declared isolation level forbids, and a list must keep every committed element.
 *
 * @example
 * import { type Transaction, transactionContract } from 'skerry/contracts';
 *
 * export const clientsOf = (begin: () => Promise<Transaction>) =>
 *   transactionContract.clients(() => ({ begin }), { isolation: 'snapshot-isolation' });
 */
export const transactionContract: TransactionContract = {
  ...factTable<TransactionFact>('transactional-store', 'transactionContract', {
    decided: {
      about: 'A server or client reports it when it commits or aborts a transaction for good.',
      fields: { transaction: string, decision: oneOf('commit', 'abort') },
      example: "transaction: 't7', decision: 'commit'",
    },
    prepared: {
      about:
        'A server reports it when it has locked a key, or stored a provisional write. It only guides the search.',
      fields: { transaction: string, key: string },
      example: "transaction: 't7', key: 'a'",
    },
    read: {
      about: 'A server reports it when it is asked to read a key. It only guides the search.',
      fields: { transaction: string, key: string },
      example: "transaction: 't7', key: 'a'",
    },
  }),
  about: 'Transactions over several keys are isolated as declared, and lists keep what was committed.',
  workload: 'txn',
  clients(connect, guarantees) {
    // A copy, because protocols with different promises may share a library.
    const copy: typeof connect = (...parameters) => connect(...parameters);
    return { [txnClients.name]: Object.assign(copy, { guarantees }) };
  },
};
