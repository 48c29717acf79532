/** What a transactional store guarantees. */
import type { Isolation } from '../../protocols/contracts/index.ts';
import { getOrCreate } from '../../sim/check/collections.ts';
import {
  failed,
  type History,
  HistoryError,
  isolated,
  isolationLevelNamed,
  isolationLevels,
  type MicroOperation,
  type Operation,
  passed,
  shownByOperations,
} from '../../sim/check/index.ts';
import { show } from '../../sim/check/plain.ts';
import { assertTransactions } from '../../sim/check/transactions/transaction.ts';
import type { Check } from '../../sim/engine/index.ts';
import { throughout } from '../../sim/engine/scenario/catalogue/check-timing.ts';
import { atRest, type Leftover } from '../general/at-rest.ts';

const undeclared = 'undeclared';

export const isolationOption = (about: string) =>
  ({
    type: 'choice',
    of: [undeclared, ...(isolationLevels satisfies readonly Isolation[])],
    default: undeclared,
    about,
  }) as const;

/** At such a level, two transactions may both read a list, and each write it back with its own element. */
export const allowsLostUpdates = (level: unknown): boolean =>
  level === 'read-uncommitted' || level === 'read-committed';

const stepsOf = (steps: unknown): readonly MicroOperation[] =>
  Array.isArray(steps) ? (steps as MicroOperation[]).filter((step) => Array.isArray(step)) : [];

/** Typed programs answer 0 for a register that was never written. Clients never write 0, and Elle accepts it, too. */
function withoutZeros(operation: Operation): Operation {
  if (!Array.isArray(operation.output)) return operation;
  const output = operation.output.map((micro) =>
    Array.isArray(micro) && micro[0] === 'r' && micro[2] === 0 ? [micro[0], micro[1], null] : micro,
  );
  return { ...operation, output };
}

const transactionsIsolated: Check = {
  name: 'transactions-isolated',
  about: 'Transactions show no anomaly that their isolation level forbids.',
  kind: 'history',
  timing: throughout,
  options: { level: isolationOption('The level to check, in place of the isolation of the workload.') },
  fits: ({ operations = ['txn'] }) => operations.includes('txn'),
  complete({ level }, { isolation }) {
    if (level === undeclared && isolation !== undefined && isolation !== undeclared)
      return { options: { level: isolation } };
    if (level === undeclared) {
      const hint =
        isolation === undefined
          ? 'write transactions-isolated: { level: serializable }, or another level'
          : "write workload: { isolation: serializable }, or another level; a protocol can declare it with transactionContract.clients(client, { isolation: 'serializable' })";
      return { message: 'nothing says which isolation level the transactions must have', hint };
    }
    if (isolation === undefined || isolation === level || !allowsLostUpdates(level))
      return { options: { level: level! } };
    return {
      message: `the workload must know that the level is ${level}, which allows lost updates`,
      hint: `write workload: { isolation: ${level} }`,
    };
  },
  judge({ history }, { level }) {
    const appends = history.some(({ value }) => stepsOf(value).some(([f]) => f === 'append'));
    const hasLists =
      appends ||
      history.some(({ output }) => stepsOf(output).some(([f, , read]) => f === 'r' && isEmptyList(read)));
    const workload = hasLists ? 'list-append' : 'rw-register';
    // A malformed request is the mistake of a workload or a script, so its error is not caught.
    assertTransactions(
      history.map((operation) => ({ ...operation, type: 'info' })),
      workload,
    );
    try {
      assertTransactions(history, workload);
    } catch (error) {
      if (!(error instanceof HistoryError)) throw error;
      const shown = shownByOperations([history[error.at!]!]);
      return failed({ ...shown, check: 'transactions-isolated', message: error.message });
    }
    const judged = hasLists ? history : history.map(withoutZeros);
    const verdict = isolated(judged, { level: isolationLevelNamed(String(level)), workload });
    // Registers rarely show in which order they were written, and this level guarantees nothing else. Elle accepts that, too.
    const showsLittle = level === 'read-uncommitted' && verdict.inference.strength === 'partial';
    return verdict.verdict === 'inconclusive' && showsLittle ? passed : verdict;
  },
};

const isEmptyList = (value: unknown): boolean => Array.isArray(value) && value.length === 0;

type Write = readonly [step: MicroOperation, transaction: Operation];

/** The writes of the committed transactions, by key. */
function committedWrites(history: History): Map<string, Write[]> {
  const writes = new Map<string, Write[]>();
  for (const transaction of history.filter(({ type }) => type === 'ok')) {
    for (const step of stepsOf(transaction.value))
      if (step[0] !== 'r') getOrCreate(writes, String(step[1]), () => []).push([step, transaction]);
  }
  return writes;
}

/**
 * The first committed write that a read lacks. Only the strong levels order the writes to a register by time, so any value will do for one.
 * @param reads the last one of each key
 */
function lostCommitIn(reads: ReadonlyMap<string, Operation>, history: History): Leftover | undefined {
  for (const [key, writes] of committedWrites(history)) {
    const read = reads.get(key)!;
    const found = stepsOf(read.output)[0]?.[2];
    const isLost = ([[f, , value], transaction]: Write) =>
      transaction.return! < read.call &&
      (f === 'append' ? !(Array.isArray(found) && found.includes(value)) : !found);
    const lost = writes.find(isLost);
    if (lost === undefined) continue;
    const [[, , value], transaction] = lost;
    const message = `${transaction.client} committed ${show(value)} to ${show(key)}, but the last read of that key returned ${show(found ?? null)}`;
    return { message, operations: [transaction, read] };
  }
  return undefined;
}

/** Most levels let a transaction read from the past, so to them a commit that nobody ever sees is no anomaly. */
const commitsKept = atRest({
  name: 'commits-kept',
  about:
    'In the end, every list has all elements that were committed, and no register that was written is empty.',
  settleMs: 30_000,
  fits: ({ name }) => name === 'txn',
  keysOf: (history) => committedWrites(history).keys(),
  leftoverIn: lostCommitIn,
});

export const transactionChecks: readonly Check[] = [transactionsIsolated, commitsKept];
