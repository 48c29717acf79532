/** A write to replicas is judged by what can be read back. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import type { ScenarioValue } from '../../../../sim/main.ts';
import { runOnly, sweepOf } from '../experiments.ts';

const run = fileURLToPath(new URL('fixtures/quorum.js', import.meta.url));

const storeWith = (WRITES: number, READS: number, MEDIUM = 'files', more = {}) =>
  ({
    machines: { replica: { run, count: 3, env: { MEDIUM } }, api: { run, env: { WRITES, READS, ...more } } },
    workload: {
      model: 'self',
      target: 'http://api',
      clients: 1,
      requests: { add: { request: 'POST /notes', capture: { id: '$.id' } }, get: 'GET /notes/{id}' },
    },
  }) as ScenarioValue;

/** The nth write to a replica is lost, counted from the previous loss. */
const losing = (...nths: number[]) => ({
  kind: 'recovery',
  round: [{ client: 'c1', f: 'add', value: { label: 'add' } }],
  probes: [{ client: 'c1', f: 'get', value: { label: 'get', id: { from: 'add', at: '$.id' } } }],
  faults: nths.map((nth) => ({
    by: 'reset',
    when: 'before',
    caller: 'api',
    callee: 'replica',
    step: 'PUT /notes/#',
    nth,
  })),
});

test.each([
  ['a replica may miss a write that a quorum read finds', losing(1), storeWith(2, 2), []],
  ['a write that has failed may leave a copy', losing(1, 1), storeWith(2, 2), []],
  ['quorums that do not meet lose a write', losing(1, 1), storeWith(1, 2), ['lost work']],
  [
    'a minority must not acknowledge a write, if reads ask all replicas but do not need them',
    losing(1, 1),
    storeWith(1, 3, 'files', { ANSWERS: 2 }),
    ['lost work'],
  ],
  [
    'a majority is not enough if the read misses the write',
    losing(1),
    storeWith(2, 3, 'files', { COPIES: 3 }),
    ['lost work'],
  ],
  [
    'one copy is enough if reads need all replicas',
    losing(1, 1),
    storeWith(1, 3, 'files', { ANSWERS: 3 }),
    [],
  ],
  [
    'a third replica may stand in for one of the usual two',
    losing(1),
    storeWith(2, 3, 'signed files', { ENOUGH: 2 }),
    [],
  ],
  [
    'a commit that needs all participants must not leave a part',
    losing(1),
    storeWith(3, 3, 'files', { COPIES: 3 }),
    ['partial write'],
  ],
  ['each replica needs its copy if reads trust a single one', losing(2), storeWith(2, 1), ['lost work']],
])('%s', async (_, experiment, scenario, expected) => {
  const { outcomes } = await runOnly(experiment, scenario);
  expect(outcomes[0]!.violations.map(({ cause }) => cause!.kind)).toEqual(expected);
});

test('an acknowledged write that no read shows is lost, even if only a draft differs', async () => {
  const crash = {
    by: 'caller-crash',
    when: 'after',
    caller: 'replica',
    callee: 'replica',
    step: 'write #',
    nth: 1,
  };
  const { outcomes } = await runOnly(
    { ...losing(), faults: [crash] },
    storeWith(2, 3, 'signed files', { COPIES: 3 }),
  );
  expect(outcomes[0]!.violations.map(({ cause }) => cause!.kind)).toEqual(['lost work']);
});

test('a sweep finds quorums that do not meet, even if the replicas only use their memory', async () => {
  const { findings } = await sweepOf({ ...storeWith(1, 2, 'memory'), nemesis: { faults: ['packet'] } });
  expect(findings.map(({ title }) => title)).toEqual([expect.stringMatching(/lost work.*GET \/notes/)]);
});
