import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { checkers, type Violation } from '../../sim/check/index.ts';
import { violationOfChecker, violationsOfInvariants } from './examples.ts';

function expectSubject(violation: Violation | undefined): void {
  const { operations = [], hosts = [], ids = [] } = violation?.about ?? {};
  expect([...operations, ...hosts, ...ids]).not.toEqual([]);
  expect(JSON.parse(JSON.stringify(violation))).toEqual(violation);
}

test.each([...checkers.keys()])('a violation of %s is about an operation, a host or an id', (name) => {
  expectSubject(violationOfChecker(name));
});

test.each(Object.entries(violationsOfInvariants))(
  'a violation of %s is about an operation, a host or an id',
  (_, violation) => {
    expectSubject(violation());
  },
);

/** Functions of `sim/check/invariants` that do not make invariants which can be violated. */
const others = [
  'defineInvariant',
  'alwaysOver',
  'atTheEnd',
  'changes',
  'either',
  'exposing',
  'select',
  'sometimesOver',
  'where',
  'withRole',
  'disjointQuorums',
  'hasAny',
  'leaderReplaced',

  'needlessMove',
  'perMachine',
  'quorumSizesProblem',
  'defineSometimes',
  'vectorClockProblem',
  'wordsOf',
];

test('every invariant has an example', async () => {
  const folder = new URL('../../sim/check/invariants/', import.meta.url);
  // The checks of fields, in a folder of their own, are made from paths: fields.test.ts has their examples.
  const files = readdirSync(folder).filter((file) => file.endsWith('.ts'));
  const modules = await Promise.all(
    files.map((file) => import(/* @vite-ignore */ new URL(file, folder).href)),
  );
  const functions = modules.flatMap((exports: Record<string, unknown>) =>
    Object.entries(exports).flatMap(([name, value]) =>
      typeof value === 'function' && /^[a-z]/.test(name) ? [name] : [],
    ),
  );
  const invariants = functions.filter((name) => !others.includes(name));
  expect(Object.keys(violationsOfInvariants)).toEqual(expect.arrayContaining(invariants));
});
