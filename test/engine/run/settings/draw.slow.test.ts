/** What seeds draw when a scenario leaves it open. */

import { describe, expect, test } from 'vitest';
import type { Host } from '../../../../protocols/host.ts';
import type { OptionTable } from '../../../../protocols/options.ts';
import type { Protocol, Role } from '../../../../protocols/protocol.ts';
import { catalogue as builtIn } from '../../../../scenarios/catalogue.ts';
import {
  type Outcome,
  parseScenario,
  readScenario,
  simulate,
  writeScenario,
} from '../../../../sim/engine/index.ts';
import { planOf } from '../../../../sim/engine/run/plan.ts';
import { withModule } from '../../../../sim/engine/scenario/catalogue/catalogue.ts';
import { seedsBetween } from '../../../../sim/engine/search/seeds.ts';
import { makePump } from '../../../../sim/sandbox/guards/pump.ts';
import { Profiles } from '../../../profiles.ts';
import { isRelease } from '../../../release.ts';

type Value = string | number | null;
type Wire = { ask(request: { key: string; value?: Value }): Value };

interface Design {
  readonly options?: OptionTable;
  readonly role?: Partial<Role>;
  readonly timeoutMs?: number;
  /** A server that has been restarted never answers again. */
  readonly stalls?: boolean;
}

/** A map in the memory of the first server. */
function catalogueOf({ options = {}, role, timeoutMs = 100, stalls = false }: Design) {
  const server = async (host: Host<Wire>) => {
    const hasRun = (await host.disk.size('ran')) > 0;
    await host.disk.write('ran', 0, new Uint8Array(1));
    const values = new Map<string, Value>();
    host.on('ask', ({ key, value }) => {
      if (stalls && hasRun) return new Promise<never>(() => {});
      if (value !== undefined) values.set(key, value);
      return values.get(key) ?? null;
    });
  };
  const client = (host: Host<Wire>) => {
    const ask = (request: { key: string; value?: Value }) => host.call('n1', 'ask', request, { timeoutMs });
    return { get: (key: string) => ask({ key }), put: (key: string, value: Value) => ask({ key, value }) };
  };
  const protocol = {
    name: 'map',
    about: 'A map.',
    options,
    roles: { node: { prefix: 'n', count: 3, program: () => server, ...role } },
    clients: { kv: client },
  } as unknown as Protocol;
  return withModule(builtIn, 'map', { protocol });
}

function setUp(lines: string, design: Design = {}) {
  const added = catalogueOf(design);
  if (!added.ok) throw new Error(added.message);
  const { catalogue } = added;
  const workload = lines.includes('workload:') ? '' : 'workload: { type: kv, cas: 0, deletes: 0 }';
  const core = lines.includes('core:') ? '' : 'core: all';
  const checks = lines.includes('checks:') ? '' : 'checks: []';
  const text = ['schema: 1', 'name: map', 'protocol: map', core, workload, checks, lines].join('\n');
  const parsed = parseScenario(text, { file: 'map.yaml', catalogue });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return { scenario: parsed.scenario, catalogue };
}

async function runsOf(lines: string, design: Design = {}, count = 40, record: 'lean' | 'full' = 'lean') {
  const { scenario, catalogue } = setUp(lines, design);
  const [pump, profiles] = [await makePump(), new Profiles()];
  const outcomes: Outcome[] = [];
  for (const seed of seedsBetween(1, count, scenario))
    outcomes.push(await profiles.simulate(scenario, seed, catalogue, pump, { record }));
  const valuesOf = (path: string) =>
    [...new Set(outcomes.flatMap(({ drawn }) => drawn?.[path] ?? []))].sort();
  return { scenario, catalogue, pump, outcomes, valuesOf };
}

const median = (values: number[]) => values.sort((left, right) => left - right)[values.length >> 1]!;

describe('random faults', () => {
  test('need not be asked for', () => {
    expect(setUp('').scenario.nemesis?.faults.map(({ kind }) => kind)).toContain('kill');
  });

  test.each([
    'faults: []',
    'faults: [{ at: 1s, kill: one }]',
    'workload: { type: kv, script: [{ client: c1, at: 1s, f: get, key: a }] }',
  ])('are not added to a scenario that says what happens: %s', (lines) => {
    const { nemesis, varied } = setUp(lines).scenario;
    expect({ nemesis, varied }).toEqual({ nemesis: undefined, varied: undefined });
  });

  test('hit a single server, although no majority can stay up', async () => {
    const { outcomes } = await runsOf('readBack: none', { role: { count: 1 } }, 12);
    expect(outcomes.some(({ faults }) => faults.kill)).toBe(true);
  });
});

describe('a seed draws', () => {
  test('the cluster, the load, the network and the faults', async () => {
    const { valuesOf } = await runsOf('');
    expect(valuesOf('nodes.node')).toEqual(['4', '5']);
    const paths = [
      'duration',
      'workload.clients',
      'workload.keys',
      'workload.rate',
      'network.latency',
      'disk.sync',
    ];
    for (const path of [...paths, 'nemesis.faults', 'nemesis.every', 'nemesis.lasts'])
      expect(valuesOf(path).length, path).toBeGreaterThan(2);
  });

  test('nothing that the scenario gives or varies', async () => {
    const lines = `
nodes: 3
duration: 1s
network: { latency: 1ms }
nemesis: { every: 100ms, faults: [kill, pause] }
vary: { workload.keys: [7] }`;
    const { valuesOf } = await runsOf(lines);
    for (const path of ['nodes.node', 'duration', 'network.latency', 'nemesis.every', 'nemesis.faults'])
      expect(valuesOf(path), path).toEqual([]);
    expect(valuesOf('workload.keys')).toEqual(['7']);
    expect(valuesOf('nemesis.lasts')).not.toEqual([]);
  });

  test('only as many servers as the role allows, and none if the scenario names one', async () => {
    expect((await runsOf('', { role: { countMax: 4 } })).valuesOf('nodes.node')).toEqual(['4']);
    expect(setUp('nemesis: { targets: [[n3]] }').scenario.varied).not.toContainEqual({ path: 'nodes.node' });
  });

  test('small and large values of the options that declare them safe', async () => {
    const about = 'An option.';
    const options = {
      batch: { type: 'integer', default: 100, min: 1, max: 200, about },
      pause: { type: 'duration', default: 80, min: 1, max: 1000, about },
      quorum: { type: 'integer', default: 2, min: 1, about },
      copies: { type: 'integer', default: 3, min: 1, max: 5, varies: false, about },
      checks: { type: 'flag', default: true, about },
      mode: { type: 'choice', default: 'a', of: ['a', 'b', 'c'], varies: ['c'], about },
      given: { type: 'integer', default: 5, min: 1, max: 9, about },
    } as const;
    const { valuesOf } = await runsOf('options: { given: 5 }', { options });
    expect(
      Object.fromEntries(Object.keys(options).map((name) => [name, valuesOf(`options.${name}`)])),
    ).toEqual({
      batch: ['1', '200', '4'],
      pause: ['160ms', '20ms'],
      quorum: [],
      copies: [],
      checks: [],
      mode: ['c'],
      given: [],
    });
  });

  test('copies and losses only if the nemesis allows them', async () => {
    const totals = async (variants: string) => {
      const { outcomes } = await runsOf(`nemesis: { faults: [{ kind: packet, variants: [${variants}] }] }`);
      const some = (field: 'duplicated' | 'lost') => outcomes.some(({ messages }) => messages[field] > 0);
      return { duplicated: some('duplicated'), lost: some('lost') };
    };
    expect(await totals('loss, delay')).toEqual({ duplicated: false, lost: true });
    expect(await totals('duplicate, delay')).toEqual({ duplicated: true, lost: false });
  });

  test('times that are scaled to the timeouts of the protocol', async () => {
    const lengthUs = async (timeoutMs: number) => {
      // With `recovery`, no run is slow.
      const { outcomes } = await runsOf('recovery: 30s', { timeoutMs }, 24, 'full');
      return median(outcomes.map(({ record }) => record!.phases.durationUs));
    };
    expect(await lengthUs(3000)).toBeGreaterThan(8 * (await lengthUs(50)));
  });

  test('a short run most of the time, and at times a long one', async () => {
    const { outcomes } = await runsOf('checks: [progress]\nreadBack: reads', {}, 240);
    expect(median(outcomes.map(({ virtualUs }) => virtualUs))).toBeLessThan(5_000_000);
    expect(outcomes.some(({ drawn }) => drawn?.duration === undefined)).toBe(true);
    // At the lowest rates, a run may end without any operation.
    const busy = outcomes.filter(({ operations }) => operations.invoked > 0);
    expect(busy.filter(({ verdict }) => verdict !== 'passed')).toEqual([]);
  });
});

test('an entry of varies that the option does not accept is an error of the module', () => {
  const options = {
    batch: { type: 'integer', default: 5, min: 1, varies: [0], about: 'An option.' },
  } as const;
  expect(catalogueOf({ options })).toMatchObject({
    ok: false,
    message: expect.stringContaining('option "batch" has an invalid entry in "varies"'),
  });
});

test.each([
  [{ type: 'choice', default: 'a', values: ['a', 'b'] }, 'does not list its values; write of: ['],
  [{ type: 'integer', default: 5, min: 9, max: 1 }, 'has a "min" of 9, which is above its "max" of 1'],
])('an option without possible values is an error of the module: %j', (option, message) => {
  expect(catalogueOf({ options: { mode: { ...option, about: 'An option.' } as never } })).toMatchObject({
    ok: false,
    message: expect.stringContaining(`option "mode" ${message}`),
  });
});

test('a system that does not recover gets the whole recovery phase, and fails', async () => {
  const { outcomes } = await runsOf('checks: [progress]\nnemesis: { faults: [kill] }', { stalls: true }, 12);
  const failed = outcomes.filter(({ verdict }) => verdict === 'failed');
  expect(failed.length).toBeGreaterThan(2);
  // Slow runs take longer still.
  expect(Math.min(...failed.map(({ virtualUs }) => virtualUs))).toBeGreaterThanOrEqual(90_000_000);
});

test('a protocol with long timeouts gets more time to recover, unless the scenario says how much', async () => {
  const { outcomes } = await runsOf('checks: [progress]', { timeoutMs: 20_000 }, 100);
  expect(outcomes.filter(({ verdict }) => verdict === 'failed')).toEqual([]);
  const boundOf = async (check: string, timeoutMs: number) =>
    (await runsOf(`checks: [${check}]`, { timeoutMs }, 1, 'full')).outcomes[0]!.record!.checks[0]!.options
      .within;
  expect(await boundOf('progress', 40_000)).toBe(120_000);
  // It may have further timeouts that no run has shown.
  expect(await boundOf('progress', 500)).toBe(70_000);
  expect(await boundOf('{ progress: { within: 3s } }', 20_000)).toBe(3000);
});

test('servers outside the core are down, unless the scenario asks for their faults to persist', async () => {
  const othersUp = async (core: string) =>
    (await runsOf(`${core}\nreadBack: none`, {}, 16, 'full')).outcomes.flatMap(({ record }) => {
      const [healed] = record!.trace.flatMap((event) => (event.type === 'recovery' ? [event.core] : []));
      return record!.hosts.filter(({ host }) => !healed!.includes(host)).map(({ isUp }) => isUp);
    });
  expect(new Set(await othersUp('# core: the default'))).toEqual(new Set([false]));
  expect(await othersUp('core: majority')).toContain(true);
});

test('temporary settings have their defaults again in the recovery phase', async () => {
  const settings = 'faults: []\nduration: 1s\nnetwork: { latency: 80ms }\nchecks: [progress]';
  const verdictOf = async (more: string) =>
    (await runsOf(`${settings}\n${more}`, {}, 1)).outcomes[0]!.verdict;
  expect(await verdictOf('')).toBe('failed');
  expect(await verdictOf('temporary: [network.latency]')).toBe('passed');
});

test('the script of a run has the same history, whatever its seed has drawn', async () => {
  const { scenario, catalogue, pump, outcomes } = await runsOf(
    'checks: [progress]',
    {},
    isRelease ? 36 : 12,
    'full',
  );
  const answers = ({ record }: Outcome) =>
    record!.history.map(({ client, f, type, output, returnUs }) =>
      [client, f, type, output, returnUs].join(),
    );
  // The latencies that `priorities` chooses depend on the order in which messages first occur.
  for (const outcome of outcomes.filter(({ seed }) => !seed.includes('priorities'))) {
    const written = writeScenario(planOf(scenario, outcome), catalogue);
    const read = readScenario(written, { file: 'script.yaml', catalogue });
    if (!read.ok) throw new Error(JSON.stringify(read.problems));
    const again = await simulate(read.scenario, outcome.seed, catalogue, pump, { record: 'full' });
    expect(answers(again), outcome.seed).toEqual(answers(outcome));
  }
});

test('a written scenario leaves the same settings open', () => {
  const options = { batch: { type: 'integer', default: 5, min: 1, max: 9, about: 'An option.' } } as const;
  for (const lines of ['', 'options: { batch: 5 }\nnodes: 3\nnetwork: { partitions: delivery }']) {
    const { scenario, catalogue } = setUp(lines, { options });
    const read = readScenario(writeScenario(scenario, catalogue), { file: 'map.yaml', catalogue });
    expect(read).toEqual({ ok: true, scenario });
  }
});
