/** Runs a world for a short real time and counts the work it did. */
import type { AnyProgram } from '../../protocols/host.ts';
import { Choices } from '../../sim/engine/kernel/choices.ts';
import { limitsDefault } from '../../sim/engine/kernel/loop.ts';
import type { NetworkSpec } from '../../sim/engine/world/spec.ts';
import { World, type WorldMachine } from '../../sim/engine/world/world.ts';
import { makePump } from '../../sim/sandbox/guards/pump.ts';
import { processorMs, type Round } from './measure.ts';

const instant = { dist: 'constant', valueUs: 100 } as const;

/** Runs `hosts` hosts with one program; `count` returns the work done. */
export async function runFor(
  ms: number,
  hosts: number,
  program: AnyProgram,
  count: (world: World) => number,
  plan: (world: World) => void = () => {},
  network: Partial<NetworkSpec> = {},
): Promise<Round> {
  const world = World.build(
    {
      network: {
        latency: { dist: 'uniform', minUs: 1_000, maxUs: 10_000 },
        loss: [0, 1],
        duplicate: [0, 1],
        reorder: { odds: [0, 1], by: instant },
        links: [],
        ...network,
      },
      clocks: { skewUs: 0 },
      disk: { read: instant, write: instant, sync: instant },
      ties: 'random',
      limits: { ...limitsDefault, events: Number.POSITIVE_INFINITY, wallMs: ms },
    },
    Array.from(
      { length: hosts },
      (_, index): WorldMachine => ({ id: `n${index + 1}`, program, role: 'server' }),
    ),
    new Choices('bench'),
  );
  plan(world);
  const pump = await makePump();
  const startMs = processorMs();
  await world.run(pump);
  return { count: count(world), ms: processorMs() - startMs };
}
