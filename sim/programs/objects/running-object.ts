/** The machines that a test starts, and the object that each of them builds at every boot. */
import type { Host } from '../../../protocols/host.ts';
import type { Incarnation } from '../../engine/world/machines/incarnation.ts';
import type { Machine } from '../../engine/world/machines/machine.ts';
import type { Packet } from '../../engine/world/network/packet.ts';
import type { World } from '../../engine/world/world.ts';
import { unsupported } from '../../sandbox/guards/unsupported.ts';
import type { MethodRecords } from './methods.ts';

/** What outlives the boots of a machine. */
export class ObjectMachine {
  readonly machine: Machine;
  /** What `storage` has made durable. */
  readonly stored = new Map<unknown, unknown>();
  /** The peers to which it keeps links. */
  dialled: readonly string[] = [];
  /** Its latest boot. */
  running: RunningObject | undefined;
  /** The latest object that it has built. It tells methods from properties, even while the machine is down. */
  sample: unknown;
  /** Whether it has kept links, or sent anything but answers and callbacks. */
  hasSent = false;
  readonly methods: MethodRecords;
  #waiting: ((running: RunningObject) => void)[] = [];

  /** @param methods those of all machines of the test */
  constructor(machine: Machine, methods: MethodRecords) {
    this.machine = machine;
    this.methods = methods;
  }

  /** Undefined while the machine is down, or has yet to build its object. */
  get ready(): RunningObject | undefined {
    return this.running?.isBuilt && this.running.incarnation.alive ? this.running : undefined;
  }

  /** Runs a task now if the machine is ready, and otherwise in the turn in which it gets ready. */
  whenReady(task: (running: RunningObject) => void): void {
    if (this.ready === undefined) this.#waiting.push(task);
    else task(this.ready);
  }

  built(running: RunningObject, object: unknown): void {
    this.sample = running.object = object;
    running.isBuilt = true;
    running.readBacklog();
    for (const task of this.#waiting.splice(0)) task(running);
  }
}

/** One boot of a machine. */
export class RunningObject {
  readonly owner: ObjectMachine;
  readonly host: Host<never>;
  readonly incarnation: Incarnation;
  readonly world: World;
  isBuilt = false;
  object: unknown;
  /** The function that was passed to `onMessage`. */
  handler: ((message: unknown, from: string) => unknown) | undefined;
  /** Messages that have arrived before the object could take them. A socket would keep them, too. */
  readonly backlog: Packet[] = [];
  /** The peers to which it has an open link. */
  readonly linked = new Set<string>();
  #hasLeft = false;

  constructor(owner: ObjectMachine, host: Host<never>, world: World) {
    this.owner = owner;
    this.host = host;
    this.incarnation = owner.machine.incarnation!;
    this.world = world;
  }

  readBacklog(): void {
    for (const packet of this.backlog.splice(0))
      this.incarnation.run(() => this.incarnation.onEnvelope!(packet));
  }

  /**
   * To be called before the machine sends or stores anything. Returns false if it must not, because it has crashed.
   * @throws Error if it crashes at this very moment, so that the code after the lost effect does not run. A request never settles instead
   */
  mayAct(what: string, kind: unknown): boolean {
    const { world, incarnation, host } = this;
    const { actor } = world;
    if (actor !== incarnation && actor?.onEnvelope !== undefined && incarnation.alive) {
      if (!actor.alive) return false;
      unsupported(`${host.id}'s ${what}`, sharingAdvice);
    }
    if (incarnation.effect(kind)) return true;
    if (what !== 'request') this.leaveIfKilled();
    return false;
  }

  /**
   * Ends the turn of a machine that has been killed in it. Errors of a machine that is down are ignored. It only throws once, or a loop that
   * retries after every error would never end.
   */
  leaveIfKilled(): void {
    const { world, incarnation, owner } = this;
    const isInTurn = world.actor === incarnation && world.dispatcher.current === owner.machine.index;
    if (incarnation.alive || !isInTurn || this.#hasLeft) return;
    this.#hasLeft = true;
    throw new Error(`${owner.machine.id} has crashed`);
  }
}

const sharingAdvice =
  'two machines share an object, such as a variable of a module: create it inside the closure, or load the module with m.load(path)';
