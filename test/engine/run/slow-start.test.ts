/** Random faults wait for a system that is slow to start. */

import { describe, expect, test } from 'vitest';
import { type Host, Refused } from '../../../protocols/host.ts';
import type { Protocol } from '../../../protocols/protocol.ts';
import type { Operation } from '../../../sim/check/index.ts';
import { type Outcome, simulate } from '../../../sim/engine/index.ts';
import { firstDifference, planOf } from '../../../sim/engine/run/plan.ts';
import { firstGrantUs, startIn } from '../../../sim/engine/scenario/slow-start.ts';
import { strategies } from '../../../sim/engine/search/strategies/index.ts';
import { makePump } from '../../../sim/sandbox/guards/pump.ts';
import { Profiles } from '../../profiles.ts';
import { runBuiltIn } from '../../scenarios/built-in.ts';
import { subject } from '../search/production/runs.ts';
import { runOf } from './fixture.ts';

describe('when a system begins to work', () => {
  const ok = (f: string, returnUs: number, more: Partial<Operation> = {}) =>
    ({ f, type: 'ok', callUs: returnUs - 1, returnUs, ...more }) as Operation;

  test('reads do not count if there are writes', () => {
    const history = [ok('get', 1), ok('put', 2, { value: 1, type: 'fail' }), ok('put', 50, { value: 2 })];
    expect(startIn(history)).toEqual({ expectedUs: 50, waitedUs: 50, trivialKinds: ['get'] });
    expect(startIn(history.slice(0, 2))).toBeUndefined();
  });

  test('neither a status nor a refusal counts', () => {
    const history = [ok('status', 1), ok('acquire', 2, { output: false }), ok('acquire', 50)];
    expect(startIn(history)).toEqual({ expectedUs: 50, waitedUs: 50, trivialKinds: ['status'] });
  });
});

type Wire = { get(ask: null): null; put(ask: null): void };

/** Answers reads at once, and refuses writes until its option `start` has passed. It stores nothing. */
const slowStore = {
  name: 'own',
  about: 'A store that is slow to start.',
  options: { start: { type: 'integer', default: 12, about: 'In seconds.' } },
  roles: {
    node: {
      prefix: 'n',
      count: 3,
      program:
        ({ start }: { start: number }) =>
        (host: Host<Wire>) => {
          host.on('get', () => null);
          host.on('put', () => {
            if (host.clock.elapsed() < 1000 * start) throw new Refused();
          });
        },
    },
  },
  clients: {
    kv: (host: Host<Wire>) => ({
      get: () => host.call('n1', 'get', null, { timeoutMs: 200 }),
      put: () => host.call('n1', 'put', null, { timeoutMs: 200 }),
    }),
  },
} as unknown as Protocol;

const storeWith = (lines = '', workload = '') =>
  subject(
    slowStore,
    `checks: []\nreadBack: none\nworkload: { type: kv, cas: 0, deletes: 0, ${workload} }\n${lines}`,
  );
const fixedPace = 'duration: 2s\nrecovery: 1s\nnemesis: { faults: [pause], every: 100ms, lasts: 50ms }';

const putsOf = ({ record }: Outcome) => record!.history.filter(({ f }) => f === 'put');
const firstFaultUs = ({ record }: Outcome) => record!.faults[0]!.atUs;

test('most seeds have their whole safety phase after the first write, and some inject faults during the start', async () => {
  const outcomes = await storeWith(fixedPace).runs('random', 16);
  const waiting = outcomes.filter((outcome) => firstFaultUs(outcome) > firstGrantUs(putsOf(outcome)));
  expect(waiting.length).toBeGreaterThan(8);
  expect(waiting.length).toBeLessThan(16);
  for (const outcome of waiting) {
    const { phases, faults } = outcome.record!;
    expect(phases).toEqual({ durationUs: firstGrantUs(putsOf(outcome)) + 2_000_001, recoveryUs: 1_000_000 });
    expect(faults.length).toBeGreaterThan(15);
  }
});

const open = storeWith();

test.each(strategies.filter((strategy) => strategy.appliesTo(open.scenario)).map(({ name }) => name))(
  'the strategy %s injects faults after the first write, and its plan has the same history',
  async (name) => {
    const { scenario, catalogue, runs } = open;
    const outcome = (await runs(name, 1))[0]!;
    expect(firstFaultUs(outcome)).toBeGreaterThan(firstGrantUs(putsOf(outcome)));
    const planned = await simulate(planOf(scenario, outcome), outcome.seed, catalogue, await makePump(), {
      record: 'full',
    });
    expect(firstDifference(outcome, planned)).toBeUndefined();
  },
);

test('a short run also waits for an election, which takes a fraction of a second', async () => {
  const outcome = await runBuiltIn('protocol: raft', '1+majorities');
  expect(firstFaultUs(outcome)).toBeGreaterThan(firstGrantUs(outcome.record!.history));
});

test('a short run counts its events from the first write, apart from those for the start', async () => {
  const { scenario, catalogue } = open;
  const profiles = new Profiles();
  const outcome = await profiles.simulate(scenario, '1', catalogue, await makePump(), {
    record: 'full',
  });
  const { trace, phases, settings } = outcome.record!;
  const eventAt = (us: number) => trace.find(({ atUs }) => atUs >= us)!.event;
  expect(eventAt(phases.durationUs) - eventAt(firstGrantUs(putsOf(outcome)))).toBeGreaterThanOrEqual(
    settings.find(({ path }) => path === 'duration')!.changes.shortRunEvents! -
      profiles.of(scenario)!.calibration!.startEvents,
  );
});

test('the time at which writes stop moves with the faults', async () => {
  const outcome = (await storeWith(`${fixedPace}\nprobes: none`, 'writesUntil: 1s').runs('random', 1, 3))[0]!;
  expect(firstFaultUs(outcome)).toBeGreaterThan(12_000_000);
  const quietUs = outcome.record!.phases.durationUs - putsOf(outcome).at(-1)!.callUs!;
  expect(quietUs / 1_000_000).toBeCloseTo(1, 0);
});

test('a run in which the system never works still gets its faults, and ends', async () => {
  const lines = `${fixedPace}\noptions: { start: 2 }\nnetwork: { loss: 100% }`;
  const outcome = (await storeWith(lines).runs('random', 1, 3))[0]!;
  expect(outcome.operations.ok).toBe(0);
  expect(firstFaultUs(outcome)).toBeGreaterThan(2_000_000);
});

test.each([
  ['a workload without operations', { client: async () => {} }],
  ['a system that never works without faults either', { answer: () => new Refused() }],
])('%s gets faults from the start', async (_, setup) => {
  const lines = ['nemesis: { faults: [pause], every: 100ms }'];
  expect(firstFaultUs(await runOf({ ...setup, lines, options: { record: 'full' } }))).toBe(100_000);
});
