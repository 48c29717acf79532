import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { JsonReport } from '../../../reports/formats/json.ts';
import { parseDraft } from '../../../sim/engine/scenario/index.ts';
import { readDraft } from '../../../sim/sweep/load/drafts.ts';
import { loadCatalogue } from '../../load.ts';
import { publishedBugs, systemsFolder } from './bugs.ts';
import { resultOf, resultOfTest } from './result.ts';
import { type Failure, type SymptomName, symptoms } from './symptoms.ts';

test.each(publishedBugs.flatMap((bug) => ('scenario' in bug ? [bug.scenario, bug.script ?? []].flat() : [])))(
  '%s has only valid keys and values',
  async (file) => {
    const { catalogue } = await loadCatalogue({});
    const parsed = parseDraft(await readDraft(join(systemsFolder, file)), { catalogue });
    // Loading the programs would mean fetching and building them.
    const problems = parsed.ok ? [] : parsed.problems.filter(({ code }) => code !== 'not-found');
    expect(problems).toEqual([]);
  },
);

const operation = (f: string, atUs: number, more: object = {}) => ({
  f,
  type: 'ok',
  key: 'a',
  call: atUs,
  callUs: atUs,
  returnUs: atUs + 1,
  ...more,
});
const kill = (host: string, atUs: number) => ({ type: 'kill', host, atUs });
const failure = (violation: object, trace: object[] = [], history: object[] = []) =>
  ({ violation: { about: {}, ...violation }, trace, history }) as unknown as Failure;

/** n1 has stored 2 at time 20, and a server returns something else at time 30. */
function reading(output: number | null, by: string, trace: object[] = [], others: object[] = []): Failure {
  const operations = [
    ...(output === null ? [] : [operation('put', 10, { value: output })]),
    operation('put', 20, { value: 2, answer: { by: 'n1' } }),
    operation('get', 30, { output, answer: { by } }),
  ];
  return failure({ check: 'linearizable', about: { operations } }, trace, [...operations, ...others]);
}

const rejection = operation('cas', 12, { value: [7, 8], output: false });
const survivor = [operation('put', 5, { key: 'b', value: 9 }), operation('get', 40, { key: 'b', output: 9 })];

/** Item 4 is left over, and dtm has logged the status of a saga. */
function halfBooked(status: string, item: number): Failure {
  const operations = [operation('book', 10, { value: [['s1', 4]] })];
  const saga = JSON.stringify({ payloads: [JSON.stringify({ item })] });
  const line = JSON.stringify({ msg: `ChangeGlobalStatus to ${status} ok for ${saga}` });
  return failure({ check: 'all-or-nothing', about: { operations } }, [{ type: 'log', fields: { line } }]);
}

/** Clients have acquired a lock at times 10 and 30, and a store has run some commands. */
function heldTwice(atUs: number, ...commands: string[]): Failure {
  const operations = [operation('acquire', 10), operation('acquire', 30)];
  const trace = commands.map((text) => ({
    type: 'statement',
    host: 'redis1',
    atUs,
    scriptWrites: [{ text }],
  }));
  return failure({ cause: { kind: 'two holders' }, about: { operations } }, trace);
}

const withEvent = (base: Failure, event: object) => ({ ...base, trace: [...base.trace, event] }) as Failure;
const expiry = (key: string, atUs: number) => ({ type: 'expiry', host: 'redis1', key, atUs });

/** One client has acquired a lock at time 10, and another has waited for it from 30 to 50. A third has tried, too. */
function queued(third: object): Failure {
  const operations = [operation('acquire', 10, { return: 11 }), operation('acquire', 30, { return: 50 })];
  const history = [...operations, operation('acquire', 20, third)];
  return failure({ cause: { kind: 'two holders' }, about: { operations } }, [], history);
}

/** app1 has stored 1 and then 2, and a server returns 1 much later. */
function expired(by: string): Failure {
  const operations = [
    operation('put', 10, { value: 1, answer: { by: 'app1' } }),
    operation('put', 20, { value: 2, answer: { by: 'app1' } }),
    operation('get', 90, { output: 1, answer: { by } }),
  ];
  return failure({ check: 'bounded-staleness', about: { operations } });
}

const askingForJob = { type: 'statement', text: 'BZPOPMIN bull:jobs:marker 5' };

const examples: Record<SymptomName, { accepted: Failure[]; rejected: Failure[] }> = {
  uncompensatedStep: {
    accepted: [halfBooked('failed', 4)],
    rejected: [halfBooked('aborting', 4), halfBooked('failed', 44)],
  },
  writeMissingAfterRestart: {
    accepted: [reading(1, 'n2', [kill('n2', 25)]), reading(null, 'n2', [kill('n2', 25)])],
    rejected: [reading(1, 'n2', [kill('n2', 15), kill('n3', 25), kill('n2', 35)])],
  },
  changedRevision: {
    accepted: [failure({ cause: { name: 'assertion "a write keeps its revision"' } })],
    rejected: [reading(1, 'n1', [kill('n1', 25)])],
  },
  staleReadWithoutKill: {
    accepted: [reading(1, 'n2', [kill('n2', 15), kill('c1', 25), kill('n2', 35)])],
    rejected: [reading(1, 'n2', [kill('n2', 25)])],
  },
  staleCopyAtAnotherNode: {
    accepted: [reading(1, 'n2')],
    rejected: [reading(1, 'n1'), reading(null, 'n2')],
  },
  replicaOutOfSync: {
    accepted: [reading(1, 'n2', [kill('n2', 15)], [rejection])],
    rejected: [
      reading(1, 'n2', [kill('n2', 15)]),
      reading(1, 'n2', [kill('n2', 5), kill('n2', 25)], [rejection]),
      reading(null, 'n2', [kill('n2', 15)], [rejection]),
    ],
  },
  lostBucket: {
    accepted: [reading(null, 'n2', [kill('n2', 25)])],
    rejected: [
      reading(null, 'n2'),
      reading(1, 'n2', [kill('n2', 25)]),
      reading(null, 'n2', [kill('n2', 25)], survivor),
    ],
  },
  lockDeletedByExtension: {
    accepted: [heldTwice(20, 'PEXPIRE a 2000', 'DEL a')],
    rejected: [
      heldTwice(20, 'DEL a'),
      heldTwice(20, 'PEXPIRE a 2000', 'DEL b'),
      heldTwice(40, 'PEXPIRE a 2000', 'DEL a'),
    ],
  },
  lockExpiredWhileHeld: {
    accepted: [withEvent(heldTwice(20), expiry('a', 25))],
    rejected: [
      withEvent(heldTwice(20), expiry('b', 25)),
      withEvent(heldTwice(20), expiry('a', 5)),
      withEvent(heldTwice(20, 'PEXPIRE a 2000', 'DEL a'), expiry('a', 25)),
    ],
  },
  waiterJumpsTheQueue: {
    accepted: [queued({ type: 'info', return: 40 }), queued({ return: 60 })],
    rejected: [queued({ return: 25 }), queued({ key: 'b', return: 60 }), queued({ call: 35, return: 60 })],
  },
  jobsLeftAfterPowerFailure: {
    accepted: [failure({ check: 'invariants' }, [askingForJob, kill('redis', 10)])],
    rejected: [failure({ check: 'invariants' }, [kill('redis', 10), askingForJob])],
  },
  emptyRead: {
    accepted: [reading(null, 'n1')],
    rejected: [reading(1, 'n1'), reading(null, 'n1', [kill('n1', 25)])],
  },
  emptyReadWithoutFault: {
    accepted: [reading(null, 'n1', [{ type: 'fault', atUs: 50 }])],
    rejected: [reading(1, 'n1'), reading(null, 'n1', [{ type: 'fault', atUs: 5 }])],
  },
  twoHoldersOnHealthyStore: {
    accepted: [heldTwice(20)],
    rejected: [withEvent(heldTwice(20), kill('redis', 25))],
  },
  uncontendedLockLost: {
    accepted: [failure({ cause: { name: 'assertion "a lock that nobody else wants is kept"' } })],
    rejected: [heldTwice(20)],
  },
  copyOutlivesItsTtl: {
    accepted: [expired('app2')],
    rejected: [
      expired('app1'),
      withEvent(expired('app2'), { type: 'fault', fault: { kind: 'clock' }, atUs: 50 }),
    ],
  },
};

test.each(Object.keys(symptoms) as SymptomName[])('%s tells its bug from other failures', (name) => {
  const { accepted, rejected } = examples[name];
  expect([...accepted, ...rejected, failure({ check: 'progress' })].filter(symptoms[name])).toEqual(accepted);
});

test('only a failure with the symptom counts as found', () => {
  const { violation, ...record } = reading(1, 'n2');
  const violations = [violation];
  const finding = { seed: '3', violations, run: { outcome: { violations }, ...record } };
  const report = (verdict: string, ...findings: object[]) =>
    ({ sweeps: [{ verdict }], findings }) as unknown as JsonReport;
  expect(resultOf(report('failed', finding), 'staleReadWithoutKill')).toEqual({ result: 'found', seed: '3' });
  expect(resultOf(report('failed', finding), 'lostBucket')).toEqual({ result: 'other failure', seed: '3' });
  const other = { ...finding, seed: '2', run: { ...finding.run, trace: [kill('n2', 25)] } };
  expect(resultOf(report('failed', other, finding), 'staleReadWithoutKill').seed).toBe('3');
  expect(resultOf(report('inconclusive'), 'lostBucket')).toEqual({ result: 'inconclusive' });
});

test.each([
  ['it is gone\n\nsimulate: seed 4 failed', { result: 'found', seed: '4' }],
  [
    'boom\n\nsimulate: seed 4 failed\n  seed 9 fails in another way: it is gone',
    { result: 'found', seed: '9' },
  ],
  ['boom\n\nsimulate: seed 4 failed', { result: 'other failure', seed: '4' }],
  ['simulate: inconclusive\nfail 1', { result: 'inconclusive' }],
  ['pass 1', { result: 'passed' }],
])('the output %j of a test', (output, result) => {
  expect(resultOfTest(output, 'it is gone')).toEqual(result);
});
