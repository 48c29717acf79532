/**
 * The near misses of atomic commitment. It is safe as long as a vote binds its participant, and whoever decides for a participant in doubt
 * can find out what has been decided before (Bernstein, Hadzilacos & Goodman, *Concurrency Control and Recovery*, 1987, §7.4).
 */
import {
  type CommitFact,
  commitContract,
  type TransactionFact,
  transactionContract,
} from '../../../protocols/contracts/index.ts';
import { getOrCreate } from '../../../sim/check/collections.ts';
import type { NearMissRule } from '../../../sim/engine/index.ts';

type Fact = CommitFact | TransactionFact;

/** To prepare a write is to vote for its transaction. */
const isYes = (fact: Fact): boolean =>
  fact.type === 'prepared' || (fact.type === 'voted' && fact.vote === 'yes');

interface Transaction {
  /** The machines that have voted yes, and have not learnt the decision. */
  readonly inDoubt: Set<string>;
  /** The machines that have learnt the decision. */
  readonly informed: Set<string>;
}

/** Returns a function for one run, which keeps track of the transactions in which a participant is in doubt. */
function followTransactions() {
  const all = new Map<string, Transaction>();
  const open = new Set<Transaction>();
  const note = (host: string, fact: Fact): Transaction | undefined => {
    if (fact.type !== 'voted' && fact.type !== 'prepared' && fact.type !== 'decided') return undefined;
    const transaction = getOrCreate(all, fact.transaction, () => ({
      inDoubt: new Set<string>(),
      informed: new Set<string>(),
    }));
    const { inDoubt, informed } = transaction;
    if (fact.type === 'decided') informed.add(host);
    if (informed.has(host)) inDoubt.delete(host);
    else if (isYes(fact)) inDoubt.add(host);
    if (inDoubt.size > 0) open.add(transaction);
    else open.delete(transaction);
    return transaction;
  };
  return { open, note };
}

/** A near miss that arises when a machine restarts while a participant is in doubt. */
const atRestart = (
  name: string,
  about: string,
  isNearMiss: (host: string, transaction: Transaction) => boolean,
): NearMissRule<readonly Fact[]> => ({
  name,
  about,
  start() {
    const { open, note } = followTransactions();
    const down = new Set<string>();
    return {
      enters({ host, up, state: facts = [] }) {
        for (const fact of facts) note(host, fact);
        if (!up) down.add(host);
        return up && down.delete(host) && [...open].some((transaction) => isNearMiss(host, transaction));
      },
    };
  },
});

const lateVote: NearMissRule<readonly Fact[]> = {
  name: 'late-vote',
  about: 'A participant votes yes for a transaction that has been decided already.',
  start() {
    const { note } = followTransactions();
    return {
      enters: ({ host, state: facts = [] }) =>
        facts.filter((fact) => (note(host, fact)?.informed.size ?? 0) > 0 && isYes(fact)).length > 0,
    };
  },
};

const partlyApplied: NearMissRule<readonly Fact[]> = {
  name: 'partly-applied',
  about: 'One participant acts on a decision while another is still in doubt.',
  start() {
    const { note } = followTransactions();
    const voters = new Set<string>();
    return {
      enters({ host, state: facts = [] }) {
        if (facts.some(({ type }) => type === 'voted' || type === 'prepared')) voters.add(host);
        const acted = facts.filter(
          (fact) => (note(host, fact)?.inDoubt.size ?? 0) > 0 && fact.type === 'decided',
        );
        return acted.length > 0 && voters.has(host);
      },
    };
  },
};

export const commitNearMisses = [
  partlyApplied,
  lateVote,
  atRestart('doubt-at-restart', 'A participant restarts while it is in doubt.', (host, { inDoubt }) =>
    inDoubt.has(host),
  ),
  atRestart(
    'decision-at-restart',
    'A machine that knew a decision restarts while a participant is still in doubt.',
    (host, { informed }) => informed.has(host),
  ),
  atRestart(
    'undecided-at-restart',
    'Another machine restarts while a participant is in doubt, and nobody has decided.',
    (host, { inDoubt, informed }) => informed.size === 0 && !inDoubt.has(host),
  ),
].map((nearMiss) => ({ ...nearMiss, contracts: [commitContract.name, transactionContract.name] }));
