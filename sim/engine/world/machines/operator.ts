/**
 * The operator of a cluster of programs. It carries out one order after another, with the requests and commands that the scenario names:
 * it removes a member, adds it again, or does a chore such as a snapshot. It also keeps track of who the members are.
 */

import type { HostId } from '../../../../protocols/host.ts';
import type { ProcessHost } from '../programs/process-host.ts';
import type { Machine } from './machine.ts';
import { type OperatorView, operatorView } from './operator-view.ts';

/** One attempt at an order. */
interface TaskAttempt {
  /** `add`, `remove`, or the name of a chore. */
  readonly task: string;
  readonly server: HostId;
  /** The member that is asked, unless the task has to go to `server`. */
  readonly leader: HostId;
}

/** Makes an attempt on the operator's machine. Resolves with what has gone wrong, or with undefined if it has succeeded. */
export type MakeAttempt = (host: ProcessHost, attempt: TaskAttempt) => Promise<string | undefined>;

export interface OperatorOrder extends Omit<TaskAttempt, 'leader'> {
  attempts: number;
  isDone: boolean;
  /** For each member that has been asked in vain, what went wrong the last time. */
  readonly failures: Map<HostId, string>;
}

export interface OperatorSetting {
  /** The members at the start. */
  readonly replicas: readonly Machine[];
  readonly tasks: readonly string[];
  readonly makeAttempt: MakeAttempt;
  /** Whether the scenario says how a server starts with an empty disk. Otherwise it is added again as it is. */
  rejoinsEmpty(server: Machine): boolean;
  guessLeader(among: readonly Machine[]): Machine | undefined;
  /** Boots a server, unless a fault keeps it down. */
  start(server: Machine): void;
  /** Whether the faults that began until this time have all ended. */
  haveFaultsEnded(untilUs: number): boolean;
}

export const isChangeOfMembers = (task: string): boolean => task === 'add' || task === 'remove';

/** The pause before a failed attempt is repeated. It doubles each time, up to a limit. */
const [pauseMsMin, pauseMsMax] = [100, 4000];
const attemptMsMax = 30_000;
/** Some clusters must know of a member before it starts, and others only confirm it once it runs. So it starts this long into an attempt. */
const joinMs = 1000;
/**
 * A server that has been added counts as joined once there has been no fault for `calmUs`, or it has stayed up for `upUs`. The latter
 * is longer, because a server that cannot reach its peers may go through several timeouts before it gives up.
 */
const joined = { calmUs: 10_000_000, upUs: 60_000_000 };

export class Operator {
  /** The names of the tasks that change no members. */
  readonly chores: readonly string[];
  readonly replicas: readonly Machine[];
  readonly canChangeMembers: boolean;
  readonly #setting: OperatorSetting;
  /** The members that the cluster has confirmed. */
  #members: readonly Machine[];
  /** The first of these may be under way. */
  #orders: OperatorOrder[] = [];
  #host: ProcessHost | undefined;
  #isBusy = false;
  #mayFail = false;
  /** When the latest removal was confirmed, if an attempt at it had failed. That request may still be on its way. */
  #doubtfulRemovalUs: number | undefined;
  /** The servers that have been added, until they have joined. */
  readonly #newcomers = new Map<HostId, { hasBeenDown: boolean }>();

  constructor(setting: OperatorSetting) {
    this.#setting = setting;
    this.replicas = this.#members = setting.replicas;
    this.chores = setting.tasks.filter((task) => !isChangeOfMembers(task));
    this.canChangeMembers = setting.tasks.some(isChangeOfMembers);
  }

  /** Every set of members that may be in force: two while the outcome of a change is unknown. */
  get possible(): readonly (readonly Machine[])[] {
    const [first] = this.#orders;
    const isChanging = first !== undefined && first.attempts > 0 && isChangeOfMembers(first.task);
    return isChanging ? [this.#members, this.#after(this.#members, first)] : [this.#members];
  }

  /** The members now, and after each of the orders. */
  get planned(): readonly (readonly Machine[])[] {
    const all = [this.#members];
    for (const order of this.#orders) all.push(this.#after(all.at(-1)!, order));
    return all;
  }

  /** Whether all replicas are members, and no order will change that. */
  get isComplete(): boolean {
    return this.planned.every(({ length }) => length === this.replicas.length);
  }

  /** Whether a server has been removed, or may have been. */
  isOutside(server: HostId): boolean {
    const isAmong = (machines: readonly Machine[]) => machines.some(({ id }) => id === server);
    return isAmong(this.replicas) && !this.possible.every(isAmong);
  }

  /** Whether it is no bug if the program of this server exits with an error now. A crash always is one. */
  mayExit(server: HostId): boolean {
    return this.isOutside(server) || this.#newcomers.has(server);
  }

  /** A change of the members is repeated until it succeeds. A chore is given up once each member has been asked. */
  order(task: string, server: HostId): OperatorOrder {
    const order = { task, server, attempts: 0, isDone: false, failures: new Map() };
    this.#orders.push(order);
    // The host must only be used in a turn of the operator.
    this.#host?.clock.after(0, () => void this.#work());
    return order;
  }

  get isIdle(): boolean {
    return this.#orders.length === 0;
  }

  /**
   * Drops the orders that it has not begun.
   * @param isAllHealed whether the change that it has begun must succeed
   */
  stop(isAllHealed: boolean): void {
    this.#mayFail = !isAllHealed;
    if (!this.isIdle || this.#newcomers.size > 0) this.#showView();
    this.#orders = this.#orders.filter(({ attempts }) => attempts > 0);
  }

  /** Checks only see what the operator exposes in one of its turns. */
  #showView(): void {
    this.#host?.clock.after(0, () => {});
  }

  /** The program of its machine. */
  boot(host: ProcessHost): void {
    this.#host = host;
    this.#isBusy = false;
    if (this.canChangeMembers) host.expose(() => operatorView.mark(this.#view));
    void this.#work();
  }

  get #view(): OperatorView {
    const { task: change, server } = this.#orders[0] ?? {};
    const unconfirmed = [
      ...(this.possible.length > 1 ? [{ change: change!, server: server! }] : []),
      // The exits of a newcomer are no findings, so the run must not end while it is still trying.
      ...[...this.#newcomers].flatMap(([id, { hasBeenDown }]) =>
        hasBeenDown ? { change: 'add', server: id } : [],
      ),
    ];
    return unconfirmed.length > 0 && this.#mayFail
      ? { unconfirmed: null }
      : { unconfirmed, startsServers: true };
  }

  async #work(): Promise<void> {
    if (this.#isBusy) return;
    this.#isBusy = true;
    const { clock } = this.#host!;
    for (let order = this.#orders[0]; order !== undefined; order = this.#orders[0]) {
      const isHopeless = !isChangeOfMembers(order.task) && order.attempts >= this.#members.length;
      if (isHopeless) this.#orders.shift();
      else if (order.task === 'add' && !this.#hasRemovalSettled()) await clock.sleep(joinMs);
      else if (await this.#attempt(order)) this.#confirm(order);
      else await clock.sleep(Math.min(pauseMsMax, pauseMsMin * (1 << Math.min(order.attempts - 1, 8))));
    }
    this.#isBusy = false;
  }

  /** An old request that arrived after the server had been added again would remove it behind the operator's back. */
  #hasRemovalSettled(): boolean {
    const removedUs = this.#doubtfulRemovalUs;
    if (removedUs === undefined) return true;
    // One more pause follows, in which such a request can arrive.
    if (this.#isCalm(removedUs)) this.#doubtfulRemovalUs = undefined;
    return false;
  }

  /** Whether the faults that began until this time have ended, and neither the operator nor a member still has to retransmit anything. */
  #isCalm(untilUs: number): boolean {
    const { world } = this.replicas[0]!;
    const senders = [world.find(this.#host!.id)!, ...this.#members.map(({ index }) => index)];
    return this.#setting.haveFaultsEnded(untilUs) && world.network.retransmitsAtUs(senders) === undefined;
  }

  async #attempt(order: OperatorOrder): Promise<boolean> {
    const [host, { task, server }] = [this.#host!, order];
    const machine = this.#machineOf(server);
    const isNew = task === 'add' && order.attempts === 0 && !this.#members.includes(machine);
    if (isNew && this.#setting.rejoinsEmpty(machine)) {
      host.run.rejoined.add(server);
      machine.world.at(machine.world.nowUs, () => machine.decommission());
    }
    const leader = this.#memberToAsk(order);
    order.attempts += 1;
    const timers = [
      // Ending the operator's program is the only way to end a command that hangs.
      host.clock.after(attemptMsMax, () => {
        order.failures.set(leader, `it was still running after ${attemptMsMax / 1000} s`);
        host.exit(0, pauseMsMin);
      }),
      host.clock.after(joinMs, () => task === 'add' && this.#start(machine)),
    ];
    const failure = await this.#setting.makeAttempt(host, { task, server, leader });
    for (const timer of timers) timer.cancel();
    if (task === 'add') this.#start(machine);
    if (failure !== undefined) order.failures.set(leader, failure);
    host.log(failure === undefined ? `${task} has succeeded` : `${task} has failed`, { server });
    return failure === undefined;
  }

  /** The member that seems to lead, and after each failure the next one. */
  #memberToAsk({ attempts }: OperatorOrder): HostId {
    const members = this.#members;
    const first = Math.max(0, members.indexOf(this.#setting.guessLeader(members)!));
    return members[(first + attempts) % members.length]!.id;
  }

  #confirm(order: OperatorOrder): void {
    const machine = this.#machineOf(order.server);
    const { world } = machine;
    this.#members = this.#after(this.#members, order);
    this.#orders.shift();
    order.isDone = true;
    if (order.task === 'remove' && order.attempts > 1) this.#doubtfulRemovalUs = world.nowUs;
    if (order.task === 'add') this.#helpToJoin(machine);
  }

  /** A new member may give up if it has started too early, or has asked a server that does not know of it yet. It is then started again. */
  #helpToJoin(server: Machine): void {
    const { world } = server;
    const newcomer = { hasBeenDown: false };
    this.#newcomers.set(server.id, newcomer);
    let [boots, upSinceUs, calmSinceUs] = [server.boots, world.nowUs, world.nowUs];
    const watch = () => {
      if (this.#newcomers.get(server.id) !== newcomer) return;
      if (!server.up && !newcomer.hasBeenDown) this.#showView();
      newcomer.hasBeenDown ||= !server.up;
      if (!server.up || server.boots !== boots) [boots, upSinceUs] = [server.boots, world.nowUs];
      if (!this.#isCalm(world.nowUs)) calmSinceUs = world.nowUs;
      const isMember = !this.isOutside(server.id);
      if (isMember) this.#start(server);
      if (isMember && world.nowUs < Math.min(upSinceUs + joined.upUs, calmSinceUs + joined.calmUs))
        return void world.at(world.nowUs + 1000 * joinMs, watch);
      this.#newcomers.delete(server.id);
      this.#showView();
    };
    world.at(world.nowUs + 1000 * joinMs, watch);
  }

  #start(server: Machine): void {
    const { world } = server;
    if (!server.up) world.at(world.nowUs + 1, () => this.#setting.start(server));
  }

  #after(members: readonly Machine[], { task, server }: OperatorOrder): readonly Machine[] {
    const isMember = (each: Machine) =>
      each.id === server && isChangeOfMembers(task) ? task === 'add' : members.includes(each);
    return this.replicas.filter(isMember);
  }

  #machineOf(server: HostId): Machine {
    return this.replicas.find(({ id }) => id === server)!;
  }
}
