/** Runs the contract tests in the simulator, on a network that duplicates and reorders messages but loses none. */

import { Choices } from '../../sim/engine/kernel/choices.ts';
import { limitsDefault } from '../../sim/engine/kernel/loop.ts';
import type { WorldMachine, WorldSpec } from '../../sim/engine/world/world.ts';
import { World } from '../../sim/engine/world/world.ts';
import { makePump } from '../../sim/sandbox/guards/pump.ts';
import type { Control, Lab, LooseHost, Main, Pausables, Servers } from './lab.ts';

export const spec: WorldSpec = {
  network: {
    latency: { dist: 'uniform', minUs: 100, maxUs: 2000 },
    loss: [0, 1],
    duplicate: [1, 10],
    reorder: { odds: [1, 10], by: { dist: 'constant', valueUs: 3000 } },
    links: [],
  },
  clocks: { skewUs: 500_000 },
  disk: {
    read: { dist: 'constant', valueUs: 50 },
    write: { dist: 'constant', valueUs: 80 },
    sync: { dist: 'uniform', minUs: 500, maxUs: 3000 },
  },
  ties: 'random',
  limits: { ...limitsDefault, virtualUs: 600_000_000 },
};

/**
 * For tests that count requests, or expect a particular reply to one. The reply to a copy may come first, and a request that has a
 * copy is never refused.
 */
export const noDuplicates = { duplicate: [0, 1] } as const;

export function simulatedLab(seed: string, network: Partial<WorldSpec['network']> = {}): Lab {
  return {
    async play<T>(servers: Servers, main: Main<T>, pausable: Pausables = {}): Promise<T> {
      let outcome: { value: T } | { error: unknown } | undefined;
      const settle = (given: typeof outcome) => {
        outcome ??= given;
        world.loop.stop();
      };
      const client = async (host: LooseHost) => {
        // As on real sockets, the client starts when the servers are up.
        await host.clock.sleep(50);
        await main(host, control).then(
          (value) => settle({ value }),
          (error) => settle({ error }),
        );
      };
      const hosts: WorldMachine[] = Object.entries(servers).map(([id, program]) => ({
        id,
        program,
        role: 'server',
      }));
      hosts.push({ id: 'c1', program: client, role: 'client' });
      for (const [id, { file, name }] of Object.entries(pausable)) {
        const { [name]: program } = await import(file.href);
        hosts.push({ id, program, role: 'client' });
      }
      const world = World.build(
        { ...spec, network: { ...spec.network, ...network } },
        hosts,
        new Choices(seed),
      );
      const control: Control = {
        kill: (id) => void world.machine(id).kill('lose-unsynced'),
        restart: (id) => world.restart(world.machine(id)),
        stop: (id) => world.machine(id).stop(),
        pause: (id, ms) => {
          const machine = world.machine(id);
          machine.pause();
          world.at(world.nowUs + Math.round(ms * 1000), () => void machine.resume());
        },
        view: (id) => world.machine(id).state(),
        counters: () => world.network.counters,
      };
      const stop = await world.run(await makePump());
      if (outcome === undefined) throw new Error(`the client did not finish: ${JSON.stringify(stop)}`);
      if ('error' in outcome) throw outcome.error;
      return outcome.value;
    },
  };
}
