import { describe, expect, test } from 'vitest';
import type { NemesisRun } from '../../../sim/engine/search/nemesis/script.ts';
import { watchSteps } from '../../../sim/engine/search/nemesis/steps.ts';
import { startAimedFaults } from '../../../sim/engine/search/strategies/events/aimed-faults.ts';
import { Faults } from '../../../sim/engine/world/faults/faults.ts';
import { Nemesis } from '../../../sim/engine/world/faults/nemesis.ts';
import { FaultScript } from '../../../sim/engine/world/faults/script.ts';
import type { FaultKind, FaultOf, NemesisSpec } from '../../../sim/engine/world/spec.ts';
import type { World } from '../../../sim/engine/world/world.ts';
import { type LooseHost, ms, run, seconds, serversOf, worldOf } from './fixture.ts';

const kinds: readonly FaultKind[] = ['partition', 'packet', 'kill', 'pause', 'clock'];

const spec: NemesisSpec = {
  faults: kinds.map((kind) => ({ kind, weight: 1 })),
  every: { dist: 'exponential', meanUs: 150 * ms },
  lasts: { dist: 'exponential', meanUs: 400 * ms },
  targets: ['one', 'minority', 'majority', 'all', 'leader', 'one-client'],
  down: 'none',
};

const safetyUs = 5 * seconds;

interface Injected {
  readonly world: World;
  readonly faults: Faults;
  /** The most servers that were down, paused or isolated at once. */
  readonly downMost: number;
  /** Each fault as a string, to compare runs. */
  readonly story: readonly string[];
}

async function inject(
  seed: string,
  overrides: Partial<NemesisSpec> = {},
  size = 5,
  watch: (world: World) => void = () => {},
): Promise<Injected> {
  let downMost = 0;
  const chatter = async (host: LooseHost) => {
    host.expose(() => ({ role: host.id === 'n1' ? 'leader' : 'follower' }));
    host.on('tick', () => host.clock.now());
    for (let turn = 0; ; turn += 1) {
      host.send(host.peers[turn % size]!, 'tick', turn);
      await host.disk.write('file', turn, new Uint8Array([turn % 256]));
      await host.clock.sleep(4);
    }
  };
  const world = worldOf({
    seed,
    servers: serversOf(size, chatter),
    clients: { c1: chatter },
    limits: { virtualUs: safetyUs + 1 * seconds },
    observer: { turn: () => look() },
  });
  const faults = new Faults(world);
  const look = () => {
    watch(world);
    const servers = world.machines.slice(0, size);
    const isolated = (index: number) =>
      servers.every(
        (_, other) =>
          other === index || world.network.path.partitions.some((cut) => cut.blocks(index, other)),
      );
    // Machines boot within the first ten milliseconds.
    if (world.nowUs < 10 * ms) return;
    const down = servers.filter(({ up, paused, index }) => !up || paused || isolated(index)).length;
    downMost = Math.max(downMost, down);
  };
  new Nemesis(world, faults, { ...spec, ...overrides }, safetyUs).start();
  await run(world);
  const story = faults.started.map(
    ({ line, hosts, endedUs }) => `${JSON.stringify(line)} ${hosts} ${endedUs}`,
  );
  return { world, faults, downMost, story };
}

const seeds = Array.from({ length: 40 }, (_, index) => String(index));

describe('a nemesis', () => {
  test('starts the same faults for the same seed', async () => {
    const [first, again, other] = [await inject('1'), await inject('1'), await inject('2')];
    expect(again.story).toEqual(first.story);
    expect(again.world.fingerprint.hex()).toBe(first.world.fingerprint.hex());
    expect(other.story).not.toEqual(first.story);
    expect(first.story.length).toBeGreaterThan(15);
  });

  test('starts all kinds of faults, and all take effect', async () => {
    const { faults } = await inject('3', { every: { dist: 'constant', valueUs: 40 * ms } });
    expect(Object.keys(faults.counts()).sort()).toEqual([...kinds].sort());
  });

  test('chooses kinds by weight', async () => {
    const faults = [
      { kind: 'pause' as const, weight: 3 },
      { kind: 'clock' as const, weight: 1 },
      { kind: 'kill' as const, weight: 0 },
    ];
    const every = { dist: 'constant', valueUs: 5 * ms } as const;
    const { faults: drawn } = await inject('4', { faults, every, targets: ['one'] });
    const count = (kind: FaultKind) =>
      drawn.started.filter((active) => active.line.fault.kind === kind).length;
    expect(count('kill')).toBe(0);
    expect(count('pause') / count('clock')).toBeGreaterThan(2.3);
    expect(count('pause') / count('clock')).toBeLessThan(3.9);
  });

  describe('with bounds for clocks', () => {
    /** Returns the largest errors of both clocks of n1, and the clock faults. */
    async function clocks(overrides: Partial<NemesisSpec['faults'][number]>, seed: string) {
      let offsetUsMax = 0;
      let gainedUsMost = 0;
      const ways = new Set<string>();
      const own2 = { every: { dist: 'constant', valueUs: 40 * ms }, targets: ['one', 'all'] } as const;
      const faults = [{ kind: 'clock' as const, weight: 1, ...overrides }];
      const { faults: drawn, world } = await inject(seed, { ...own2, faults }, 3, (now) => {
        const { clock } = now.machine('n1');
        offsetUsMax = Math.max(offsetUsMax, Math.abs(clock.offsetUs));
        gainedUsMost = Math.max(gainedUsMost, Math.abs(clock.elapsedUs(now.nowUs) - now.nowUs));
      });
      for (const { line } of drawn.started) {
        for (const way of ['offsetUs', 'driftPpm', 'freeze']) if (way in line.fault) ways.add(way);
      }
      const values = (key: string) =>
        drawn.started.flatMap(({ line }) =>
          key in line.fault ? [Math.abs((line.fault as never)[key])] : [],
        );
      return { offsetUsMax, gainedUsMost, ways: [...ways].sort(), values, drawn, world };
    }

    test('chooses errors up to them, and never adds two', async () => {
      const offsets = new Set<number>();
      const drifts = new Set<number>();
      for (const seed of seeds.slice(0, 10)) {
        const bounds = { offsetUsMax: 2 * seconds, driftPpmMax: 20_000 };
        const { offsetUsMax, gainedUsMost, values, drawn } = await clocks(bounds, seed);
        for (const value of values('offsetUs')) offsets.add(value);
        for (const value of values('driftPpm')) drifts.add(value);
        expect(offsetUsMax, `seed ${seed}`).toBeLessThanOrEqual(2 * seconds);
        expect(gainedUsMost).toBeLessThanOrEqual(safetyUs * 0.02 + 1);
        // The concrete fault names the clocks that it affected.
        for (const { hosts, line } of drawn.started)
          expect((line.fault as FaultOf<'clock'>).targets).toEqual(hosts);
      }
      expect([...offsets].sort((a, b) => a - b)).toEqual([50 * ms, 500 * ms, 2 * seconds]);
      expect([...drifts].sort((a, b) => a - b)).toEqual([200, 5_000, 20_000]);
    });

    test('can add errors without a bound', async () => {
      const { offsetUsMax } = await clocks({ variants: ['offset'] }, '1');
      expect(offsetUsMax).toBeGreaterThan(60 * seconds);
    });

    test('limits only the errors that it names', async () => {
      const { ways, values } = await clocks({ driftPpmMax: 300 }, '2');
      expect(ways).toEqual(['driftPpm', 'freeze', 'offsetUs']);
      expect(Math.max(...values('driftPpm'))).toBe(300);
      expect(Math.max(...values('offsetUs'))).toBe(60 * seconds);
    });

    test('uses only the variants that it is given', async () => {
      expect((await clocks({ variants: ['offset', 'drift'] }, '3')).ways).toEqual(['driftPpm', 'offsetUs']);
      expect((await clocks({ variants: ['freeze'] }, '4')).ways).toEqual(['freeze']);
    });
  });

  test('starts and ends all faults in the safety phase', async () => {
    for (const seed of seeds.slice(0, 10)) {
      const { faults, world } = await inject(seed);
      for (const { line, endedUs } of faults.started) {
        const startedUs = line.atUs;
        expect(startedUs).toBeLessThan(safetyUs);
        expect(endedUs).toBeGreaterThanOrEqual(startedUs);
        expect(endedUs).toBeLessThanOrEqual(safetyUs);
      }
      expect(world.network.path.partitions.length + world.network.path.packetFaults.length).toBe(0);
      expect(world.machines.every(({ up, paused, clock }) => up && !paused && clock.offsetUs === 0)).toBe(
        true,
      );
    }
  });

  test.each([4, 3, 5])(
    'never takes down, pauses or isolates a majority of %d servers if that is ruled out',
    async (size) => {
      let most = 0;
      for (const seed of seeds) {
        const { downMost } = await inject(seed, { down: 'minority', faults: downing }, size);
        expect(downMost, `seed ${seed}`).toBeLessThanOrEqual(Math.floor((size - 1) / 2));
        most = Math.max(most, downMost);
      }
      expect(most).toBe(Math.floor((size - 1) / 2));
    },
  );

  test('can take down a majority otherwise', async () => {
    expect((await inject('1', { faults: downing })).downMost).toBeGreaterThan(2);
  });
});

/** Kinds of faults that `downMost` counts. */
const downing: NemesisSpec['faults'] = [
  { kind: 'kill', weight: 1 },
  { kind: 'pause', weight: 1 },
];

test('a nemesis ends programs while their disks are corrupt, so that they read their files again', async () => {
  let wrongReads = 0;
  const program = async (host: LooseHost) => {
    const stored = await host.disk.read('log', 0, 4096);
    if (stored.some((byte) => byte !== 7)) wrongReads += 1;
    for (let at = stored.length; ; at += 1) {
      await host.disk.write('log', at, new Uint8Array([7]));
      await host.disk.sync('log');
      await host.clock.sleep(20);
    }
  };
  for (const seed of seeds.slice(0, 10)) {
    const world = worldOf({ seed, servers: serversOf(3, program), limits: { virtualUs: safetyUs } });
    const faults = [
      { kind: 'disk', weight: 20 },
      { kind: 'kill', weight: 1 },
    ] as const;
    new Nemesis(world, new Faults(world), { ...spec, faults, damage: 'recoverable' }, safetyUs).start();
    await run(world);
  }
  expect(wrongReads).toBeGreaterThan(3);
});

describe('a nemesis that waits for events', () => {
  const kills: NemesisSpec = {
    ...spec,
    faults: [{ kind: 'kill', weight: 1 }],
    lasts: { dist: 'constant', valueUs: 50 * ms },
    targets: ['one'],
  };

  /** The messages that arrived, with their times. */
  async function arrivals(start: (world: World, faults: Faults) => void) {
    const arrived: string[] = [];
    const program = async (host: LooseHost) => {
      host.on('part', (part) => void arrived.push(`${part} at ${host.clock.now()}`));
      for (;;) {
        for (const part of ['first', 'second', 'third']) host.send('n1', 'part', `${part} from ${host.id}`);
        await host.clock.sleep(7);
      }
    };
    const world = worldOf({ servers: serversOf(3, program), limits: { virtualUs: 3 * seconds } });
    const faults = new Faults(world);
    start(world, faults);
    await run(world);
    return { arrived, lines: faults.started.map(({ line }) => line) };
  }

  test('kills hosts between two effects of a turn, and a script repeats that', async () => {
    const { arrived, lines } = await arrivals((world, faults) =>
      startAimedFaults({
        world,
        kind: { isCluster: true },
        nemesis: new Nemesis(world, faults, kills, 3 * seconds),
      } as NemesisRun),
    );
    const interrupted = lines.filter(
      ({ fault }) => fault.kind === 'kill' && fault.afterEffects?.some((n) => n > 0),
    );
    expect(interrupted.length).toBeGreaterThan(3);
    const again = await arrivals((world, faults) =>
      new FaultScript(world, faults, lines, 3 * seconds).start(),
    );
    expect(again.arrived).toEqual(arrived);
  });

  test('a script also repeats a kill that was aimed at the first turn of a host', async () => {
    const { arrived, lines } = await arrivals((world, faults) => {
      const nemesis = new Nemesis(world, faults, kills, 3 * seconds);
      const fault = { kind: 'kill', targets: ['n2'], storage: 'keep', afterEffects: [0] } as const;
      const planned = { label: 'first turn', fault, lastsUs: 50 * ms };
      let hasBegun = false;
      watchSteps(world, {
        effect(point) {
          if (hasBegun || point.machine.id !== 'n2') return;
          hasBegun = true;
          nemesis.begin(planned, point);
        },
      });
    });
    expect(lines).toHaveLength(1);
    const again = await arrivals((world, faults) =>
      new FaultScript(world, faults, lines, 3 * seconds).start(),
    );
    expect(again.arrived).toEqual(arrived);
  });
});
