/** Small worlds for tests: without faults, packet loss or skewed clocks unless a test asks for them. */
import type { AnyProgram, Host, HostId } from '../../../protocols/host.ts';
import { Choices, type ChoicesOptions } from '../../../sim/engine/kernel/choices.ts';
import { limitsDefault, type Stop } from '../../../sim/engine/kernel/loop.ts';
import type { TraceEvent } from '../../../sim/engine/world/events.ts';
import type { NetworkSpec } from '../../../sim/engine/world/spec.ts';
import { World, type WorldObserver, type WorldSpec } from '../../../sim/engine/world/world.ts';
import { makePump } from '../../../sim/sandbox/guards/pump.ts';

// biome-ignore lint/suspicious/noExplicitAny: tests also send values of other types.
export type LooseHost = Host<Record<string, (ask: any) => any>>;

export const ms = 1_000;
export const seconds = 1_000_000;

const reliableNetwork: NetworkSpec = {
  latency: { dist: 'uniform', minUs: 1 * ms, maxUs: 10 * ms },
  loss: [0, 1],
  duplicate: [0, 1],
  reorder: { odds: [0, 1], by: { dist: 'constant', valueUs: 0 } },
  links: [],
};

export interface Setting {
  readonly servers: Readonly<Record<HostId, (host: LooseHost) => void | Promise<void>>>;
  readonly clients?: Readonly<Record<HostId, (host: LooseHost) => void | Promise<void>>>;
  readonly network?: Partial<NetworkSpec>;
  readonly disk?: Partial<WorldSpec['disk']>;
  readonly ties?: WorldSpec['ties'];
  readonly skewUs?: number;
  readonly clocks?: Partial<WorldSpec['clocks']>;
  readonly buggify?: WorldSpec['buggify'];
  readonly limits?: Partial<WorldSpec['limits']>;
  readonly seed?: string;
  readonly choices?: ChoicesOptions;
  readonly observer?: WorldObserver;
}

export function worldOf(setting: Setting): World {
  const { servers, clients = {}, network, disk, ties = 'random', skewUs = 0, limits } = setting;
  const { clocks, buggify } = setting;
  const as = (role: 'server' | 'client', programs: Readonly<Record<HostId, AnyProgram>>) =>
    Object.entries(programs).map(([id, program]) => ({ id, program, role }));
  return World.build(
    {
      network: { ...reliableNetwork, ...network },
      clocks: { skewUs, ...clocks },
      disk: {
        read: { dist: 'constant', valueUs: 50 },
        write: { dist: 'constant', valueUs: 80 },
        sync: { dist: 'uniform', minUs: 500, maxUs: 3_000 },
        ...disk,
      },
      ties,
      ...(buggify && { buggify }),
      limits: { ...limitsDefault, virtualUs: 60 * seconds, ...limits },
    },
    [...as('server', servers), ...as('client', clients)],
    new Choices(setting.seed ?? 'test', setting.choices),
    setting.observer,
  );
}

export async function run(world: World, way: 'drain' | 'hop' = 'drain'): Promise<Stop> {
  return world.run(await makePump({ way }));
}

/** Builds a world and runs it to its end. */
export async function play(setting: Setting): Promise<World> {
  const world = worldOf(setting);
  await run(world);
  return world;
}

/** An observer that records the trace and the uncaught errors of programs. */
export function recorder() {
  const trace: TraceEvent[] = [];
  const errors: { readonly host: HostId; readonly error: unknown }[] = [];
  const observer: WorldObserver = {
    trace: (event) => void trace.push(event),
    uncaught: (machine, error) => void errors.push({ host: machine.id, error }),
  };
  return { observer, trace, errors };
}

export const idle = (): void => {};

/** Servers n1, n2 … that run the same program. */
export function serversOf(
  count: number,
  program: (host: LooseHost) => void | Promise<void>,
): Record<HostId, (host: LooseHost) => void | Promise<void>> {
  return Object.fromEntries(Array.from({ length: count }, (_, index) => [`n${index + 1}`, program]));
}
