/** When a regression test that passes shows that its bug is fixed. */

import { expect, test } from 'vitest';
import type { Outcome, Scenario } from '../../../sim/engine/index.ts';
import type { Call } from '../../races/observation.ts';
import { areKeptApart } from '../../races/premise.ts';
import type { PremiseStep } from '../../races/premise-notation.ts';
import type { OneAtATime } from '../../races/results.ts';
import { unprovenByExperiments } from '../../races/unproven.ts';

type Step = Omit<PremiseStep, 'request'> & {
  readonly addsAgain?: string[];
  readonly isAlwaysRefused?: boolean;
};

/** Why the test is inconclusive if its requests got one thing when it was kept, and get another now. */
function diagnoseRejections(then: Step[] | undefined, now: Step[], facts: Partial<OneAtATime> = {}) {
  const numbered = (steps: Step[]) => steps.map((step, at) => ({ request: at + 1, ...step }));
  const steps = numbered(now).map((step) => ({ f: 'book', gets: '', changes: [], addsAgain: [], ...step }));
  const scenario = {
    regression: 'serial-equivalence',
    workload: {},
    faults: [],
    premise: then && numbered(then),
  };
  const outcome = { methodResults: { oneAtATime: { steps, isRace: true, ...facts } } };
  const [reason] = unprovenByExperiments(scenario as unknown as Scenario, [outcome as unknown as Outcome]);
  return reason?.type === 'web/lost-premise' ? reason.change : reason?.type;
}

const works = { succeeds: true };
const writes = { succeeds: true, changes: ['db/booking'] };
const idles = { succeeds: true, changes: [] };
const refused = { succeeds: false, gets: '409' };

test('a request that was refused must still be, with whichever status', () => {
  expect(diagnoseRejections([writes, refused], [writes, { ...refused, gets: '422' }])).toBeUndefined();
  expect(diagnoseRejections([writes, refused], [writes, writes])).toBe('succeeds');
});

test('a request that is refused even if it comes first no longer competes', () => {
  const locked = { ...refused, gets: '402', isAlwaysRefused: true };
  expect(diagnoseRejections([writes, refused], [writes, locked])).toBe('is always refused');
  expect(diagnoseRejections(undefined, [writes, locked])).toBe('is always refused');
});

test('a premise that could not be checked confirms nothing', () => {
  expect(diagnoseRejections([writes, refused], [], { hasFailed: true })).toBe('web/fails-in-turn');
});

test('both requests of a lost update must still work and change something, wherever that is', () => {
  expect(
    diagnoseRejections([writes, writes], [writes, { ...works, changes: ['db/renamed'] }]),
  ).toBeUndefined();
  expect(diagnoseRejections([writes, writes], [writes, refused])).toBe('is refused');
  expect(diagnoseRejections([writes, writes], [idles, idles])).toBe('changes nothing');
  expect(diagnoseRejections([writes, writes], [idles, idles], { worksInBackground: true })).toBeUndefined();
});

test('a duplicate that did nothing may become an upsert or be logged, but must not add a row', () => {
  expect(diagnoseRejections([writes, idles], [writes, { ...writes, addsAgain: ['db/log'] }])).toBeUndefined();
  expect(diagnoseRejections([writes, idles], [writes, { ...writes, addsAgain: ['db/booking'] }])).toBe(
    'adds data',
  );
});

test('a refusal with a successful status must still be another answer', () => {
  expect(diagnoseRejections([works, { ...works, differs: true }], [works, works])).toBe('answers alike');
});

test('without a premise, only a refusal shows that the requests still compete', () => {
  expect(diagnoseRejections(undefined, [writes, refused])).toBeUndefined();
  expect(diagnoseRejections(undefined, [writes, writes])).toBe('web/no-premise');
});

test('transactions that an engine has kept apart confirm nothing', () => {
  expect(diagnoseRejections([writes, refused], [writes, refused], { areKeptApart: true })).toBe(
    'web/kept-apart',
  );
});

test.each([
  ['embedded', 'begin', true],
  ['embedded', 'update', false],
  [undefined, 'begin', false],
] as const)('with engine: %s, requests that send %s are kept apart: %s', (engine, command, expected) => {
  const call = { readWriteSet: [{ store: 'postgres', syntax: { command } }] } as unknown as Call;
  const db = {
    kind: 'service',
    service: 'postgres',
    ...(engine && { engine }),
    init: [],
    settings: {},
  } as const;
  expect(areKeptApart([call], { db })).toBe(expected);
});
