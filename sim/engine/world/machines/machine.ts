/**
 * A machine runs incarnations of a program, one at a time. Its disk and its clock outlive them.
 *
 * Invariants
 * 1. A dead incarnation has no effect. Its code may run on for a moment, but the methods of its host do nothing, its
 *    promises never settle and its timers never fire.
 * 2. A kill can come between any two effects of a turn.
 * 3. A program that does not catch a disk error ends, as if it had crashed. An ordinary process may also exit by itself.
 * 4. A paused machine runs no code. Events that become due wait, and are handled when it resumes. The seed decides in
 *    which order, within the limits of `stall-order.ts`. The same goes for events that wait for a slow processor.
 * 5. Observers see what an incarnation exposes once more when it ends, even in the middle of a turn. So they have seen
 *    the state behind everything that it sent, and never see a state that only a dead incarnation had.
 */

import type { AnyProgram, DiskError, DiskErrorCode, HostId } from '../../../../protocols/host.ts';
import { hashText } from '../../kernel/choices.ts';
import type { EventHandle } from '../../kernel/event-queue.ts';
import { invariant } from '../../kernel/invariant.ts';
import { StoredFiles } from '../disk/disk.ts';
import type { DiskFaultHooks } from '../disk/disk-faults.ts';
import type { Sampler } from '../distribution.ts';
import type { LostWrites } from '../events.ts';
import type { Packet } from '../network/packet.ts';
import type { DatabaseServer } from '../programs/database-server.ts';
import type { ListeningPlace, ProgramOutput } from '../programs/process-host.ts';
import type { Storage } from '../spec.ts';
import { actingAs } from './actor.ts';
import { MachineClock } from './clock.ts';
import { eventKind, type MachineContext, type WorldContext } from './context.ts';
import { forgetProcess, handleMessage, replyFailure, startProgram } from './host.ts';
import { Incarnation } from './incarnation.ts';
import type { Shutdown } from './shutdown.ts';
import { orderAfterStall, type Ready } from './stall-order.ts';
import type { SimulatedTimer } from './timers.ts';

/** How long a supervisor waits before it restarts a program that ended because of a disk error. */
const supervisorUs = 1_000_000;

/** An event that is due but has to wait. */
interface DeferredEvent extends Ready {
  readonly kind: number;
  readonly payload: unknown;
}

/** The source of an event, for `orderAfterStall`. Datagrams from one sender count as one connection, as they would on real hosts. */
function sourceOf(kind: number, payload: unknown): unknown {
  if (kind === eventKind.socket) return payload;
  if (kind === eventKind.deliver) return (payload as Packet).from;
  const isWork = kind === eventKind.disk || (kind === eventKind.timer && (payload as SimulatedTimer).isWork);
  return isWork ? 'thread pool' : 'timers';
}

export class Machine implements MachineContext {
  readonly index: number;
  readonly id: HostId;
  /** The name of its entry under `machines`: `api` for `api2`. For a server of a protocol, this is the prefix of its role. */
  readonly entry: string;
  /** The name of its role in the scenario, such as `participant`. */
  readonly roleName: string;
  /** Is the same for machines that are replicas of each other, even if they have separate entries. */
  readonly group: string;
  readonly world: WorldContext;
  readonly clock: MachineClock;
  readonly files: StoredFiles;
  readonly output: ProgramOutput = { stdout: [], stderr: [] };
  readonly stderrUs: number[] = [];
  /** Where the machine's programs have listened since the start of the run, each place once. */
  readonly listened: ListeningPlace[] = [];
  /** Whether one of its programs has bound a UDP socket. */
  hasDatagramSocket = false;
  readonly unsetVariables = new Map<string, boolean>();
  readonly shutdowns: Shutdown[] = [];
  readonly diskFaults: DiskFaultHooks[] = [];
  readonly lookupFaults: (() => boolean)[] = [];
  incarnation: Incarnation | undefined;
  /** The database server that the machine runs, if it runs one. */
  database: DatabaseServer | undefined;
  /** What its latest crash has done to its disk. */
  lastCrash: Storage = 'keep';
  paused = false;
  /** While this is set, the machine does not boot. */
  staysDown = false;
  /** Whether the machine reboots before its program starts again. */
  #needsReboot = false;
  /** Whether its code has used `host.disk`, or the closure of an object has asked for `storage` or `disk`. */
  usesStorage = false;
  /** How often the machine was booted, was killed, and ended because of a disk error. */
  boots = 0;
  kills = 0;
  halts = 0;
  /** Whether a protocol has ever registered a handler here, and whether another machine has ever sent it a request. */
  hasHandlers = false;
  wasAsked = false;
  /** How many events waited for the end of a pause, and for the processor. */
  eventsHeld = 0;
  eventsDelayed = 0;
  /** Whether `defer` must be asked before an event is handled. Kept up to date for speed. */
  mayDefer = false;

  readonly #program: AnyProgram;
  readonly sharesDisk: boolean;
  readonly #tieLabel: string;
  readonly #tieHash: number;
  /** The boot by the supervisor, while the program is halted. */
  #restart: EventHandle | undefined;
  /** The events that wait for the end of the pause. */
  #held: DeferredEvent[] = [];
  /** The events that wait for the processor. */
  #queued: DeferredEvent[] = [];
  /** How many queued events belong to the current iteration of the program's event loop, and so have their final order. */
  #inIteration = 0;
  /** Whether the last iteration has ended with I/O while timers were due. Node runs those before it looks for more I/O. */
  #areTimersNext = false;
  /** The loads on the machine. Each returns the processor time that an event takes. */
  readonly #loads = new Set<() => number>();
  #busyUntilUs = 0;

  /** @param sharedFiles the files that several machines share. They survive every kill, because the others go on using them. */
  constructor(
    world: WorldContext,
    index: number,
    { id, entry, roleName, group }: Pick<Machine, 'id' | 'entry' | 'roleName' | 'group'>,
    program: AnyProgram,
    sharedFiles: StoredFiles | undefined,
  ) {
    this.world = world;
    this.clock = new MachineClock(world.programs.startUs);
    this.files = sharedFiles ?? new StoredFiles(world.disks.traits);
    this.sharesDisk = sharedFiles !== undefined;
    this.index = index;
    this.id = id;
    this.entry = entry;
    this.roleName = roleName;
    this.group = group;
    this.#program = program;
    this.#tieLabel = `${id} tie`;
    this.#tieHash = hashText(this.#tieLabel);
  }

  get up(): boolean {
    return this.incarnation !== undefined;
  }

  /** Whether the machine is falling behind: it is paused, or an event waits for its processor. */
  get stalled(): boolean {
    return this.paused || this.#queued.length > 0;
  }

  /** Whether the program has ended by itself, and waits for the supervisor to restart it. */
  get isHalted(): boolean {
    return this.#restart !== undefined;
  }

  /**
   * Schedules an event of this machine. Events of one machine at one instant keep their order; the order of machines at
   * that instant is random, unless the world is first in, first out.
   */
  schedule(delayUs: number, kind: number, payload: unknown): EventHandle {
    const { loop, choices, hasRandomTies } = this.world;
    let tie = 0;
    if (hasRandomTies) {
      const atUs = loop.nowUs + delayUs;
      tie = choices.draw(this.#tieHash, atUs, 4294967296, this.#tieLabel);
    }
    return loop.schedule(delayUs, tie, kind, this.index, payload);
  }

  /** What the running program exposes; undefined if it exposes nothing, or if the machine is down. */
  state(): object | undefined {
    return this.incarnation?.state();
  }

  /** Starts the program. Does nothing if it is already running. */
  boot(): void {
    if (this.incarnation !== undefined || this.staysDown) return;
    this.#cancelRestart();
    if (this.#needsReboot) this.world.network.stackOf(this.index).losePower();
    const reboot = this.#needsReboot ? this.files.reboot() : undefined;
    this.#needsReboot = false;
    this.boots += 1;
    const incarnation = new Incarnation(this, this.boots);
    this.incarnation = incarnation;
    this.world.network.stackOf(this.index).boot();
    this.world.observers.trace('boot', this.index, () => ({
      incarnation: incarnation.number,
      ...(reboot && { reboot }),
    }));
    this.world.actor = incarnation;
    startProgram(incarnation, this.#program);
  }

  /**
   * Ends the program at once. The machine then stays down until it is booted, even if a supervisor was about to do so.
   * With the storage `keep` only the program dies, and its connections are closed. With any other, the machine loses power.
   *
   * @returns how many unsynced changes the disk lost
   */
  kill(wanted: Storage): number {
    const storage = this.sharesDisk ? 'keep' : wanted;
    if (this.incarnation === undefined && !this.isHalted) return 0;
    this.#cancelRestart();
    this.kills += 1;
    this.lastCrash = storage;
    if (wanted !== 'keep') this.world.network.stackOf(this.index).losePower();
    this.#end();
    if (storage !== 'keep') this.#needsReboot = false;
    const writesLost: LostWrites[] = [];
    const lost = storage === 'keep' ? 0 : this.#losePower(storage, writesLost);
    this.world.observers.trace('kill', this.index, () => {
      const namesLost = lost === 0 ? [] : this.files.namesLost;
      return {
        incarnation: this.boots,
        storage,
        changesLost: lost,
        ...(namesLost.length > 0 && { namesLost }),
        ...(writesLost.length > 0 && { writesLost }),
      };
    });
    this.world.observers.stateChanged(this.index);
    return lost;
  }

  /**
   * Kills the program in the middle of a turn: after this many more effects, when it attempts the next one. Does
   * nothing if no program is running.
   */
  killAfter(effects: number, storage: Storage = 'lose-unsynced'): void {
    if (this.incarnation === undefined) return;
    this.incarnation.effectsUntilKill = effects;
    this.incarnation.killStorage = storage;
  }

  /** Revokes `killAfter`. */
  cancelKill(): void {
    if (this.incarnation !== undefined) this.incarnation.effectsUntilKill = -1;
  }

  /** Ends the program because it did not catch `error`. The disk keeps everything, and a supervisor boots it again. */
  halt(error: DiskError): void {
    if (this.incarnation === undefined) return;
    this.halts += 1;
    this.#endedBecause(error.code, supervisorUs);
  }

  /** Ends the program because its process has exited. See `ProcessHost`. */
  exit(status: number, restartMs?: number): void {
    if (this.incarnation === undefined) return;
    if (!this.world.programs.mayExit(this.id)) this.output.exitStatus = status;
    this.#recordShutdown(this.incarnation, false);
    this.#endedBecause(status, restartMs === undefined ? undefined : Math.round(restartMs * 1000));
  }

  /** Ends the program as if it had exited, and empties the disk. Unlike a wipe, this is no fault: nobody counts on that data any more. */
  decommission(): void {
    this.#cancelRestart();
    if (this.incarnation !== undefined) this.#endedBecause(0, undefined);
    if (this.sharesDisk) return;
    if (this.files.listWritten().length > 0)
      this.world.programs.traceDisturbance(this.id, 'gets an empty disk', {});
    this.files.losePower(() => 0, 'wipe');
  }

  #endedBecause(code: DiskErrorCode | number, restartUs: number | undefined): void {
    this.#end();
    if (restartUs !== undefined) this.#restart = this.schedule(restartUs, eventKind.boot, undefined);
    this.world.observers.trace('halt', this.index, () => ({ incarnation: this.boots, code }));
    this.world.observers.stateChanged(this.index);
  }

  /**
   * Shuts the program down: runs its `onStop` tasks, last registered first, then ends it. The disk keeps everything.
   */
  async stop(): Promise<void> {
    const incarnation = this.incarnation;
    if (incarnation === undefined) return;
    if (incarnation.stopping !== undefined) return incarnation.ended;
    this.#beginGracePeriod(incarnation);
    // If the simulator has asked for the stop, the rest of its event is a turn of this machine.
    this.world.actor ??= incarnation;
    const stopping = async () => {
      for (const task of [...incarnation.stopTasks].reverse()) {
        try {
          await actingAs(this.world, incarnation, task);
        } catch (error) {
          if (incarnation.alive) this.world.dispatcher.uncaught(this.index, error);
        }
      }
      if (incarnation.alive) this.kill('keep');
    };
    // After a kill the current task never settles.
    await Promise.race([stopping(), incarnation.ended]);
  }

  #beginGracePeriod(incarnation: Incarnation): void {
    const { shutdownPolicy } = incarnation;
    if (shutdownPolicy === undefined) return;
    const fromUs = this.world.loop.nowUs;
    incarnation.stopping = { fromUs, before: { ...incarnation.state() }, afterwards: [] };
    const killUs = fromUs + Math.round(shutdownPolicy.graceMs * 1000);
    for (const listener of this.world.programs.stopListeners)
      listener({ host: this.id, killUs, isOver: () => !incarnation.alive });
    this.world.at(killUs, () => {
      if (!incarnation.alive) return;
      this.#recordShutdown(incarnation, true);
      this.kill('keep');
    });
  }

  #recordShutdown(incarnation: Incarnation, wasKilled: boolean): void {
    const { stopping, shutdownPolicy } = incarnation;
    if (stopping === undefined || shutdownPolicy?.isCrash()) return;
    const { fromUs, before } = stopping;
    const [toUs, after] = [this.world.loop.nowUs, { ...incarnation.state() }];
    this.shutdowns.push({ host: this.id, fromUs, toUs, wasKilled, before, after });
  }

  pause(): void {
    if (this.paused || this.incarnation === undefined) return;
    this.paused = true;
    this.mayDefer = true;
    this.#held = this.#takeQueued();
    this.eventsHeld += this.#held.length;
    this.world.observers.trace('pause', this.index, () => ({}));
    this.world.observers.stateChanged(this.index);
  }

  resume(): void {
    if (!this.paused) return;
    this.paused = false;
    this.#updateMayDefer();
    const held = this.#held;
    this.#held = [];
    this.world.observers.trace('resume', this.index, () => ({ events: held.length }));
    this.#scheduleNow(orderAfterStall(this, held));
    this.world.observers.stateChanged(this.index);
  }

  /**
   * Makes every event take processor time from a distribution, until the returned function is called. The machine
   * handles one event at a time. Several loads add up.
   */
  addLoad(cost: Sampler, label: string): () => void {
    const costs = this.world.choices.stream(`${this.id} ${label} cost`);
    const load = () => cost.next(costs);
    this.#loads.add(load);
    this.#updateMayDefer();
    return () => {
      this.#loads.delete(load);
      if (this.#loads.size === 0) this.#scheduleNow(this.#takeQueued());
      this.#updateMayDefer();
    };
  }

  /** Takes over an event that is due but has to wait. Returns false if it can be handled now. */
  defer(kind: number, payload: unknown): boolean {
    if (kind === eventKind.timer && !(payload as SimulatedTimer).mustWait()) return false;
    if (this.paused) {
      this.eventsHeld += 1;
      this.#held.push({ kind, payload, source: sourceOf(kind, payload) });
      return true;
    }
    const { nowUs } = this.world.loop;
    let costUs = 0;
    for (const load of this.#loads) costUs += load();
    const endUs = Math.max(nowUs, this.#busyUntilUs) + costUs;
    if (endUs === nowUs) return false;
    this.#busyUntilUs = endUs;
    this.eventsDelayed += 1;
    const queued = this.#queued;
    queued.push({ kind, payload, source: sourceOf(kind, payload) });
    if (queued.length === 1) this.world.observers.stateChanged(this.index);
    this.world.at(endUs, () => {
      // The load may have ended by now, or the machine may have been paused or killed. All of these replace the queue.
      if (this.#queued === queued) this.#handleQueued();
    });
    return true;
  }

  /** Handles the next queued event, once its processor time has passed. */
  #handleQueued(): void {
    const queued = this.#queued;
    if (this.#inIteration === 0) {
      const ordered = orderAfterStall(this, queued, this.#areTimersNext ? 'timers' : undefined);
      for (const [index, event] of ordered.entries()) queued[index] = event;
      this.#inIteration = queued.length;
    }
    const { kind, payload, source } = queued.shift()!;
    this.#inIteration -= 1;
    this.#areTimersNext =
      this.#inIteration === 0 && source !== 'timers' && queued.some((event) => event.source === 'timers');
    this.world.dispatcher.handleDeferred(this.index, kind, payload);
  }

  /** Handles a packet that has arrived. Returns false if no code of the program ran. */
  receive(packet: Packet): boolean {
    invariant(!this.paused, 'a paused machine handles no packets');
    if (packet.role !== 'send' && packet.role !== 'call') return packet.call!.receive(packet);
    if (this.incarnation !== undefined) return handleMessage(this.incarnation, packet);
    this.#refuse(packet);
    return false;
  }

  /** Replies like the network stack of a machine without the program: not at all, with a refusal, or with a reset. */
  #refuse(packet: Packet): void {
    const { network, choices } = this.world;
    network.counters.unanswered += 1;
    if (packet.role !== 'call') return;
    const reply = choices.below(3, `${this.id} down, answers ${this.world.names[packet.from]}`);
    if (reply === 1) replyFailure(this, packet, 'refusal', `${this.id} is down`);
    if (reply === 2) replyFailure(this, packet, 'reset', `${this.id} reset the connection`);
  }

  #cancelRestart(): void {
    if (this.#restart !== undefined) this.world.loop.queue.cancel(this.#restart);
    this.#restart = undefined;
  }

  /** @param writesLost is filled with the files that lose writes */
  #losePower(storage: Exclude<Storage, 'keep'>, writesLost: LostWrites[]): number {
    if (this.database !== undefined) return this.database.losePower(storage);
    const { choices, disks } = this.world;
    const draw = (limit: number, label: string) => choices.below(limit, `${this.id} ${label}`);
    this.files.writeBack.beforePowerLoss(this.world.loop.nowUs);
    return this.files.losePower(draw, storage, (loss, file) => {
      disks.damageAccount.lost(this.id, loss);
      const wasInMemory = this.files.isInMemory(file);
      const { unsyncedChanges: count, writtenAs } = loss;
      if (count > 0)
        writesLost.push({
          file,
          count,
          ...(wasInMemory && { wasInMemory }),
          ...(writtenAs && { writtenAs }),
        });
    });
  }

  #end(): void {
    const { incarnation } = this;
    if (incarnation === undefined) return;
    // The incarnation must be dead before observers see its state. Then a view that sends a message has no effect, and
    // cannot cause this method to be called again.
    incarnation.alive = false;
    // Other machines go on using a shared disk, so its cache stays.
    if (incarnation.diskTrouble.failedSync !== undefined)
      this.#needsReboot = this.world.disks.rebootsAfterFailedSync && !this.sharesDisk;
    this.world.observers.aboutToEnd(this.index);
    for (const task of incarnation.endTasks) task();
    incarnation.end();
    for (const task of incarnation.stopping?.afterwards ?? []) this.world.at(this.world.loop.nowUs, task);
    this.database?.ended();
    this.incarnation = undefined;
    this.paused = false;
    this.#updateMayDefer();
    const { network } = this.world;
    for (const { kind, payload } of [...this.#held, ...this.#takeQueued()]) {
      if (kind === eventKind.deliver) network.discard(payload as Packet);
    }
    this.#held = [];
    network.stackOf(this.index).endProgram();
    if (incarnation.onTurn !== undefined || incarnation.endTasks.length > 0) forgetProcess(incarnation);
  }

  /** Frees the processor, and returns the events that have waited for it. */
  #takeQueued(): DeferredEvent[] {
    const queued = this.#queued;
    this.#queued = [];
    this.#inIteration = 0;
    this.#areTimersNext = false;
    this.#busyUntilUs = 0;
    return queued;
  }

  /** Schedules events in their order: with equal ties the queue is first in, first out. */
  #scheduleNow(events: readonly DeferredEvent[]): void {
    for (const { kind, payload } of events) this.world.loop.schedule(0, 0, kind, this.index, payload);
  }

  #updateMayDefer(): void {
    this.mayDefer = this.paused || this.#loads.size > 0;
  }
}
