/** Runs the objects of a test, each on a machine of its own. **Read this file first.** */
import type { ClientKind } from '../../../protocols/clients.ts';
import { type Disk, type Host, isTimedOut } from '../../../protocols/host.ts';
import { CallRefused } from '../../engine/world/machines/call.ts';
import { isPromise } from '../../engine/world/machines/host.ts';
import { type Incarnation, neverSettles } from '../../engine/world/machines/incarnation.ts';
import type { World } from '../../engine/world/world.ts';
import { Handles, type HandleTarget, invoke } from './handles.ts';
import { type PeerLink, PeerLinks } from './links.ts';
import { MethodRecords } from './methods.ts';
import { ObjectMachine, RunningObject } from './running-object.ts';
import { DurableMap } from './storage.ts';
import { ObjectTransport } from './transport.ts';

// biome-ignore lint/suspicious/noExplicitAny: the transport interface of the user supplies the types
type Anything = any;

/**
 * What the closure of a machine gets at each boot. No member needs `this`, so you can pass any of them on by itself.
 *
 * Messages are copied as by `structuredClone`, except that a function in one becomes a callback, which runs on the machine that sent it.
 * Reports and faults tell messages apart by their field `type` or `kind`.
 */
export interface MachineApi<Message = Anything, Reply = Anything> {
  /** The name of the machine, such as `n1`. */
  readonly id: string;
  /** The names of the other machines that the same call of `sim.machines` has started. */
  readonly peers: string[];
  /** Sends a datagram. As with UDP, faults may lose, delay or duplicate it. */
  send(to: string, message: Message): void;
  /**
   * Sends a request, and resolves with what its handler returns. As with HTTP, it arrives at most once, and others may overtake it.
   * @throws TimedOut after 2 s without a sign of life from the receiver, or 60 s without an answer. It may still take effect.
   * @throws Refused if it has certainly had no effect. Any other error is that of the handler.
   */
  request(to: string, message: Message): Promise<Reply>;
  /** Sets the handler of datagrams and requests. */
  // biome-ignore lint/suspicious/noConfusingVoidType: the handler of a datagram returns nothing
  onMessage(handler: (message: Message, from: string) => Reply | Promise<Reply> | void): void;
  /**
   * Keeps a connection to each peer, or to each machine in `to`, and accepts those of others. `onOpen` is called on both machines for
   * every new one. A link that has ended is opened again.
   */
  links(onOpen: (link: PeerLink<Message>) => void, to?: readonly string[]): void;
  /** A `Map` that survives crashes. It stores copies, each change is durable at once, and a crash can come between two changes. */
  readonly storage: Map<string, Anything>;
  /** Files, which lose what has not been synced. */
  readonly disk: Disk;
  /**
   * Loads a module and its imports afresh, so that their variables are lost in a crash and shared with no other machine. Mocks do not
   * apply to it.
   * @param path the name of a package, or a path relative to the file that calls `simulate`
   */
  load<Module = Anything>(path: string | URL): Module;
  /**
   * Creates a client of the scenario's protocol on this machine, as in `m.connect(kvClients)`.
   * @throws TypeError if there is no such client
   */
  connect<Client>(kind: ClientKind<Client>): Client;
}

/** What the objects need from their test. */
export interface ObjectsContext extends Pick<MachineApi, 'load'> {
  readonly world: World;
  connect<Client>(kind: ClientKind<Client>, host: Host<never>): Client;
  /** Performs a call that no machine of an object has made. */
  callFromTest(target: HandleTarget, args: unknown[]): Promise<unknown>;
  /** Is called at each boot, before any code of the user runs. */
  onBoot(running: RunningObject): void;
}

/** A closure that a fault has kept from reaching another machine is run again after this long, as a supervisor would do. */
const restartMs = 1000;

export class Objects {
  readonly machines = new Map<string, ObjectMachine>();
  readonly methods = new MethodRecords();
  readonly handles = new Handles({
    call: (target, args) => this.#call(target, args),
    current: () => this.#boots.get(this.#context.world.actor!)?.running.owner,
  });
  readonly #context: ObjectsContext;
  readonly #boots = new Map<
    Incarnation,
    { readonly running: RunningObject; readonly transport: ObjectTransport }
  >();

  constructor(context: ObjectsContext) {
    this.#context = context;
  }

  /** Adds machines to the world. Each calls `build` at every boot, the first of which is at this instant. */
  start(group: string, ids: readonly string[], build: (machine: MachineApi) => unknown): ObjectMachine[] {
    return ids.map((id) => {
      const boot = (host: Host<never>) =>
        this.#boot(new RunningObject(owner, host, this.#context.world), ids, build);
      const owner: ObjectMachine = new ObjectMachine(
        this.#context.world.addServer(id, group, boot),
        this.methods,
      );
      this.machines.set(id, owner);
      return owner;
    });
  }

  /** Whether every link between machines that are running is open at both ends. */
  get areLinked(): boolean {
    return [...this.machines].every(([id, { dialled, ready }]) =>
      dialled.every((peer) => {
        const other = this.machines.get(peer)?.ready;
        return !ready || !other || peer === id || (ready.linked.has(peer) && other.linked.has(id));
      }),
    );
  }

  #boot(
    running: RunningObject,
    group: readonly string[],
    build: (machine: MachineApi) => unknown,
  ): Promise<void> | undefined {
    const { owner, incarnation } = running;
    const transport = new ObjectTransport(running, this.machines, this.handles);
    owner.running = running;
    this.#boots.set(incarnation, { running, transport });
    this.#context.onBoot(running);
    const built = (object: unknown) => void (incarnation.alive && owner.built(running, object));
    const object = build(this.#apiFor(running, transport, group));
    if (!isPromise(object)) return built(object);
    return Promise.resolve(object).then(built, (error) => {
      const isOfFault = (isTimedOut(error) || error instanceof CallRefused) && owner.machine.boots > 1;
      if (!isOfFault) throw error;
      if (incarnation.alive) owner.machine.exit(1, restartMs);
    });
  }

  #apiFor(running: RunningObject, transport: ObjectTransport, group: readonly string[]): MachineApi {
    const { host } = running;
    const peers = group.filter((id) => id !== host.id);
    const { machine } = running.owner;
    const storage = new DurableMap(running) as Map<string, unknown>;
    let hasLinks = false;
    return {
      id: host.id,
      peers: [...peers],
      send: (to, message) => transport.send(to, message),
      request: (to, message) => transport.request(to, message),
      onMessage(handler) {
        running.handler = handler;
        if (running.backlog.length > 0) host.clock.after(0, () => running.readBacklog());
      },
      links: (onOpen, to = peers) => {
        if (hasLinks)
          throw new TypeError(`${host.id} has called links twice, but one call serves all of its peers`);
        hasLinks = true;
        running.owner.hasSent = true;
        new PeerLinks(running, transport, this.machines, onOpen).start(to);
      },
      // Code that asks for these is meant to survive a crash, however late it first writes.
      get storage() {
        machine.usesStorage = true;
        return storage;
      },
      get disk() {
        machine.usesStorage = true;
        return host.disk;
      },
      load: (path) => this.#context.load(path),
      connect: (kind) => this.#context.connect(kind, host),
    };
  }

  #call(target: HandleTarget, args: unknown[]): Promise<unknown> {
    const { actor } = this.#context.world;
    const caller = actor && this.#boots.get(actor);
    if (caller === undefined) return this.#context.callFromTest(target, args);
    const { running, transport } = caller;
    if (!actor!.alive) return neverSettles();
    const isLocal = (target.origin?.running ?? target.owner.ready) === running;
    return isLocal ? (async () => invoke(target, running.object, args))() : transport.call(target, args);
  }
}
