import type { Operation } from '../history.ts';
import { show } from '../plain.ts';
import { defineModel, illegal, isNothing, type Model } from './model.ts';

export const counter: Model = defineModel({
  name: 'counter',
  about: 'A whole number that starts at 0 and can be added to; a read returns the sum.',
  initial: 0,
  vocabulary: {
    add: 'a whole number to add, which may be negative; the answer is ignored',
    increment: 'a whole number to add, or nothing for 1; the answer is ignored',
    decrement: 'a whole number to subtract, or nothing for 1; the answer is ignored',
    read: 'no value; returns the sum',
  },
  problem({ f, value, output, type }) {
    if (f === 'read') {
      if (type !== 'ok' || Number.isSafeInteger(output)) return undefined;
      return `a read of a counter returns a whole number, not ${show(output)}`;
    }
    if (Number.isSafeInteger(value) || (f !== 'add' && isNothing(value))) return undefined;
    return `it needs a whole number, not ${show(value)}`;
  },
  step(state, operation) {
    if (operation.f !== 'read') return (state as number) + amountOf(operation);
    return operation.type !== 'ok' || operation.output === state ? state : illegal;
  },
  isReadOnly: (operation) => operation.f === 'read' || amountOf(operation) === 0,
  commute: (left, right) => left.f !== 'read' && right.f !== 'read',
  why: (state, { output }) => `returned ${show(output)} although the sum was ${show(state)}`,
});

/** What an `add`, `increment` or `decrement` adds to a counter. */
export function amountOf({ f, value }: Operation): number {
  const amount = (value ?? 1) as number;
  return f === 'decrement' ? -amount : amount;
}
