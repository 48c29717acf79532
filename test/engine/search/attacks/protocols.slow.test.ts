/** The study and the attacks, on protocols. */

import { expect, test } from 'vitest';
import { firstDifference, planOf } from '../../../../sim/engine/run/plan.ts';
import { seedsBetween } from '../../../../sim/engine/search/seeds.ts';
import type { ScenarioValue } from '../../../../sim/main.ts';
import { runGuarded } from '../../../../sim/sandbox/harness/guarded.ts';
import { loadInput, loadScenario } from '../../../load.ts';
import { Profiles } from '../../../profiles.ts';
import { forRelease } from '../../../release.ts';

async function load(name: string, ...set: string[]) {
  const file = name.includes('/') ? name : `tuning/${name}/scenario`;
  const loading = await loadScenario(`test/bench/protocols/${file}.yaml`, { set });
  if (!loading.ok) throw new Error(loading.problems[0]!.message);
  const { scenario, catalogue } = loading.loaded;
  const profiles = new Profiles();
  return {
    scenario,
    run: (seed: string) => profiles.runGuarded(scenario, seed, catalogue),
    record: (seed: string, other = scenario) =>
      profiles.runGuarded(other, seed, catalogue, { record: 'full' }),
  };
}

test.each([['viewstamped', 'elected'], ...forRelease(['chain', 'elected']), ['abd', 'none']])(
  'the study of %s finds the leader %s, and the default seeds attack it',
  async (name, leader) => {
    const { scenario, run } = await load(name);
    expect((await run('1')).study).toMatchObject({ leader });
    expect(seedsBetween(1, 20, scenario).join()).toContain('attacks');
  },
);

test.each([
  ['abd', 'ack-before-sync', 2],
  ...forRelease(['abd', 'tag-reused', 1]),
  ['lease', 'wall-clock', 3],
  ...forRelease(
    ['queue', 'joins-behind', 16],
    ['queue', 'resumes-old-epoch', 2],
    ['viewstamped', 'checkpoint-without-clients', 1],
    ['viewstamped', 'late-start-view', 2],
  ),
])(
  'attacks on %s find %s, a plan repeats that, and the correct version passes',
  async (name, bug, likely) => {
    const { scenario, record } = await load(name, `options.bug=${bug}`);
    let outcome = await record(`${likely}+attacks`);
    for (let number = 1; number <= 12 && outcome.verdict !== 'failed'; number += 1)
      outcome = await record(`${number}+attacks`);
    const { seed, verdict } = outcome;
    expect(verdict).toBe('failed');
    expect(firstDifference(outcome, await record(seed, planOf(scenario, outcome)))).toBeUndefined();
    expect((await (await load(name)).run(seed)).verdict).toBe('passed');
  },
);

test('a saga gets a request after its caller has given up', async () => {
  const { attacks } = await (await load('deep/saga')).run('1+attacks');
  expect(attacks!.effective['request after its timeout']).toBeGreaterThan(0);
});

test('a client that finds the leader by itself is kept for a read at the old one', async () => {
  const { attacks } = await (await load('deep/raft')).run('1+attacks');
  expect(attacks!.effective['paused leader']).toBeGreaterThan(0);
});

test('the target leader needs no set-up', async () => {
  const { record } = await load(
    'viewstamped',
    'faults=[{ at: 1s, for: 1s, pause: leader }]',
    'nemesis={ faults: [pause], every: 1500ms }',
    'duration=2s',
  );
  for (const seed of '123') expect((await record(seed)).record!.hits[0]!.hosts).toEqual(['n1']);
});

test.each(['strong', 'eventual'])(
  'a script chooses the first server that a %s read of Raft goes to',
  async (consistency) => {
    const servers = ['n3', 'n1', 'n2', 'n2', 'n3'];
    const script = servers.map((server, at) => ({
      client: 'c1',
      at: `${at + 1}s`,
      f: 'get',
      key: 'a',
      server,
    }));
    const given = { protocol: 'raft', options: { consistency }, workload: { script } };
    const { scenario, catalogue } = (await loadInput(given as ScenarioValue, {})).loaded;
    const { trace, history } = (await runGuarded(scenario, '1', catalogue, { record: 'full' })).record!;
    const sent = trace.filter((event) => event.type === 'deliver').filter(({ from }) => from === 'c1');
    expect(history.map(({ callUs }) => sent.find(({ atUs }) => atUs >= callUs!)!.to)).toEqual(servers);
  },
);
