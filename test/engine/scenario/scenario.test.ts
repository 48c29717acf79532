import { readFileSync } from 'node:fs';
import { Ajv2020 } from 'ajv/dist/2020.js';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parse as parseYaml } from 'yaml';
import { reference } from '../../../reports/reference.ts';
import { catalogue as builtIn } from '../../../scenarios/catalogue.ts';
import {
  editorJsonSchema,
  faultKinds,
  faultPages,
  formatProblem,
  formatScenario,
  type Parsed,
  programsOf,
  readScenario,
  type Scenario,
  scenarioJsonSchema,
  writeScenario,
} from '../../../sim/engine/scenario/index.ts';
import { shortForm, systemName } from '../../../sim/engine/scenario/machines/spec.ts';
import { readValue } from '../../../sim/engine/scenario/notation/source.ts';
import { readYaml } from '../../../sim/engine/scenario/notation/yaml.ts';
import { defineScenario } from '../../../sim/sweep/load/define-scenario.ts';
import { limits } from '../../../tools/limits.ts';
import { scenarioFiles } from './arbitrary.ts';
import { catalogue, EXAMPLE, LEAST, parse } from './fixture.ts';

function scenarioOf(parsed: Parsed): Scenario {
  if (parsed.ok) return parsed.scenario;
  throw new Error(parsed.problems.map(formatProblem).join('\n'));
}
const read = (value: unknown): Scenario => scenarioOf(readScenario(value, { file: 'x.ts', catalogue }));
const withLines = (lines: string): Scenario => scenarioOf(parse(LEAST + lines));

describe('a scenario', () => {
  it('is read as plain data with all defaults', () => {
    expect(scenarioOf(parse(EXAMPLE))).toStrictEqual({
      schema: 1,
      name: 'a lease outlived',
      about: 'A client is paused for longer than its lease and comes back believing that it holds the lock.',
      machines: shortForm('locks/redlock'),
      nodes: { instance: 5 },
      options: { leaseTtl: 2_000, retries: 5, fencing: false, backoff: 'linear', quorum: 0.5 },
      durationUs: 30_000_000,
      recoveryUs: 10_000_000,
      core: 'majority',
      network: {
        latency: { dist: 'lognormal', medianUs: 2_000, p99Us: 20_000, maxUs: 200_000 },
        loss: [1, 200],
        duplicate: [0, 1],
        reorder: { odds: [0, 1], by: { dist: 'uniform', minUs: 1_000, maxUs: 10_000 } },
        links: [{ from: 'n1', to: 'n3', latency: { dist: 'constant', valueUs: 80_000 } }],
      },
      clocks: { skewUs: 20_000 },
      disk: {
        read: { dist: 'lognormal', medianUs: 100, p99Us: 1_000 },
        write: { dist: 'lognormal', medianUs: 20, p99Us: 200 },
        sync: { dist: 'lognormal', medianUs: 1_000, p99Us: 10_000 },
      },
      workload: { type: 'register', clients: 5, rate: 20, keys: 2, options: { hold: 1.5 } },
      faults: [
        {
          atUs: 5_000_000,
          forUs: 4_000_000,
          fault: {
            kind: 'partition',
            shape: 'groups',
            groups: [
              ['n1', 'n2'],
              ['n3', 'n4', 'n5'],
            ],
          },
        },
        { atUs: 12_000_000, forUs: 3_000_000, fault: { kind: 'pause', targets: 'one-client' } },
        {
          atUs: 20_000_000,
          fault: { kind: 'kill', targets: 'leader', storage: 'lose-unsynced', restartAfterUs: 500_000 },
        },
      ],
      nemesis: {
        faults: [
          { kind: 'partition', weight: 1 },
          { kind: 'packet', weight: 1 },
          { kind: 'pause', weight: 1 },
          { kind: 'clock', weight: 1 },
          { kind: 'kill', weight: 3 },
        ],
        every: { dist: 'exponential', meanUs: 4_000_000 },
        lasts: { dist: 'uniform', minUs: 500_000, maxUs: 3_000_000 },
        targets: ['one', 'minority', 'majority'],
        down: 'minority',
        keepsMajority: true,
        damage: 'recoverable',
      },
      checks: [
        { name: 'mutual-exclusion', options: {} },
        { name: 'progress', options: { within: 5_000 } },
      ],
      seeds: ['17'],
      expect: { verdict: 'failed', by: 'mutual-exclusion' },
      limits: { events: 5_000_000, instantEvents: 100_000 },
      ties: 'random',
      atLeast: { operations: 1, overlapping: [0, 1], faults: 0 },
      varied: [
        'network.duplicate',
        'network.reorder',
        'network.partitions',
        'disk.sync',
        'nemesis.lasts',
        'clocks.drift',
      ].map((path) => ({ path })),
    });
  });

  it('needs only three lines', () => {
    const scenario = scenarioOf(parse(LEAST));
    expect(scenario).toMatchObject({
      about: '',
      nodes: { instance: 5 },
      durationUs: 10_000_000,
      recoveryUs: 5_000_000,
      core: 'majority',
      network: { latency: { dist: 'lognormal', medianUs: 1_000, p99Us: 5_000 }, loss: [0, 1], links: [] },
      clocks: { skewUs: 0 },
      workload: { type: 'register', clients: 5, rate: 50, keys: 5, options: { hold: 100 } },
      faults: [],
      checks: [{ name: 'linearizable', options: {} }],
      seeds: [],
      expect: { verdict: 'passed' },
    });
    expect(scenario.nemesis).toEqual(withLines('nemesis: {}').nemesis);
  });

  it('has no nemesis if it lists its faults, even none', () => {
    expect(withLines('faults: []')).not.toHaveProperty('nemesis');
  });

  it.each([
    '',
    'regression: linearizable\nnemesis: {}',
    'nemesis: { every: 1s }',
    'nemesis: { every: 1s, faults: [kill] }',
    'temporary: [network.loss]\nnetwork: { loss: 5% }',
  ])('leaves the same settings open after it was written to a file: %j', (lines) => {
    const scenario = withLines(lines);
    expect(scenario.varied).toContainEqual({ path: 'duration' });
    expect(read(writeScenario(scenario, catalogue))).toStrictEqual(scenario);
  });

  it('can use short forms', () => {
    const same = (short: string, long: string) => expect(withLines(short)).toStrictEqual(withLines(long));
    same('network: { latency: 5ms }\n', 'network: { latency: { dist: constant, value: 5ms } }\n');
    same(
      'network: { reorder: 1% }\n',
      'network: { reorder: { odds: 0.01, by: { dist: uniform, min: 1ms, max: 10ms } } }\n',
    );
    same('nodes: 3\n', 'nodes: { instance: 3 }\n');
    same('expect: passed\n', 'expect: { verdict: passed }\n');
    same('checks: [progress]\n', 'checks: [{ progress: {} }]\n');
    same('seeds: [17]\n', 'seeds: ["17"]\n');
    same(
      'faults: [{ at: 1s, kill: leader }]\n',
      'faults: [{ at: 1s, kill: { targets: leader, storage: lose-unsynced } }]\n',
    );
    same('faults: [{ at: 1s, pause: [n1] }]\n', 'faults: [{ at: 1s, pause: { targets: [n1] } }]\n');
    same('nemesis: { faults: [kill] }\n', 'nemesis: { faults: [{ kind: kill, weight: 1 }] }\n');
  });

  it('can contain faults of all kinds', () => {
    const faults = `faults:
  - { at: 1s, partition: halves }
  - { at: 1s, partition: { one-way: { from: leader, to: all } } }
  - { at: 1s, partition: { isolate: [n1] } }
  - { at: 1s, packet: { targets: minority, loss: 10%, delay: 5ms } }
  - { at: 1s, kill: { targets: all, storage: keep }, for: 2s }
  - { at: 1s, clock: { targets: one, offset: -30s } }
`;
    expect(withLines(faults).faults.map(({ fault }) => fault)).toStrictEqual([
      { kind: 'partition', shape: 'halves' },
      { kind: 'partition', shape: 'one-way', from: 'leader', to: 'all' },
      { kind: 'partition', shape: 'isolate', targets: ['n1'] },
      {
        kind: 'packet',
        targets: 'minority',
        loss: [1, 10],
        duplicate: [0, 1],
        delay: { dist: 'constant', valueUs: 5_000 },
      },
      { kind: 'kill', targets: 'all', storage: 'keep' },
      { kind: 'clock', targets: 'one', offsetUs: -30_000_000 },
    ]);
  });

  it('can use anchors and aliases', () => {
    const { disk } = withLines('disk: { read: &slow { dist: uniform, min: 5ms, max: 9ms }, write: *slow }\n');
    expect(disk.write).toStrictEqual(disk.read);
  });
});

describe('--set', () => {
  it('replaces or adds values; the last one wins', () => {
    const set = [
      'network.loss=1%',
      'network.loss=5%',
      'nemesis.budget.down=none',
      'duration=1m',
      'faults[0]={ at: 2s, pause: one }',
    ];
    const scenario = scenarioOf(parse(EXAMPLE, set));
    expect(scenario.network.loss).toEqual([1, 20]);
    expect(scenario.nemesis?.down).toBe('none');
    expect(scenario.durationUs).toBe(60_000_000);
    expect(scenario.faults[0]).toEqual({ atUs: 2_000_000, fault: { kind: 'pause', targets: 'one' } });
    expect(scenario.faults).toHaveLength(3);
    expect(scenarioOf(parse(LEAST, ['network.loss=5%'])).network.loss).toEqual([1, 20]);
    expect(scenarioOf(parse(LEAST, ['seeds[0]=17', 'seeds.1=18'])).seeds).toEqual(['17', '18']);
  });

  it('can correct problems of the file', () => {
    expect(
      systemName(
        scenarioOf(parse('schema: 1\nname: x\nduration: 5\n', ['protocol=paxos', 'duration=5s'])).machines,
      ),
    ).toBe('paxos');
  });
});

describe('a module', () => {
  it('contains the same data as a file', () => {
    const scenario = defineScenario({
      schema: 1,
      name: 'least',
      protocol: 'locks/redlock',
      network: { latency: '5ms', loss: 0.5 },
      faults: [{ at: '1s', kill: { targets: ['n1'] }, restartAfter: '500ms' }],
    });
    const text =
      'network: { latency: 5ms, loss: 50% }\nfaults: [{ at: 1s, kill: [n1], restartAfter: 500ms }]\n';
    expect(read(scenario)).toStrictEqual(withLines(text));
  });

  it('of a protocol is found before the scenario is parsed', () => {
    const mine = { machines: shortForm('./mine.ts') };
    const inText = (text: string, set?: string[]) => programsOf(readYaml(text, ''), builtIn, set);
    const inValue = (value: unknown) => programsOf(readValue(value, ''), builtIn);
    expect(inText('schema: 1\nprotocol: ./mine.ts\nnodes: wrong\n')).toEqual(mine);
    expect(inText(LEAST, ['protocol=./mine.ts'])).toEqual(mine);
    expect(inText('][')).toEqual({});
    expect(inValue({ protocol: 'raft' })).toEqual({ machines: shortForm('raft') });
    expect(inValue({ machines: { api: './api.ts' } }).machines?.api).toMatchObject({ run: './api.ts' });
    expect(inValue(5)).toEqual({});
  });
});

describe('writing a scenario', () => {
  it('and reading it again yields the same scenario', async () => {
    await fc.assert(
      fc.property(scenarioFiles, (file) => {
        const scenario = read(file);
        expect(read(writeScenario(scenario, catalogue))).toStrictEqual(scenario);
        expect(scenarioOf(parse(formatScenario(scenario, catalogue)))).toStrictEqual(scenario);
        expect(JSON.parse(JSON.stringify(scenario))).toStrictEqual(scenario);
      }),
    );
  });
});

describe('schema.json', () => {
  it('matches docs/reference/scenarios.md, which describes every kind of fault', () => {
    const page = readFileSync(new URL('../../../docs/reference/scenarios.md', import.meta.url), 'utf8');
    const schema = scenarioJsonSchema(builtIn);
    expect(page).toBe(reference({ schema, faults: [...faultPages.keys()], limits }));
    for (const kind of faultKinds) expect(page).toContain(`\n### ${kind}\n`);
  });

  it('accepts valid files, and rejects wrong units, names and values', () => {
    const validate = new Ajv2020({ strict: false }).compile(editorJsonSchema(builtIn));
    const accepts = (text: string): boolean => validate(parseYaml(text));
    expect(accepts(EXAMPLE)).toBe(true);
    expect(accepts(LEAST)).toBe(true);
    expect(accepts('extends: raft/churn\nnemesis: { every: 1s, budget: null }\n')).toBe(true);
    expect(accepts('protocol: raft\n')).toBe(true);
    expect(accepts(`${LEAST}duration: 5\n`)).toBe(false);
    expect(accepts(`${LEAST}duration: 1.5 sec\n`)).toBe(true);
    expect(accepts(`${LEAST}duration: 5 weeks\n`)).toBe(false);
    expect(accepts(`${LEAST}duraton: 5s\n`)).toBe(false);
    expect(accepts(`${LEAST}network: { loss: 2 }\n`)).toBe(false);
    expect(accepts(`${LEAST}faults: [{ at: 1s }]\n`)).toBe(false);
    expect(accepts(`${LEAST}faults: [{ at: 1s, pause: one, kill: one }]\n`)).toBe(false);
  });
});

it('a share is a percentage, a number or a fraction', () => {
  const shareOf = (text: string): unknown => {
    const parsed = parse(`${LEAST}options: { quorum: ${text} }\n`);
    return parsed.ok && parsed.scenario.options.quorum;
  };
  expect(['99.9%', '0.999', '1/3', '1'].map(shareOf)).toEqual([0.999, 0.999, 0.333333333, 1]);
});

it.each(['lost-write.yaml', 'a.b/lost-write.scenario.ts', 'C:\\tests\\lost-write.yml'])(
  'a scenario needs neither schema nor name, and is named after its file %s',
  (file) => {
    expect(readScenario({ protocol: 'raft' }, { file, catalogue: builtIn })).toMatchObject({
      scenario: { schema: 1, name: 'lost-write' },
    });
  },
);
