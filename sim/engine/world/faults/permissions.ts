/**
 * What the nemesis of a scenario may do, because a failure under a fault that the scenario rules out is no bug. `Nemesis.inject` passes every
 * fault through `limit`, and `Nemesis.injectFinal` through `allowsFinal`. The other methods only help the search to choose faults that are worth trying.
 *
 * `scenario/assumptions.ts` has turned what the system assumes into limits of the nemesis, apart from what the scenario breaks on purpose.
 */
import type { Machine } from '../machines/machine.ts';
import type { Fault, FaultKind, FaultOf, NemesisKind, NemesisSpec, Storage, Targets } from '../spec.ts';
import type { World } from '../world.ts';
import { tolerableServers } from './context.ts';
import { injectorOf } from './injectors.ts';
import { storageChoices } from './kill.ts';

/** A nemesis without its timing. */
export type PermittedSpec = Omit<NemesisSpec, 'every' | 'lasts'>;

/** Targets that are several servers, whichever they are. */
const groups: readonly Targets[] = ['minority', 'majority', 'all'];
export const anyServer: readonly Targets[] = ['one', 'ring', ...groups];

/** Whether a nemesis has faults of this kind, and does not restrict them to other variants. */
export function allowsFault(
  { faults, failsSyncs }: PermittedSpec,
  kind: FaultKind,
  variant?: string,
): boolean {
  if (variant === 'failed-sync') return failsSyncs === true;
  const allowed = faults.find((entry) => entry.kind === kind);
  return allowed !== undefined && (variant === undefined || (allowed.variants?.includes(variant) ?? true));
}

/** Whether a nemesis has the kind of a fault, and all the variants that it combines. */
export function allowsVariantsOf(spec: PermittedSpec, fault: Fault, world: Pick<World, 'servers'>): boolean {
  if (fault.kind === 'disk' && fault.shape === 'failed-sync') return spec.failsSyncs === true;
  const variants = injectorOf(fault.kind).variantsOf?.(fault, world) ?? [];
  return allowsFault(spec, fault.kind) && variants.every((variant) => allowsFault(spec, fault.kind, variant));
}

export const clockLimitsOf = ({ faults }: PermittedSpec): Pick<NemesisKind, 'offsetUsMax' | 'driftPpmMax'> =>
  faults.find(({ kind }) => kind === 'clock') ?? {};

/** The most servers that can be down while a majority is up. */
export const minorityOf = ({ length }: World['servers']): number => Math.floor((length - 1) / 2);

const clamped = (error: number, limit = Infinity): number => Math.max(-limit, Math.min(error, limit));

/** A machine, as far as permissions depend on it. */
export type FaultTarget = Pick<Machine, 'id' | 'roleName'>;

/** A world, or only the machines that it would have. */
interface Fleet<Member> extends Pick<World, 'servers' | 'isWallSteady'> {
  readonly serverMachines: readonly Member[];
  readonly clientMachines: readonly Member[];
  readonly spares?: ((machine: Member, kind: FaultKind) => boolean) | undefined;
  machine(id: string): Member;
}

interface Leader<Member> {
  among(machines: readonly Member[]): Member | undefined;
}

export class Permissions<Member extends FaultTarget = Machine> {
  readonly #spec: PermittedSpec;
  readonly #world: Fleet<Member>;
  readonly #leader: Leader<Member>;

  /** @param spec all of its kinds are allowed, even those of weight 0, which the nemesis never picks by itself */
  constructor(spec: PermittedSpec, world: Fleet<Member>, leader: Leader<Member>) {
    this.#spec = spec;
    this.#world = world;
    this.#leader = leader;
  }

  /** The fault, or a milder one if it goes too far. Undefined if the scenario rules out its kind, one of its variants, or its targets. */
  limit(fault: Fault): Fault | undefined {
    if (
      !allowsVariantsOf(this.#spec, fault, this.#world) ||
      !this.#hasTargetsOf(fault) ||
      this.#endsSparedClient(fault)
    )
      return undefined;
    if (fault.kind === 'kill') return { ...fault, storage: this.storage(fault.storage) };
    return fault.kind === 'clock' ? this.#limitClock(fault) : fault;
  }

  /** Whether a run may end with this fault. One kill may then hit all the machines that could be killed one by one. */
  allowsFinal(fault: Fault): boolean {
    if (fault.kind !== 'kill' || typeof fault.targets === 'string') return this.limit(fault) !== undefined;
    const isTooHarsh = fault.storage !== 'keep' && !this.allowsStorage(fault.storage);
    return !isTooHarsh && fault.targets.every((id) => this.mayKill(this.#world.machine(id)));
  }

  /** Faults that split the whole system have no targets, and those of the kind `client` are meant for clients whatever the targets are. */
  #hasTargetsOf(fault: Fault): boolean {
    // The one variant of Byzantine faults names their targets.
    if (
      fault.kind === 'byzantine' &&
      this.#spec.faults.some(({ kind, variants }) => kind === fault.kind && variants)
    )
      return fault.targets === tolerableServers;
    if (fault.kind === 'partition' && fault.shape === 'one-way')
      return this.#hasTargets(fault.from) || this.#hasTargets(fault.to);
    if (!('targets' in fault) || fault.kind === 'client' || this.#hasTargets(fault.targets)) return true;
    if (fault.kind !== 'packet' || typeof fault.targets === 'string') return false;
    // A link has two ends, and either will do. Those of a client all lead to servers.
    const { servers, serverMachines } = this.#world;
    if (fault.from !== undefined) return this.#hasTargets([fault.from]);
    return (
      fault.targets.every((id) => !servers.includes(id)) &&
      serverMachines.every((each) => this.mayTarget(each))
    );
  }

  #hasTargets(wanted: Targets): boolean {
    const { targets, clients } = this.#spec;
    if (typeof wanted === 'string')
      return targets.includes(wanted) || (groups.includes(wanted) && this.mayTargetAll);
    const machines = wanted
      .map((id) => this.#world.machine(id))
      .filter((machine) => clients === undefined || !this.#world.clientMachines.includes(machine));
    const areListed = (list: Targets) =>
      typeof list !== 'string' && machines.every(({ id }) => list.includes(id));
    return (
      machines.every((machine) => this.mayTargetNow(machine)) &&
      (machines.length <= 1 || this.mayTargetAll || targets.some(areListed))
    );
  }

  #endsSparedClient(fault: Fault): boolean {
    if (this.#spec.clients !== 'stay up') return false;
    if (fault.kind === 'client') return fault.action === 'close';
    if (fault.kind !== 'kill' && fault.kind !== 'restart') return false;
    const { targets } = fault;
    return typeof targets === 'string'
      ? targets === 'one-client'
      : this.#world.clientMachines.some(({ id }) => targets.includes(id));
  }

  #limitClock(fault: FaultOf<'clock'>): Fault | undefined {
    const { offsetUsMax, driftPpmMax } = clockLimitsOf(this.#spec);
    if ('offsetUs' in fault)
      return offsetUsMax === 0 ? undefined : { ...fault, offsetUs: clamped(fault.offsetUs, offsetUsMax) };
    if (!('driftPpm' in fault)) return 'freeze' in fault ? fault : undefined;
    if (driftPpmMax === 0) return undefined;
    const driftPpm = clamped(fault.driftPpm, driftPpmMax);
    return { ...fault, driftPpm, ...(this.#world.isWallSteady && { monotonicOnly: true }) };
  }

  allows(kind: FaultKind, variant?: string): boolean {
    return allowsFault(this.#spec, kind, variant);
  }

  /** Whether a kill may do this to a disk. Losing all unsynced data is one of the outcomes of every power loss. */
  allowsStorage(storage: Storage): boolean {
    const { storage: allowed = storageChoices } = this.#spec;
    const isPowerLoss = (effect: Storage) => effect === 'lose-unsynced' || effect === 'torn';
    return allowed.some((effect) => effect === storage || (storage === 'lose-all' && isPowerLoss(effect)));
  }

  /** `wanted` if kills may do that to a disk, otherwise the mildest thing that they may do. */
  storage(wanted: Storage): Storage {
    return this.allowsStorage(wanted) ? wanted : (this.#spec.storage ?? storageChoices)[0]!;
  }

  /** Whether a fault may be aimed at this machine, whatever its state is. */
  mayTarget(machine: Member): boolean {
    const { serverMachines, clientMachines } = this.#world;
    if (this.#spec.clients !== undefined && clientMachines.includes(machine)) return true;
    return this.#spec.targets.some((targets) => {
      if (typeof targets !== 'string') return targets.includes(machine.id);
      if (targets === 'one-client') return clientMachines.includes(machine);
      return (
        (anyServer.includes(targets) || machine.roleName === targets) && serverMachines.includes(machine)
      );
    });
  }

  /** Like `mayTarget`, but the target `leader` counts for the server that seems to lead at this moment. */
  mayTargetNow(machine: Member): boolean {
    if (this.mayTarget(machine)) return true;
    return (
      this.#spec.targets.includes('leader') && this.#leader.among(this.#world.serverMachines) === machine
    );
  }

  /** Whether a test keeps faults of this kind from a machine. That may change as the run shows what the machine does. */
  spares(machine: Member, kind: FaultKind): boolean {
    return this.#world.spares?.(machine, kind) === true;
  }

  /** Whether some server is not spared faults of this kind at this moment. */
  leavesTargetFor(kind: FaultKind): boolean {
    const { spares, serverMachines } = this.#world;
    return spares === undefined || serverMachines.some((machine) => !spares(machine, kind));
  }

  /** Like `mayTarget`, for a kill. */
  mayKill(machine: Member): boolean {
    const isSpared = this.#spec.clients === 'stay up' && this.#world.clientMachines.includes(machine);
    return this.allows('kill') && this.mayTarget(machine) && !isSpared;
  }

  /** Whether one fault may affect all servers. */
  get mayTargetAll(): boolean {
    return this.#spec.targets.some((targets) => groups.includes(targets));
  }

  /**
   * What a restart of all servers at the end of the run does to their disks; undefined if there may be none. No protocol could
   * keep its data through it if any damage is allowed.
   */
  get restartOfAll(): 'lose-all' | 'keep' | undefined {
    const { keepsMajority, damage } = this.#spec;
    if (keepsMajority || damage === 'any' || !this.allows('kill')) return undefined;
    if (!this.#world.serverMachines.every((machine) => this.mayTarget(machine))) return undefined;
    return this.allowsStorage('lose-all') ? 'lose-all' : 'keep';
  }

  /** The most servers that may be down at once; undefined if there is no limit. */
  get downMax(): number | undefined {
    const { servers } = this.#world;
    if (this.#spec.down === 'minority') return minorityOf(servers);
    // Any limit keeps a fault from hitting a server that is down already, which would prolong its outage.
    return this.#spec.outageUsMax === undefined ? undefined : servers.length;
  }
}
