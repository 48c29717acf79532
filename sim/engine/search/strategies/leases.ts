/**
 * Stops the holder of a lock until another client has been granted it, however long the lease is, and lets it go on at the worst moments:
 * while its successor has the lock, or when the lock is free again. Nothing else goes wrong, so no other holder has an exemption.
 *
 * A holder that was stopped may notice its loss by its own clock, and never ask its store. So the lock is also taken from holders that keep running.
 */
import { isLong, type LockHold, type LockLog } from '../../../check/index.ts';
import type { RandomStream } from '../../kernel/choices.ts';
import { createSetting } from '../../run/settings/chosen.ts';
import type { RunContext, Strategy } from '../../run/strategy.ts';
import { systemKindOf } from '../../scenario/kind.ts';
import { formatDuration } from '../../scenario/notation/units.ts';
import { writeDistribution } from '../../scenario/notation/write-values.ts';
import { isOpen } from '../../scenario/open.ts';
import type { StartedFault } from '../../world/faults/faults.ts';
import type { Nemesis } from '../../world/faults/nemesis.ts';
import { allowsFault } from '../../world/faults/permissions.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { Fault, FaultOf } from '../../world/spec.ts';
import { includingClients } from './client-faults.ts';

/** Longer than the usual default of a lease, which is up to half a minute. */
const stopUsMin = 40_000_000;
/** A run whose length is open has so many stops, and more as long as it has few events. The first ones are those that show most. */
const [stopsMin, stopsMax, eventsMax] = [2, 8, 2500];
/** How often clients ask for the lock during the longest hold, and in a second at most. */
const [requestsPerHold, rateMax] = [10, 50];
/** Long enough for a client to be granted the lock, and for Redis to look for expired keys. */
const revocationUs = 200_000;

const stoppedHolder = 'holder stopped until it lost its lock';

export const leases: Strategy = {
  name: 'leases',
  about: 'The holder of a lock is paused or cut off until another client has got the lock.',
  appliesTo: ({ nemesis, machines, workload, varied }) =>
    workload?.type === 'mutex' &&
    systemKindOf({ machines, workload }).callsFunctions &&
    nemesis !== undefined &&
    // Clients that run the lock themselves are targeted unless the scenario's targets leave them out.
    (workload.settings?.run === undefined ||
      isOpen({ varied }, 'nemesis.targets') ||
      // No setting is open once a seed has drawn them, but by then `includingClients` has let the nemesis target clients.
      nemesis.clients !== undefined ||
      nemesis.targets.some((targets) => targets === 'one-client' || typeof targets !== 'string')) &&
    (allowsFault(nemesis, 'pause') || allowsFault(nemesis, 'partition', 'isolate')),
  keepsDefaults: true,
  settings({ given: scenario, choices }) {
    if (!leases.appliesTo(scenario)) return [];
    const { hold, lease } = scenario.workload.options;
    const holdUs = 1000 * Number(hold);
    const maxUs = 4 * holdUs + (2000 * Number(lease) || stopUsMin);
    const lasts = { dist: 'uniform', minUs: 0, maxUs } as const;
    const rate = Math.min(rateMax, Math.ceil((requestsPerHold * 1_000_000) / holdUs));
    const durationUs = (stopsMin + 2) * maxUs;
    // With two clients, the lock is often free. It takes a third to find out that the successor has been robbed of it.
    const clients = choices.below(2, 'draw workload.clients') === 0 ? 2 : 4;
    return [
      createSetting('workload.clients', clients, { workload: { clients } }),
      createSetting('workload.keys', 1, { workload: { keys: 1 } }),
      createSetting('workload.rate', rate, { workload: { rate } }),
      createSetting('nemesis.lasts', writeDistribution(lasts), { nemesis: { lasts } }),
      createSetting('duration', `up to ${formatDuration(durationUs)}`, {
        durationUs,
        shortRunEvents: eventsMax,
      }),
      ...includingClients(scenario),
    ];
  },
  install(run) {
    const { nemesis, locks } = run;
    if (nemesis === undefined) return;
    if (locks === undefined || !leases.appliesTo(run.scenario)) return nemesis.start();
    new HolderStops(run, nemesis, locks).start();
  },
};

/** A machine that is stopped, or is about to be. */
interface Stop {
  readonly machine: Machine;
  readonly key: string;
  /** Whether it goes on when a successor has released the lock, rather than when one has got it. */
  readonly waitsForRelease: boolean;
}

/** A fault that may cost a running holder its lock. */
interface Revocation {
  /** As a report lists it. */
  readonly name: string;
  readonly fault: FaultOf<'clock' | 'kill'>;
  readonly forUs: number;
}

class HolderStops {
  readonly #run: RunContext;
  readonly #nemesis: Nemesis;
  readonly #locks: LockLog;
  readonly #random: RandomStream;
  #count = 0;
  /** How many holds have been looked at. */
  #seen = 0;
  /** Whether a stop is planned, in force, or has only just ended. */
  #isBusy = false;
  /** The stop whose end has not been handled. The nemesis may have ended it already. */
  #stop: StartedFault | undefined;
  /** Those that are still to come. They follow the first stop. */
  #revocations: Revocation[] | undefined;
  /** A lock that lasts as long as its connection does. */
  #survivesPauses = false;
  /** What to do after the next turn of any machine, and before the next message or file operation. */
  #onTurn: (() => void) | undefined;
  #onEffect: ((machine: Machine) => void) | undefined;

  constructor(run: RunContext, nemesis: Nemesis, locks: LockLog) {
    this.#run = run;
    this.#nemesis = nemesis;
    this.#locks = locks;
    this.#random = run.world.choices.stream('leases');
  }

  start(): void {
    this.#run.attacks.effective[stoppedHolder] = 0;
    this.#run.world.observers.subscribe({
      effect: (machine) => this.#onEffect?.(machine),
      turn: () => {
        this.#onTurn?.();
        for (const hold of this.#locks.holds.slice(this.#seen)) if (!this.#isBusy) this.#plan(hold);
        this.#seen = this.#locks.holds.length;
      },
    });
  }

  #plan(hold: LockHold): void {
    const { world, scenario } = this.#run;
    const random = this.#random;
    const { key } = hold;
    const machine = world.machine(hold.machine);
    const mayTarget = (target: Machine) => this.#nemesis.permissions.mayTarget(target);
    if (!mayTarget(machine) || (!isLong(hold, this.#locks.terms) && random.below(8) > 0)) return;
    this.#isBusy = true;
    this.#revocations ??= this.#revocationsFor(hold);
    for (const { name } of this.#revocations) this.#run.attacks.effective[name] ??= 0;
    if (this.#revocations.length > 0 && isLong(hold, this.#locks.terms) && this.#count > 0) {
      this.#revoke(this.#revocations.shift()!, hold);
      return;
    }
    const isPair = scenario.workload.clients === 2;
    const moment =
      isPair || this.#count === 0 ? 'work' : random.pick(['work', 'release', 'acquire'] as const);
    if (moment === 'work') {
      const stop = { machine, key, waitsForRelease: isPair || random.below(4) === 0 };
      world.at(world.nowUs + 1 + random.below(Math.max(1, hold.workUs)), () => {
        if (hold.untilUs === undefined) this.#begin(stop);
        else this.#isBusy = false;
      });
      return;
    }
    // Between two steps of a function: after the first one of `release`, or after the first that any client takes once the lock is free.
    this.#onEffect = (acting) => {
      if (hold.untilUs === undefined || acting.database !== undefined || !mayTarget(acting)) return;
      const isDue = moment === 'release' ? acting === machine : hold.release?.toUs !== undefined;
      if (!isDue && machine.up) return;
      this.#onEffect = undefined;
      world.at(world.nowUs + 1, () => this.#begin({ machine: acting, key, waitsForRelease: false }));
    };
  }

  /** The clock of a store jumps past the lease, and the store restarts. A token may come from a clock, so one is also set back. */
  #revocationsFor({ machine, token }: LockHold): Revocation[] {
    const { permissions, lastsUsMax } = this.#nemesis;
    const { world, faults } = this.#run;
    // If the holder is a server, then the other programs are its rivals.
    const areStores =
      !world.servers.includes(machine) && !world.serverMachines.some(({ database }) => database);
    const stores = world.serverMachines.filter(
      (each) => (areStores || each.database) && permissions.mayTarget(each),
    );
    const targets =
      stores.length === 0 ? [] : [(faults.leader.among(stores) ?? this.#random.pick(stores)).id];
    const { holdUs } = this.#locks.terms;
    const jump = {
      name: 'clock of a store jumps',
      fault: { kind: 'clock', targets, offsetUs: lastsUsMax },
      forUs: revocationUs,
    } as const;
    const kill = { kind: 'kill', targets, storage: permissions.storage('keep') } as const;
    const stepBack = {
      kind: 'clock',
      targets: token === undefined ? [] : [machine],
      offsetUs: -lastsUsMax,
    } as const;
    const revocations = [
      // A lock on a quorum of stores must do without one of them for a whole hold, with all of its renewals.
      ...(stores.length > 2
        ? [{ name: 'store down for a whole hold', fault: kill, forUs: Math.min(holdUs, lastsUsMax) }]
        : []),
      jump,
      // A clock that is set back must stay so until its machine has been granted the lock again.
      { name: 'clock of a holder set back', fault: stepBack, forUs: 2 * holdUs },
      // Another client must happen to ask before the holder next renews the lock.
      jump,
      { name: 'store restarts during a hold', fault: kill, forUs: revocationUs },
    ];
    return revocations.filter(
      ({ fault }) =>
        fault.targets.length > 0 &&
        permissions.allows(fault.kind, fault.kind === 'clock' ? 'offset' : undefined),
    );
  }

  #revoke({ name, fault, forUs }: Revocation, hold: LockHold): void {
    const { world, phases, attacks } = this.#run;
    const { holdUs } = this.#locks.terms;
    const label = `revocation ${this.#revocations!.length}`;
    if (world.nowUs + forUs < this.#nemesis.untilUs - 1)
      world.at(world.nowUs + 1, () => {
        const isHeld = hold.untilUs === undefined;
        attacks.tried.push(name);
        if (this.#nemesis.inject(fault, { label, forUs }) && isHeld) attacks.effective[name]! += 1;
      });
    world.at(world.nowUs + forUs + holdUs, () => {
      this.#isBusy = false;
    });
    phases.safetyEndUsMin = phases.safetyEndUs;
  }

  #begin({ machine, key, waitsForRelease }: Stop): void {
    const { world, phases } = this.#run;
    const { permissions, untilUs, lastsUsMax } = this.#nemesis;
    const targets = [machine.id];
    const isPause =
      !permissions.allows('partition', 'isolate') ||
      (permissions.allows('pause') &&
        !this.#survivesPauses &&
        (this.#count < stopsMin || this.#random.below(4) > 0));
    const fault: Fault = isPause
      ? { kind: 'pause', targets }
      : { kind: 'partition', shape: 'isolate', targets };
    const options = { label: `lease ${this.#count + 1}` };
    const started = world.nowUs < untilUs - 1 ? this.#nemesis.inject(fault, options) : undefined;
    this.#isBusy = started !== undefined;
    if (started === undefined) return;
    if (this.#count === 0) this.#run.attacks.tried.push(stoppedHolder);
    this.#count += 1;
    // From now on, the stops decide when the run ends.
    phases.safetyEndUsMin = phases.safetyEndUs;
    this.#stop = started;
    world.at(Math.min(world.nowUs + lastsUsMax, untilUs - 1), () => this.#end(started));
    const { holds, terms } = this.#locks;
    const first = holds.length;
    this.#onTurn = () => {
      const successor = holds.slice(first).findLast((hold) => hold.key === key);
      if (successor === undefined) return;
      if (waitsForRelease ? successor.release?.toUs === undefined : !isLong(successor, terms)) return;
      this.#onTurn = undefined;
      if (started.endedUs === undefined) this.#run.attacks.effective[stoppedHolder]! += 1;
      world.at(world.nowUs + 1, () => this.#end(started));
    };
  }

  #end(started: StartedFault): void {
    const { world, faults, phases, scenario } = this.#run;
    if (started !== this.#stop) return;
    this.#stop = undefined;
    faults.endNow(started);
    // If nobody has taken over by now, the lock does not expire. A partition may still end it, but further stops would only take time.
    const mayCutOff =
      started.line.fault.kind === 'pause' && this.#nemesis.permissions.allows('partition', 'isolate');
    const isInVain = this.#onTurn !== undefined && !mayCutOff;
    this.#survivesPauses ||= this.#onTurn !== undefined && this.#count === 1;
    this.#onTurn = undefined;
    // The next stop must not be an exemption for what the former holder does now.
    world.at(world.nowUs + this.#locks.terms.holdUs, () => {
      this.#isBusy = false;
      const isEnough = isInVain || this.#count >= (world.loop.event < eventsMax ? stopsMax : stopsMin);
      if (!isEnough || scenario.shortRunEvents === undefined) return;
      phases.safetyEndUsMin = 0;
      phases.endSafetyAt(world.nowUs + 2);
    });
  }
}
