/**
 * Transactions as published histories write them. Elle's may lack `:f` or the invocations; Knossos calls
 * the micro-operations `:read` and `:write`.
 *
 *     {:type :ok, :value [[:append :x 1] [:r :y [1]]]}
 */

const names: ReadonlyMap<unknown, string> = new Map([
  ['r', 'r'],
  ['read', 'r'],
  ['w', 'w'],
  ['write', 'w'],
  ['append', 'append'],
]);

/** The relevant fields of an event or an operation. */
interface Fields {
  readonly f?: unknown;
  readonly value?: unknown;
  readonly output?: unknown;
}

/** Gives the steps of a transaction their usual names. Other operations are returned unchanged. */
export function withUsualNames<Given extends Fields>(fields: Given): Given {
  const { f, value, output } = fields;
  const isNamed = f !== undefined && f !== null;
  if (isNamed && f !== 'txn' && !isGrouped(f, value)) return fields;
  const [requested, answered] = [renamed(value), renamed(output)];
  if (requested === undefined && answered === undefined) return fields;
  return {
    ...fields,
    f: 'txn',
    ...(requested !== undefined && { value: requested }),
    ...(answered !== undefined && { output: answered }),
  };
}

/** Undefined if a value is not a list of micro-operations. */
function renamed(value: unknown): unknown[] | undefined {
  if (!Array.isArray(value) || value.length === 0) return undefined;
  const steps = value.map((step: unknown) =>
    Array.isArray(step) && step.length >= 2 && names.has(step[0])
      ? [names.get(step[0]), ...step.slice(1)]
      : undefined,
  );
  return steps.includes(undefined) ? undefined : steps;
}

/** Whether a `read` or a `write` consists of micro-operations of its own kind, as in Jepsen's long-fork workload. */
const isGrouped = (f: unknown, value: unknown): boolean =>
  Array.isArray(value) &&
  (f === 'read' || f === 'write') &&
  value.every((step) => Array.isArray(step) && step.length === 3 && step[0] === names.get(f));
