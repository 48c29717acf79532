/**
 * Finds the transactions that may explain a wrong sum of money. Votes and decisions do not always show them: a machine that has both
 * accounts of a transfer reports its decision after the first. So each change of a machine's money is also paired with its opposite.
 */
import type { CommitFact } from '../../protocols/contracts/index.ts';
import { countWhile, getOrCreate } from '../../sim/check/collections.ts';
import type { ShownState } from '../../sim/check/evidence.ts';
import type { Observation } from '../../sim/check/index.ts';

interface Moment {
  readonly host: string;
  readonly atUs: number;
}

type Reported = Moment & { readonly fact: Exclude<CommitFact, { type: 'gained' }> };

interface Change extends Moment {
  readonly amount: number;
  /** What its machine has committed just before and just after it, the closest first. */
  readonly transactions: readonly string[];
}

export interface Suspect {
  readonly transaction: string;
  /** The rest of a sentence about the transaction, which says how sure it is. */
  readonly problem: string;
  readonly begun: Moment | undefined;
  /** The sizes of its changes that have no opposite. */
  readonly amounts: readonly number[];
  readonly states: readonly ShownState[];
}

/** Only takes notes during a run, since nearly all runs conserve money. */
export class Transactions {
  readonly #reported: Reported[] = [];
  readonly #changes: Omit<Change, 'transactions'>[] = [];
  readonly #gained = new Map<string, number>();
  /** A check that fails is judged again and again while the run waits for it. */
  #suspects: readonly Suspect[] | undefined;

  /** @param gained what the machine has gained since the start, if that is known */
  note({ host, atUs }: Observation, facts: readonly CommitFact[], gained: number | undefined): void {
    for (const fact of facts) {
      if (fact.type === 'gained') continue;
      this.#reported.push({ host, atUs, fact });
      this.#suspects = undefined;
    }
    const amount = gained === undefined ? 0 : gained - (this.#gained.get(host) ?? 0);
    if (amount === 0) return;
    this.#changes.push({ host, atUs, amount });
    this.#gained.set(host, gained!);
    this.#suspects = undefined;
  }

  /** The likeliest first. */
  suspects(): readonly Suspect[] {
    this.#suspects ??= this.#findSuspects();
    return this.#suspects;
  }

  #findSuspects(): Suspect[] {
    const commits = Map.groupBy(this.#reported.filter(isCommit), ({ host }) => host);
    const changes: Change[] = this.#changes.map((change) => ({
      ...change,
      transactions: committedAround(change.atUs, commits.get(change.host) ?? []),
    }));
    const lone = Map.groupBy(
      pairings.reduce(withoutOpposites, changes),
      ({ transactions }) => transactions[0],
    );
    const suspects = [...Map.groupBy(this.#reported, ({ fact }) => fact.transaction)].flatMap(
      ([transaction, reported]) => {
        const unpaired = lone.get(transaction) ?? [];
        const split = splitOf(reported);
        const finding = split ?? imbalanceOf(unpaired);
        if (finding === undefined) return [];
        const begun = reported.find(({ fact }) => fact.type === 'begun');
        const amounts = unpaired.map(({ amount }) => Math.abs(amount));
        return { transaction, begun, amounts, isSplit: split !== undefined, ...finding };
      },
    );
    // One sign alone says little if many show it: a machine may not report its decisions, or apply several transactions at once.
    const ifFew = (some: Suspect[]) => (some.length <= guessesMax ? some : []);
    return [
      ...suspects.filter(({ isSplit, amounts }) => isSplit && amounts.length > 0),
      ...ifFew(suspects.filter(({ isSplit, amounts }) => isSplit && amounts.length === 0)),
      ...ifFew(suspects.filter(({ isSplit }) => !isSplit)),
    ];
  }
}

const guessesMax = 3;

/** Gives a change its labels. Only changes that share one may be paired. */
type Pairing = (change: Change) => readonly string[];

/** The surest first. */
const pairings: readonly Pairing[] = [
  ({ transactions }) => transactions.slice(0, 1),
  ({ transactions }) => transactions,
  () => ['any'],
];

type Finding = Pick<Suspect, 'problem' | 'states'>;

const isCommit = ({ fact }: Reported): boolean => fact.type === 'decided' && fact.decision === 'commit';

/** Describes a transaction that one machine has committed, while another one that has voted yes has not. */
function splitOf(reported: readonly Reported[]): Finding | undefined {
  const commit = reported.find(isCommit);
  const vote = reported.find(
    ({ host, fact }) =>
      fact.type === 'voted' &&
      fact.vote === 'yes' &&
      !reported.some((other) => other.host === host && isCommit(other)),
  );
  if (commit === undefined || vote === undefined) return undefined;
  const abort = reported.find(({ host, fact }) => host === vote.host && fact.type === 'decided');
  const [state, instead] =
    abort === undefined
      ? ['unfinished', 'has voted yes and reported no decision']
      : ['half done', 'has aborted it'];
  return {
    problem: `is ${state}: ${commit.host} has committed it, but ${vote.host} ${instead}`,
    states: [commit, abort ?? vote].map(({ host, atUs, fact: { type: _, ...shows } }) => ({
      host,
      sinceUs: atUs,
      shows,
    })),
  };
}

/** Describes the changes of a transaction that have no opposite, unless they add up to nothing. */
function imbalanceOf(changes: readonly Change[]): Finding | undefined {
  if (changes.reduce((sum, { amount }) => sum + amount, 0) === 0) return undefined;
  const parts = changes.map(
    ({ host, amount }) => `${host} ${amount > 0 ? 'gained' : 'lost'} ${Math.abs(amount)}`,
  );
  return {
    problem: `may be unfinished: at about the time of its commit, ${parts.join(' and ')}, and nothing made up for that`,
    states: changes.map(({ host, atUs, amount }) => ({ host, sinceUs: atUs, shows: { change: amount } })),
  };
}

/** A machine may report a commit before it applies it, in the same turn, or once it is durable. */
function committedAround(atUs: number, commits: readonly Reported[]): string[] {
  const countBefore = (us: number) => countWhile(commits, (commit) => commit.atUs < us);
  const fromUs = commits[countBefore(atUs + 1) - 1]?.atUs ?? atUs;
  const toUs = commits[countBefore(atUs)]?.atUs ?? atUs;
  return commits
    .slice(countBefore(fromUs), countBefore(toUs + 1))
    .sort((left, right) => Math.abs(left.atUs - atUs) - Math.abs(right.atUs - atUs))
    .map(({ fact }) => fact.transaction);
}

/** Removes each change together with the latest one before it that has the opposite amount and a label in common. */
function withoutOpposites(changes: readonly Change[], labelsOf: Pairing): Change[] {
  const left = new Set<Change>();
  const earlier = new Map<string, Change[]>();
  for (const change of changes) {
    const labels = labelsOf(change);
    const opposite = labels
      .flatMap((label) => earlier.get(`${-change.amount} ${label}`) ?? [])
      .findLast((other) => left.has(other));
    if (opposite !== undefined) left.delete(opposite);
    else {
      left.add(change);
      for (const label of labels) getOrCreate(earlier, `${change.amount} ${label}`, () => []).push(change);
    }
  }
  return [...left];
}
