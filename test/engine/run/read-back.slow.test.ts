import { describe, expect, test } from 'vitest';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { type Outcome, parseScenario, type Scenario, shrink, type Trial } from '../../../sim/engine/index.ts';
import { formatScenario } from '../../../sim/engine/scenario/notation/write.ts';
import { withoutOpenSettings } from '../../../sim/engine/scenario/open.ts';
import { loadedNamed, outcomeOf, shortened } from '../../determinism/runs.ts';

const parsed = (text: string) => parseScenario(text, { file: 'x.yaml', catalogue });

function scenarioOf(text: string): Scenario {
  const result = parsed(text);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.scenario;
}

/** Its clients only write, and no fault begins in the safety phase. */
const quiet = (protocol: string, ...lines: string[]) =>
  scenarioOf(
    [
      ...['schema: 1', 'name: quiet', `protocol: ${protocol}`, 'duration: 300ms', 'recovery: 100ms'],
      'network: { latency: 1ms }',
      'workload: { type: kv, clients: 2, keys: 2, rate: 100, gets: 0, cas: 0, deletes: 0 }',
      'checks: [linearizable]',
      ...(lines.some((line) => line.startsWith('faults:')) ? [] : ['faults: []']),
      ...lines,
    ].join('\n'),
  );

const nemesis = (more = '') => `nemesis: { every: 1000s, ${more} }`;
const seeds = Array.from({ length: 24 }, (_, index) => String(index + 1));

async function endingsOf(scenario: Scenario): Promise<string[]> {
  const endings = new Set<string>();
  for (const seed of seeds) {
    const { record, verdict } = await outcomeOf(scenario, seed, { record: 'full' });
    endings.add(`${record!.ending.readBack ?? 'none'} ${verdict}`);
  }
  return [...endings].sort();
}

const finalReads = ({ record, operations }: Outcome) => record!.history.slice(operations.invoked);

test('every key is read once after the recovery phase, and the run ends with the last answer', async () => {
  const outcome = await outcomeOf(quiet('zoo/no-sync'), '1', { record: 'full' });
  const reads = finalReads(outcome);
  expect(reads.map(({ f, key, type }) => `${f} ${key} ${type}`).sort()).toEqual(['get a ok', 'get b ok']);
  expect(reads[0]!.callUs).toBeGreaterThan(400_000);
  expect(outcome.virtualUs).toBe(reads[1]!.returnUs);
});

describe('a restart of all servers', () => {
  test.each([
    ['zoo/memory-quorum', '', 'power-failure failed'],
    ['zoo/memory-quorum', 'storage: [keep]', 'restart failed'],
    ['zoo/no-sync', '', 'power-failure failed'],
    ['zoo/no-sync', 'storage: [keep]', 'restart passed'],
  ])('comes in some seeds: %s, %s', async (protocol, more, ending) => {
    expect(await endingsOf(quiet(protocol, nemesis(more)))).toEqual([ending, 'reads passed'].sort());
  });

  test.each([
    '',
    nemesis('faults: [partition]'),
    nemesis('budget: { down: minority }'),
    nemesis('budget: { damage: any }'),
    nemesis('targets: [[n1]]'),
    `${nemesis()}\nwithout: [kill]`,
    `${nemesis()}\nreadBack: reads`,
  ])('never comes if the scenario does not permit it: %j', async (line) => {
    expect(await endingsOf(quiet('zoo/memory-quorum', line))).toEqual(['reads passed']);
  });

  test('stays ruled out when the scenario is written to a file', () => {
    for (const more of ['', 'budget: { down: minority }']) {
      const scenario = quiet('zoo/memory-quorum', nemesis(more));
      expect(scenarioOf(formatScenario(scenario, catalogue)).nemesis).toEqual(scenario.nemesis);
    }
  });
});

test('without the check progress, a read that is never answered makes a run inconclusive', async () => {
  const lines = [
    'core: [n1]',
    'faults: [{ at: 250ms, kill: { targets: [n2, n3] } }]',
    'readBack: power-failure',
  ];
  const outcome = await outcomeOf(quiet('zoo/memory-quorum', ...lines), '1', { record: 'full' });
  expect(outcome).toMatchObject({ verdict: 'inconclusive', violations: [] });
  expect(new Set(finalReads(outcome).map(({ type }) => type))).not.toContain('ok');
});

test('a script has no final reads unless it asks for them', async () => {
  const scenario = quiet('zoo/no-sync');
  const script = [{ client: 'c1', atUs: 50_000, f: 'put', key: 'a', value: 1 }];
  const scripted = { ...scenario, workload: { ...scenario.workload, script } };
  expect((await outcomeOf(scripted, '1')).virtualUs).toBe(400_000);
  expect((await outcomeOf({ ...scripted, readBack: 'power-failure' }, '1')).verdict).toBe('failed');
});

test.each([
  ['zoo/no-sync', 'power-failure'],
  ['zoo/memory-quorum', 'restart'],
])('a failure of %s shrinks to one write and a %s, and its file repeats it', async (protocol, readBack) => {
  const scenario = quiet(protocol, 'readBack: power-failure');
  const trial: Trial = (variant, seed, record, replay) => outcomeOf(variant, seed, { record, replay });
  const shrunk = (await shrink(scenario, await trial(scenario, '1', 'full'), trial, {
    catalogue,
    nowMs: () => 0,
  }))!;
  expect(shrunk.scenario).toMatchObject({ readBack, faults: [], workload: { script: [{ f: 'put' }] } });
  const again = await outcomeOf(scenarioOf(formatScenario(shrunk.scenario, catalogue)), shrunk.seed);
  expect(again).toMatchObject({ verdict: 'failed', fingerprint: shrunk.outcome.fingerprint });
});

test.each([
  ['transactions/crashes', 'gained'],
  ['transactions/bookings', 'booked'],
  ['transactions/orders', 'orders'],
  ['events/shipping', 'orders'],
  ['events/log', 'poll'],
])('the clients of %s read with %s during the run, and after the restart', async (name, f) => {
  const { nemesis: _, ...faultFree } = withoutOpenSettings(shortened((await loadedNamed(name)).scenario));
  const checks = faultFree.checks.filter((check) => ['promises-kept', 'event-log'].includes(check.name));
  const scenario: Scenario = { ...faultFree, checks, recoveryUs: 0, readBack: 'power-failure' };
  const { record, verdict } = await outcomeOf(scenario, '1', { record: 'full' });
  const reads = record!.history.filter((operation) => operation.f === f && operation.type === 'ok');
  expect(verdict).toBe('passed');
  expect(reads[0]!.callUs).toBeLessThan(scenario.durationUs);
  expect(reads.at(-1)!.callUs).toBeGreaterThan(record!.faults.at(-1)!.atUs);
});
