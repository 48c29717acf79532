/** Whatever the strategy, a run keeps to what its system assumes, unless the scenario itself asks for more. */

import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { Assumptions } from '../../../protocols/protocol.ts';
import type { Run } from '../../../sim/engine/run/build.ts';
import { runOnce } from '../../../sim/engine/run/run.ts';
import { plainSeed, type Seed, type Strategy } from '../../../sim/engine/run/strategy.ts';
import { writeTimedFault } from '../../../sim/engine/scenario/faults/timed-fault.ts';
import { measureSystem } from '../../../sim/engine/search/profile/measure.ts';
import { parseSeed } from '../../../sim/engine/search/seed.ts';
import { strategies } from '../../../sim/engine/search/strategies/index.ts';
import type { Fault } from '../../../sim/engine/world/spec.ts';
import type { ScenarioValue } from '../../../sim/main.ts';
import { makePump } from '../../../sim/sandbox/guards/pump.ts';
import { runGuarded } from '../../../sim/sandbox/harness/guarded.ts';
import { loadInput } from '../../load.ts';
import { isRelease } from '../../release.ts';

const pump = await makePump();
const load = async (scenario: object) => (await loadInput(scenario as ScenarioValue, {})).loaded;

const driftPpmOf = ({ world }: Run): number =>
  Math.max(
    ...world.machines.map(({ clock }) =>
      Math.abs(clock.elapsedUs(world.nowUs + 1_000_000) - clock.elapsedUs(world.nowUs) - 1_000_000),
    ),
  );

function skewUsOf({ world }: Run): number {
  const errorsUs = world.machines.map(({ clock }) => clock.errorUs(world.nowUs));
  return Math.max(...errorsUs) - Math.min(...errorsUs);
}

/** For each assumption: a value, and what must then be true at every moment of a run. */
const laws: Record<keyof Assumptions, readonly [value: unknown, holds: (run: Run) => boolean]> = {
  allServers: [
    true,
    ({ world, recovery }) => (recovery.core ?? world.machines).length === world.machines.length,
  ],
  majorityUp: [
    true,
    ({ world, faults }) =>
      (world.membership?.possible ?? [world.servers]).every(
        (members) => 2 * [...faults.down].filter(({ id }) => members.includes(id)).length < members.length,
      ),
  ],
  clientsStayUp: [true, ({ world }) => world.clientMachines.every(({ kills }) => kills === 0)],
  sequentialClients: [true, ({ recorder }) => recorder.callsInFlight <= 1],
  steadyClocks: [true, (run) => driftPpmOf(run) === 0],
  maxDrift: ['300ppm', (run) => driftPpmOf(run) <= 300],
  maxSkew: ['20ms', (run) => skewUsOf(run) <= 20_000],
  maxOutage: [
    '8ms',
    ({ world, faults }) =>
      faults.started.every(({ line, endedUs = world.nowUs }) => endedUs - line.atUs <= 8000),
  ],
  synchrony: [
    true,
    ({ faults, scenario }) =>
      scenario.network.loss[0] === 0 &&
      // A client that cancels or closes only uses its library.
      faults.started.every(({ line }) => line.fault.kind === 'kill' || line.fault.kind === 'client'),
  ],
};

/** The seeds whose runs break an assumption. */
async function breaking(
  name: keyof Assumptions,
  seeds: readonly Seed[],
  more: object = {},
): Promise<string[]> {
  const [value, holds] = laws[name];
  const { scenario, catalogue } = await load({ protocol: 'raft', assumes: { [name]: value }, ...more });
  const profile = await measureSystem(scenario, { parts: ['calibration', 'census'] }, catalogue, pump);
  const broken = new Set<string>();
  for (const seed of seeds) {
    const watch = (run: Run) => {
      const look = () => void (holds(run) || broken.add(seed.text));
      run.world.observers.subscribe({ event: (event) => event === 'fault' && look(), operation: look });
    };
    await runOnce(scenario, seed, catalogue, pump, { profile, watch });
  }
  return [...broken];
}

const excesses: readonly Fault[] = [
  { kind: 'clock', targets: ['n1'], offsetUs: 60_000_000 },
  { kind: 'clock', targets: ['n1'], offsetUs: 60_000_000 },
  { kind: 'clock', targets: ['c1'], offsetUs: -60_000_000 },
  { kind: 'clock', targets: ['n2'], driftPpm: 100_000 },
  { kind: 'clock', targets: ['n3'], freeze: true },
  { kind: 'kill', targets: ['c1'], storage: 'keep' },
  { kind: 'kill', targets: 'all', storage: 'keep' },
];

/** A strategy that asks for no permission, and never ends a fault. In half of its seeds, clocks also have standing errors. */
const reckless: Strategy = {
  ...parseSeed('1+clocks').strategy,
  install({ world, nemesis }) {
    for (const [at, fault] of excesses.entries())
      world.at(1000 + at, () => nemesis!.inject(fault, { label: `excess ${at}` }));
  },
};
const recklessSeeds = ['1', '2', '3', '4'].map((base) => ({ ...plainSeed(base), strategy: reckless }));

const seedsPerStrategy = isRelease ? 10 : 1;
const raft = (await load({ protocol: 'raft' })).scenario;
/** A strategy that does not apply mostly falls back on random faults, in a long run. */
const tried = strategies.filter((strategy) => isRelease || strategy.appliesTo(raft));

const aimedAt: Partial<Record<keyof Assumptions, string>> = {
  majorityUp: 'crashes',
  clientsStayUp: 'clients',
  sequentialClients: 'clients',
  steadyClocks: 'clocks',
  maxDrift: 'clocks',
  maxSkew: 'clocks',
  maxOutage: 'outages',
};

describe.each(Object.keys(laws) as (keyof Assumptions)[])('%s', (name) => {
  test('binds the strategies and the final faults', async () => {
    const seeds = tried.flatMap((strategy, place) =>
      Array.from({ length: seedsPerStrategy }, (_, at) => parseSeed(`${100 * at + place}+${strategy.name}`)),
    );
    // A release tries every pair. Otherwise each assumption gets every third strategy, and the one that aims at what it bounds.
    const turn = Object.keys(laws).indexOf(name);
    const isChosen = ({ strategy }: Seed, at: number) =>
      isRelease || at % 3 === turn % 3 || aimedAt[name] === strategy.name;
    expect(await breaking(name, seeds.filter(isChosen))).toEqual([]);
  });

  test('binds a strategy that ignores it', async () => {
    expect(await breaking(name, recklessSeeds, { nodes: 3 })).toEqual([]);
  });
});

test('random clock faults only get what a stated skew leaves of the assumed one', async () => {
  expect(await breaking('maxSkew', recklessSeeds, { nodes: 3, clocks: { skew: '8ms' } })).toEqual([]);
});

test('the drift of a nemesis still spares wall clocks when a file lists its faults', async () => {
  const nemesis = { faults: [{ kind: 'clock', variants: ['drift'] }], every: '200ms' };
  const common = { nodes: 3, duration: '3s', recovery: '1s', assumes: { maxSkew: '20ms' } };
  const { scenario, catalogue } = await load({ protocol: 'raft', nemesis, ...common });
  const { record } = await runGuarded(scenario, '1', catalogue, { record: 'full' });
  const faults = record!.faults.map(writeTimedFault);
  expect(JSON.stringify(faults)).toContain('200000ppm');
  expect(await breaking('maxSkew', [parseSeed('1')], { faults, ...common })).toEqual([]);
});

test('the core is back before the other servers are killed', async () => {
  const nemesis = { faults: ['kill'], every: '50ms', lasts: '5s' };
  expect(await breaking('majorityUp', [...'123456'].map(parseSeed), { duration: '2s', nemesis })).toEqual([]);
});

test.each([
  ['maxSkew', { faults: [{ at: '1s', clock: { targets: ['n1'], offset: '1s' } }], nemesis: {} }],
  ['maxSkew', { faults: [{ at: '1s', clock: { targets: ['n1'], drift: '100000ppm' } }] }],
  ['maxOutage', { nemesis: { lasts: '1s' } }],
  ['synchrony', { nemesis: { faults: ['pause'] } }],
  ['majorityUp', { readBack: 'restart' }],
  ['clientsStayUp', { nemesis: { faults: ['kill'], targets: ['one-client'] } }],
] as const)('a scenario can break %s with %j', async (name, more) => {
  expect(await breaking(name, [parseSeed('1')], more)).toEqual(['1']);
});

test('the strategy for leases, which only applies to programs, keeps to the bounds', async () => {
  const fixture = (name: string) =>
    fileURLToPath(new URL(`../../programs/functions/fixtures/${name}.js`, import.meta.url));
  const { scenario, catalogue } = await load({
    machines: { store: fixture('lease-store'), w: { run: fixture('lease'), count: 2 } },
    workload: { type: 'mutex', lease: '1s', hold: '2s' },
    assumes: { maxSkew: '100ms', maxOutage: '3s' },
  });
  const { faults } = (await runGuarded(scenario, '2+leases', catalogue, { record: 'full' })).record!;
  expect(faults.flatMap(({ fault }) => ('offsetUs' in fault ? fault.offsetUs : []))).toEqual([-50_000]);
  expect(faults.filter(({ forUs = Infinity }) => forUs > 3_000_000)).toEqual([]);
});
