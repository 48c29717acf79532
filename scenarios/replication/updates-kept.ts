/** Whether counters, sets and maps have lost an update, or made one up. */
import {
  type History,
  inconclusive,
  type Operation,
  passed,
  shownByOperations,
  type Verdict,
} from '../../sim/check/index.ts';
import { failedForGood } from '../../sim/check/verdict.ts';
import type { Check } from '../../sim/engine/index.ts';
import { ofQuietReads, settleOption } from '../general/quiet-reads.ts';

const reads = ['sum', 'elements', 'fields'];
const isRead = ({ f }: Operation): boolean => reads.includes(f);

export const updatesKept: Check = {
  name: 'updates-kept',
  about:
    'Once copies have converged, counters, sets and maps contain every acknowledged update, and nothing that was never written.',
  kind: 'history',
  options: { settle: { ...settleOption, default: 2000 } },
  fits: ({ name }) => name === 'objects',
  ...ofQuietReads(isRead, judged),
};

interface Problem {
  readonly message: string;
  readonly operations: readonly Operation[];
}

function judged(history: History): Verdict {
  const answers = history.filter((operation) => isRead(operation) && operation.type === 'ok');
  if (answers.length === 0) return inconclusive('no read succeeded after the last write');
  const writes = history.filter((operation) => !isRead(operation) && operation.type !== 'fail');
  for (const read of answers) {
    const same = writes.filter(({ key }) => key === read.key);
    const problem = problemOf(read, same);
    if (problem === undefined) continue;
    const { message, operations } = problem;
    const place = `${read.client ?? `process ${read.process}`} read ${JSON.stringify(read.output)} from "${read.key}"`;
    return failedForGood({
      check: updatesKept.name,
      message: `${place}, ${message}`,
      ...shownByOperations([...operations, read]),
    });
  }
  return passed;
}

function problemOf(read: Operation, writes: readonly Operation[]): Problem | undefined {
  switch (read.f) {
    case 'sum':
      return sumProblem(
        read.output as number,
        writes.filter(({ f }) => f === 'add'),
      );
    case 'elements':
      return elementsProblem(read.output as string[], writes);
    default:
      return fieldsProblem(
        read.output as [string, unknown[]][],
        writes.filter(({ f }) => f === 'put'),
      );
  }
}

/** An addition of unknown outcome may or may not count. */
function sumProblem(sum: number, additions: readonly Operation[]): Problem | undefined {
  let [least, most] = [0, 0];
  for (const { type, value } of additions) {
    const amount = value as number;
    least += type === 'ok' ? amount : Math.min(0, amount);
    most += type === 'ok' ? amount : Math.max(0, amount);
  }
  if (sum >= least && sum <= most) return undefined;
  const range = least === most ? `${least}` : `from ${least} to ${most}`;
  return { message: `but all additions make ${range}`, operations: additions.slice(-5) };
}

/** An element must be there if no removal was called after an acknowledged insertion, or at the same time. */
function elementsProblem(elements: readonly string[], writes: readonly Operation[]): Problem | undefined {
  const insertions = writes.filter(({ f }) => f === 'insert');
  const invented = elements.find((element) => !insertions.some(({ value }) => value === element));
  if (invented !== undefined) return { message: `but "${invented}" was never inserted`, operations: [] };
  const lost = insertions.find(
    ({ type, value, call }) =>
      type === 'ok' &&
      !elements.includes(value as string) &&
      !writes.some(
        (other) => other.f === 'remove' && other.value === value && (other.return ?? Infinity) > call,
      ),
  );
  return (
    lost && { message: `but "${lost.value}" had been inserted and not removed since`, operations: [lost] }
  );
}

function fieldsProblem(
  fields: readonly (readonly [string, readonly unknown[]])[],
  writes: readonly Operation[],
): Problem | undefined {
  const values = new Map(fields);
  const writesOf = (field: string) => writes.filter(({ value }) => (value as [string, unknown])[0] === field);
  for (const [field, contents] of fields) {
    const written = writesOf(field).map(({ value }) => (value as [string, unknown])[1]);
    const invented = contents.find((content) => !written.includes(content));
    if (invented !== undefined)
      return { message: `but ${invented} was never written to "${field}"`, operations: [] };
  }
  const lost = writes.find(
    ({ type, value }) => type === 'ok' && !values.has((value as [string, unknown])[0]),
  );
  return lost && { message: 'without a field that had been written', operations: [lost] };
}
