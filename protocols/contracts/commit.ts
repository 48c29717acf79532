/** Atomic commitment (Bernstein, Hadzilacos & Goodman, *Concurrency Control and Recovery*, 1987, §7.3). */
import { factTable, number, oneOf, string, strings } from '../building-blocks/fact.ts';
import { clientKind } from '../clients.ts';
import { type Contract, clientsOf } from './contract.ts';

/** A client for bank accounts with integer balances. */
export interface BankClient {
  readonly accounts: readonly string[];
  /** The balance of each account before any transfer. */
  readonly openingBalance: number;
  /**
   * Resolves with an account's balance, which reflects every successful transfer. Rejects with `Refused` while a transfer has the
   * account locked.
   */
  balance(account: string): Promise<number>;
  /**
   * Moves an amount from one account to another. Rejects with `Refused` if neither account changed, and with any other
   * error if the outcome is unknown.
   */
  transfer(from: string, to: string, amount: number): Promise<void>;
}

/** The client kind for transfers between bank accounts. Use it with `sim.use` or in a workload to get a `BankClient`. */
export const bankClients = clientKind<BankClient>('bank');

/** What coordinators and participants report. Repeating a fact is harmless. */
export type CommitFact =
  /** The coordinator is about to ask these participants for their votes. */
  | { readonly type: 'begun'; readonly transaction: string; readonly participants: readonly string[] }
  /** A participant is about to send its vote, or has recovered it. `participant` is its name in `begun`, if that is not the machine's. */
  | {
      readonly type: 'voted';
      readonly transaction: string;
      readonly vote: 'yes' | 'no';
      readonly participant?: string;
    }
  /** A coordinator, participant or client knows the decision, and acts on it. */
  | { readonly type: 'decided'; readonly transaction: string; readonly decision: 'commit' | 'abort' }
  /** What all accounts of this machine together have gained since the start. A loss is negative. */
  | { readonly type: 'gained'; readonly amount: number };

/**
 * The contract of two-phase commit and its relatives. Clients transfer money between accounts on different machines.
 *
 * @example
 * import { commitContract } from 'skerry/contracts';
 * import type { Host } from 'skerry/host';
 *
 * export const onPrepared = (host: Host, transaction: string) =>
 *   host.report(commitContract, { type: 'voted', transaction, vote: 'yes' });
 */
export const commitContract: Contract<BankClient, CommitFact> = {
  ...factTable<CommitFact>('atomic-commit', 'commitContract', {
    begun: {
      about: 'The coordinator reports it before it asks for votes.',
      fields: { transaction: string, participants: strings },
      example: "transaction: 't7', participants: ['p1', 'p2']",
    },
    voted: {
      about:
        'A participant reports it before it sends its vote, and again if it recovers the vote after a restart.',
      fields: { transaction: string, vote: oneOf('yes', 'no'), 'participant?': string },
      example: "transaction: 't7', vote: 'yes'",
    },
    decided: {
      about:
        'The coordinator and each participant report it when they act on the decision, and again if they recover it after a restart.',
      fields: { transaction: string, decision: oneOf('commit', 'abort') },
      example: "transaction: 't7', decision: 'commit'",
    },
    gained: {
      isState: true,
      about:
        'A participant reports what all its accounts together have gained since the start, best as a function.',
      fields: { amount: number },
      example: 'amount: -5',
    },
  }),
  about: 'A transaction takes effect on all of its participants, or on none.',
  workload: 'transfer',
  clients: clientsOf(bankClients.name),
};
