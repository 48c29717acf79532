/** What atomic commitment guarantees (Bernstein, Hadzilacos & Goodman, *Concurrency Control and Recovery*, 1987, §7.3). */
import { type CommitFact, commitContract, transactionContract } from '../../protocols/contracts/index.ts';
import { duration, flag } from '../../protocols/options.ts';
import {
  atomicCommitment,
  atTheEnd,
  failed,
  inconclusive,
  passed,
  pendingAtMost,
  perMachine,
  select,
  shownByStates,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { inTime } from '../../sim/engine/scenario/catalogue/check-timing.ts';
import { withOptions } from '../../sim/engine/scenario/catalogue/with-options.ts';
import { books, moneyConserved } from './money.ts';
import { commitNearMisses } from './near-misses/commit.ts';
import { transactionNearMisses } from './near-misses/transactions.ts';
import { factsOf, fromFacts, reading } from './reading.ts';
import { atRest, pendingWork } from './settling.ts';

const { begun, voted, decided, gained } = commitContract.facts;
/** A transactional store must agree on its decisions, too. It has no votes. */
const commits = factsOf(
  [commitContract, transactionContract],
  [...commitNearMisses, ...transactionNearMisses],
);

const commitment = atomicCommitment(
  'atomic-commitment',
  'All machines learn the same decision, which never changes, and it is commit only if all participants voted yes.',
  select(commits.state, (facts) => facts.filter((fact) => fact.type !== 'gained')),
);

/** A vote for yes, after which a participant may not decide by itself. */
interface InDoubtVote {
  readonly sinceUs: number;
  /** Whether the participant has been up since the transaction began. */
  readonly isSurvivor: boolean;
}

/**
 * By transaction. A participant that has restarted is only in doubt about the votes that it reports again, and never
 * about a transaction that it has decided, since a late request may make it repeat its vote.
 */
const inDoubtVotes = reading<ReadonlyMap<string, InDoubtVote>>({
  kinds: [begun, voted, decided],
  start() {
    const begunUs = new Map<string, number>();
    const life = (incarnation: number, bootUs: number) => ({
      incarnation,
      bootUs,
      open: new Map<string, InDoubtVote>(),
    });
    const machineOf = perMachine(() => ({ life: life(1, 0), closed: new Set<string>() }));
    return (reports, { host, incarnation, atUs }) => {
      const machine = machineOf(host);
      if (machine.life.incarnation !== incarnation) machine.life = life(incarnation, atUs);
      const {
        closed,
        life: { open, bootUs },
      } = machine;
      for (const fact of reports.map((report) => report.fact as Exclude<CommitFact, { type: 'gained' }>)) {
        const { transaction } = fact;
        if (fact.type === 'begun') begunUs.set(transaction, begunUs.get(transaction) ?? atUs);
        else if (fact.type === 'decided') {
          closed.add(transaction);
          open.delete(transaction);
        } else if (fact.vote === 'yes' && !closed.has(transaction) && !open.has(transaction))
          open.set(transaction, { sinceUs: atUs, isSurvivor: (begunUs.get(transaction) ?? 0) >= bootUs });
      }
      return open;
    };
  },
});

const inDoubt = withOptions(
  {
    within: duration(
      5000,
      'How long a participant may stay in doubt. Time in which the participant is down does not count.',
    ),
    from: duration(
      0,
      'The earliest time from which the limit is measured. A protocol only has to decide once there are no more ' +
        'failures, so this is usually the end of the faults.',
    ),
    onlySurvivors: flag(
      false,
      'Judges only participants that have not crashed since the transaction began. With three-phase commit, these need no coordinator.',
    ),
  },
  ({ within, from, onlySurvivors }) =>
    pendingAtMost(
      'in-doubt',
      'No running participant is in doubt about a transaction for longer than a bound.',
      'transaction',
      { withinUs: within * 1000, fromUs: from * 1000 },
      select(inDoubtVotes.state, (open) =>
        [...open].flatMap(([transaction, { isSurvivor }]) =>
          isSurvivor || !onlySurvivors ? transaction : [],
        ),
      ),
    ),
  ({ within, from }) => ({ ...inTime({ within: Number(within) + Number(from) }), severity: 'error' }),
);

/** AC5. A participant may block for as long as another machine has not recovered. */
const transactionsEnd = atTheEnd(
  'transactions-end',
  'In the end, every participant that has voted yes knows the decision.',
  () => {
    const openAt = new Map<string, ReadonlyMap<string, InDoubtVote> | undefined>();
    return {
      observe: ({ host, state }) => void openAt.set(host, inDoubtVotes.state(state)),
      judge(_, healed, { nowUs }) {
        const [host, open] = [...openAt].find(([, some]) => some !== undefined && some.size > 0) ?? [];
        if (host === undefined) return passed;
        if ([...openAt].some(([other, some]) => some === undefined || healed?.has(other) === false))
          return inconclusive('not all machines have recovered');
        const [transaction, { sinceUs }] = [...open!][0]!;
        const message = `${host} has voted yes for transaction ${JSON.stringify(transaction)}, and has never learnt the decision`;
        const states = [{ host, sinceUs, shows: { transaction, vote: 'yes' } }];
        return failed({
          check: 'transactions-end',
          message,
          atUs: nowUs,
          ...shownByStates(states, { ids: [transaction] }),
        });
      },
    };
  },
);

export const commitChecks: readonly Check[] = [
  fromFacts(commitment, commits, [begun, voted, decided], [transactionContract.facts.decided]),
  fromFacts(inDoubt, inDoubtVotes, [voted, decided]),
  fromFacts(atRest(transactionsEnd, pendingWork), inDoubtVotes, [voted, decided]),
  fromFacts(atRest(moneyConserved, pendingWork), books, [gained]),
];
