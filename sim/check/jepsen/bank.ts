/**
 * Whether money is conserved, as in Jepsen's bank workload: transfers move it between accounts, so every read of all
 * accounts has the same total. A wrong total reveals a read that is not a snapshot, or half a transfer.
 */
import type { BankEvidence } from '../evidence.ts';
import { assertWellFormed, endOf, type History, HistoryError, type Operation } from '../history.ts';
import { show } from '../plain.ts';
import { failed, inconclusive, passed, shownByOperations, type Verdict, type Violation } from '../verdict.ts';
import { formatCaller, returnedAt } from '../wording.ts';

export interface BankOptions {
  /** The sum of all balances. Default: that of the first successful read. */
  readonly total?: number;
  /** Whether a balance below zero is a violation. Default: true, as in Jepsen. */
  readonly noOverdraft?: boolean;
  /** The accounts that every read must return, and no others. Default: those of the first successful read. */
  readonly accounts?: readonly string[];
}

export type BankVerdict = Verdict & {
  readonly operations: number;
  /** The number of successful reads, and of those that are wrong. */
  readonly reads: number;
  readonly wrong: number;
  /** The expected total; `null` if it is not known. */
  readonly total: number | null;
};

const violationsMax = 20;

type Balances = Readonly<Record<string, number>>;

/**
 * Judges `read`, whose output is an object of balances by account, in whole numbers. Other functions (`transfer` …)
 * are ignored. Inconclusive if nothing was read, or if only one read exists and no total is given. A balance of
 * `null` counts as missing.
 * @throws HistoryError if the output of a read is not an object of whole numbers
 */
export function bank(history: History, options: BankOptions = {}): BankVerdict {
  assertWellFormed(history);
  const reads: { operation: Operation; balances: Balances }[] = [];
  for (const [at, operation] of history.entries()) {
    if (operation.f !== 'read' || operation.type !== 'ok') continue;
    reads.push({ operation, balances: balancesOf(operation, at) });
  }
  const accounts = options.accounts ?? Object.keys(reads[0]?.operation.output ?? {});
  const first = reads.find(({ balances }) => missingIn(balances, accounts).length === 0) ?? reads[0];
  const total = options.total ?? (first === undefined ? null : sum(first.balances));
  const right: Operation[] = [];
  const wrong: { operation: Operation; balances: Balances; problem: string }[] = [];
  for (const { operation, balances } of reads) {
    const problem = findProblem(balances, accounts, total ?? 0, options.noOverdraft ?? true);
    if (problem === undefined) right.push(operation);
    else wrong.push({ operation, balances, problem });
  }
  const counts = { operations: history.length, reads: reads.length, wrong: wrong.length, total };
  if (wrong.length > 0) {
    const violations = wrong
      .slice(0, violationsMax)
      .map(({ operation: read, balances, problem }): Violation => {
        const around = neighbours(read, right);
        const evidence: BankEvidence = {
          type: 'bank',
          read,
          balances,
          total: sum(balances),
          expected: total ?? 0,
          ...around,
        };
        const { before, after } = around;
        return {
          ...shownByOperations([read]),
          check: 'bank',
          message: `a read by ${formatCaller(read)}, which returned at ${returnedAt(read)}, ${problem}`,
          about: shownByOperations([before, read, after].filter((operation) => operation !== null)).about,
          evidence,
        };
      });
    return { ...failed(...violations), ...counts };
  }
  if (reads.length === 0) return { ...inconclusive('no read succeeded, so no total is known'), ...counts };
  if (reads.length === 1 && options.total === undefined) {
    return {
      ...inconclusive('a single read has nothing to compare with: give the total, or read again'),
      ...counts,
    };
  }
  return { ...passed, ...counts };
}

function balancesOf({ f, output }: Operation, at: number): Balances {
  const isObject = typeof output === 'object' && output !== null && !Array.isArray(output);
  const known = isObject ? Object.entries(output).filter(([, balance]) => balance !== null) : [];
  if (!isObject || !known.every(([, balance]) => Number.isSafeInteger(balance))) {
    const problem = `its output ${show(output)} should be an object of whole balances by account, such as {"a":10,"b":5}`;
    throw new HistoryError(problem, { at, f });
  }
  return Object.fromEntries(known);
}

const missingIn = (balances: Balances, accounts: readonly string[]): string[] =>
  accounts.filter((account) => !Object.hasOwn(balances, account));

function findProblem(
  balances: Balances,
  accounts: readonly string[],
  expected: number,
  noOverdraft: boolean,
): string | undefined {
  const missing = missingIn(balances, accounts);
  if (missing.length > 0) return `lacked the balance of ${missing.map(show).join(', ')}: ${show(balances)}`;
  const total = sum(balances);
  if (total !== expected) {
    const difference = total > expected ? `${total - expected} too much` : `${expected - total} too little`;
    return `found a total of ${total} instead of ${expected}, ${difference}: ${show(balances)}`;
  }
  if (Object.keys(balances).length > accounts.length) {
    const unknown = Object.keys(balances).find((account) => !accounts.includes(account));
    return `found the unknown account ${show(unknown)}: ${show(balances)}`;
  }
  const overdrawn = Object.entries(balances).find(([, balance]) => balance < 0);
  if (!noOverdraft || overdrawn === undefined) return undefined;
  return `found account ${show(overdrawn[0])} overdrawn at ${overdrawn[1]}: ${show(balances)}`;
}

const sum = (balances: Balances): number => Object.values(balances).reduce((left, right) => left + right, 0);

/** The correct reads just before and just after a wrong one: the money went wrong between them. */
function neighbours(read: Operation, right: readonly Operation[]): Pick<BankEvidence, 'before' | 'after'> {
  let before: Operation | null = null;
  let after: Operation | null = null;
  for (const candidate of right) {
    if (endOf(candidate) < read.call && (before === null || endOf(candidate) > endOf(before)))
      before = candidate;
    if (candidate.call > endOf(read) && (after === null || candidate.call < after.call)) after = candidate;
  }
  return { before, after };
}
