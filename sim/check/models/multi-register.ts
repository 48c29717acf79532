/** Several registers that are read and written together. */
import type { Operation } from '../history.ts';
import { canonical, idOf, same, show } from '../plain.ts';
import { defineModel, illegal, isNothing, type Model, unlike } from './model.ts';

type Pairs = readonly (readonly [key: string, value: unknown])[];
type Registers = Readonly<Record<string, unknown>>;

/** A step of an operation: the value that it found, or the one that it stored. */
interface Access {
  readonly isWrite: boolean;
  readonly key: string;
  readonly value: unknown;
}

export const multiRegister: Model = defineModel({
  name: 'multi-register',
  about: 'Named registers, several of which are read or written in one operation; each starts as null.',
  initial: {},
  vocabulary: {
    read: 'a list of keys, or nothing; returns [key, value] pairs',
    write: 'a list of [key, value] pairs to store; the answer is ignored',
    txn: 'a list of ["r", key, null] and ["w", key, value], in this order; returns it with the values that were read',
  },
  problem({ f, value, output, type }) {
    if (f === 'txn') return problemOfSteps(value) ?? (type === 'ok' ? problemOfSteps(output) : undefined);
    if (f === 'write') return isPairs(value) ? undefined : `it needs [key, value] pairs, not ${show(value)}`;
    if (type !== 'ok' || isPairs(output)) return undefined;
    return `it returns [key, value] pairs, not ${show(output)}`;
  },
  // An operation may concern several registers, so the history is judged as a whole.
  key: () => undefined,
  step(state, operation) {
    const after = new Map(Object.entries(state as Registers));
    for (const { isWrite, key, value } of accessesOf(operation)) {
      if (!isWrite && !same(after.get(key), value)) return illegal;
      if (isWrite && isNothing(value)) after.delete(key);
      else if (isWrite) after.set(key, value);
    }
    return Object.fromEntries(after);
  },
  isReadOnly: (operation) => !accessesOf(operation).some(({ isWrite }) => isWrite),
  commute(left, right) {
    const keys = new Set(accessesOf(left).map(({ key }) => key));
    return !accessesOf(right).some(({ key }) => keys.has(key));
  },
  // A write may as well not have happened if none of its values was ever read.
  mattering(history) {
    const observed = observedIn(history);
    return (operation) =>
      accessesOf(operation).some(
        ({ isWrite, key, value }) => isWrite && observed.has(canonical([key, value])),
      );
  },
  simplify(history) {
    const observed = observedIn(history);
    const other = unlike(history.flatMap(accessesOf).map(({ value }) => value));
    return (state) =>
      Object.fromEntries(
        Object.entries(state as Registers).map((pair) =>
          observed.has(canonical(pair)) ? pair : [pair[0], other],
        ),
      );
  },
  why(state, operation) {
    const stored = new Map(Object.entries(state as Registers));
    const wrong: string[] = [];
    for (const { isWrite, key, value } of accessesOf(operation)) {
      if (isWrite) stored.set(key, value);
      else if (!same(stored.get(key), value)) {
        wrong.push(`returned ${show(value)} for ${key} although ${show(stored.get(key))} was stored`);
      }
    }
    return wrong.join(' and ');
  },
});

/** What an operation found and stored, in order. What an operation of unknown outcome found is not known. */
export function accessesOf({ f, type, value, output }: Operation): Access[] {
  if (f === 'write') return (value as Pairs).map(([key, stored]) => ({ isWrite: true, key, value: stored }));
  if (f === 'read') {
    return type === 'ok'
      ? (output as Pairs).map(([key, found]) => ({ isWrite: false, key, value: found }))
      : [];
  }
  return ((type === 'ok' ? output : value) as readonly (readonly unknown[])[])
    .map(([what, key, argument]) => ({ isWrite: what === 'w', key: idOf(key), value: argument }))
    .filter(({ isWrite }) => isWrite || type === 'ok');
}

/** The pairs of key and value that were read. */
export function observedIn(history: readonly Operation[]): Set<string> {
  const reads = history.flatMap(accessesOf).filter(({ isWrite }) => !isWrite);
  return new Set(reads.map(({ key, value }) => canonical([key, value])));
}

function isPairs(value: unknown): value is Pairs {
  if (!Array.isArray(value)) return false;
  return value.every((pair) => Array.isArray(pair) && pair.length === 2 && typeof pair[0] === 'string');
}

function problemOfSteps(steps: unknown): string | undefined {
  if (!Array.isArray(steps)) return `a transaction is a list of micro-operations, not ${show(steps)}`;
  const wrong = steps.find(
    (step) => !Array.isArray(step) || (step[0] !== 'r' && step[0] !== 'w') || isNothing(step[1]),
  );
  return wrong === undefined
    ? undefined
    : `${show(wrong)} is not a micro-operation: expected ["r", key, null] or ["w", key, value]`;
}
