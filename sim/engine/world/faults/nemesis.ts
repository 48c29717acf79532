/** Starts random faults at random times until the safety phase ends. A search strategy can decide when each one begins. */
import type { HostId } from '../../../../protocols/host.ts';
import { createSampler, type Sampler } from '../distribution.ts';
import type { Machine } from '../machines/machine.ts';
import type { Fault, FaultKind, Incident, NemesisKind, NemesisSpec } from '../spec.ts';
import type { World } from '../world.ts';
import type { TurnPoint } from './context.ts';
import { failedSyncs, isLatent } from './disk.ts';
import type { FaultOptions, Faults, StartedFault } from './faults.ts';
import { injectorOf } from './injectors.ts';
import { clockLimitsOf, Permissions } from './permissions.ts';
import { WarmUp } from './warm-up.ts';

/** A fault of which only the kind is drawn. */
export interface FaultDraft {
  /** Identifies the fault in its run, and labels its random choices. */
  readonly label: string;
  readonly kind: NemesisKind;
}

/** A fault that is ready to begin. */
export interface PlannedFault extends Pick<FaultDraft, 'label'> {
  readonly fault: Fault;
  readonly lastsUs: number;
}

/** What a nemesis has in common with its successors; see `handOver`. */
interface SharedState {
  endUs: number;
  count: number;
  readonly warmUp: WarmUp;
}

const failedSyncOdds = [1, 8] as const;

export class Nemesis {
  isStarted = false;
  readonly spec: NemesisSpec;
  readonly permissions: Permissions;
  readonly #world: World;
  readonly #faults: Faults;
  readonly #every: Sampler;
  readonly #lasts: Sampler;
  readonly #shared: SharedState;
  #handedOverUs = Number.POSITIVE_INFINITY;

  constructor(world: World, faults: Faults, spec: NemesisSpec, untilUs: number, shared?: SharedState) {
    this.#world = world;
    this.#faults = faults;
    this.spec = spec;
    this.#every = createSampler(spec.every);
    this.#lasts = createSampler(spec.lasts);
    this.#shared = shared ?? { endUs: untilUs, count: 0, warmUp: new WarmUp(world, spec.warmUp) };
    this.permissions = new Permissions(spec, world, faults.leader);
  }

  get warmUp(): WarmUp {
    return this.#shared.warmUp;
  }

  /** Until when it starts faults. Usually that is the end of the safety phase, by which each of them has ended. */
  get untilUs(): number {
    return Math.min(this.#shared.endUs, this.#handedOverUs);
  }

  /** To be called when the end of the safety phase moves. */
  endAt(atUs: number): void {
    this.#shared.endUs = atUs;
  }

  /** Starts no more faults, and returns a nemesis that takes its place. That stops whatever strategy has been using this one. */
  handOver(): Nemesis {
    this.#handedOverUs = this.#world.nowUs;
    return new Nemesis(this.#world, this.#faults, this.spec, 0, this.#shared);
  }

  /** Calls `onDue` at random times after the warm-up. By default, each fault begins at once. An incident may take their place. */
  start(onDue = (draft: FaultDraft): unknown => this.begin(this.plan(draft))): void {
    this.isStarted = true;
    const { incident } = this.spec;
    this.warmUp.afterwards(() => {
      if (incident !== undefined) this.#startIncident(incident, this.#world.nowUs + incident.atUs);
      if (incident === undefined || incident.hasRandomFaults) this.#injectLater(onDue);
    });
  }

  #injectLater(onDue: (draft: FaultDraft) => void): void {
    const atUs = this.#world.nowUs + this.drawGapUs('nemesis every');
    if (atUs >= this.untilUs) return;
    this.#world.at(atUs, () => {
      if (atUs >= this.untilUs) return;
      onDue(this.draft());
      this.#injectLater(onDue);
    });
  }

  /** Waits for the end of the set-up, if necessary. */
  #startIncident(incident: Incident, atUs: number): void {
    if (atUs >= this.untilUs) return;
    this.#world.at(atUs, () => {
      if (this.#faults.areHeld) return this.#startIncident(incident, atUs + this.typicalGapUs);
      for (const [index, { afterUs, forUs: wantedUs, fault }] of incident.faults.entries()) {
        const forUs = Math.min(wantedUs, this.untilUs - atUs - afterUs);
        const options = { label: `incident ${index + 1}`, forUs };
        // A short run may have ended its safety phase by then.
        const inject = () => this.#world.nowUs < this.untilUs && this.inject(fault, options);
        if (forUs > 0) this.#world.at(atUs + afterUs, inject);
      }
    });
  }

  /** The median time between two faults; at least 1. */
  get typicalGapUs(): number {
    return Math.max(1, this.#every.medianUs);
  }

  /** The `max` of `lasts`, or the assumed bound. It holds however a fault is aimed: the bounds of a scenario's checks may rely on it. */
  get lastsUsMax(): number {
    const { lasts, outageUsMax = Infinity } = this.spec;
    return Math.min(('maxUs' in lasts ? lasts.maxUs : undefined) ?? Infinity, outageUsMax);
  }

  /** A random time between two faults. */
  drawGapUs(label: string): number {
    return this.#every.next(this.#world.choices.stream(label));
  }

  /** Draws the kind of the next fault. */
  draft(): FaultDraft {
    const label = this.nextLabel();
    const { failsSyncs } = this.spec;
    const usable = this.spec.faults.filter(
      ({ kind, weight }) => weight > 0 && this.permissions.leavesTargetFor(kind),
    );
    const faults = usable.length > 0 ? usable : this.spec.faults;
    const { choices } = this.#world;
    // Programs that never sync keep all their faults for the other kinds.
    if (
      failsSyncs &&
      this.#syncingTargets().length > 0 &&
      choices.chance(failedSyncOdds, `${label} fails syncs`)
    )
      return { label, kind: failedSyncs };
    const total = faults.reduce((sum, { weight }) => sum + weight, 0);
    let random = choices.below(total, `${label} kind`);
    for (const kind of faults) {
      if (random < kind.weight) return { label, kind };
      random -= kind.weight;
    }
    throw new Error('a nemesis needs a kind of fault with a positive weight');
  }

  /** Like `draft`, for a given kind. Undefined if the nemesis does not have it. */
  draftOf(wanted: FaultKind, label?: string): FaultDraft | undefined {
    const kind = this.spec.faults.find(({ kind }) => kind === wanted);
    return kind && { label: label ?? this.nextLabel(), kind };
  }

  nextLabel(): string {
    this.#shared.count += 1;
    return `nemesis ${this.#shared.count}`;
  }

  /** Draws what a fault does, and how long it lasts. */
  plan(draft: FaultDraft): PlannedFault {
    const lastsUs = this.#lasts.next(this.#world.choices.stream(`${draft.label} lasts`));
    return { label: draft.label, lastsUs, fault: this.drawFault(draft) };
  }

  drawFault({ label, kind }: FaultDraft): Fault {
    const random = this.#world.choices.stream(`${label} how`);
    const targets =
      kind === failedSyncs ? [random.pick(this.#syncingTargets())] : random.pick(this.spec.targets);
    return injectorOf(kind.kind).draw(random, targets, this.spec, kind);
  }

  /** The servers whose programs have synced a file, as far as faults may be aimed at them. A client that exits would end the sweep. */
  #syncingTargets(): HostId[] {
    const world = this.#world;
    return [...world.disks.syncingHosts].filter((id) => {
      const machine = world.machine(id);
      return !world.clientMachines.includes(machine) && this.permissions.mayTarget(machine);
    });
  }

  /** Whether the scenario allows a fault, or a milder one. The search asks this in order to choose what to try. */
  allows(fault: Fault): boolean {
    return this.permissions.limit(fault) !== undefined;
  }

  /**
   * Starts a fault that the search has chosen, as far as the scenario and the system's assumptions allow: it may be milder, end sooner, or spare some of its
   * targets. Strategies have no other way to start one. Returns undefined if nothing has started, as during the warm-up.
   */
  inject(
    wanted: Fault,
    options: Omit<FaultOptions, 'downMax' | 'skipsWrongClocks' | 'isSpared'>,
  ): StartedFault | undefined {
    const fault = this.warmUp.isOver ? this.permissions.limit(wanted) : undefined;
    if (fault === undefined) return undefined;
    const { outageUsMax = Infinity } = this.spec;
    const { offsetUsMax, driftPpmMax } = clockLimitsOf(this.spec);
    const limits = {
      forUs: options.forUs && Math.min(options.forUs, outageUsMax),
      downMax: this.permissions.downMax,
      skipsWrongClocks: (offsetUsMax ?? driftPpmMax) !== undefined,
      isSpared: (machine: Machine) => this.permissions.spares(machine, fault.kind),
    };
    const started = this.#faults.start(fault, { ...options, ...limits });
    if (started !== undefined && options.forUs === undefined && outageUsMax < Infinity)
      this.#world.at(this.#world.nowUs + outageUsMax, () => this.#faults.endNow(started));
    return started;
  }

  /** Like `inject`, for the faults with which a run ends. The budget does not hold for them, since no random fault follows. */
  injectFinal(fault: Fault, options: Pick<FaultOptions, 'label' | 'forUs'>): StartedFault | undefined {
    return this.permissions.allowsFinal(fault) ? this.#faults.start(fault, options) : undefined;
  }

  /**
   * In half of the runs, kills the servers outside the recovery core, which must then recover without their help. To be called at the
   * last moment of the safety phase, from which on the core takes the place of the budget.
   */
  killOutside(core: readonly Machine[], isCertain = false): void {
    const { serverMachines, choices } = this.#world;
    const { permissions } = this;
    const others = serverMachines.filter(
      (machine) => !core.includes(machine) && permissions.mayKill(machine),
    );
    if (others.length === 0 || (!isCertain && choices.below(2, 'recovery without the others') === 0)) return;
    // The core comes back first, or a majority would be down for a moment.
    for (const started of this.spec.keepsMajority ? this.#faults.started : [])
      if (started.down.some((machine) => core.includes(machine))) this.#faults.endNow(started);
    const targets = others.map(({ id }) => id);
    this.injectFinal({ kind: 'kill', targets, storage: permissions.storage('keep') }, { label: 'recovery' });
  }

  /** Injects a fault that ends within `lasts` and within the safety phase. Returns the fault if it has started at once. */
  begin({ label, fault, lastsUs }: PlannedFault, interrupts?: TurnPoint): StartedFault | undefined {
    const { nowUs } = this.#world;
    if (nowUs >= this.untilUs) return undefined;
    if (interrupts?.isBooting) {
      // A script could not repeat this: at the same instant, its fault would come before the boot.
      this.#world.at(nowUs + 1, () => this.begin({ label, fault, lastsUs }));
      return undefined;
    }
    const forUs = Math.min(lastsUs, this.lastsUsMax, this.untilUs - nowUs);
    const options = { midTurn: true, damage: this.spec.damage ?? 'recoverable' };
    const started = this.inject(fault, {
      label,
      forUs,
      ...options,
      ...(interrupts && { interrupts }),
    });
    if (started === undefined || !isLatent(fault) || !this.permissions.allows('kill')) return started;
    // The program reads its files while the fault lasts.
    const crash: Fault = { kind: 'kill', targets: started.hosts, storage: 'keep' };
    this.#world.at(nowUs + Math.floor(forUs / 2), () => {
      if (this.#world.nowUs < this.untilUs)
        this.inject(crash, { label: `${label} kill`, forUs: Math.floor(forUs / 4), ...options });
    });
    return started;
  }
}
