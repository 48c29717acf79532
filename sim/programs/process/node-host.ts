/** `skerry/node` in a simulated process: a program reaches the protocols of its scenario as it would reach real servers. */

import { type Naming, PartHost } from '../../../protocols/building-blocks/system.ts';
import type { Clock, Disk, Host, HostId, Program, Wire } from '../../../protocols/host.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import { unsupported } from '../../sandbox/guards/unsupported.ts';
import type { EventLoop } from './loop/event-loop.ts';

/** The members of `NodeHostOptions` that matter here. Secrets and TLS do not: the simulated network has no attackers. */
interface Options {
  readonly listen?: unknown;
  readonly peers: Readonly<Record<HostId, string>>;
}

/** The name of the asynchronous resources. */
const resource = 'NODEHOST';

export const createNodeHostModule = (machine: Host<never>, loop: EventLoop) => ({
  defaultsOf,
  async nodeHost({ listen, peers }: Options) {
    if (listen !== undefined) {
      unsupported(
        'a nodeHost that listens',
        'list the protocol under machines, and let this program be its client',
      );
    }
    const { entry, naming } = locate(peers);
    const mounted = machine.mount<Wire>(entry);
    return new ClientNode(new PartHost(mounted, mounted as Host<never>, naming), loop);
  },
});

/** The entry of `machines` whose servers have these addresses: `{ n1: 'kv-n1:7000' }` is a server of `kv`. */
function locate(peers: Options['peers']): { readonly entry: string; readonly naming: Naming } {
  const entries = Object.entries(peers).map(([id, address]) => {
    const name = address.replace(/:\d+$/, '');
    return name.endsWith(`-${id}`) ? name.slice(0, -id.length - 1) : undefined;
  });
  const [entry] = entries;
  if (entry === undefined || entries.some((other) => other !== entry)) {
    unsupported(
      `a nodeHost with the peers ${Object.values(peers).join(', ')}`,
      'give it the servers of one protocol under machines: n1 of the entry kv is at kv-n1:7000',
    );
  }
  const inner = new Map(Object.keys(peers).map((id) => [`${entry}-${id}`, id]));
  const outer = (id: HostId) => (Object.hasOwn(peers, id) ? `${entry}-${id}` : id);
  return { entry, naming: { inner: (name) => inner.get(name), outer } };
}

/** What `nodeHost` returns. Its id is the name of the machine, by which servers can call it. */
class ClientNode {
  readonly id: HostId;
  readonly peers: readonly HostId[];
  readonly #host: Host;
  readonly #loop: EventLoop;
  /** Keeps the process alive, as the sockets of a real host do. */
  readonly #handle: ReturnType<EventLoop['handle']>;
  readonly #stopTasks: (() => void | Promise<void>)[] = [];
  #isKilled = false;

  constructor(host: Host, loop: EventLoop) {
    this.id = host.id;
    this.peers = host.peers;
    this.#host = host;
    this.#loop = loop;
    this.#handle = loop.handle(resource);
    this.#handle.setActive(true);
  }

  async run(program: Program): Promise<void> {
    await program(this.#inLoop(this.#host));
  }

  async stop(): Promise<void> {
    for (const task of this.#stopTasks.splice(0).reverse()) await task();
    await this.kill();
  }

  async kill(): Promise<void> {
    this.#isKilled = true;
    this.#handle.setActive(false);
  }

  /** A task as a callback of the process's event loop. It does nothing once the node is killed. */
  #callback<A extends unknown[]>(task: (...args: A) => void): (...args: A) => void {
    return this.#loop.bind(resource, (...args: A) => {
      if (!this.#isKilled) task(...args);
    });
  }

  #settled<T>(promise: Promise<T>): Promise<T> {
    return new Promise(
      (resolve, reject) => void promise.then(this.#callback(resolve), this.#callback(reject)),
    );
  }

  /** A host whose timers, replies and messages arrive through the event loop, as those of a real one do. */
  #inLoop(host: Host): Host {
    const { clock, disk } = host;
    const ownClock: Clock = {
      now: () => this.#loop.clock.now(),
      elapsed: () => clock.elapsed(),
      interval: () => clock.interval(),
      sleep: (ms, options) => this.#settled(clock.sleep(ms, options)),
      after: (ms, task) => {
        let isCancelled = false;
        const timer = clock.after(
          ms,
          this.#callback(() => isCancelled || task()),
        );
        return {
          cancel() {
            isCancelled = true;
            timer.cancel();
          },
        };
      },
    };
    const ownDisk = new Proxy(disk, {
      get:
        (target, method: keyof Disk) =>
        (...args: unknown[]) =>
          this.#settled(Reflect.apply(target[method], target, args)),
    });
    return {
      id: host.id,
      peers: host.peers,
      random: host.random,
      clock: ownClock,
      disk: ownDisk,
      send: (...args) => void (this.#isKilled || host.send(...args)),
      call: (...args) => (this.#isKilled ? new Promise(() => {}) : this.#settled(host.call(...args))),
      on: (kind, handler) => {
        const handle = (resolve: (reply: unknown) => void, request: never, from: HostId) =>
          resolve((async () => handler(request, from))());
        const enter = this.#callback(handle);
        host.on(kind, (request, from) => new Promise((resolve) => enter(resolve, request, from)));
      },
      accept: (shapes) => host.accept(shapes),
      onStop: (task) => void this.#stopTasks.push(task),
      mount: <V extends Wire>(name: string) => this.#inLoop(host.mount(name)) as unknown as Host<V>,
      expose: (view) => host.expose(view),
      report: (contract, fact) => host.report(contract, fact),
      buggify: (label) => host.buggify(label),
      log: (event, detail) => host.log(event, detail),
    };
  }
}
