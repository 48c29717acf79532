/** The faults of attacks. Each lasts until it is ended, and none starts unless the scenario allows it. */
import type { RunContext } from '../../../run/strategy.ts';
import type { TurnPoint } from '../../../world/faults/context.ts';
import type { StartedFault } from '../../../world/faults/faults.ts';
import type { Nemesis } from '../../../world/faults/nemesis.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import type { Fault, Storage } from '../../../world/spec.ts';
import { allowedFates, faultFor } from '../message-faults.ts';
import { isStreamed, type PeerMessage } from './peers.ts';

/** Undefined if the fault has not started. */
export type AttemptedFault = StartedFault | undefined;

/** Whether a fault has started, and has not ended yet. `assumes` may end it at any time. */
export const isInForce = (injected: AttemptedFault): boolean =>
  injected !== undefined && injected.endedUs === undefined;

export class AttackFaults {
  readonly #run: RunContext;
  readonly #nemesis: Nemesis;
  readonly #started: StartedFault[] = [];
  readonly #stalls: { readonly fault: StartedFault; readonly untilUs: number }[] = [];

  constructor(run: RunContext, nemesis: Nemesis) {
    this.#run = run;
    this.#nemesis = nemesis;
  }

  /** Cuts a server off from the others. Clients still reach it. */
  isolate(server: Machine): AttemptedFault {
    const { id } = server;
    const groups = [[id], this.#run.world.servers.filter((other) => other !== id)];
    return this.#nemesis.permissions.allows('partition', 'isolate')
      ? this.#start(server, { kind: 'partition', shape: 'isolate', targets: [id] })
      : this.#start(server, { kind: 'partition', shape: 'groups', groups });
  }

  /** Cuts a server off from all other machines, including the clients. */
  disconnect(server: Machine): AttemptedFault {
    const groups = [[server.id], this.#run.world.names.filter((other) => other !== server.id)];
    return this.#start(server, { kind: 'partition', shape: 'groups', groups });
  }

  /** Drops what the machines of one group and those of the other send to each other. */
  separate(some: readonly Machine[], others: readonly Machine[]): AttemptedFault {
    const target = some.find((machine) => this.#mayTarget(machine));
    const groups = [some, others].map((group) => group.map(({ id }) => id));
    return target && this.#start(target, { kind: 'partition', shape: 'groups', groups });
  }

  /** Drops what one machine sends to another. */
  block(from: Machine, to: Machine): AttemptedFault {
    if (!this.#mayTarget(to)) return undefined;
    return this.#start(from, { kind: 'partition', shape: 'one-way', from: [from.id], to: [to.id] });
  }

  /** Blocks each link between a server and the others. Unlike `isolate`, this leaves room in the budget for another server to crash. */
  blockAll(server: Machine): AttemptedFault[] {
    const others = this.#run.world.serverMachines.filter((other) => other !== server);
    return others.flatMap((other) => [this.block(server, other), this.block(other, server)]);
  }

  /**
   * Keeps a message that is on its way from arriving before the fault ends. TCP would repeat it, so its whole link is blocked. Since TCP
   * backs off, it then arrives later than what other connections send.
   */
  hold({ from, to, packet }: PeerMessage): AttemptedFault {
    if (isStreamed(packet) || !allowedFates(this.#nemesis).includes('held')) return this.block(from, to);
    return this.#start(to, faultFor('held', from, to, packet.kind));
  }

  /** Drops a datagram that is on its way. */
  lose({ from, to, packet }: PeerMessage): AttemptedFault {
    if (!allowedFates(this.#nemesis).includes('lost')) return undefined;
    return this.#start(to, faultFor('lost', from, to, packet.kind));
  }

  /** Resets each connection of a machine as soon as something is sent on it. */
  reset(machine: Machine): AttemptedFault {
    if (!this.#nemesis.permissions.allows('packet', 'reset')) return undefined;
    const undisturbed = { loss: [0, 1], duplicate: [0, 1], delay: { dist: 'constant', valueUs: 0 } } as const;
    return this.#start(machine, { kind: 'packet', targets: [machine.id], reset: [1, 1], ...undisturbed });
  }

  /** Delivers a message that is on its way a second time, when the fault ends. */
  copy({ from, to, packet }: PeerMessage): AttemptedFault {
    if (!allowedFates(this.#nemesis).includes('copied')) return undefined;
    return this.#start(to, faultFor('copied', from, to, packet.kind));
  }

  setClockBack(server: Machine, us: number): AttemptedFault {
    if (!this.#nemesis.permissions.allows('clock', 'offset')) return undefined;
    return this.#start(server, { kind: 'clock', targets: [server.id], offsetUs: -Math.ceil(us) });
  }

  pause(server: Machine): AttemptedFault {
    return this.#start(server, { kind: 'pause', targets: [server.id] });
  }

  /** The server boots again when the fault ends. */
  kill(server: Machine, wanted: Storage): AttemptedFault {
    return this.killAll([server], wanted);
  }

  /** Kills several machines at once: now, or at a point in the turn of one of them. */
  killAll(machines: readonly Machine[], wanted: Storage, point?: TurnPoint): AttemptedFault {
    const { permissions } = this.#nemesis;
    if (!machines.every((machine) => permissions.mayKill(machine) || this.#isLeaderTarget(machine)))
      return undefined;
    const [targets, storage] = [machines.map(({ id }) => id), permissions.storage(wanted)];
    const fault = { kind: 'kill', targets, storage, afterEffects: targets.map(() => 0) } as const;
    return this.#start(machines[0]!, fault, Number.POSITIVE_INFINITY, point);
  }

  /** Makes a server fall silent, in the first way that the scenario allows. */
  silence(server: Machine): AttemptedFault {
    return this.isolate(server) ?? this.pause(server) ?? this.kill(server, 'keep');
  }

  /**
   * Makes servers fall silent until the end of the run, and leaves them out of the recovery.
   * @param kind a power failure, or a pause
   */
  loseForGood(servers: readonly Machine[], kind: 'kill' | 'pause'): AttemptedFault {
    const { permissions } = this.#nemesis;
    if (!permissions.allows(kind) || !servers.every((server) => this.#mayTarget(server))) return undefined;
    const targets = servers.map(({ id }) => id);
    const fault =
      kind === 'kill' ? { kind, targets, storage: permissions.storage('lose-all') } : { kind, targets };
    const started = this.#nemesis.inject(fault, { label: 'loss for good' });
    if (started !== undefined) this.#run.recovery.doWithout(started.down);
    return started;
  }

  /** Has a client cancel the calls that it waits for, or close. */
  tell(client: Machine, action: 'cancel' | 'close'): AttemptedFault {
    return this.#request({ kind: 'client', action, targets: [client.id] });
  }

  /** Has the operator add or remove a server, or do a chore on it. */
  order(task: string, { id }: Machine): AttemptedFault {
    if (task === 'add') return this.#request({ kind: 'members', change: task, servers: [id] });
    if (task === 'remove') return this.#request({ kind: 'members', change: task, targets: [id] });
    return this.#request({ kind: 'chore', name: task, targets: [id] });
  }

  #request(fault: Fault): AttemptedFault {
    const draft = this.#nemesis.draftOf(fault.kind);
    return draft && this.#nemesis.inject(fault, { label: draft.label });
  }

  /** Adds `delayUs` to each file operation that begins within `forUs`. The last of them ends within all limits on the length of a fault. */
  slowDisk(server: Machine, delayUs: number, forUs: number): AttemptedFault {
    const { nowUs } = this.#run.world;
    const { lastsUsMax, untilUs } = this.#nemesis;
    if (forUs + delayUs > Math.min(lastsUsMax, untilUs - nowUs)) return undefined;
    const delay = { dist: 'constant', valueUs: Math.ceil(delayUs) } as const;
    const fault = { kind: 'disk', targets: [server.id], shape: 'slow', delay, factor: 1 } as const;
    const started = this.#start(server, fault, Math.ceil(forUs));
    if (started) this.#stalls.push({ fault: started, untilUs: nowUs + forUs + delayUs });
    return started;
  }

  /** Makes the syncs of an ordinary program fail. It has started again by the end of the fault. */
  failSyncs(server: Machine): AttemptedFault {
    const draft = this.#mayTarget(server) ? this.#nemesis.draftOfFailedSyncs() : undefined;
    const fault = { kind: 'disk', targets: [server.id], shape: 'failed-sync' } as const;
    const started = draft && this.#nemesis.begin({ ...draft, fault, lastsUs: Number.POSITIVE_INFINITY });
    if (started !== undefined) this.#started.push(started);
    return started;
  }

  /** When the last file operation that a fault has slowed down will have ended. */
  get disksBusyUntilUs(): number {
    return Math.max(0, ...this.#stalls.map(({ fault, untilUs }) => (fault.tookEffect() ? untilUs : 0)));
  }

  end(injected: AttemptedFault): void {
    if (injected !== undefined) this.#run.faults.endNow(injected);
  }

  endAll(): void {
    for (const started of this.#started) this.end(started);
  }

  #mayTarget(server: Machine): boolean {
    return this.#nemesis.permissions.mayTarget(server) || this.#isLeaderTarget(server);
  }

  #isLeaderTarget(server: Machine): boolean {
    const { faults, world } = this.#run;
    return (
      this.#nemesis.spec.targets.includes('leader') && faults.leader.among(world.serverMachines) === server
    );
  }

  #start(
    server: Machine,
    fault: Fault,
    lastsUs = Number.POSITIVE_INFINITY,
    point?: TurnPoint,
  ): AttemptedFault {
    if (!this.#nemesis.permissions.limit(fault) || !this.#mayTarget(server)) return undefined;
    const started = this.#nemesis.begin({ ...this.#nemesis.draftOf(fault.kind)!, fault, lastsUs }, point);
    if (started !== undefined) this.#started.push(started);
    return started;
  }
}
