/**
 * What happens to a machine that is hit at a chosen moment. A replica stays cut off until a later fault takes its place, so the others
 * must go on with whatever the interrupted step has left them.
 */

import type { HostId } from '../../../../../protocols/host.ts';
import type { RandomStream } from '../../../kernel/choices.ts';
import { replicasAmong } from '../../../scenario/hosts.ts';
import { isRequest } from '../../../world/fault-traits.ts';
import type { StartedFault } from '../../../world/faults/faults.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import type { Timeouts } from '../../../world/machines/timeouts.ts';
import type { Fault } from '../../../world/spec.ts';
import { build } from '../../nemesis/faults.ts';
import { aroundTimeoutUs } from '../../nemesis/lengths.ts';
import { someOf } from '../../nemesis/odds.ts';
import { type NemesisRun, soon } from '../../nemesis/script.ts';
import type { PeerMessage } from '../../nemesis/steps.ts';
import {
  isWornOut,
  isWorthKilling,
  planStop,
  restartInstantly,
  type StoppingKind,
  stoppingKinds,
} from '../../nemesis/stops.ts';
import { type AimedFault, aimedFaultsFor } from '../../nemesis/table.ts';
import { exchangeableIn } from './changes.ts';

/**
 * - `isolate`, `crash`, `pause`: the machine that has just acted stops taking part.
 * - `links`: it reaches only some servers, so that only those hear of what it has just done.
 * - `forget`: it restarts, and the server whose message has made it act is cut off, so that it cannot be reminded.
 * - `restart`: it restarts at once, and nothing else changes.
 * - `other`: another server is cut off.
 * - `heal`: the oldest cut ends.
 * - `none`: only clients are affected.
 */
type Blow = 'isolate' | 'crash' | 'pause' | 'links' | 'forget' | 'restart' | 'other' | 'heal' | 'none';

/** A run draws one of these lists, and an entry of it for each injection. */
const blowMixes: readonly (readonly Blow[])[] = [
  ['isolate'],
  ['isolate', 'isolate', 'forget', 'other'],
  ['isolate', 'crash', 'forget', 'forget', 'other', 'restart'],
  ['isolate', 'isolate', 'other', 'links', 'links', 'pause', 'heal', 'restart', 'restart'],
  ['isolate', 'isolate', 'links'],
];

/** At a near miss, nothing says yet which blow matters. */
const anyBlow: readonly Blow[] = [
  'isolate',
  'isolate',
  'isolate',
  'crash',
  'pause',
  'links',
  'links',
  'forget',
  'restart',
  'none',
];

const untilEnded = Number.POSITIVE_INFINITY;

export class DirectedFaults {
  readonly #run: NemesisRun;
  readonly #timeouts: Timeouts;
  readonly #blows: readonly (Blow | AimedFault)[];
  /** How often a server that is cut off is restarted, too. */
  readonly #restartQuarters: number;
  /** Whether a server that is hit also loses track of time, so that it may not notice that it has been replaced. */
  readonly #distortsTime: boolean;
  /** How often a server that is cut off from the others cannot be reached by clients either. */
  readonly #clientQuarters: number;
  /** The faults of the injections that are in force, the oldest first. */
  readonly #inForce: (readonly StartedFault[])[];
  /** The faults that keep clients from finishing their operations. */
  readonly #clientCuts = new Map<Machine, StartedFault>();
  #count = 0;

  /** The faults that are in force already count as one injection. */
  constructor(run: NemesisRun, timeouts: Timeouts, random: RandomStream) {
    this.#run = run;
    this.#timeouts = timeouts;
    this.#blows = [...random.pick(blowMixes), ...aimedFaultsFor('steps')];
    this.#restartQuarters = random.pick([0, 0, 1, 2]);
    this.#clientQuarters = random.pick([0, 0, 0, 2]);
    this.#distortsTime = random.below(3) === 0;
    const earlier = run.faults.started.filter(
      ({ endedUs, line }) => endedUs === undefined && !isRequest(line.fault.kind),
    );
    this.#inForce = earlier.length > 0 ? [earlier] : [];
  }

  /**
   * Returns the server that it has aimed at.
   * @param message what it has just sent, if anything
   */
  injectAtServer(
    actor: Machine,
    informant: Machine | undefined,
    message: PeerMessage | undefined,
    blows: 'usual' | 'any',
    random: RandomStream,
  ): Machine {
    const { world } = this.#run;
    const members = world.membership?.planned ?? world.servers;
    const others = world.serverMachines.filter(
      (machine) => machine !== actor && members.includes(machine.id),
    );
    const other = others.length > 0 ? random.pick(others) : actor;
    const blow = random.pick(blows === 'any' ? anyBlow : this.#blows);
    if (typeof blow === 'object' && (message !== undefined || blow.hits !== 'link'))
      this.#begin(
        blow.build({ victim: actor, message }, this.#run.nemesis),
        blow.forUs ?? this.#outageUs(random),
      );
    if (blow === 'none' || typeof blow === 'object') return actor;
    const victim = blow === 'other' ? other : blow === 'forget' ? (informant ?? other) : actor;
    if (blow === 'restart' || blow === 'forget' || random.below(4) < this.#restartQuarters)
      this.restart(blow !== 'forget' && random.below(4) === 0 ? other : actor);
    if (blow === 'restart') {
      if (this.#distortsTime) this.#distortClock(victim, 4 * this.#outageUs(random));
      return victim;
    }
    const replicas = world.membership
      ? exchangeableIn(world).flatMap(({ id }) => (members.includes(id) ? id : []))
      : replicasAmong(world);
    const faultsMax = Math.max(1, (replicas.length - 1) >> 1);
    // A server that has lost some links still counts for a majority, so the oldest cut may stay.
    const isAdded = blow === 'links' && random.below(4) > 0;
    while (this.#inForce.length >= faultsMax + Number(isAdded)) this.#end(this.#inForce.shift()!);
    // Nobody can take the place of a server without replicas, so it must come back by itself.
    const isReplaceable = replicas.length > 2 && replicas.includes(victim.id);
    const lastsUs = isReplaceable ? untilEnded : this.#outageUs(random);
    // A server that hears from no other one only notices a cut that includes the clients.
    const cutsClients = informant === undefined || random.below(4) < this.#clientQuarters;
    const everyone = [...world.serverMachines, ...(cutsClients ? world.clientMachines : [])];
    const peers = informant === undefined ? [...others, ...world.clientMachines] : others;
    const far = blow === 'links' ? this.#some(peers, random) : everyone.map(({ id }) => id);
    const started = blow === 'heal' ? undefined : this.#stop(victim, blow, far, lastsUs, random);
    const clock = started && this.#distortsTime ? this.#distortClock(victim, lastsUs) : undefined;
    this.#inForce.push([started ?? [], clock ?? []].flat());
    return victim;
  }

  /** The client crashes, or goes on after a while as if nothing had happened, or reaches only some servers. */
  injectAtClient(client: Machine, random: RandomStream): void {
    const blow = random.pick(['crash', 'pause', 'pause', 'links'] as const);
    if (blow === 'crash') this.restart(client);
    else if (blow === 'pause') this.#stop(client, blow, [], this.#outageUs(random), random);
    else this.#cutClient(client, this.#some(this.#run.world.serverMachines, random));
  }

  /**
   * Keeps a client from finishing its operation. Its retries would repair what the interrupted one has left behind.
   * @param victim the only server that it may still reach in half of the cases
   */
  abandon(client: Machine, victim: Machine, random: RandomStream): void {
    const { world } = this.#run;
    if (isWorthKilling(this.#run, client) && random.below(2) === 0) this.restart(client);
    else {
      const near = random.below(2) === 0 ? victim : undefined;
      this.#cutClient(
        client,
        world.serverMachines.filter((machine) => machine !== near).map(({ id }) => id),
      );
    }
  }

  /** Returns false if the machine may not be restarted now. */
  restart(machine: Machine): boolean {
    return restartInstantly(this.#run, machine, this.#label());
  }

  /** To be called when an operation of a client has ended. */
  reconnect(client: Machine): void {
    const { world, faults } = this.#run;
    const cut = this.#clientCuts.get(client);
    this.#clientCuts.delete(client);
    if (cut !== undefined) soon(world, () => faults.endNow(cut));
  }

  endAll(): void {
    this.#end([...this.#inForce.splice(0).flat(), ...this.#clientCuts.values()]);
  }

  #end(started: readonly StartedFault[]): void {
    for (const fault of started) this.#run.faults.endNow(fault);
  }

  #some(machines: readonly Machine[], random: RandomStream): HostId[] {
    const some =
      machines.length === 0 || random.below(2) === 0
        ? random.shuffled(machines).slice(0, 1)
        : someOf(machines, random);
    return some.map(({ id }) => id);
  }

  #outageUs(random: RandomStream): number {
    return aroundTimeoutUs(this.#timeouts, this.#run.nemesis.typicalGapUs, random);
  }

  #cutClient(client: Machine, far: readonly HostId[]): void {
    if (this.#clientCuts.has(client) || far.length === 0) return;
    const started = this.#begin(build.separate([client], far), untilEnded);
    if (started !== undefined) this.#clientCuts.set(client, started);
  }

  /**
   * Does the nearest thing that the nemesis may do, if any.
   * @param far the machines that a cut puts out of the victim's reach
   */
  #stop(
    victim: Machine,
    blow: Blow,
    far: readonly HostId[],
    lastsUs: number,
    random: RandomStream,
  ): StartedFault | undefined {
    const { world, nemesis } = this.#run;
    const { permissions } = nemesis;
    if (!permissions.mayTarget(victim)) return undefined;
    const stop = (kind: StoppingKind) => {
      const planned =
        kind === 'kill' && isWornOut(victim, world) ? undefined : planStop(this.#run, victim, kind);
      return planned && nemesis.begin({ ...planned, lastsUs });
    };
    const started = blow === 'crash' ? stop('kill') : blow === 'pause' ? stop('pause') : undefined;
    if (started !== undefined || !world.serverMachines.includes(victim)) return started;
    const others = far.filter((id) => id !== victim.id);
    if (
      blow === 'links' &&
      others.length > 0 &&
      permissions.allows('partition', 'one-way') &&
      random.below(3) === 0
    ) {
      const [from, to] = random.shuffled([[victim.id], others]);
      return this.#begin(build.block(from!, to!), lastsUs);
    }
    if (permissions.allows('partition', blow === 'links' ? 'bridge' : 'halves'))
      return others.length > 0 ? this.#begin(build.separate([victim], others), lastsUs) : undefined;
    const kinds = stoppingKinds.filter((kind) => permissions.allows(kind));
    return kinds.length > 0 ? stop(random.pick(kinds)) : undefined;
  }

  #begin(fault: Fault, lastsUs: number): StartedFault | undefined {
    const { nemesis } = this.#run;
    return nemesis.allows(fault) ? nemesis.begin({ label: this.#label(), fault, lastsUs }) : undefined;
  }

  #distortClock(victim: Machine, lastsUs: number): StartedFault | undefined {
    const { nemesis } = this.#run;
    const draft = nemesis.draftOf('clock');
    return (
      draft && nemesis.begin({ ...draft, lastsUs, fault: build.aimedAt(nemesis.drawFault(draft), victim) })
    );
  }

  #label(): string {
    this.#count += 1;
    return `strike ${this.#count} at ${this.#run.world.nowUs}`;
  }
}
