/** Whatever the strategy, the nemesis does only what the scenario allows. */
import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { Outcome } from '../../../sim/engine/index.ts';
import { isFinalFault } from '../../../sim/engine/run/phases/final-faults.ts';
import { alternativesOf } from '../../../sim/engine/search/strategies/fault-free.ts';
import { strategies } from '../../../sim/engine/search/strategies/index.ts';
import type { ScriptedFault } from '../../../sim/engine/world/events.ts';
import { faultInjectors } from '../../../sim/engine/world/faults/injectors.ts';
import type { Fault, NemesisKind, NemesisSpec, Storage, Targets } from '../../../sim/engine/world/spec.ts';
import type { ScenarioValue } from '../../../sim/main.ts';
import { runGuarded } from '../../../sim/sandbox/harness/guarded.ts';
import { loadInput } from '../../load.ts';
import { isRelease, repetitions } from '../../release.ts';
import { runOf, type Setup } from '../run/fixture.ts';
import { onlyFaults } from './single-faults/phase.ts';

const servers = ['n1', 'n2', 'n3'];
const clients = ['c1', 'c2'];

const allServers = [...servers, 'n4', 'n5'];
const everyone = [...allServers, 'store', ...Array.from({ length: 10 }, (_, at) => `c${at + 1}`)];

const some = <T>(items: readonly T[], maxLength = items.length) =>
  fc.subarray([...items], { minLength: 1, maxLength });

const kindNamed = (kind: NemesisKind['kind']): fc.Arbitrary<NemesisKind> => {
  const { variants } = faultInjectors[kind];
  const all = fc.constant({ kind, weight: 1 });
  return variants === undefined
    ? all
    : fc.oneof(
        all,
        some(variants, 2).map((variants) => ({ kind, weight: 1, variants })),
      );
};

/** Strategies add most to kills, so half of the scenarios have them for certain. */
const kinds = fc
  .tuple(
    fc.boolean(),
    some(['packet', 'partition', 'disk', 'pause', 'hold', 'clock', 'slow', 'restart'] as const, 3),
  )
  .chain(([kills, others]) => fc.tuple(...[...(kills ? (['kill'] as const) : []), ...others].map(kindNamed)));

const nemeses: fc.Arbitrary<NemesisSpec> = fc.record({
  faults: kinds,
  every: fc.constant({ dist: 'exponential', meanUs: 100_000 } as const),
  lasts: fc.constant({ dist: 'uniform', minUs: 50_000, maxUs: 300_000 } as const),
  targets: some<Targets>(['one', 'minority', 'all', 'leader', 'one-client', ['n2'], ['n2', 'n3']], 2),
  down: fc.constantFrom('minority', 'none'),
  damage: fc.constantFrom('none', 'recoverable', 'any'),
  storage: some<Storage>(['keep', 'lose-unsynced', 'lose-all', 'torn'], 2),
});

/** Overwrites, syncs and renames, and has unsynced data while it answers: everything that strategies wait for. */
const server: Setup['server'] = async (host) => {
  const { id, disk, clock } = host;
  host.expose(() => ({ role: id === 'n3' ? 'leader' : 'follower' }));
  for (;;) {
    await disk.write('next', 0, new Uint8Array(8));
    await disk.sync('next');
    await disk.write('next', 0, new Uint8Array(4));
    await clock.sleep(120);
    await disk.sync('next');
    await disk.rename('next', 'file');
  }
};

const runWith = (nemesis: NemesisSpec, seed: string, options: Setup['options'] = {}) =>
  runOf({
    server,
    isSilent: true,
    lines: ['nodes: 3'],
    change: (scenario) => ({ ...scenario, nemesis, recoveryUs: 100_000 }),
    seed,
    options: { record: 'full', ...options },
  });

/** The variants that a fault has, in the words of a nemesis. */
function variantsOf(fault: Fault): string[] {
  if (fault.kind === 'hold') return [fault.release];
  if (fault.kind === 'clock')
    return ['offsetUs' in fault ? 'offset' : 'driftPpm' in fault ? 'drift' : 'freeze'];
  if (fault.kind === 'partition') {
    if (fault.shape !== 'groups') return [fault.shape];
    return [servers.every((id) => fault.groups.flat().includes(id)) ? 'halves' : 'bridge'];
  }
  if (fault.kind !== 'packet') return [];
  const { loss, duplicate, corrupt, reorder, reset, delay } = fault;
  const odds = { loss, duplicate, corrupt, reorder: reorder?.odds, reset };
  return [
    ...Object.entries(odds).flatMap(([name, ratio]) => ((ratio?.[0] ?? 0) > 0 ? [name] : [])),
    ...(delay.dist === 'constant' && delay.valueUs === 0 && !fault.held ? [] : ['delay']),
  ];
}

/** Whether one of the targets of a nemesis contains all these machines. */
function isAimedWell(hosts: readonly string[], { targets }: NemesisSpec): boolean {
  const within = (allowed: readonly string[], most = allowed.length) =>
    hosts.length <= most && hosts.every((id) => allowed.includes(id));
  return targets.some((target) => {
    if (typeof target !== 'string') return within(target);
    if (target === 'one-client') return within(clients, 1);
    // While no server says that it leads, `leader` is a random one.
    return within(allServers, target === 'one' || target === 'leader' ? 1 : servers.length);
  });
}

const allowsStorage = (storage: Storage, { storage: allowed = [] }: NemesisSpec): boolean =>
  allowed.includes(storage) || (storage === 'lose-all' && allowed.some((mode) => mode !== 'keep'));

function problemsOf({ fault, label }: ScriptedFault, nemesis: NemesisSpec): string[] {
  const allowed = nemesis.faults.find(({ kind }) => kind === fault.kind);
  if (allowed === undefined) return ['kind'];
  const isDamage = fault.kind === 'disk' && ['corrupt', 'misdirect', 'lie'].includes(fault.shape);
  // A fault of a machine's links also affects what it sends.
  const isSenderTarget =
    fault.kind === 'packet' && fault.from !== undefined && isAimedWell([fault.from], nemesis);
  const hosts = 'targets' in fault ? (fault.targets as readonly string[]) : undefined;
  // The final restart hits all servers, if each of them is a target.
  const aims = hosts === undefined ? [] : isFinalFault(label) ? hosts.map((id) => [id]) : [hosts];
  return Object.entries({
    variant: variantsOf(fault).some((variant) => allowed.variants?.includes(variant) === false),
    targets: !isSenderTarget && !aims.every((hosts) => isAimedWell(hosts, nemesis)),
    storage: fault.kind === 'kill' && !allowsStorage(fault.storage, nemesis),
    damage: isDamage && nemesis.damage === 'none',
  }).flatMap(([what, isWrong]) => (isWrong ? [what] : []));
}

/** The most servers that were killed or paused at once. */
function mostDown({ record }: Outcome): number {
  const down = new Set<string>();
  let most = 0;
  for (const event of record!.trace) {
    if (event.host === undefined || !servers.includes(event.host)) continue;
    if (event.type === 'kill' || event.type === 'pause') down.add(event.host);
    if (event.type === 'boot' || event.type === 'resume') down.delete(event.host);
    // The recovery phase has a core instead of a budget.
    if (event.atUs < 1_999_999) most = Math.max(most, down.size);
  }
  return most;
}

test.each(strategies.map(({ name }) => name))('every fault of the strategy %s is permitted', (name) =>
  fc.assert(
    fc.property(nemeses, fc.nat(1000), async (nemesis, seed) => {
      const outcome = await runWith(nemesis, name === 'random' ? `${seed}` : `${seed}+${name}`);
      const wrong = outcome.record!.faults.flatMap((line) =>
        problemsOf(line, nemesis).map((problem) => ({ problem, ...line })),
      );
      expect({ wrong, violations: outcome.violations }).toEqual({ wrong: [], violations: [] });
      if (nemesis.down === 'minority') expect(mostDown(outcome)).toBeLessThanOrEqual(1);
    }),
    { numRuns: name === 'fault-free' ? 3 : isRelease ? 60 : 6 },
  ),
);

const fixture = (path: string) => fileURLToPath(new URL(`${path}.js`, import.meta.url));

/** Systems that leave their `duration` open. With a fixed one, several strategies fall back to random faults. */
const protocol = { protocol: 'raft', nodes: 3, workload: { clients: 2 } };
const programs = {
  machines: { n: { run: fixture('attacks/fixtures/voting-store'), count: 3, env: { PEERS: '{peers}' } } },
  workload: { type: 'kv' },
};
const systems: Record<string, object> = {
  attacks: programs,
  'single-faults': programs,
  resets: { ...protocol, network: { transport: 'stream' } },
  leases: {
    machines: {
      store: fixture('../../programs/functions/fixtures/lease-store'),
      n: { run: fixture('../../programs/functions/fixtures/lease'), count: 3 },
    },
    workload: { type: 'mutex', lease: '1s', hold: '2s' },
  },
};

/** As a file writes it. Each has most kinds, so that most strategies apply, and few variants of each. */
const writtenNemeses = fc.record(
  {
    faults: fc
      .subarray(['kill', 'pause', 'partition', 'packet', 'clock'] as const, { minLength: 4 })
      .chain((names) => fc.tuple(...names.map(kindNamed))),
    targets: some<Targets>(['one', 'minority', 'leader', ['n2'], ['n2', 'n3']], 2),
    storage: some<Storage>(['keep', 'lose-unsynced', 'torn'], 1),
  },
  { requiredKeys: ['faults', 'storage'] },
);

const loadWith = async (system: object, nemesis: object) =>
  (await loadInput({ ...system, nemesis, checks: [] } as ScenarioValue, {})).loaded;

/** These systems have to be measured again for each nemesis, which takes seconds. */
const runsOfSystems = isRelease ? 10 : 1;

/** These act alike in every scenario, or inject nothing, so the law above covers them. */
const unconditional = ['few', 'background', 'fault-free', 'timing', 'faultless', 'calm'];

test.each(strategies.filter(({ name }) => !unconditional.includes(name)))(
  'every fault of the strategy $name is permitted in a scenario to which it applies',
  (strategy) =>
    fc.assert(
      fc.property(writtenNemeses, fc.nat(1000), async (written, seed) => {
        const system = systems[strategy.name] ?? protocol;
        // Members only change if the scenario leaves the kinds of faults open.
        const { scenario, catalogue } = await loadWith(
          system,
          strategy.name === 'members' ? { ...written, faults: undefined } : written,
        );
        fc.pre(strategy.appliesTo(scenario));
        const { record } = await runGuarded(scenario, `${seed}+${strategy.name}`, catalogue, {
          record: 'full',
        });
        // A scenario without targets leaves them to the seeds.
        const nemesis = { ...scenario.nemesis!, ...(!written.targets && { targets: [everyone] }) };
        if (strategy.name === 'members') nemesis.faults = [...nemesis.faults, { kind: 'members', weight: 1 }];
        const wrong = record!.faults.flatMap((line) =>
          problemsOf(line, nemesis).map((problem) => ({ problem, ...line })),
        );
        expect(wrong).toEqual([]);
      }),
      { numRuns: strategy.name in systems ? runsOfSystems : repetitions(15) },
    ),
);

test('the phase of single faults cuts single links only if the nemesis has bridges', async () => {
  onlyFaults('isolation', 'cut link');
  onTestFinished(() => void vi.restoreAllMocks());
  const cutsWith = async (...variants: string[]) => {
    const { scenario, catalogue } = await loadWith(programs, { faults: [{ kind: 'partition', variants }] });
    const { record } = await runGuarded(scenario, '1+single-faults', catalogue, { record: 'full' });
    return new Set(record!.faults.flatMap(({ fault }) => variantsOf(fault)));
  };
  expect(await cutsWith('halves')).toEqual(new Set(['halves']));
  expect(await cutsWith('halves', 'bridge')).toContain('bridge');
});

test('the strategy few cuts single links only if the nemesis has bridges', async () => {
  const cutsWith = async (variant: string) => {
    const faults = [{ kind: 'partition', weight: 1, variants: [variant] } as const];
    const nemesis: NemesisSpec = {
      ...(await fc.sample(nemeses, { numRuns: 1 }))[0]!,
      faults,
      targets: ['all'],
    };
    const outcomes = await Promise.all([...'012345'].map((seed) => runWith(nemesis, `${seed}+few`)));
    return new Set(
      outcomes.flatMap(({ record }) => record!.faults.flatMap(({ fault }) => variantsOf(fault))),
    );
  };
  expect(await cutsWith('halves')).not.toContain('bridge');
  expect(await cutsWith('bridge')).toContain('bridge');
});

test('an exploration crashes only the servers that the nemesis may, and as it may', async () => {
  const nemesis: NemesisSpec = {
    ...(await fc.sample(nemeses, { numRuns: 1 }))[0]!,
    faults: [{ kind: 'kill', weight: 1 }],
    targets: [['n2']],
    storage: ['keep'],
  };
  const first = await runWith(nemesis, '1+fault-free', { observe: 'alternatives' });
  const crashes = alternativesOf(first).filter((seed) => / crashes~0~/.test(seed));
  const outcomes = await Promise.all(crashes.map((seed) => runWith(nemesis, seed)));
  const kills = outcomes.flatMap(({ record }) => record!.trace.filter(({ type }) => type === 'kill'));
  expect(kills).toMatchObject([{ host: 'n2', storage: 'keep' }]);
});
