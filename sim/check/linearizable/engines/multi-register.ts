/**
 * Several registers whose observed values were each written only once. Such a history is linearizable if its operations, as
 * transactions, are strictly serializable. Sound, and complete within the budget of that checker.
 */
import type { History, Operation } from '../../history.ts';
import type { Model } from '../../models/index.ts';
import { accessesOf, observedIn } from '../../models/multi-register.ts';
import { canonical } from '../../plain.ts';
import { isolated } from '../../transactions/isolated.ts';
import type { MicroOperation } from '../../transactions/transaction.ts';
import { fewWrong } from '../../transactions/unschedulable.ts';
import { calledAt, named, returnedAt } from '../../wording.ts';
import { illegalBecause, type LinearizabilityEngine } from '../engine.ts';

/** More operations than this are not listed in a sentence. */
const namedMax = 6;

export const multiRegisterEngine: LinearizabilityEngine = {
  name: 'transactions',
  models: ['multi-register'],
  judge(history, model) {
    const transactions = canonical(model.initial) === '{}' ? asTransactions(history) : undefined;
    if (transactions === undefined) {
      return {
        verdict: 'undecided',
        reason: 'a value that was read was stored more than once, or from the start',
      };
    }
    const result = judged(transactions);
    if (result.verdict === 'passed') return { verdict: 'linearizable' };
    if (result.verdict === 'inconclusive') return { verdict: 'undecided', reason: result.reason };
    const few = new Set(fewWrong(transactions, (part) => judged(part).verdict === 'failed'));
    const conflict = history.filter((_, at) => few.has(transactions[at]!));
    return illegalBecause('no-order', whyOf(conflict, model), conflict);
  },
};

function whyOf(conflict: History, model: Model): string {
  const [only] = conflict;
  if (conflict.length === 1) return `${named(only!)} ${model.why(model.initial, only!)}`;
  const shown = conflict
    .slice(0, namedMax)
    .map((operation) => `${named(operation)} (${calledAt(operation)} to ${returnedAt(operation)})`);
  const more = conflict.length > namedMax ? ` and ${conflict.length - namedMax} more` : '';
  return `no order explains the answers of ${shown.join(', ')}${more}`;
}

/** Operations of one process that touch at their ends are concurrent, so each gets a process of its own. */
const judged = (transactions: History) =>
  isolated(
    transactions.map((transaction, process) => ({ ...transaction, process })),
    { workload: 'rw-register' },
  );

/** Undefined if a read does not identify its writer. Values that nobody read are replaced by different ones. */
function asTransactions(history: History): Operation[] | undefined {
  const observed = observedIn(history);
  const written = new Set<string>();
  let isAmbiguous = false;
  let unobserved = 0;
  const transactions = history.map((operation): Operation => {
    const steps = accessesOf(operation).map(({ isWrite, key, value = null }): MicroOperation => {
      if (!isWrite) return ['r', key, value === null ? null : canonical(value)];
      const version = canonical([key, value]);
      if (!observed.has(version)) return ['w', key, unobserved++];
      isAmbiguous ||= value === null || written.has(version);
      written.add(version);
      return ['w', key, canonical(value)];
    });
    return { ...operation, f: 'txn', value: steps, output: steps };
  });
  return isAmbiguous ? undefined : transactions;
}
