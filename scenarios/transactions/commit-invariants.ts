/** Invariants about atomic commitment (Bernstein, Hadzilacos and Goodman, §7.2). */
import type { AccountsView, CommitmentView } from '../../protocols/transactions/index.ts';
import {
  atomicCommitment,
  changes,
  type Invariant,
  pendingAtMost,
  shownByStates,
  sumConserved,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/index.ts';

const viewOf = (state: unknown): CommitmentView | undefined =>
  (state as CommitmentView).ballots === undefined ? undefined : (state as CommitmentView);

/** Clients count as participants that decide: all of them must learn the same outcome. */
const commitment = atomicCommitment(
  'atomic-commitment',
  'All participants and clients learn the same decision, which never changes, and it is commit only if all voted yes (AC1 to AC3).',
  (state) => viewOf(state)?.ballots,
  { revision: (state) => viewOf(state)?.ballots },
);

const inDoubt = (withinMs: number, fromMs: number, onlySurvivors: boolean) =>
  pendingAtMost(
    'in-doubt',
    'No running participant is in doubt about a transaction for longer than a bound (AC5).',
    'transaction',
    { withinUs: withinMs * 1000, fromUs: fromMs * 1000 },
    (state) => {
      const { inDoubt, recovered = [] } = viewOf(state) ?? {};
      return onlySurvivors ? inDoubt?.filter((transaction) => !recovered.includes(transaction)) : inDoubt;
    },
  );

const conserved = sumConserved(
  'money-conserved',
  'Finally, the sum of all accounts is what it was at the start.',
  'money that was made or lost',
  0,
  (state) => (state as Partial<AccountsView>).gained,
);

/** A participant that has forgotten its vote may vote again, and differently, when a late copy of the request arrives. */
const votesRecalled: Invariant = {
  name: 'votes-recalled',
  about:
    'After a restart, a participant still knows how it has voted about each transaction that is not finished.',
  kind: 'always',
  reads: (state) => viewOf(state)?.recalls !== undefined,
  start() {
    /** By participant: its incarnation, and the transactions for which it has voted. */
    const lives = new Map<string, { readonly life: number; readonly voted: Set<string> }>();
    const hasChanged = changes((state) => viewOf(state)?.ballots);
    return {
      observe(observation) {
        const { host, incarnation: life, up, state, atUs } = observation;
        const { recalls, ballots = [] } = (up && state !== undefined && viewOf(state)) || {};
        if (recalls === undefined || !hasChanged(observation)) return undefined;
        const before = lives.get(host);
        const voted = before?.life === life ? before.voted : new Set<string>();
        if (voted !== before?.voted) lives.set(host, { life, voted });
        for (const { transaction, vote } of ballots) if (vote !== undefined) voted.add(transaction);
        if (before === undefined || before.voted === voted) return undefined;
        for (const transaction of before.voted) {
          if (recalls(transaction)) continue;
          const message = `${host} has voted about transaction ${transaction}, and has forgotten it in a restart`;
          const states = [{ host, sinceUs: atUs, shows: { transaction } }];
          return {
            check: votesRecalled.name,
            message,
            atUs,
            ...shownByStates(states, { ids: [transaction] }),
          };
        }
        return undefined;
      },
    };
  },
};

export const commitmentChecks: readonly Check[] = [
  commitment,
  votesRecalled,
  {
    ...inDoubt(0, 0, false),
    options: {
      within: {
        type: 'duration',
        default: 5000,
        min: 1,
        about: 'The bound. Time in which the participant is down does not count.',
      },
      from: {
        type: 'duration',
        default: 0,
        min: 0,
        about:
          'When the clock starts at the earliest. A protocol only has to decide once there are no more failures, so this is usually the end ' +
          'of the faults.',
      },
      onlySurvivors: {
        type: 'flag',
        default: false,
        about:
          'Judges only participants that have not crashed since they voted. With three-phase commit, these need no coordinator.',
      },
    },
    start: ({ within, from, onlySurvivors }) =>
      inDoubt(Number(within), Number(from ?? 0), onlySurvivors === true).start(),
  },
  conserved,
];
