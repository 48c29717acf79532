/** Whether transfers conserve money, and which of them is to blame if they do not. */
import { type CommitFact, commitContract } from '../../protocols/contracts/index.ts';
import {
  type FinalInvariant,
  failed,
  type History,
  select,
  shownByStates,
  sumConserved,
  type Violation,
} from '../../sim/check/index.ts';
import { latestFacts, reading } from './reading.ts';
import { type Suspect, Transactions } from './suspects.ts';

interface Turn {
  /** What the machine has gained, if it has said so. It may have several participants, each in a mount. */
  readonly gained: number | undefined;
  readonly facts: readonly CommitFact[];
}

export const books = reading<Turn>({
  kinds: Object.values(commitContract.facts),
  start() {
    const latest = latestFacts(({ amount }: Extract<CommitFact, { type: 'gained' }>) => amount);
    return (reports, observation) => {
      const amounts = latest(
        reports.filter(({ kind }) => kind.type === 'gained'),
        observation,
      );
      return {
        gained: amounts.length === 0 ? undefined : amounts.reduce((sum, amount) => sum + amount),
        facts: reports.map(({ fact }) => fact as CommitFact),
      };
    };
  },
});

const conserved = sumConserved(
  'money-conserved',
  'In the end, the sum of all accounts is what it was at the start.',
  'money that was made or lost',
  0,
  select(books.state, ({ gained }) => gained),
);

export const moneyConserved: FinalInvariant = {
  ...conserved,
  start() {
    const sum = conserved.start();
    const transactions = new Transactions();
    return {
      observe(observation) {
        sum.observe(observation);
        const turn = books.state(observation.state);
        if (turn !== undefined) transactions.note(observation, turn.facts, turn.gained);
      },
      judge(healed, ending) {
        const verdict = sum.judge(healed, ending);
        if (verdict.verdict !== 'failed') return verdict;
        // It is the same failure whether or not a run reveals who is to blame.
        const violation = { ...verdict.violations[0]!, variant: 'wrong sum' };
        return failed(naming(transactions.suspects(), violation, ending?.history ?? []));
      },
    };
  },
};

const suspectsShown = 3;

function naming(suspects: readonly Suspect[], violation: Violation, history: History): Violation {
  if (suspects.length === 0) return violation;
  const shown = suspects
    .slice(0, suspectsShown)
    .map((suspect) => ({ ...suspect, transfer: transferOf(suspect, history) }));
  const sentences = shown.map(({ transaction, transfer, problem }) => {
    const guess = transfer && ` (apparently ${transfer.client}'s transfer ${JSON.stringify(transfer.value)})`;
    return `transaction ${JSON.stringify(transaction)}${guess ?? ''} ${problem}`;
  });
  const more = suspects.length > shown.length ? [`there are ${suspects.length} suspects in all`] : [];
  const operations = [...new Set(shown.flatMap(({ transfer }) => transfer ?? []))];
  return {
    ...violation,
    message: [violation.message, ...sentences, ...more].join('; '),
    ...shownByStates(
      shown.flatMap(({ states }) => states),
      {
        ids: shown.map(({ transaction }) => transaction),
        ...(operations.length > 0 && {
          operations: operations.sort((left, right) => left.call - right.call),
        }),
      },
    ),
  };
}

/** Operations do not know the ids of their transactions. This is the only transfer that fits by its time, client and amount, if any. */
function transferOf({ begun, amounts }: Suspect, history: History) {
  if (begun === undefined) return undefined;
  const { host, atUs } = begun;
  const isClient = history.some(({ client }) => client === host);
  const open = history.filter(
    ({ f, client, callUs = 0, returnUs }) =>
      f === 'transfer' && (!isClient || client === host) && callUs <= atUs && atUs <= (returnUs ?? atUs),
  );
  const alike = open.filter(({ value }) => Array.isArray(value) && amounts.includes(value[2]));
  const fitting = alike.length > 0 ? alike : open;
  return fitting.length === 1 ? fitting[0] : undefined;
}
