/** Whether watches deliver every change exactly once and in order, judged by what clients saw alone. */
import { countWhile } from '../../sim/check/collections.ts';
import {
  failed,
  type History,
  inconclusive,
  type Operation,
  passed,
  shownByOperations,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import type { Step, Transacted, Watched } from './workload.ts';

/** A change that some client knows of, because it made it or a watch delivered it. */
interface Known {
  readonly revision: number;
  readonly key: string;
  readonly value: unknown;
  readonly source: Operation;
}

const name = 'watch-complete';

export const watchComplete: Check = {
  name,
  about: 'A watch delivers every change exactly once and in the order of revisions.',
  kind: 'history',
  fits: ({ operations = [] }) => operations.includes('watch'),
  judge({ history }) {
    const watched = history.filter(({ f, type }) => f === 'watch' && type === 'ok');
    const changes = knownChanges(history);
    if (!watched.some((operation) => outputOf(operation).changes.length > 0)) {
      return inconclusive('no watch delivered a change');
    }
    for (const operation of watched) {
      const problem = problemOf(operation, changes);
      if (problem === undefined) continue;
      const [message, source] = problem;
      return failed({ check: name, message, ...shownByOperations([source, operation]) });
    }
    return passed;
  },
};

const outputOf = ({ output }: Operation): Watched => output as Watched;

/** The changes that were delivered or acknowledged, each once, in the order of revisions. */
function knownChanges(history: History): readonly Known[] {
  const known = new Map<string, Known>();
  for (const source of history) {
    if (source.type !== 'ok') continue;
    for (const [revision, key, value] of changesOf(source)) {
      const id = `${revision} ${key}`;
      if (!known.has(id)) known.set(id, { revision, key, value, source });
    }
  }
  return [...known.values()].sort((left, right) => left.revision - right.revision);
}

function changesOf({ f, output }: Operation): Watched['changes'] {
  if (f === 'watch') return (output as Watched).changes;
  if (f !== 'transact') return [];
  const { revision, steps } = output as Transacted;
  // Deleting a key that does not exist changes nothing.
  const existed = (key: string) =>
    steps.some(([what, read, value]) => what === 'r' && read === key && value !== null);
  const writes = steps.filter(([what, key, value]: Step) => what === 'w' && (value !== null || existed(key)));
  return writes.map(([, key, value]) => [revision, key, value]);
}

/** What is wrong with one delivery, and the operation that contradicts it. */
function problemOf(
  operation: Operation,
  known: readonly Known[],
): readonly [message: string, source: Operation] | undefined {
  const { from, to, changes } = outputOf(operation);
  const client = operation.client ?? `process ${operation.process}`;
  const delivered = new Map<string, unknown>();
  let last = from;
  for (const [revision, key, value] of changes) {
    const id = `${revision} ${key}`;
    if (revision < last || revision <= from || delivered.has(id)) {
      return [`${client}'s watch delivered revision ${revision} of "${key}" again or too late`, operation];
    }
    delivered.set(id, value);
    last = revision;
  }
  const first = countWhile(known, ({ revision }) => revision <= from);
  for (let at = first; at < known.length && known[at]!.revision <= to; at++) {
    const { revision, key, value, source } = known[at]!;
    const id = `${revision} ${key}`;
    const change = `revision ${revision}, which set "${key}" to ${JSON.stringify(value)}`;
    if (!delivered.has(id))
      return [`${client}'s watch went from revision ${from} to ${to} without ${change}`, source];
    if (delivered.get(id) !== value)
      return [`${client}'s watch delivered another value for ${change}`, source];
  }
  return undefined;
}
