/** Ways to make a scenario smaller or simpler. Each yields candidates, the most effective first. */
import type { HostId } from '../../../../protocols/host.ts';
import { lastEntryUs, withScript } from '../../run/plan.ts';
import type { Catalogue } from '../../scenario/catalogue/catalogue.ts';
import { conditions } from '../../scenario/conditions.ts';
import { keepsGuarantees } from '../../scenario/guarantees.ts';
import { clientIds, isClient } from '../../scenario/hosts.ts';
import { hostsIn, mentions, restrictedTo, withExistingHosts } from '../../scenario/hosts-named.ts';
import type { Scenario } from '../../scenario/index.ts';
import { systemKindOf } from '../../scenario/kind.ts';
import type { System } from '../../scenario/machines/system.ts';
import { rounded } from '../../scenario/notation/units.ts';
import { progressCheck } from '../../scenario/progress-bound.ts';
import { readBackKinds } from '../../scenario/scenario.ts';
import type { Distribution, Fault, FaultOf, TimedFault } from '../../world/spec.ts';
import { groupsBeginning } from './groups.ts';

export interface ReductionContext {
  /** When the violation was found. */
  readonly violatedUs: number;
  readonly system: System;
  readonly catalogue: Catalogue;
}

/** Changes one aspect of a scenario. All others stay the same. */
export type Reduction = (scenario: Scenario, context: ReductionContext) => Iterable<Scenario>;

const second = 1_000_000;

/** Ends soon after the violation. */
export function* endsEarlier(
  scenario: Scenario,
  { violatedUs }: Pick<ReductionContext, 'violatedUs'>,
): Iterable<Scenario> {
  const { durationUs, recoveryUs } = scenario;
  if (violatedUs <= durationUs) {
    for (const marginUs of [second / 100, second / 2, 2 * second]) {
      const shorter = Math.ceil((violatedUs + marginUs) / (second / 100)) * (second / 100);
      if (shorter < durationUs) yield withoutRecovery(within(scenario, shorter));
    }
    if (recoveryUs > 0) yield withoutRecovery(scenario);
  }
  if (violatedUs > durationUs + recoveryUs) yield* readsBackEarlier(scenario);
  for (const part of [4, 2]) {
    const shorter = Math.ceil(durationUs / part / (second / 10)) * (second / 10);
    if (shorter < durationUs) yield within(scenario, shorter);
  }
}

/** The final reads or the probes come right after the safety phase, or after the last entry of the script. */
function* readsBackEarlier(scenario: Scenario): Iterable<Scenario> {
  const { durationUs, recoveryUs, readBack = 'none', probes, regression } = scenario;
  if (readBack === 'none' && probes === undefined && regression !== progressCheck) return;
  if (recoveryUs > 0) yield withoutRecovery(scenario);
  const shorter = (Math.ceil(lastEntryUs(scenario) / (second / 10)) + 1) * (second / 10);
  if (shorter < durationUs) yield withoutRecovery({ ...scenario, durationUs: shorter });
}

/** Tries the scenario without the final reads, without the restart, or without the loss of power. */
export function* milderReadBack(scenario: Scenario): Iterable<Scenario> {
  const milder = readBackKinds.slice(0, readBackKinds.indexOf(scenario.readBack ?? 'none'));
  // A scenario that allows a restart need not allow partitions.
  for (const readBack of milder) if (readBack !== 'failovers') yield { ...scenario, readBack };
}

/** Tries the scenario with no more probes than its check needs, or without those before the final faults. */
export function* fewerProbes({ probes = 'none', ...scenario }: Scenario): Iterable<Scenario> {
  if (probes !== 'none') yield scenario;
  if (probes === 'twice') yield { ...scenario, probes: 'last' };
}

/** Removes faults after the end, which would be invalid in a file. */
const within = (scenario: Scenario, durationUs: number): Scenario => ({
  ...scenario,
  durationUs,
  faults: scenario.faults.filter(({ atUs = 0 }) => atUs < durationUs),
});

export const withoutRecovery = (scenario: Scenario): Scenario => withRecoveryOf(scenario, 0);

/** The operations that would only begin after the end are removed, too. */
export function withRecoveryOf(scenario: Scenario, recoveryUs: number): Scenario {
  const {
    durationUs,
    workload: { script },
  } = scenario;
  return withScript(
    { ...scenario, recoveryUs },
    script && groupsBeginning(script, (atUs) => atUs <= durationUs + recoveryUs),
  );
}

/** Fewer servers, but enough for the protocol, and all that the core and the operations name. */
export const fewerServers: Reduction = function* (scenario, { system, catalogue }) {
  // The others would go on looking for a replica that is missing.
  if (systemKindOf(scenario).isClusterOfPrograms) return;
  for (const [role, count] of Object.entries(scenario.nodes)) {
    for (const fewer of [1, 2, 3, 4, 5, 7]) {
      if (fewer >= count) break;
      if (fewer < (system.roles[role]?.countMin ?? 1)) continue;
      const smaller = { ...scenario, nodes: { ...scenario.nodes, [role]: fewer } };
      if (!keepsGuarantees(scenario, smaller, catalogue)) continue;
      const left = hostsIn(smaller, system);
      const removed = [...hostsIn(scenario, system)].filter((id) => !left.has(id));
      if (!removed.some((id) => isNeeded(scenario, id))) yield withExistingHosts(smaller, system);
    }
  }
};

/**
 * Whether a server must stay: without it, the operations would fail for another reason, or the core would not be the
 * guaranteed one.
 */
function isNeeded({ core, workload: { script = [] } }: Scenario, id: HostId): boolean {
  if (Array.isArray(core) && core.includes(id)) return true;
  return mentions(
    script.map(({ key, value }) => [key, value]),
    id,
  );
}

/** Only as many clients as the script needs. Their numbers stay the same. */
export const fewerClients: Reduction = function* (scenario, { system }) {
  const { workload } = scenario;
  const used = new Set((workload.script ?? []).map(({ client }) => client));
  const needed = Math.max(1, clientIds(workload.clients).findLastIndex((id) => used.has(id)) + 1);
  if (needed < workload.clients)
    yield withExistingHosts({ ...scenario, workload: { ...workload, clients: needed } }, system);
};

/** Each client waits for its previous operation. */
export const sequential: Reduction = function* (scenario) {
  const { workload } = scenario;
  if (!workload.script?.some(({ overlaps }) => overlaps) || !systemKindOf(scenario).isCluster) return;
  const script = workload.script.map(({ overlaps: _, ...operation }) => operation);
  yield { ...scenario, workload: { ...workload, script } };
};

/** Simpler network, disks and clocks around the faults. */
export const simplerEnvironment: Reduction = function* (scenario) {
  for (const { remove } of conditions) {
    const simpler = remove(scenario);
    if (simpler !== undefined) yield simpler;
  }
  const { network, disk, ties } = scenario;
  if (ties !== 'fifo') yield { ...scenario, ties: 'fifo' };
  const latency = constantFor(network.latency);
  if (latency !== undefined) yield { ...scenario, network: { ...network, latency } };
  for (const kind of ['read', 'write', 'sync'] as const) {
    const constant = constantFor(disk[kind]);
    if (constant !== undefined) yield { ...scenario, disk: { ...disk, [kind]: constant } };
  }
};

/** A round duration in the middle of the distribution; undefined if it is already constant. */
function constantFor(distribution: Distribution): Distribution | undefined {
  switch (distribution.dist) {
    case 'constant':
      return undefined;
    case 'uniform':
      return { dist: 'constant', valueUs: rounded((distribution.minUs + distribution.maxUs) / 2) };
    case 'normal':
    case 'exponential':
      return { dist: 'constant', valueUs: rounded(distribution.meanUs) };
    case 'lognormal':
      return { dist: 'constant', valueUs: rounded(distribution.medianUs) };
    case 'pareto':
      return { dist: 'constant', valueUs: rounded(distribution.scaleUs) };
  }
}

/** Faults that are shorter or affect fewer machines. */
export const milderFaults: Reduction = function* (scenario) {
  for (const [index, line] of scenario.faults.entries()) {
    for (const milder of milderThan(line))
      if ((milder.atUs ?? 0) < scenario.durationUs) yield replaced(scenario, index, milder);
  }
};

function* milderThan(line: TimedFault): Iterable<TimedFault> {
  const { fault, forUs } = line;
  if (forUs !== undefined && forUs > 20_000) {
    for (const part of [10, 2]) yield { ...line, forUs: Math.max(10_000, rounded(forUs / part)) };
  }
  // A long outage may only matter for what happens towards its end.
  if (forUs !== undefined && forUs > 2 * second && line.atUs !== undefined) {
    for (const part of [10, 2]) {
      const shorterUs = rounded(forUs / part);
      yield { ...line, atUs: line.atUs + forUs - shorterUs, forUs: shorterUs };
    }
  }
  for (const smaller of withOneHostLess(fault)) yield { ...line, fault: smaller };
  if (fault.kind === 'kill' && fault.unsentTo !== undefined) {
    const { unsentTo: _, ...delivering } = fault;
    yield { ...line, fault: delivering };
  }
  if (fault.kind === 'kill' && fault.storage !== 'keep')
    yield { ...line, fault: { ...fault, storage: 'keep' } };
  if (fault.kind === 'kill' && fault.afterEffects !== undefined) {
    // An immediate kill is easier to understand than one in the middle of a turn.
    yield { ...line, fault: immediate(fault) };
    if (line.atUs !== undefined) {
      for (const laterUs of [20_000, 100_000])
        yield { ...line, atUs: line.atUs + laterUs, fault: immediate(fault) };
    }
  }
}

/** A kill that does not wait for the middle of a turn. */
export const immediate = ({ afterEffects: _, interrupts: __, ...kill }: FaultOf<'kill'>): FaultOf<'kill'> =>
  kill;

function* withOneHostLess(fault: Fault): Iterable<Fault> {
  if ('targets' in fault && Array.isArray(fault.targets) && fault.targets.length > 1) {
    yield* fault.targets.flatMap((removed) => restrictedTo(fault, (id) => id !== removed) ?? []);
  }
  if (fault.kind === 'partition' && fault.shape === 'groups') {
    for (const [number, group] of fault.groups.entries()) {
      if (group.length === 1) continue;
      // A server without a group would reach both sides, which is harder to follow than a clean split.
      for (const removed of group.filter(isClient)) {
        const smaller = group.filter((id) => id !== removed);
        yield { ...fault, groups: fault.groups.with(number, smaller) };
      }
    }
  }
}

/** Faults and operations at round times. */
export const rounderTimes: Reduction = function* (scenario) {
  for (const [index, line] of scenario.faults.entries()) {
    for (const unit of [second, second / 10, second / 100, second / 1000]) {
      const { atUs, forUs } = line;
      const at = atUs === undefined ? undefined : Math.round(atUs / unit) * unit;
      if (at !== undefined && at !== atUs && at < scenario.durationUs) {
        yield replaced(scenario, index, { ...line, atUs: at });
      }
      const lasts = forUs === undefined ? undefined : Math.max(1, Math.round(forUs / unit)) * unit;
      if (lasts !== undefined && lasts !== forUs) yield replaced(scenario, index, { ...line, forUs: lasts });
    }
  }
  const script = scenario.workload.script ?? [];
  for (const unit of [second / 10, second / 100, second / 1000]) {
    const rounded = script.map((operation) => ({
      ...operation,
      atUs: Math.max(unit, Math.round(operation.atUs / unit) * unit),
    }));
    if (rounded.some(({ atUs }, index) => atUs !== script[index]!.atUs)) {
      yield { ...scenario, workload: { ...scenario.workload, script: rounded } };
    }
  }
};

const replaced = (scenario: Scenario, index: number, line: TimedFault): Scenario => ({
  ...scenario,
  faults: scenario.faults.with(index, line),
});

/** Removes the beginning of the run, and moves the rest forward. */
export const beginsLater: Reduction = function* (scenario, { violatedUs }) {
  // A cluster needs some time to start.
  const startUs = second / 2;
  for (const windowUs of [second / 2, second, 2 * second, 4 * second]) {
    const shiftUs = violatedUs - windowUs - startUs;
    if (shiftUs <= second / 10) continue;
    const sooner = <T extends { readonly atUs?: number }>(items: readonly T[]): T[] =>
      items.flatMap((item) => {
        const atUs = (item.atUs ?? 0) - shiftUs;
        return atUs < 0 ? [] : [{ ...item, atUs }];
      });
    const { script } = scenario.workload;
    const whole = script && groupsBeginning(script, (atUs) => atUs >= shiftUs);
    const durationUs = Math.max(second / 10, scenario.durationUs - shiftUs);
    yield withScript({ ...scenario, durationUs, faults: sooner(scenario.faults) }, whole && sooner(whole));
  }
};
