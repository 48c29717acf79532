/** Has one client follow a scenario's workload without faults, and watches whether other nodes hear of its writes. */
import type { Host } from '../../../protocols/host.ts';
import { answerOf, type Operation } from '../../check/index.ts';
import { formatAction } from '../../check/wording.ts';
import type { Driver } from '../../engine/run/driver.ts';
import { Clients } from '../../engine/run/drivers/clients.ts';
import { attemptText } from '../../engine/run/drivers/first-write.ts';
import { hasArgument, isGranted } from '../../engine/scenario/slow-start.ts';
import { neverSettles } from '../../engine/world/machines/incarnation.ts';
import { hashOf, joined } from '../../engine/world/sockets/bytes.ts';
import { IdleTraffic } from './peer-traffic.ts';

/** What became of one kind of operation. */
export interface TriedOperation {
  /** An attempt that has succeeded, such as `put 1`, or else the last one with its error. */
  readonly title: string;
  readonly hasSucceeded: boolean;
  /**
   * For a write in a cluster of several nodes: those that have exchanged something new since it began. A write that is replicated or
   * committed reaches at least two.
   */
  readonly reached?: readonly string[];
}

/** The body of a datagram, or that of a segment of TCP. */
type Payload = Uint8Array | Uint8Array[];

/** How long the nodes are watched before the first operation, and at most after a write. */
export const watchUs = 16_000_000;
const stepUs = 250_000;
/** In a sharded store, some keys belong to the node that is asked, so a few writes are watched before none counts as passed on. */
const writesWatchedMax = 3;
/** The client stops after this many operations in a row that have shown nothing new. */
const repeatsMax = 25;

/** What is taken for a write if the workload does not say. A whole request of HTTP counts as an argument. */
const seemsToWrite = (operation: Operation): boolean =>
  hasArgument(operation) && operation.request?.method !== 'GET';

/** @param tried gets an entry for the name of each operation */
export const workloadTrial = (tried: Map<string, TriedOperation>): Driver => ({
  controlsRun: true,
  isScripted: true,
  start(run) {
    tried.clear();
    run.recorder.errors = new Map();
    const clients = new Clients(run);
    const follow = async (host: Host<never>) => {
      await new WatchedClient(clients, tried).follow(host);
      run.world.loop.stop();
    };
    return {
      boot: clients.afterSetUp(() => clients.on('c1', follow)),
      report: () => ({ setUpFailure: clients.setUpFailure }),
    };
  },
});

class WatchedClient {
  readonly #clients: Clients;
  readonly #tried: Map<string, TriedOperation>;
  readonly #idle = new IdleTraffic();
  readonly #watchedWrites = new Map<string, number>();
  /** The nodes that the latest operation has reached. Undefined while they are idle. */
  #reached: Set<string> | undefined;

  constructor(clients: Clients, tried: Map<string, TriedOperation>) {
    this.#clients = clients;
    this.#tried = tried;
  }

  async follow(host: Host<never>): Promise<void> {
    const client = await this.#clients.start(host);
    this.#watchPackets();
    await host.clock.sleep(watchUs / 1000);
    let repeats = 0;
    await new Promise<void>((end) => {
      const generating = this.#clients.generators.generate(client, {
        random: host.random,
        sleep: (ms) => host.clock.sleep(ms),
        ask: async (command) => {
          if (repeats === repeatsMax) return neverSettles();
          this.#reached = new Set();
          const reply = await client.perform(command);
          repeats = (await this.#noteLatest(host)) ? 0 : repeats + 1;
          if (repeats === repeatsMax) end();
          return reply;
        },
      });
      void generating.then(end);
    });
  }

  #watchPackets(): void {
    const { world, scenario } = this.#clients.run;
    // A client program may write to several nodes by itself. Requests only reach a second node if the first one has refused them.
    const mayCallSeveral = scenario.workload.model === undefined;
    const [nodes, settledUs] = [world.serverMachines.length, world.nowUs + watchUs / 2];
    world.observers.subscribe({
      arrival: ({ from, to, kind, bytes, body }) => {
        if (to >= nodes || from === to || body === null) return;
        if (from >= nodes && !mayCallSeveral) return;
        const packet = { kind: kind.name, bytes, hash: hashOf(joined([body as Payload].flat())) };
        if (this.#reached === undefined) this.#idle.add(packet, world.nowUs >= settledUs);
        else if (this.#idle.isNews(packet))
          for (const index of from < nodes ? [from, to] : [to]) this.#reached.add(world.names[index]!);
      },
    });
  }

  /** Resolves with whether the latest operation has shown something new. */
  async #noteLatest(host: Host<never>): Promise<boolean> {
    const { recorder, workload, world } = this.#clients.run;
    const operation = recorder.history().at(-1);
    if (operation === undefined) return false;
    const { f } = operation;
    const [earlier, title] = [this.#tried.get(f), operation.title ?? formatAction(operation)];
    // A read may rightly find nothing, and a comparison or a lock may rightly answer no.
    const isAnswered = answerOf(operation) === 'missing' || operation.output === false;
    if (!isGranted(operation) && !isAnswered) {
      const attempt = attemptText(operation, recorder.errors!.get(operation.call));
      if (!earlier?.hasSucceeded) this.#tried.set(f, { title: attempt, hasSucceeded: false });
      // The nodes may still be electing a leader.
      if (![...this.#tried.values()].some(({ hasSucceeded }) => hasSucceeded)) await host.clock.sleep(1_000);
      return earlier === undefined;
    }
    if (isAnswered || world.serverMachines.length === 1 || !(workload.isWrite ?? seemsToWrite)(operation)) {
      if (!earlier?.hasSucceeded) this.#tried.set(f, { title, hasSucceeded: true });
      return !earlier?.hasSucceeded;
    }
    const watched = this.#watchedWrites.get(f) ?? 0;
    if ((earlier?.reached?.length ?? 0) > 1 || watched === writesWatchedMax) return false;
    this.#watchedWrites.set(f, watched + 1);
    const untilUs = world.nowUs + watchUs;
    do await host.clock.sleep(stepUs / 1000);
    while (this.#reached!.size < 2 && world.nowUs < untilUs);
    this.#tried.set(f, { title, hasSucceeded: true, reached: [...this.#reached!].sort() });
    return true;
  }
}
