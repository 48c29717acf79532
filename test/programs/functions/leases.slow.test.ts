/** Leases under faults: what the search reaches, what counts as a hindrance, and what the report says. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import type { Result } from '../../../reports/result.ts';
import { stepText } from '../../../reports/words/counterexample.ts';
import { leaseHint, leaseLines } from '../../../reports/words/leases.ts';
import type { Finding, ScenarioValue } from '../../../sim/main.ts';
import { loadCommands, readWriteSetOf } from '../../../sim/programs/databases/redis/read-write-set.ts';
import { forRelease, onceUnlessRelease } from '../../release.ts';
import { check } from '../../results.ts';

const fixture = (name: string) => fileURLToPath(new URL(`fixtures/${name}.js`, import.meta.url));

const sweep = (BUG: string, more: object, options: Parameters<typeof check>[1] = { seed: '1' }) => {
  const machines = { store: fixture('lease-store'), w: { run: fixture('lease'), count: 2, env: { BUG } } };
  return check({ machines, ...more } as ScenarioValue, { shrink: false, ...onceUnlessRelease, ...options });
};

const kindsIn = ({ outcomes }: Awaited<ReturnType<typeof sweep>>) => [
  ...new Set(
    outcomes.flatMap(({ violations }) => violations.map(({ check, cause }) => cause?.kind ?? check)),
  ),
];

const searched = {
  workload: { type: 'mutex', lease: '1s', notice: '2s' },
  nemesis: { faults: ['pause'], targets: [['w1'], ['w2']] },
};

test.each([
  ['renew or take', 'unnoticed loss'],
  ...forRelease(['renew any', 'unnoticed loss']),
  ...forRelease(['free any', 'stale release']),
  ['free in two steps', 'stale release'],
  ['late token', 'stale token'],
])('the default seeds find a lease with the bug "%s": %s', async (bug, kind) => {
  expect(kindsIn(await sweep(bug, searched, { seeds: 20, bail: true }))).toEqual([kind]);
});

test('holders that run the lock themselves are stopped, unless the targets leave them out', async () => {
  const workload = { ...searched.workload, run: fixture('lease'), env: { BUG: 'free any' } };
  const kindsWith = async (more: object) => {
    const scenario = { machines: { store: fixture('lease-store') }, workload, ...more } as ScenarioValue;
    return kindsIn(await check(scenario, { seed: '2+leases', shrink: false }));
  };
  expect(await kindsWith({})).toContain('stale release');
  expect(await kindsWith({ nemesis: { faults: ['pause'], targets: ['one'] } })).not.toContain(
    'stale release',
  );
});

test('a correct lease passes, although its holders lose it', async () => {
  const { verdict, outcomes } = await sweep('none', searched, { seeds: 4 });
  expect(verdict).toBe('passed');
  const stopped = outcomes.find(({ seed }) => seed.endsWith('+leases'))!;
  expect(stopped.figures!['lost leases']).toBeGreaterThan(0);
  expect(stopped.attacks!.effective['holder stopped until it lost its lock']).toBeGreaterThan(0);
});

test('a program that keeps the locks of clients restarts during a hold', async () => {
  const workload = { ...searched.workload, run: fixture('lease'), env: { BUG: 'none' } };
  const scenario = {
    machines: { store: fixture('lease-store') },
    workload,
    nemesis: { faults: ['pause', 'kill'] },
  };
  const { outcomes } = await check(scenario as ScenarioValue, { seed: '2+leases', shrink: false });
  expect(outcomes[0]!.attacks!.effective['store restarts during a hold']).toBe(1);
});

/** c1 works on w1 from 0.1 s on, and c2 asks on w2 at 2 s. */
const scripted = (fault: object, workload: object = {}) => ({
  duration: '3s',
  recovery: '1s',
  checks: ['lease'],
  faults: [{ at: '200ms', for: '2s', ...fault }],
  workload: {
    type: 'mutex',
    clients: 2,
    hold: '3s',
    script: [
      { client: 'c1', at: '100ms', f: 'acquire', key: 'a', value: 3000 },
      { client: 'c2', at: '2s', f: 'acquire', key: 'a', value: 100 },
    ],
    ...workload,
  },
});
const paused = { pause: { targets: ['w1'] } };

test.each([
  ['a pause', paused],
  ['a partition', { partition: { groups: [['w1'], ['w2', 'store']] } }],
  ['a clock that jumps', { at: '1990ms', clock: { targets: ['store'], offset: '5s' } }],
])('a lease that is lost to %s is a warning, until the scenario gives its length', async (_, fault) => {
  const warned = await sweep('none', scripted(fault));
  expect([warned.verdict, kindsIn(warned)]).toEqual(['passed', ['lost lease']]);
  expect(kindsIn(await sweep('none', scripted(fault, { lease: '1s' })))).toEqual([]);
});

test('a fault behind a gateway exempts a lost lease, and is named', async () => {
  const w = { run: fixture('lease'), count: 2 };
  const machines = { backend: fixture('lease-store'), store: fixture('lease-gateway'), w };
  const fault = { at: '1990ms', clock: { targets: ['backend'], offset: '5s' } };
  const { outcomes } = await sweep('none', { ...scripted(fault, { lease: '1s' }), machines });
  expect(outcomes[0]).toMatchObject({
    verdict: 'passed',
    figures: { 'lost leases: a wrong clock on backend': 1 },
  });
});

test('the check mutual-exclusion accepts no exemption', async () => {
  const { verdict } = await sweep('none', { ...scripted(paused), checks: ['mutual-exclusion'] });
  expect(verdict).toBe('failed');
});

test('a run goes on until a holder should have been told', async () => {
  const { outcomes } = await sweep('renew or take', scripted(paused, { lease: '1s' }));
  expect(outcomes[0]!.violations).toMatchObject([{ cause: { kind: 'unnoticed loss' }, atUs: 13_200_000 }]);
});

test('a pause that the recovery phase cuts short is shown with the length that it had', async () => {
  const { failure } = await sweep(
    'renew or take',
    scripted({ ...paused, for: '9s' }, { lease: '1s', notice: '1s' }),
  );
  expect(failure!.counterexample!.steps.map((step) => stepText(step, false))).toContain(
    'w1 was paused for 2.8 s',
  );
});

test('a pass says what it has accepted, and what it has not checked', () => {
  const linesOf = (lease: number, figures: object) =>
    leaseLines({
      sweep: { outcomes: [{ figures }] },
      scenario: { checks: [{ name: 'lease' }], workload: { options: { lease } } },
    } as unknown as Result);
  const all = {
    'lost leases': 2,
    'lost leases: a pause of w1': 2,
    'holds that can be told': 1,
    'holds with a token': 1,
    'processes with several clients': 1,
  };
  expect(linesOf(0, all)).toEqual([]);
  expect(linesOf(1000, all)).toEqual([expect.stringMatching(/^accepted: 2 .*a pause of w1/)]);
  expect(linesOf(1000, {})).toEqual([
    expect.stringMatching(/^not checked: .*two holders.*lost.*in one process.*fencingToken/),
  ]);
  expect(
    linesOf(1000, { ...all, 'leases lost to a breakdown': 1, 'holders still waiting to be told': 1 }),
  ).toEqual([
    expect.stringContaining('For 1 of them, the fault was a crash'),
    expect.stringContaining('1 former holder would have been told'),
  ]);
});

test('a failed assertion about a key that looks like a lock points to the workload mutex', async () => {
  await loadCommands();
  const hintFor = (text: string, ...others: object[]) => {
    const statements = ['w1', 'w2'].map((client) => ({
      type: 'statement',
      client,
      ...readWriteSetOf({ name: 'set', args: text.split(' ').slice(1) }),
    }));
    const steps = [...statements, ...others].map((event) => ({ type: 'event', event }));
    return leaseHint({ counterexample: { check: 'assertions', steps } } as unknown as Finding);
  };
  expect(hintFor('SET a 7 PX 1000 NX', { type: 'fault' })).toContain('type: mutex');
  expect([hintFor('SET a 7 PX 1000 NX'), hintFor('SET a 7 PX 1000', { type: 'fault' })]).toEqual([
    undefined,
    undefined,
  ]);
});
