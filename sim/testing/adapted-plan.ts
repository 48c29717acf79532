/** Lets a failure that was saved under other options run under those that its test has now. */
import type { Scenario } from '../engine/index.ts';
import { clientIds, hostsOf } from '../engine/scenario/hosts.ts';
import { systemOf } from '../engine/scenario/machines/system.ts';
import type { Loaded } from '../sweep/load/load.ts';
import { forbiddenInPlan, varies } from './permitted-faults.ts';
import type { TestCase } from './saved-failures.ts';

export { forbiddenIn } from './permitted-faults.ts';

/**
 * The plan keeps its faults, its operations, and the settings that are still left to the seed. The system, the other settings, and what
 * is expected are what the test says now.
 * @returns the plan, or why it cannot run
 */
function adaptedPlan(plan: Scenario, { scenario: now, catalogue }: Loaded): Scenario | string {
  if (plan.workload?.type !== now.workload.type) return 'was found with another workload, or with none';
  if (now.assumes?.sequentialClients && plan.workload.script?.some(({ overlaps }) => overlaps))
    return 'needs a client that makes several calls at once, which the test no longer has';
  const system = systemOf(now, catalogue);
  const hosts = [...hostsOf(system, plan).servers.map(({ id }) => id), ...clientIds(plan.workload.clients)];
  const { links, regions = {} } = now.network;
  const linked = [...links.flatMap(({ from, to }) => [from, to]), ...Object.values(regions).flat()];
  const missing = linked.find((id) => !hosts.includes(id));
  if (missing !== undefined) return `was found without ${missing}, which the network of the test now has`;

  const stillVaried = (saved: object, pathOf: (name: string) => string) =>
    Object.fromEntries(Object.entries(saved).filter(([name]) => varies(now, pathOf(name))));
  const merged = (section: string, saved: object, given: object) => ({
    ...given,
    ...stillVaried(
      saved,
      (name) => `${section}.${section === 'clocks' ? name.replace(/(Us|Ppm)$/, '') : name}`,
    ),
  });
  const { machines, checks, standbyChecks, invariants, warnings, assumes } = now;
  const adapted = {
    ...plan,
    ...{ machines, checks, standbyChecks, invariants, warnings, assumes },
    ...(now.core === 'all' && !varies(now, 'core') && { core: now.core }),
    options: merged('options', plan.options, now.options),
    network: merged('network', plan.network, now.network),
    clocks: merged('clocks', plan.clocks, now.clocks),
    disk: merged('disk', plan.disk, now.disk),
    temporary: { ...now.temporary, ...stillVaried(plan.temporary ?? {}, (path) => path) },
    workload: { ...plan.workload, options: merged('workload', plan.workload.options, now.workload.options) },
  };
  return forbiddenInPlan(plan, now, system) ?? (adapted as Scenario);
}

/** @returns the case, or why it cannot run */
export function adaptedCase(saved: TestCase<Scenario>, now: Loaded): TestCase<Scenario> | string {
  const plan = saved.plan && adaptedPlan(saved.plan, now);
  return typeof plan === 'string' ? plan : { ...saved, plan };
}
