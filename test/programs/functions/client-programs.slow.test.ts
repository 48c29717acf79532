/** Clients that take calls as lines of JSON, and the step that sets a cluster up. */

import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { firstDifference, planOf } from '../../../sim/engine/run/plan.ts';
import type { ScenarioValue } from '../../../sim/main.ts';
import { runGuarded } from '../../../sim/sandbox/harness/guarded.ts';
import { firstViolation } from '../../first-violation.ts';
import { loadInput } from '../../load.ts';
import { Profiles } from '../../profiles.ts';
import { forRelease, onceUnlessRelease } from '../../release.ts';
import { check } from '../../results.ts';

const fixture = (name: string) => fileURLToPath(new URL(`fixtures/${name}.js`, import.meta.url));
const lines = (MODULE: string, CALLS: string, BUG: string) => ({
  run: fixture('lines'),
  env: { MODULE, CALLS, BUG },
});
const sweep = (scenario: object, options: Parameters<typeof check>[1] = { seed: '1' }) =>
  check(scenario as ScenarioValue, { shrink: false, ...onceUnlessRelease, ...options });

test.each([
  [{ type: 'transfer' }, 'families', 'transfer balance', 'promises-kept'],
  [{ type: 'book' }, 'families', 'book booked', 'all-or-nothing'],
  [{ type: 'cache' }, 'families', 'get set', 'fresh-as-promised'],
  [{ type: 'txn', isolation: 'serializable' }, 'optimistic-store', 'begin get put commit', 'commits-kept'],
  [{ type: 'events' }, 'streams', 'send read consumer join poll leave', 'events-delivered'],
])('the workload %j works over lines', async (type, module, calls, name) => {
  // The whole system is in the only client.
  const workload = { ...type, clients: 1, rate: 5, ...lines(module, calls, 'none') };
  const checks = [name, 'progress'];
  const { outcomes } = await sweep({ machines: { n: fixture('lease-store') }, faults: [], workload, checks });
  expect(outcomes[0]).toMatchObject({
    verdict: 'passed',
    checks: { [name]: { is: 'held' } },
  });
});

test.each([
  ['none', undefined],
  ['free any', 'stale release'],
  ['renew any', 'unnoticed loss'],
])('a lock over lines with the bug "%s" is extended and lost, and the finding is %s', async (bug, kind) => {
  const workload = { type: 'mutex', lease: '1s', notice: '2s', ...lines('lease', 'acquire release', bug) };
  const nemesis = { faults: ['pause'], targets: ['one-client'] };
  const { outcomes, verdict } = await sweep(
    { machines: { store: fixture('lease-store') }, workload, nemesis },
    { seed: '3+leases' },
  );
  expect([verdict, outcomes.at(-1)!.violations[0]?.cause?.kind]).toEqual([kind ? 'failed' : 'passed', kind]);
});

const machines = { n: { run: fixture('joining-store'), count: 3 } };
const join = (SERVERS = 'n1 n2 n3') => ({ run: fixture('join'), env: { SERVERS } });
const client = (FLAW = 'none') => ({
  type: 'kv',
  run: fixture('store-client'),
  env: { FLAW },
  setup: join(),
});

describe('a client', () => {
  const withFlaw = (flaw: string) => ({ machines, faults: [], workload: { ...client(flaw), rate: 5 } });
  const flawed = (flaw: string) => sweep(withFlaw(flaw), { seeds: 3 });

  test.each([
    ['exits', 'exited with status 0', 'asking'],
    ['crashes', /crashed with TypeError: .*store-client\.js:10/, 'asking'],
    ['babbles', 'printed {"skerry":"okay","id":3}, but', 'asking'],
    ['never ready', 'nor printed {"skerry": "ready"', 'still connecting'],
    ['never ready on c2', 'nor printed {"skerry": "ready"', 'still connecting'],
  ])('that %s makes the sweep inconclusive at once', async (flaw, text, printed) => {
    const { verdict, outcomes } = await flawed(flaw);
    expect([verdict, outcomes.length]).toEqual(['inconclusive', 1]);
    expect(outcomes[0]!.reasons).toMatchObject([
      {
        type: 'client',
        text: typeof text === 'string' ? expect.stringContaining(text) : expect.stringMatching(text),
        output: expect.arrayContaining([expect.stringContaining(printed)]),
      },
    ]);
  });

  test('that leaves its calls unanswered fails progress', async () => {
    expect((await firstViolation(withFlaw('falls silent')))?.check).toBe('progress');
  });

  test('is only sent to the servers that it names', async () => {
    const given = (SERVERS: string) =>
      ({ machines, faults: [], workload: { ...client(), rate: 5, env: { SERVERS } } }) as ScenarioValue;
    const { scenario, catalogue } = (await loadInput(given('n2'), {})).loaded;
    const { record } = await runGuarded(scenario, '1', catalogue, { record: 'full' });
    expect(new Set(JSON.stringify(record).match(/asking n\d/g))).toEqual(new Set(['asking n2']));
    expect((await sweep(given('n9'))).outcomes[0]!.reasons).toMatchObject([
      { text: expect.stringContaining('"servers" must list some of "n1"') },
    ]);
  });

  test('that lacks a call is told where to list it', async () => {
    await expect(flawed('lacks get')).rejects.toThrow('the client takes no call get');
  });
});

describe('the set-up of a cluster', () => {
  const http = (setup: unknown) => ({
    model: 'kv',
    target: 'http://n',
    setup,
    requests: { get: 'GET /{key}', put: 'PUT /{key} {value}' },
  });

  test.each([
    ['a program, for client programs', client()],
    ...forRelease(['a program, for requests', http(join())]),
    ['requests', http(['n1', 'n2', 'n3'].map((server) => `POST http://${server}/join`))],
  ])('by %s ends before clients and faults begin, and a plan repeats it', async (_, workload) => {
    const given = { machines, workload, nemesis: { faults: ['partition', 'pause'] } };
    const { scenario, catalogue } = (await loadInput(given as ScenarioValue, {})).loaded;
    const profiles = new Profiles();
    const options = { record: 'full' } as const;
    for (const seed of ['3', '5+steps']) {
      const outcome = await profiles.runGuarded(scenario, seed, catalogue, options);
      const { history, faults } = outcome.record!;
      expect([outcome.verdict, outcome.reasons]).toEqual(['passed', []]);
      expect(outcome.study?.startUs).toBeGreaterThan(3_000_000);
      expect(Math.min(history[0]!.callUs!, faults[0]!.atUs!)).toBeGreaterThan(3_000_000);
      const planned = await profiles.runGuarded(planOf(scenario, outcome), seed, catalogue, options);
      expect(firstDifference(outcome, planned)).toBeUndefined();
    }
  });

  test("ends even if its program exports functions, which are not taken for a client's", async () => {
    const workload = { ...client(), rate: 5, setup: { ...join(), run: fixture('exporting-join') } };
    expect((await sweep({ machines, faults: [], workload })).verdict).toBe('passed');
  });

  test('is a mistake in the scenario if its program never succeeds', async () => {
    await expect(sweep({ machines, workload: http(join('n1 n9')) })).rejects.toThrow(
      'the program of the set-up has not succeeded in 60 s, and last crashed with',
    );
  });
});
