/**
 * What the nemesis of a scenario may do. Search strategies choose when faults begin and how long they last; for everything else
 * they ask here, because a failure under a fault that the scenario rules out is no bug.
 */
import type { Machine } from '../machines/machine.ts';
import type { FaultKind, NemesisSpec, Storage, Targets } from '../spec.ts';
import type { World } from '../world.ts';
import { storageChoices } from './kill.ts';

/** Targets that are several servers, whichever they are. */
const groups: readonly Targets[] = ['minority', 'majority', 'all'];
export const anyServer: readonly Targets[] = ['one', 'ring', ...groups];

/** Whether a nemesis has faults of this kind, and does not restrict them to other variants. */
export function allowsFault({ faults }: NemesisSpec, kind: FaultKind, variant?: string): boolean {
  const allowed = faults.find((entry) => entry.kind === kind);
  return allowed !== undefined && (variant === undefined || (allowed.variants?.includes(variant) ?? true));
}

export class Permissions {
  readonly #spec: NemesisSpec;
  readonly #world: World;

  /** @param spec all of its kinds are allowed, even those of weight 0, which the nemesis never picks by itself */
  constructor(spec: NemesisSpec, world: World) {
    this.#spec = spec;
    this.#world = world;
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
  mayTarget(machine: Machine): boolean {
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

  /** Like `mayTarget`, for a kill. */
  mayKill(machine: Machine): boolean {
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
    const { length } = this.#world.servers;
    if (this.#spec.down === 'minority') return Math.floor((length - 1) / 2);
    // Any limit keeps a fault from hitting a server that is down already, which would prolong its outage.
    return this.#spec.outageUsMax === undefined ? undefined : length;
  }
}
