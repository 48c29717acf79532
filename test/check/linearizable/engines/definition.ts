/**
 * Linearizability by definition: every order that respects real time, with every choice of the operations whose
 * outcome is unknown, against specifications that share no code with the models. Only for a handful of operations.
 */
import { endOf, type Operation } from '../../../../sim/check/history.ts';

/** The state after an operation with this answer; undefined if it is impossible. */
type Specification = (state: unknown, operation: Operation) => unknown;

const answers = ({ type, output = null }: Operation, truth: unknown): boolean =>
  type !== 'ok' || output === (truth ?? null) || JSON.stringify(output) === JSON.stringify(truth ?? null);

const register: Specification = (state, operation) => {
  switch (operation.f) {
    case 'read':
    case 'get':
      return answers(operation, state) ? state : undefined;
    case 'write':
    case 'put':
      return operation.value ?? null;
    case 'delete':
      return null;
    default: {
      const [from, to] = operation.value as [unknown, unknown];
      const succeeds = (from ?? null) === state;
      if (operation.type === 'ok' && succeeds !== (operation.output !== false)) return undefined;
      return succeeds ? (to ?? null) : state;
    }
  }
};

const queue: Specification = (state, operation) => {
  const waiting = state as unknown[];
  if (operation.f === 'enqueue') return [...waiting, operation.value];
  return answers(operation, waiting[0]) ? waiting.slice(1) : undefined;
};

const stack: Specification = (state, operation) => {
  const inside = state as unknown[];
  if (operation.f === 'push') return [operation.value, ...inside];
  return answers(operation, inside[0]) ? inside.slice(1) : undefined;
};

const priorities: Specification = (state, operation) => {
  const inside = state as number[];
  if (operation.f === 'insert') return [...inside, operation.value as number].sort((a, b) => a - b);
  return answers(operation, inside[0]) ? inside.slice(1) : undefined;
};

/** Only a held lock can be released, and only then is an acquisition refused. */
const mutex: Specification = (state, operation) => {
  const isRefused = operation.type === 'ok' && operation.output === false;
  if (operation.f === 'release') return state === 'held' ? 'free' : undefined;
  if (isRefused) return state === 'held' ? state : undefined;
  return state === 'free' ? 'held' : undefined;
};

const counter: Specification = (state, operation) => {
  if (operation.f === 'read') return answers(operation, state) ? state : undefined;
  const amount = (operation.value as number | undefined) ?? 1;
  return (state as number) + (operation.f === 'decrement' ? -amount : amount);
};

const list: Specification = (state, operation) => {
  if (operation.f === 'append') return [...(state as unknown[]), operation.value];
  return operation.type !== 'ok' || answers({ ...operation, output: operation.output ?? [] }, state)
    ? state
    : undefined;
};

/** The state is a sorted list of numbers. */
const set: Specification = (state, operation) => {
  const elements = state as number[];
  const { f, value, output, type } = operation;
  if (f === 'read') {
    const listed = type === 'ok' ? (output as number[]).toSorted((a, b) => a - b) : elements;
    return JSON.stringify(listed) === JSON.stringify(elements) ? state : undefined;
  }
  const isThere = elements.includes(value as number);
  if (f === 'contains') return answers(operation, isThere) ? state : undefined;
  if (typeof output === 'boolean' && !answers(operation, f === 'add' ? !isThere : isThere)) return undefined;
  if (f === 'remove') return elements.filter((element) => element !== value);
  return isThere ? state : [...elements, value as number].sort((a, b) => a - b);
};

const rising: Specification = (state, { output, type }) => {
  if (type !== 'ok') return state;
  return state === null || (output as number) > (state as number) ? output : undefined;
};

const unique: Specification = (state, { output, type }) => {
  const issued = state as unknown[];
  if (type !== 'ok') return state;
  return issued.includes(output) ? undefined : [...issued, output].sort();
};

const specifications = { register, queue, stack, priorities, mutex, counter, list, set, rising, unique };

export type SpecificationName = keyof typeof specifications;

export function isLinearizable(
  name: SpecificationName,
  history: readonly Operation[],
  initial: unknown,
): boolean {
  const step = specifications[name];
  const operations = history.filter((operation) => operation.type !== 'fail');
  let certain = 0;
  const before = operations.map((operation, at) => {
    if (operation.type === 'ok') certain |= 1 << at;
    return operations.reduce((mask, other, position) => {
      return endOf(other) < operation.call ? mask | (1 << position) : mask;
    }, 0);
  });
  const dead = new Set<string>();
  const visit = (placed: number, state: unknown): boolean => {
    if ((placed & certain) === certain) return true;
    const key = `${placed} ${JSON.stringify(state)}`;
    if (dead.has(key)) return false;
    for (let at = 0; at < operations.length; at++) {
      if ((placed >> at) & 1 || (before[at]! & ~placed) !== 0) continue;
      const after = step(state, operations[at]!);
      if (after !== undefined && visit(placed | (1 << at), after)) return true;
    }
    dead.add(key);
    return false;
  };
  return visit(0, initial);
}
