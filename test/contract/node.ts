/** Runs the contract tests on real sockets, with all hosts in this process. */
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';
import { build } from 'esbuild';
import type { AnyProgram, HostId } from '../../protocols/host.ts';
import {
  type NodeHost,
  type NodeHostLimits,
  type NodeHostOptions,
  nodeHost,
  type UncaughtDuring,
} from '../../protocols/node-host.ts';
import type { Control, Lab, LooseHost, Main, PausableClient, Pausables, Servers } from './lab.ts';
import { type PacedClock, startPacedClock } from './paced-clock.ts';

/** A short back-off makes the tests faster. */
const limits: Partial<NodeHostLimits> = { backoffMsMin: 5, backoffMsMax: 50 };

/** Its hosts have a paced clock, so that their timeouts do not depend on the speed of the machine. */
export function nodeLab(): Lab {
  return {
    async play<T>(servers: Servers, main: Main<T>, pausable: Pausables = {}): Promise<T> {
      const clock = startPacedClock();
      return await playOnSockets(servers, main, async (cluster) => {
        for (const [id, client] of Object.entries(pausable)) await cluster.startWorker(id, client, clock);
      }).finally(clock.stop);
    },
  };
}

/** For tests of the clock itself. It has no pausable clients. */
export const realTimeLab = (): Lab => ({ play: (servers, main) => playOnSockets(servers, main) });

async function playOnSockets<T>(
  servers: Servers,
  main: Main<T>,
  prepare?: (cluster: NodeCluster) => Promise<void>,
): Promise<T> {
  const cluster = await NodeCluster.boot(servers);
  try {
    await prepare?.(cluster);
    return await cluster.runClient(main);
  } finally {
    await cluster.tearDown();
  }
}

/** Finds ports that are free at the moment. */
export async function freePorts(count: number): Promise<number[]> {
  const servers = await Promise.all(
    Array.from({ length: count }, () => {
      const server = createServer();
      return new Promise<typeof server>((resolve) => server.listen(0, '127.0.0.1', () => resolve(server)));
    }),
  );
  return await Promise.all(
    servers.map((server) => {
      const address = server.address();
      const port = typeof address === 'object' && address !== null ? address.port : 0;
      return new Promise<number>((resolve) => server.close(() => resolve(port)));
    }),
  );
}

class NodeCluster implements Control {
  readonly folder: string;
  /** Of the servers. */
  readonly addresses: Readonly<Record<HostId, string>>;
  readonly #programs: Servers;
  readonly #nodes = new Map<HostId, NodeHost>();
  readonly #workers = new Map<HostId, PausableWorker>();
  /** Hosts that are shutting down or booting. */
  readonly #transitions = new Map<HostId, Promise<unknown>>();
  #fail: (error: unknown) => void = () => {};
  readonly #failed = new Promise<never>((_, reject) => {
    this.#fail = reject;
  });
  #over = false;

  private constructor(programs: Servers, ports: number[], folder: string) {
    this.#programs = programs;
    this.folder = folder;
    this.addresses = Object.fromEntries(
      Object.keys(programs).map((id, index) => [id, `127.0.0.1:${ports[index]}`]),
    );
    this.#failed.catch(() => {});
  }

  static async boot(programs: Servers): Promise<NodeCluster> {
    const ports = await freePorts(Object.keys(programs).length);
    const cluster = new NodeCluster(programs, ports, await mkdtemp(join(tmpdir(), 'skerry-')));
    // As in the simulator, every server can be reached before the first program runs.
    const nodes = await Promise.all(Object.keys(programs).map((id) => cluster.#open(id)));
    for (const node of nodes) void node.run(programs[node.id]!);
    return cluster;
  }

  runClient<T>(main: Main<T>): Promise<T> {
    const done = new Promise<T>((resolve, reject) => {
      const program = (host: LooseHost) => main(host, this).then(resolve, reject);
      this.#boot('c1', program).catch(reject);
    });
    return Promise.race([done, this.#failed]);
  }

  /** Runs a client in a separate thread. */
  async startWorker(id: HostId, client: PausableClient, clock: PacedClock): Promise<void> {
    const options = { id, peers: this.addresses, folder: join(this.folder, id), limits };
    this.#workers.set(id, await startWorker(client, options, clock));
  }

  kill(id: HostId): void {
    const node = this.#nodes.get(id);
    // As in the simulator, a host that is down exposes nothing.
    this.#nodes.delete(id);
    this.#transition(id, node?.kill() ?? Promise.resolve());
  }

  restart(id: HostId): void {
    const before = this.#transitions.get(id);
    this.#transition(
      id,
      Promise.resolve(before).then(() => this.#boot(id, this.#programs[id]!)),
    );
  }

  async stop(id: HostId): Promise<void> {
    await this.#nodes.get(id)?.stop();
  }

  pause(id: HostId, ms: number): void {
    this.#workers.get(id)!.pause(ms);
  }

  view(id: HostId): object | undefined {
    return this.#nodes.get(id)?.view();
  }

  counters(id: HostId): { readonly dropped: number } {
    return this.#nodes.get(id)!.counters;
  }

  async tearDown(): Promise<void> {
    this.#over = true;
    await Promise.allSettled(this.#transitions.values());
    await Promise.all([...this.#workers.values()].map(({ worker }) => worker.terminate()));
    await Promise.all([...this.#nodes.values()].map((node) => node.kill()));
    await rm(this.folder, { recursive: true });
  }

  async #boot(id: HostId, program: AnyProgram): Promise<void> {
    const node = await this.#open(id);
    if (!this.#over) void node.run(program);
  }

  async #open(id: HostId): Promise<NodeHost> {
    const port = Number(this.addresses[id]?.split(':')[1]);
    const options = {
      id,
      peers: this.addresses,
      folder: join(this.folder, id),
      listen: port > 0 ? { host: '127.0.0.1', port } : undefined,
      limits,
      // Handlers fail on purpose; if a program or a timer does, the test is wrong.
      onUncaught: (error: unknown, during: UncaughtDuring) => {
        if (during !== 'handler') this.#fail(error);
      },
    };
    const node = await withRetries(() => nodeHost(options));
    this.#nodes.set(id, node);
    return node;
  }

  #transition(id: HostId, work: Promise<unknown>): void {
    this.#transitions.set(id, work);
    work.catch((error) => this.#fail(error));
  }
}

/** The system may briefly use the port of a killed server for an outgoing connection. */
async function withRetries<T>(boot: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await boot();
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE' || attempt === 20) throw error;
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  }
}

interface PausableWorker {
  readonly worker: Worker;
  pause(ms: number): void;
}

/** Runs the program on a host in another thread. During a pause, the thread blocks as soon as it reads the clock. */
async function startWorker(
  client: PausableClient,
  options: NodeHostOptions,
  { nowMs }: PacedClock,
): Promise<PausableWorker> {
  const code = `
    import { parentPort, workerData } from 'node:worker_threads';
    import { nodeHost } from './node-host.ts';
    import { ${client.name} as program } from ${JSON.stringify(fileURLToPath(client.file))};
    const still = new Int32Array(new SharedArrayBuffer(4));
    const { options, nowMs, pausedUntilMs } = workerData;
    performance.now = () => {
      while (nowMs[0] < pausedUntilMs[0]) Atomics.wait(still, 0, 0, 1);
      return nowMs[0];
    };
    nodeHost(options).then((node) => {
      parentPort.postMessage('booted');
      return node.run(program);
    });
  `;
  const resolveDir = fileURLToPath(new URL('../../protocols', import.meta.url));
  const bundle = await build({
    stdin: { contents: code, resolveDir, loader: 'ts' },
    bundle: true,
    write: false,
    platform: 'node',
    format: 'cjs',
    target: 'node26',
  });
  const pausedUntilMs = new Float64Array(new SharedArrayBuffer(Float64Array.BYTES_PER_ELEMENT));
  const workerData = { options, nowMs, pausedUntilMs };
  const worker = new Worker(bundle.outputFiles[0]!.text, { eval: true, workerData });
  await once(worker, 'message');
  return {
    worker,
    pause(ms) {
      pausedUntilMs[0] = nowMs[0]! + ms;
    },
  };
}
