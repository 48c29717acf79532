/** A search keeps the evidence of bugs, and looks for the evidence that a pass needs. */

import { describe, expect, test } from 'vitest';
import { seedsBetween } from '../../../sim/engine/search/seeds.ts';
import { callingThread } from '../../../sim/sweep/runner/perform.ts';
import { runScenarios } from '../../../sim/sweep/runner/scenarios.ts';
import { outcomeOf } from '../../determinism/runs.ts';
import { loadInput } from '../../load.ts';

const load = async (more: object) =>
  (await loadInput({ name: 'evidence', protocol: 'raft', nodes: 3, workload: { type: 'kv' }, ...more }, {}))
    .loaded;

async function recordsOf(more: object, count = 1, suffix = '') {
  const { scenario } = await load(more);
  const records = [];
  for (let seed = 1; seed <= count; seed += 1) {
    const { record, violations } = await outcomeOf(scenario, `${seed}${suffix}`, { record: 'full' });
    expect(violations).toEqual([]);
    records.push(record!);
  }
  return records;
}

const quiet = { faults: [], duration: '2s', recovery: '0s', checks: ['linearizable'] };

describe('writes', () => {
  async function writesOf(options: object) {
    const [record] = await recordsOf({
      ...quiet,
      workload: { type: 'kv', clients: 1, keys: 1, deletes: 0, ...options },
    });
    const writes = record!.history.filter(({ f, type }) => f !== 'get' && type === 'ok');
    expect(writes.length).toBeGreaterThan(5);
    return writes;
  }

  test.each([{ writes: 'retire' }, { writes: 'chain', cas: 0 }])(
    'never replace an acknowledged one with %j',
    async (options) => {
      const writes = await writesOf(options);
      expect(new Set(writes.map(({ key }) => key)).size).toBe(writes.length);
    },
  );

  test('build on each other in a chain', async () => {
    const pairs = (await writesOf({ writes: 'chain' })).map(({ value }) => value as unknown[]);
    expect(pairs.slice(1).map(([from]) => from)).toEqual(pairs.slice(0, -1).map(([, to]) => to));
  });
});

test.each(['all', 'majority'])('final reads go through each majority, with core: %s', async (core) => {
  const { trace, history, faults } = (await recordsOf({ ...quiet, core, readBack: 'failovers' }))[0]!;
  expect(faults).toHaveLength(3);
  const unheard = faults.map(({ atUs }) => {
    const read = history.find(({ type, callUs }) => type === 'ok' && callUs! > atUs)!;
    const during = trace.filter((event) => event.atUs > atUs && event.atUs <= read.returnUs!);
    return ['n1', 'n2', 'n3'].filter(
      (id) => !during.some((event) => event.type === 'deliver' && event.from === id && event.to !== id),
    );
  });
  expect(unheard.sort()).toEqual([['n1'], ['n2'], ['n3']]);
});

test('final reads go through all ten majorities of five replicas', async () => {
  const { faults } = (await recordsOf({ ...quiet, nodes: 5, readBack: 'failovers' }))[0]!;
  expect(new Set(faults.map(({ fault }) => JSON.stringify(fault))).size).toBe(10);
});

describe('short runs', () => {
  const drawnBy = async (more: object) =>
    (await recordsOf(more, 8, '+majorities')).flatMap(({ settings, ending: { readBack }, faults }) => [
      ...settings.map(({ path }) => path),
      ...faults.map(({ label }) => label.replace(/ \d+/, '')),
      readBack,
    ]);
  const additions = ['workload.writes', 'failovers', 'majority clock'];

  test('keep writes, end with failovers, and set the clocks of a minority wrong', async () => {
    expect(await drawnBy({})).toEqual(expect.arrayContaining(additions));
  });

  test('pause a server that has just been sent a message', async () => {
    const { scenario } = await load({ nemesis: { faults: ['partition', 'pause', 'packet'] } });
    let hasPaused = false;
    for (let seed = 1; seed <= 30 && !hasPaused; seed += 1) {
      const { record, violations } = await outcomeOf(scenario, `${seed}+majorities`, { record: 'full' });
      expect(violations).toEqual([]);
      hasPaused = record!.faults.some(({ label }) => /^majority \d+ pause/.test(label));
    }
    expect(hasPaused).toBe(true);
  });

  test.each([{ writesUntil: '2s' }, {}])(
    'are not drawn if writes stop at a fixed time: %j',
    async (options) => {
      const [record] = await recordsOf({
        protocol: 'gossip/map',
        workload: { type: 'entries', ...options },
        checks: [{ converges: { fields: 'entries.*.value', settle: '0s' } }],
      });
      expect(record!.settings.map(({ path }) => path)).not.toContain('duration');
    },
  );

  test('do none of that if the scenario rules it out', async () => {
    const drawn = await drawnBy({ workload: { type: 'kv', keys: 2 }, nemesis: { faults: ['kill'] } });
    expect(additions.filter((name) => drawn.includes(name))).toEqual([]);
  });

  test('take turns with thirteen strategies, and direct the clients in a fifth of the seeds or more', async () => {
    const names = seedsBetween(1, 100, (await load({})).scenario).map((seed) => seed.split('+')[1]);
    expect(new Set(names).size).toBe(13);
    expect(names.filter((name) => name === 'steps').length).toBeGreaterThanOrEqual(20);
  });
});

describe('a sweep that lacks evidence', () => {
  const small = {
    ...quiet,
    duration: '500ms',
    readBack: 'none',
    nemesis: { faults: ['pause'], every: { dist: 'exponential', mean: '200ms' }, lasts: '20ms' },
  };
  async function sweepOf(faults: number, seeds: readonly string[]) {
    const loaded = await load({
      ...small,
      network: { latency: '1ms' },
      workload: { type: 'kv', rate: 50 },
      atLeast: { faults },
    });
    const results = runScenarios([{ loaded, seeds }], {
      pool: callingThread,
      shrink: { what: 'nothing', budget: {} },
    });
    const { verdict, outcomes } = (await results.next()).value.result.sweep;
    return { verdict, runs: outcomes.length };
  }

  test('goes on until it has found it', async () => {
    const { verdict, runs } = await sweepOf(1, ['1+fault-free', '2+fault-free']);
    expect(verdict).toBe('passed');
    expect(runs).toBeLessThan(20);
  });

  test('gives up if the scenario cannot supply it', async () => {
    expect(await sweepOf(1000, ['1', '2'])).toEqual({ verdict: 'inconclusive', runs: 102 });
  });

  test('adds nothing to a single seed', async () => {
    expect(await sweepOf(1, ['1+fault-free'])).toEqual({ verdict: 'inconclusive', runs: 1 });
  });
});
