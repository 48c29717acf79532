/** What the search can make clients do: read or write, at chosen servers and moments. Their workload still decides which operation that is. */

import type { RandomStream } from '../../kernel/choices.ts';
import type { PacedGenerator, Pacing, ReadOrWrite } from '../../run/drivers/pacing.ts';
import type { RunContext } from '../../run/strategy.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { Script } from './script.ts';
import { watchSteps } from './steps.ts';

/** What one client was asked to do. In some workloads, that takes several operations. */
export interface DirectedCall {
  readonly access: ReadOrWrite;
  /** Undefined if none was free. */
  readonly client: Machine | undefined;
  /** The machines to which the client has sent something. Calling a function takes no message. */
  readonly contacted: Machine[];
  isOver: boolean;
  /** Whether it has got an answer, if only that its condition did not hold. */
  isAnswered: boolean;
  /** Whether it has succeeded. A write has only if it has changed something. */
  isServed: boolean;
}

/** While nobody serves the clients, they pause for this part of the time that they have waited. */
const pausesPerWait = 6;

/** Has clients that are left to themselves only read, so that no write hides what the faults have done. Returns a function that ends that. */
export function preferReads({ pacing }: RunContext): () => void {
  pacing.preferred = 'read';
  return () => {
    pacing.preferred = undefined;
  };
}

export class DirectedClients {
  /** Is called when any operation has ended. */
  onEnd: ((generator: PacedGenerator, isOk: boolean) => void) | undefined;
  readonly #run: RunContext;
  readonly #random: RandomStream;
  readonly #open = new Map<PacedGenerator, DirectedCall>();
  /** By the index of each client: the server which has last sent it something. */
  readonly #lastServers: Machine[] = [];

  /** From now on, clients only act when they are asked to. */
  constructor(run: RunContext, random: RandomStream) {
    const { world, pacing } = run;
    this.#run = run;
    this.#random = random;
    pacing.isDirected = true;
    pacing.onEnd = (generator, isOk, granted) => {
      this.onEnd?.(generator, isOk);
      const call = this.#open.get(generator);
      if (call === undefined) return;
      const mustWrite = call.access === 'write' && this.hasWrites;
      call.isAnswered = isOk;
      call.isServed ||= mustWrite ? granted === 'write' : granted !== undefined;
    };
    watchSteps(world, {
      received: ({ from, to }) => {
        this.#lastServers[to.index] = from;
      },
      sent: ({ from, to }) => {
        for (const [{ client }, call] of this.#open) if (client === from) call.contacted.push(to);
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

  /** Those that have an operation under way. */
  get busy(): PacedGenerator[] {
    return this.#run.pacing.busy;
  }

  /** Whether the workload has been seen to write. */
  get hasWrites(): boolean {
    return this.#run.pacing.accesses.hasWrites;
  }

  /** The servers among which the workload has let the search choose, and whether it has let it choose keys. */
  get freedom(): Pick<Pacing, 'entryPoints' | 'drawsKeys'> {
    return this.#run.pacing;
  }

  isFree(client: Machine): boolean {
    return this.#run.pacing.waiting.some((generator) => generator.client === client);
  }

  /** Has all clients use the key at this place, if the workload lets them. */
  useKey(place: number): void {
    this.#run.pacing.keyPlace = place;
  }

  /** Also has clients wait between the operations of a group, as while they have a lock, for as long as each may. */
  holdWithinGroups(usMaxOf: ((client: Machine) => number) | undefined): void {
    this.#run.pacing.holdUsMax = usMaxOf;
  }

  /** Leaves the clients to themselves. */
  letGo(): void {
    this.#run.pacing.free();
  }

  /** Like `letGo`, because they never wait to be asked. */
  giveUp(): void {
    this.letGo();
    this.#run.pacing.hasNeverWaited = true;
  }

  /**
   * Has a random client act at the server that it trusts, if any is free.
   * @param spared is only asked if no other is free
   */
  askAnyone(access: ReadOrWrite, spared?: Machine): PacedGenerator | undefined {
    const all = this.#run.pacing.waiting;
    const others = all.filter(({ client }) => client !== spared);
    const generator = all.length > 0 ? this.#random.pick(others.length > 0 ? others : all) : undefined;
    generator?.release(access);
    return generator;
  }

  /** Has every free client act at the server that it trusts. */
  askEveryone(access: ReadOrWrite): void {
    for (const generator of this.#run.pacing.waiting) generator.release(access);
  }

  /**
   * A client may choose its servers itself, so this prefers one that has last used the server. If none is free, the call fails at once.
   */
  ask(access: ReadOrWrite, server: Machine, mayAsk = (_client: Machine) => true): DirectedCall {
    const free = this.#random.shuffled(this.#run.pacing.waiting).filter(({ client }) => mayAsk(client));
    const generator = free.find(({ client }) => this.#lastServers[client.index] === server) ?? free[0];
    const call = {
      access,
      client: generator?.client,
      contacted: [],
      isOver: generator === undefined,
      isAnswered: false,
      isServed: false,
    };
    if (generator !== undefined) this.#open.set(generator, call);
    generator?.release(access, server.id);
    return call;
  }

  /** Waits for up to `us` for a free client, and as long for its answer. Returns whether the server was really asked. */
  *askOne(access: ReadOrWrite, server: Machine, us: number): Script<boolean> {
    yield { us, until: () => this.free > 0 };
    if (this.free === 0) return false;
    const call = this.ask(access, server);
    yield { us, until: () => call.isOver };
    return call.contacted.length === 0 || call.contacted.includes(server);
  }

  /** Asks all of the servers at once, and waits for up to `us`. Returns how many have served their client. */
  *askEach(access: ReadOrWrite, servers: readonly Machine[], us: number): Script<number> {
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
    mayAsk = (_client: Machine) => true,
  ): Script<boolean> {
    const { world } = this.#run;
    const fromUs = world.nowUs;
    const bystander = this.#bystanderOf(servers, mayAsk);
    const calls: DirectedCall[] = [];
    const isServed = () => calls.some((call) => call.isServed);
    const attempt = (call: DirectedCall, us: number) => {
      if (call.access === access) calls.push(call);
      return { us, until: () => call.isOver || isServed() };
    };
    while (!isServed() && !isTimeUp()) {
      const us = Math.max(pauseUsMin, (world.nowUs - fromUs) / pausesPerWait);
      const nextUs = world.nowUs + us;
      for (const server of this.#random.shuffled(servers)) {
        const call = this.ask(access, server, (client) => client !== bystander && mayAsk(client));
        yield attempt(call, us);
        // A conditional write is rejected until its client has seen the current value.
        for (const next of call.isAnswered ? (['read', access] as const) : [])
          if (!isServed())
            yield attempt(
              this.ask(next, server, (client) => client === call.client),
              us,
            );
        if (isServed()) return true;
      }
      if (world.nowUs < nextUs) yield { us: nextUs - world.nowUs, until: isServed };
    }
    return isServed();
  }

  /** A client that trusts none of these servers, if one can be spared. Were it asked, it might follow the others to their new leader. */
  #bystanderOf(servers: readonly Machine[], mayAsk: (client: Machine) => boolean): Machine | undefined {
    const free = this.#run.pacing.waiting.map(({ client }) => client).filter(mayAsk);
    const isElsewhere = ({ index }: Machine) => !servers.includes(this.#lastServers[index]!);
    return free.length > 2 ? free.find(isElsewhere) : undefined;
  }
}
