/** The replicas that real programs turn out to be, and what runs and plans make of them. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { parseScenario } from '../../../../sim/engine/index.ts';
import type { Run } from '../../../../sim/engine/run/build.ts';
import { firstDifference, planOf } from '../../../../sim/engine/run/plan.ts';
import { replicasAmong } from '../../../../sim/engine/scenario/hosts.ts';
import { formatScenario } from '../../../../sim/engine/scenario/notation/write.ts';
import type { ScenarioValue } from '../../../../sim/main.ts';
import { runGuarded } from '../../../../sim/sandbox/harness/guarded.ts';
import { loadInput, loadScenario } from '../../../load.ts';

const run = fileURLToPath(new URL('fixtures/roles.js', import.meta.url));
const requests = { put: 'PUT /{key} {value}', get: 'GET /{key}' };

/** Clients call the first machine, which calls the next two. */
async function system(names: string[], env: object = {}, more: object = {}, others: object = {}) {
  const [front, ...behind] = names;
  const machines = Object.fromEntries(
    names.map((name) => [
      name,
      { run, args: [name], env: name === front ? { BEHIND: behind.join(), ...env } : {} },
    ]),
  );
  const workload = { model: 'kv', target: `http://${front}`, requests };
  const given = { machines: { ...machines, ...others }, workload, checks: ['linearizable'], ...more };
  return (await loadInput(given as ScenarioValue, {})).loaded;
}

/** The replicas that a strategy would see. */
async function replicasIn(loading: ReturnType<typeof system>): Promise<readonly string[]> {
  const { scenario, catalogue } = await loading;
  let replicas: readonly string[] = [];
  const watch = ({ world }: Run) => {
    replicas = replicasAmong(world);
  };
  await runGuarded(scenario, '1', catalogue, { untilUs: 1, watch });
  return replicas;
}

test.each([[['n1', 'n2', 'n3']], [['coordinator', 'left', 'right']]])(
  'a coordinator is no replica of its participants, but a leader is one of its followers: %s',
  async (names) => {
    expect(await replicasIn(system(names))).toEqual(names.slice(1));
    expect(await replicasIn(system(names, { HEARTBEATS: 1 }))).toEqual(names);
  },
);

test('a controller that runs the code of its brokers is none of them', async () => {
  const loading = await loadScenario('test/bench/protocols/tuning/queue/programs.yaml');
  if (!loading.ok) throw new Error(loading.problems[0]!.message);
  expect(await replicasIn(Promise.resolve(loading.loaded))).toEqual(['n1', 'n2', 'n3']);
});

test('machines that listen at another port have another role', async () => {
  const others = { sentinel: { run, count: 2, env: { PORT: 26 } } };
  expect(await replicasIn(system(['a', 'b', 'd'], { HEARTBEATS: 1 }, {}, others))).toEqual(['a', 'b', 'd']);
});

test('the scenario overrides what a run shows, and cannot name a stranger', async () => {
  expect(await replicasIn(system(['a', 'b', 'd'], {}, { replicas: [['a', 'b']] }))).toEqual(['a', 'b']);
  await expect(system(['a', 'b', 'd'], {}, { replicas: [['a', 'x']] })).rejects.toThrow('"x"');
});

test('a plan lists the replicas that were found, and repeats its run', async () => {
  const nemesis = { faults: ['partition'], lasts: '100ms' };
  const { scenario, catalogue } = await system(
    ['a', 'b', 'd'],
    {},
    { nemesis, duration: '2s', readBack: 'failovers' },
  );
  const outcome = await runGuarded(scenario, '1', catalogue, { record: 'full' });
  const plan = planOf(scenario, outcome);
  const repeated = await runGuarded(plan, '1', catalogue, { record: 'full' });
  expect(firstDifference(outcome, repeated)).toBeUndefined();
  const file = parseScenario(formatScenario(plan, catalogue), { file: 'plan.yaml', catalogue });
  expect(file).toMatchObject({ scenario: { replicas: [['b', 'd']] } });
});
