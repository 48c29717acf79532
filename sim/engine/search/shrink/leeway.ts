/**
 * How far shrinking may rewrite a plan. Removing a fault is always safe, whereas a longer, wider or moved one may break what the system is
 * entitled to assume. A correct system could fail under such a plan, so it would no longer show the bug that was found.
 */

import type { HostId } from '../../../../protocols/host.ts';
import { scriptOf } from '../../run/plan.ts';
import type { Catalogue } from '../../scenario/catalogue/catalogue.ts';
import { hostsOf } from '../../scenario/hosts.ts';
import { hostsNamedBy, mentions } from '../../scenario/hosts-named.ts';
import { systemKindOf } from '../../scenario/kind.ts';
import { systemOf } from '../../scenario/machines/system.ts';
import { isOpen } from '../../scenario/open.ts';
import { replicatedMachinesOf } from '../../scenario/replicas/replicas.ts';
import type { Scenario, ScriptedOperation } from '../../scenario/scenario.ts';
import { faultTraits } from '../../world/fault-traits.ts';
import { allowsFault, anyServer } from '../../world/faults/permissions.ts';
import type { Fault, TimedFault } from '../../world/spec.ts';

export const isMovable = ({ fault }: TimedFault): boolean => faultTraits[fault.kind].isMovable;

export class Leeway {
  /**
   * Whether faults may get other times, lengths and kinds. That needs a scenario which leaves their timing and their targets to skerry,
   * and a system that counts neither on short outages nor on time to repair one loss of data before the next.
   */
  readonly mayRetime: boolean;
  readonly #given: Scenario;
  readonly #plan: Scenario;
  readonly #catalogue: Catalogue;

  /**
   * @param given the scenario as its user has written it
   * @param plan that of the failed run
   */
  constructor(given: Scenario, plan: Scenario, catalogue: Catalogue) {
    const { nemesis, assumes } = given;
    this.#given = given;
    this.#plan = plan;
    this.#catalogue = catalogue;
    this.mayRetime =
      ['nemesis.every', 'nemesis.lasts', 'nemesis.targets'].every((path) => isOpen(given, path)) &&
      assumes?.outageUsMax === undefined &&
      !assumes?.majorityUp &&
      !nemesis?.keepsMajority &&
      !plan.faults.some(({ fault }) => losesSyncedData(fault));
  }

  /** Whether a fault may be put in place of others, if it is a partition between given groups or a loss of messages. */
  mayAdd(kind: 'partition' | 'packet'): boolean {
    const { nemesis, without = [] } = this.#given;
    if (nemesis === undefined || !this.mayRetime || without.includes(kind)) return false;
    // A list of shapes may rule out partitions that only cut one link.
    return kind === 'packet'
      ? allowsFault(nemesis, kind, 'loss')
      : nemesis.faults.some((allowed) => allowed.kind === kind && allowed.variants === undefined);
  }

  /** The kills and pauses that may be put in place of other faults of a machine: those of the failed run. */
  stopsOf(host: HostId): Fault[] {
    return this.#plan.faults.flatMap(({ fault }): Fault[] => {
      if (!hostsNamedBy(fault).includes(host)) return [];
      if (fault.kind === 'kill') return [{ kind: 'kill', targets: [host], storage: 'keep' }];
      return fault.kind === 'pause' ? [{ kind: 'pause', targets: [host] }] : [];
    });
  }

  /** The sets of servers that run the same program, and that faults may hit alike. */
  alikeServers(scenario: Scenario): HostId[][] {
    const { servers } = hostsOf(systemOf(scenario, this.#catalogue), scenario);
    const members = servers.filter(({ role, isSpare }) => !isSpare && !role.isExemptFromFaults);
    const sets = systemKindOf(scenario).isClusterOfPrograms
      ? replicatedMachinesOf(scenario)
      : [...Map.groupBy(members, ({ role }) => role).values()].map((alike) => alike.map(({ id }) => id));
    const { core } = this.#given;
    const isInCore = (id: HostId) => typeof core === 'string' || core.includes(id);
    return sets.flatMap((ids) => [
      ...Map.groupBy(
        ids.filter((id) => this.#mayTarget(id)),
        isInCore,
      ).values(),
    ]);
  }

  /** Whether two clients may trade their faults. */
  areTargetedAlike(first: HostId, other: HostId): boolean {
    const isUnnamed = this.#given.nemesis?.targets.every((targets) => typeof targets === 'string');
    return isUnnamed || this.#isTarget(first) === this.#isTarget(other);
  }

  /** Whether the failed run shows that this is something for the client to do. Some workloads have one writer for each key, or clients that only read. */
  mayPerform(client: HostId, { f, key, value, client: owner }: ScriptedOperation): boolean {
    if (mentions([key, value], owner)) return false;
    const calls = scriptOf(this.#plan).filter((call) => call.f === f);
    const callers = [...Map.groupBy(calls, (call) => call.key).values()].map(
      (some) => new Set(some.map((call) => call.client)),
    );
    const areKeysShared = callers.some(({ size }) => size > 1);
    return calls.some((call) => call.client === client && (areKeysShared || call.key === key));
  }

  #mayTarget(server: HostId): boolean {
    return (
      this.#given.nemesis?.targets.some((targets) => anyServer.includes(targets)) || this.#isTarget(server)
    );
  }

  /** Whether a fault of the failed run was aimed at the machine. Being on one side of a partition does not count. */
  #isTarget(id: HostId): boolean {
    return this.#plan.faults.some(({ fault }) => 'targets' in fault && [fault.targets].flat().includes(id));
  }
}

const losesSyncedData = (fault: Fault): boolean =>
  fault.kind === 'kill'
    ? fault.storage === 'wipe'
    : fault.kind === 'disk' && ['corrupt', 'misdirect', 'lie'].includes(fault.shape);
