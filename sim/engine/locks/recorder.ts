/**
 * Records what hinders the holders of locks. It measures what has happened to machines and messages, instead of listing the faults: a
 * partition that delays no message has hindered nobody, and one that does goes on hindering until TCP has sent the message again.
 */
import { getOrCreate } from '../../check/collections.ts';
import { type Hindrance, type LeaseTerms, type LockHold, type LockLog, termsOf } from '../../check/index.ts';
import type { Scenario } from '../scenario/index.ts';
import { recoverySettings } from '../scenario/temporary.ts';
import { medianUs } from '../world/distribution.ts';
import type { Faults } from '../world/faults/faults.ts';
import type { Machine } from '../world/machines/machine.ts';
import type { World } from '../world/world.ts';
import { faultBehind, unmeasuredEffectsOf } from './fault-effects.ts';
import { ObservedLayout } from './layout.ts';

/** Something that one machine has sent, and the other has not got yet. */
interface Transit {
  readonly from: Machine;
  readonly to: Machine;
  readonly fromUs: number;
  /** Set once it waits for a stalled machine to read it. */
  readonly arrivedUs?: number;
}

const never = Number.POSITIVE_INFINITY;

export class LockRecorder implements LockLog {
  readonly terms: LeaseTerms;
  readonly hasStore: boolean;
  readonly holds: LockHold[] = [];
  readonly layout: ObservedLayout;
  readonly #world: World;
  readonly #faults: Faults;
  readonly #ended: Hindrance[] = [];
  /** By stream of data: what is under way in it, the oldest first. */
  readonly #underWay = new Map<unknown, Transit[]>();
  /** By stream: what its sender no longer waits for, because it has crashed or closed the connection. It may still arrive. */
  readonly #abandoned = new Map<unknown, Transit[]>();
  /** By machine: what has arrived during its stall. */
  readonly #unread = new Map<Machine, Transit[]>();
  /** By stream: since when a database has had a request without answering it. */
  readonly #unanswered = new Map<unknown, Hindrance>();
  readonly #stalledSinceUs = new Map<Machine, number>();
  readonly #downSinceUs = new Map<Machine, number>();
  /** The outages of databases that are up again, for each machine that has sent them nothing since. Its connection may be half open. */
  #unnoticed: Hindrance[] = [];
  /** By machine: those that have sent something to it. */
  readonly #users = new Map<Machine, Set<Machine>>();
  /** By stream: how often its receiver had crashed when it was first used. */
  readonly #killsAtStart = new Map<unknown, number>();

  constructor(scenario: Scenario, world: World, faults: Faults) {
    this.terms = termsOf(scenario.workload.options, medianUs(recoverySettings(scenario).network.latency));
    this.hasStore =
      Object.values(scenario.machines).some(({ kind }) => kind === 'service') ||
      world.machines.some(({ sharesDisk }) => sharesDisk);
    this.layout = new ObservedLayout(scenario, world);
    this.#world = world;
    this.#faults = faults;
    world.observers.subscribe({
      turn: (machine) => this.#observe(machine),
      transit: (stage, stream, from, to, reverse) => {
        const [sender, receiver] = [world.machines[from]!, world.machines[to]!];
        if (stage !== 'received') this.#answered(stage === 'sent' ? reverse : stream);
        if (stage === 'sent') this.#sent(stream, reverse, sender, receiver);
        else if (stage === 'broken') this.#broken(stream, sender, receiver);
        else if (stage === 'received') this.#received(stream);
        else this.#abandon(stream);
      },
    });
  }

  hindrances(): Hindrance[] {
    const { nowUs } = this.#world;
    const isLate = ({ fromUs }: Pick<Transit, 'fromUs'>) => nowUs - fromUs >= this.terms.lateUs;
    const open = [...this.#underWay.values(), ...this.#unread.values()].flat().filter(isLate);
    return [
      ...this.#ended,
      ...this.#unnoticed,
      ...[...this.#unanswered.values()].filter(isLate),
      ...[...this.#stalledSinceUs].map(([machine, fromUs]) => this.#stall(machine, fromUs, never)),
      ...[...this.#downSinceUs].flatMap(([machine, fromUs]) => this.#downtime(machine, fromUs, never)),
      ...open.flatMap(({ from, to, fromUs }) =>
        between('delay', from, to, fromUs, never).filter(({ machine }) => machine !== to.id || !to.stalled),
      ),
      ...this.#faults.started.flatMap((started) =>
        unmeasuredEffectsOf(started, (host) => this.#usersOf(this.#world.machine(host))),
      ),
    ];
  }

  faultBehind(hindrance: Hindrance): string | undefined {
    return faultBehind(hindrance, this.#faults.started);
  }

  /** If a crash has broken the connection, only a lone lock server has taken its locks with it. `#downtime` speaks for databases. */
  #broken(stream: unknown, from: Machine, to: Machine): void {
    const [{ layout }, { nowUs }] = [this, this.#world];
    const hasCrashed = !to.up || to.kills > (this.#killsAtStart.get(stream) ?? to.kills);
    const keepsLocks =
      [from, to].some(({ id }) => layout.keepsLocksOnReset(id)) ||
      (hasCrashed && (layout.isDatabase(to.id) || layout.isDispensable(to.id)));
    this.#ended.push(...between(keepsLocks ? 'outage' : 'reset', from, to, nowUs, nowUs));
  }

  #sent(stream: unknown, reverse: unknown, from: Machine, to: Machine): void {
    getOrCreate(this.#killsAtStart, stream, () => to.kills);
    // Only an attempt to connect and a datagram have no other direction.
    if (reverse === undefined) this.layout.noteConnection(from.id, to.id);
    this.layout.noteMessage(from.id, to.id, this.#world.nowUs);
    const isNoticed = ({ machine, peer }: Hindrance) => to.up && machine === from.id && peer === to.id;
    for (const outage of this.#unnoticed.filter(isNoticed))
      this.#ended.push({ ...outage, toUs: this.#world.nowUs });
    this.#unnoticed = this.#unnoticed.filter((outage) => !isNoticed(outage));
    getOrCreate(this.#users, to, () => new Set()).add(from);
    getOrCreate(this.#underWay, stream, () => []).push({ from, to, fromUs: this.#world.nowUs });
  }

  #received(stream: unknown): void {
    const straggler = this.#underWay.has(stream) ? undefined : this.#abandoned.get(stream)?.shift();
    if (straggler === undefined) this.#finish(stream, 1);
    // Only its receiver has waited for it.
    else this.#ended.push(...this.#delay(straggler).filter(({ machine }) => machine === straggler.to.id));
  }

  #abandon(stream: unknown): void {
    const transits = this.#underWay.get(stream);
    if (transits !== undefined) this.#abandoned.set(stream, [...transits]);
    this.#finish(stream, never);
  }

  #finish(stream: unknown, count: number): void {
    const transits = this.#underWay.get(stream) ?? [];
    for (const transit of transits.splice(0, count)) {
      this.#ended.push(...this.#delay(transit));
      const { from, to } = transit;
      const { nowUs } = this.#world;
      if (to.stalled) getOrCreate(this.#unread, to, () => []).push({ ...transit, arrivedUs: nowUs });
      if (count === 1 && to.database && !this.#unanswered.has(stream))
        this.#unanswered.set(stream, {
          kind: 'wait',
          machine: from.id,
          peer: to.id,
          fromUs: nowUs,
          toUs: never,
        });
    }
    if (transits.length === 0) this.#underWay.delete(stream);
  }

  #answered(stream: unknown): void {
    const [wait, { nowUs }] = [this.#unanswered.get(stream), this.#world];
    this.#unanswered.delete(stream);
    if (wait !== undefined && nowUs - wait.fromUs >= this.terms.lateUs)
      this.#ended.push({ ...wait, toUs: nowUs });
  }

  #stall(machine: Machine, fromUs: number, toUs: number): Hindrance {
    const lastArrivalUs = this.#unread.get(machine)?.at(-1)?.arrivedUs;
    return { kind: 'stall', machine: machine.id, fromUs, toUs, lastArrivalUs };
  }

  #delay({ from, to, fromUs }: Transit): Hindrance[] {
    const { nowUs } = this.#world;
    return nowUs - fromUs < this.terms.lateUs ? [] : between('delay', from, to, fromUs, nowUs);
  }

  #observe(machine: Machine): void {
    const { nowUs } = this.#world;
    const stalledUs = changed(this.#stalledSinceUs, machine, machine.stalled, nowUs);
    if (stalledUs !== undefined) {
      this.#ended.push(this.#stall(machine, stalledUs, nowUs));
      // Those who have sent something to it have had to wait as well.
      const waited = (this.#unread.get(machine) ?? []).flatMap((transit) => this.#delay(transit));
      this.#ended.push(...waited.filter(({ peer }) => peer === machine.id));
      this.#unread.delete(machine);
    }
    const downUs = changed(this.#downSinceUs, machine, !machine.up, nowUs);
    for (const each of downUs === undefined ? [] : this.#downtime(machine, downUs, nowUs))
      (each.toUs === never ? this.#unnoticed : this.#ended).push(each);
    if (machine.up) return;
    for (const hold of this.holds)
      if (hold.machine === machine.id || hold.client === machine.id) hold.untilUs ??= nowUs;
    // The next process waits for nothing that was meant for this one. But the clients of a database still wait for it.
    const isVoid = ({ from, to }: Transit) => from === machine || (to === machine && !machine.database);
    for (const [stream, [first]] of this.#underWay) if (isVoid(first!)) this.#abandon(stream);
  }

  /** A database may forget. Any other machine is part of the lock, so its crash only exempts the wait. */
  #downtime(machine: Machine, fromUs: number, toUs: number): Hindrance[] {
    const [{ layout }, { id }] = [this, machine];
    const forUsers = (kind: Hindrance['kind'], untilUs: number) =>
      this.#usersOf(machine).map((user) => ({ kind, machine: user, peer: id, fromUs, toUs: untilUs }));
    if (machine.database === undefined)
      return [...forUsers('delay', toUs), ...this.#disconnections(id, fromUs)];
    const mayForget = !layout.keepsLocksOnCrash(id, machine.lastCrash);
    return [
      ...forUsers('outage', never),
      ...(mayForget ? forUsers('crash', layout.mayFailOver(id) ? fromUs : toUs) : []),
    ];
  }

  /** A gateway that crashes loses its connections to its databases. */
  #disconnections(machine: string, atUs: number): Hindrance[] {
    const { layout } = this;
    return layout
      .calleesOf(machine)
      .filter((peer) => layout.isDatabase(peer))
      .map((peer) => ({
        kind: layout.keepsLocksOnReset(peer) ? 'outage' : 'reset',
        machine,
        peer,
        fromUs: atUs,
        toUs: atUs,
      }));
  }

  #usersOf(machine: Machine): string[] {
    return [...(this.#users.get(machine) ?? [])].map(({ id }) => id);
  }
}

/** Keeps track of since when something is true of a machine. Returns that time once it no longer is. */
function changed(since: Map<Machine, number>, machine: Machine, isTrue: boolean, nowUs: number) {
  const sinceUs = since.get(machine);
  if (!isTrue) since.delete(machine);
  else if (sinceUs === undefined) since.set(machine, nowUs);
  return isTrue ? undefined : sinceUs;
}

/** The same hindrance for each of two machines. */
const between = (kind: Hindrance['kind'], left: Machine, right: Machine, fromUs: number, toUs: number) => [
  { kind, machine: left.id, peer: right.id, fromUs, toUs },
  { kind, machine: right.id, peer: left.id, fromUs, toUs },
];
