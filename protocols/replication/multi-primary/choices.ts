/** How one of several concurrent versions is chosen. */
import type { Value } from '../../clients.ts';
import { compareStamps, type Sibling, type Stamp } from '../conflicts/resolution.ts';
import type { Merge } from '../conflicts/siblings.ts';
import { allValues, type Choose } from './parts.ts';

const asList = (value: Value): readonly Value[] => (value === null ? [] : [value]);

const first = (siblings: readonly Sibling[], order: (left: Stamp, right: Stamp) => number): Value =>
  [...siblings].sort((left, right) => order(stampOf(left), stampOf(right)))[0]?.value ?? null;

const stampOf = ({ time = 0, writer, count }: Sibling): Stamp => ({ time, writer, count });

export const conflictChoices = {
  'last-write-wins': (siblings) => asList(first(siblings, (left, right) => compareStamps(right, left))),
  'first-write-wins': (siblings) => asList(first(siblings, compareStamps)),
  siblings: allValues,
} as const satisfies Readonly<Record<string, Choose>>;

/** A choice by the application. */
export const choosingWith =
  (merge: Merge): Choose =>
  (siblings) => {
    const values = allValues(siblings);
    return values.length < 2 ? values : asList(merge(values));
  };
