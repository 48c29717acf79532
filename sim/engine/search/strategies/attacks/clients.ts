/** Has the clients of a run read or write at chosen servers. Their workload still decides which operation that is. */
import type { RandomStream } from '../../../kernel/choices.ts';
import type { PacedGenerator, ReadOrWrite } from '../../../run/drivers/pacing.ts';
import type { RunContext } from '../../../run/strategy.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import type { Waiting } from './waits.ts';

/** What one client was asked to do. In some workloads, that takes several operations. */
export interface Call {
  readonly access: ReadOrWrite;
  isOver: boolean;
  /** Whether it has succeeded. A write has only if it has changed something. */
  isServed: boolean;
}

/** While nobody serves the clients, they pause for this part of the time that they have waited. */
const pausesPerWait = 6;

export class DirectedClients {
  readonly #run: RunContext;
  readonly #random: RandomStream;
  readonly #open = new Map<PacedGenerator, Call>();
  /** By the index of each client: that of the server which has last sent it something. */
  readonly #lastServers: number[] = [];

  /** From now on, clients only act when they are asked to. */
  constructor(run: RunContext, random: RandomStream) {
    const { world, pacing } = run;
    this.#run = run;
    this.#random = random;
    pacing.isDirected = true;
    pacing.onEnd = (generator, _, granted) => {
      const call = this.#open.get(generator);
      if (call === undefined) return;
      const mustWrite = call.access === 'write' && pacing.accesses.hasWrites;
      call.isServed ||= mustWrite ? granted === 'write' : granted !== undefined;
    };
    world.observers.subscribe({
      arrival: ({ from, to }) => {
        this.#lastServers[to] = from;
      },
      turn: () => {
        for (const [generator, call] of this.#open) {
          call.isOver = generator.isWaiting || !generator.isAlive;
          if (call.isOver) this.#open.delete(generator);
        }
      },
    });
  }

  /** How many are free. */
  get free(): number {
    return this.#run.pacing.waiting.length;
  }

  get areIdle(): boolean {
    return this.#open.size === 0;
  }

  /** A client may choose its servers itself, so this prefers one that has last used the server. If none is free, the call fails at once. */
  ask(access: ReadOrWrite, server: Machine): Call {
    const free = this.#random.shuffled(this.#run.pacing.waiting);
    const generator = free.find(({ client }) => this.#lastServers[client.index] === server.index) ?? free[0];
    const call = { access, isOver: generator === undefined, isServed: false };
    if (generator !== undefined) this.#open.set(generator, call);
    generator?.release(access, server.id);
    return call;
  }

  /** Asks all of the servers at once, and waits for up to `us`. Returns how many have served their client. */
  *askEach(access: ReadOrWrite, servers: readonly Machine[], us: number): Waiting<number> {
    const calls = servers.map((server) => this.ask(access, server));
    yield { us, until: () => calls.every(({ isOver }) => isOver) };
    return calls.filter(({ isServed }) => isServed).length;
  }

  /**
   * Asks the servers in turn until one has served its client, and returns at that very moment. Returns false if the time is up before.
   * @param pauseUsMin how long it waits for an answer before it asks the next server as well
   */
  *askUntilServed(
    access: ReadOrWrite,
    servers: readonly Machine[],
    pauseUsMin: number,
    isTimeUp: () => boolean,
  ): Waiting<boolean> {
    const { world } = this.#run;
    const fromUs = world.nowUs;
    const calls: Call[] = [];
    const isServed = () => calls.some((call) => call.isServed);
    while (!isServed() && !isTimeUp()) {
      const us = Math.max(pauseUsMin, (world.nowUs - fromUs) / pausesPerWait);
      const nextUs = world.nowUs + us;
      for (const server of this.#random.shuffled(servers)) {
        const call = this.ask(access, server);
        calls.push(call);
        yield { us, until: () => call.isOver || isServed() };
        if (isServed()) return true;
      }
      if (world.nowUs < nextUs) yield { us: nextUs - world.nowUs, until: isServed };
    }
    return isServed();
  }
}
