/** Invariants about atomic commitment (Bernstein, Hadzilacos and Goodman, §7.2). */
import { duration, flag } from '../../protocols/options.ts';
import type { CommitmentView } from '../../protocols/transactions/commitment/view.ts';
import {
  always,
  atomicCommitment,
  changes,
  exposing,
  pendingAtMost,
  select,
  shownByStates,
  sumConserved,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { withOptions } from '../../sim/engine/scenario/catalogue/with-options.ts';
import { ballotsOf, committer, moneyGained } from './selectors.ts';

/** Clients count as participants that decide: all of them must learn the same outcome. */
const commitment = atomicCommitment(
  'atomic-commitment',
  'All participants and clients learn the same decision, which never changes, and it is commit only if all voted yes.',
  ballotsOf,
  { revision: ballotsOf },
);

const inDoubt = (withinMs: number, fromMs: number, onlySurvivors: boolean) =>
  pendingAtMost(
    'in-doubt',
    'No running participant is in doubt about a transaction for longer than a bound.',
    'transaction',
    { withinUs: withinMs * 1000, fromUs: fromMs * 1000 },
    select(committer, ({ inDoubt, recovered = [] }) =>
      onlySurvivors ? inDoubt?.filter((transaction) => !recovered.includes(transaction)) : inDoubt,
    ),
  );

const conserved = sumConserved(
  'money-conserved',
  'By the end of the run, the sum of all accounts is what it was at the start.',
  'money that was made or lost',
  0,
  moneyGained,
);

/** A participant that has forgotten its vote may vote again, and differently, when a late copy of the request arrives. */
const votesRecalled = always(
  'votes-recalled',
  'After a restart, a participant still knows how it has voted about each transaction that is not finished.',
  exposing<Required<CommitmentView>>('ballots', 'recalls'),
  () => {
    /** By participant: its incarnation, and the transactions for which it has voted. */
    const lives = new Map<string, { readonly life: number; readonly voted: Set<string> }>();
    const hasChanged = changes(ballotsOf);
    return (observation) => {
      const { host, incarnation: life, state, atUs } = observation;
      const { recalls, ballots } = state;
      if (!hasChanged(observation)) return undefined;
      const before = lives.get(host);
      const voted = before?.life === life ? before.voted : new Set<string>();
      if (voted !== before?.voted) lives.set(host, { life, voted });
      for (const { transaction, vote } of ballots) if (vote !== undefined) voted.add(transaction);
      if (before === undefined || before.voted === voted) return undefined;
      for (const transaction of before.voted) {
        if (recalls(transaction)) continue;
        const message = `${host} has voted about transaction ${transaction}, and has forgotten it in a restart`;
        const states = [{ host, sinceUs: atUs, shows: { transaction } }];
        return { message, ...shownByStates(states, { ids: [transaction] }) };
      }
      return undefined;
    };
  },
);

export const commitmentChecks: readonly Check[] = [
  commitment,
  votesRecalled,
  withOptions(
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
        'Judges only participants that have not crashed since they voted. With three-phase commit, these need no coordinator.',
      ),
    },
    ({ within, from, onlySurvivors }) => inDoubt(within, from, onlySurvivors),
  ),
  conserved,
];
