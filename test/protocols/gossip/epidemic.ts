/** Measures how long one write takes to reach every host. */
import { type GossipView, gossip } from '../../../protocols/gossip/main.ts';
import { type GossipOptions, gossipOptions } from '../../../protocols/gossip/options.ts';
import type { AnyProgram, Host } from '../../../protocols/host.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import { Choices } from '../../../sim/engine/kernel/choices.ts';
import { limitsDefault } from '../../../sim/engine/kernel/loop.ts';
import { World, type WorldMachine } from '../../../sim/engine/world/world.ts';
import { makePump } from '../../../sim/sandbox/guards/pump.ts';

const instant = { dist: 'constant', valueUs: 100 } as const;
const intervalMs = 1000;
/** Every host has started its first round by then. */
const writtenAtMs = 1500;

const defaults = defaultsOf(gossipOptions);

export interface Spread {
  /** From the write until every host has it, in units of `interval`. */
  readonly rounds: number;
  /** All messages in that time, including exchanges between hosts that have nothing new. */
  readonly messages: number;
}

/** @throws Error if it has not reached every host after a hundred rounds */
export async function spreadOf(hosts: number, given: Partial<GossipOptions>, seed: string): Promise<Spread> {
  const options: GossipOptions = { ...defaults, interval: intervalMs, durable: false, ...given };
  const program = gossip.roles.node.program(options) as AnyProgram;
  const servers = Array.from(
    { length: hosts },
    (_, index): WorldMachine => ({
      id: `n${index + 1}`,
      program,
      role: 'server',
    }),
  );
  let sentBefore = 0;
  const writer: AnyProgram = async (host: Host<never>) => {
    await host.clock.sleep(writtenAtMs);
    sentBefore = world.network.counters.sent;
    await gossip.clients.map(host, ['n1'], options).put('a', 1);
  };
  const reached = new Set<string>();
  const world: World = World.build(
    {
      network: {
        latency: { dist: 'constant', valueUs: 1000 },
        loss: [0, 1],
        duplicate: [0, 1],
        reorder: { odds: [0, 1], by: instant },
        links: [],
      },
      clocks: { skewUs: 0 },
      disk: { read: instant, write: instant, sync: instant },
      ties: 'random',
      limits: { ...limitsDefault, virtualUs: 1000 * (writtenAtMs + 100 * intervalMs) },
    },
    [...servers, { id: 'c1', program: writer, role: 'client' }],
    new Choices(seed),
    {
      turn(machine) {
        const view = machine.state() as GossipView | undefined;
        if (view?.entries?.has('a') === true) reached.add(machine.id);
        if (reached.size === hosts) world.loop.stop();
      },
    },
  );
  await world.run(await makePump());
  if (reached.size < hosts) throw new Error(`only ${reached.size} of ${hosts} hosts have the entry`);
  return {
    rounds: (world.nowUs / 1000 - writtenAtMs) / intervalMs,
    messages: world.network.counters.sent - sentBefore,
  };
}
