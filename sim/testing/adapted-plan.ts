/** Lets a failure that was saved under other options run under those that its test has now. */
import type { OptionValues } from '../../protocols/options.ts';
import type { Scenario } from '../engine/index.ts';
import { restartsAll } from '../engine/scenario/catalogue/stall.ts';
import { hostsOf } from '../engine/scenario/hosts.ts';
import { systemOf } from '../engine/scenario/machines/system.ts';
import { isOpen } from '../engine/scenario/open.ts';
import { allowsVariantsOf } from '../engine/world/faults/permissions.ts';
import type { Fault } from '../engine/world/spec.ts';
import type { Loaded } from '../sweep/load/load.ts';
import type { TestCase } from './saved-failures.ts';

/**
 * Says which of these faults a scenario no longer has, if any.
 * @param servers decide whether a partition has halves or a bridge
 */
export function forbiddenIn(
  faults: readonly { readonly fault: Fault }[],
  { nemesis, faults: listed }: Scenario,
  servers: string[] = [],
): string | undefined {
  const isAllowed = (fault: Fault) =>
    listed.some((line) => line.fault.kind === fault.kind) ||
    (nemesis !== undefined && allowsVariantsOf(nemesis, fault, { servers }));
  const forbidden = faults.find(({ fault }) => !isAllowed(fault));
  return forbidden && `needs the fault ${forbidden.fault.kind}, which the test no longer has in that form`;
}

const finalRestart = { fault: { kind: 'kill', targets: 'all', storage: 'keep' } } as const;

/**
 * The plan keeps its faults, its operations and its timing. The system, and what is expected of it, are what the test says now.
 * @returns the plan, or why it cannot run
 */
function adaptedPlan(plan: Scenario, { scenario: now, catalogue }: Loaded): Scenario | string {
  if (plan.workload?.type !== now.workload.type) return 'was found with another workload, or with none';
  if (now.assumes !== undefined && JSON.stringify(plan.assumes) !== JSON.stringify(now.assumes))
    return 'was found under other assumptions';
  const merged = (section: string, saved: OptionValues, given: OptionValues) => ({
    ...given,
    ...Object.fromEntries(Object.entries(saved).filter(([name]) => isOpen(now, `${section}.${name}`))),
  });
  const servers = hostsOf(systemOf(now, catalogue), plan).servers.map(({ id }) => id);
  const { machines, checks, standbyChecks, invariants, warnings } = now;
  return (
    forbiddenIn([...plan.faults, ...(restartsAll(plan.readBack) ? [finalRestart] : [])], now, servers) ??
    ({
      ...plan,
      ...{ machines, checks, standbyChecks, invariants, warnings },
      options: merged('options', plan.options, now.options),
      workload: {
        ...plan.workload,
        options: merged('workload', plan.workload.options, now.workload.options),
      },
    } as Scenario)
  );
}

/** @returns the case, or why it cannot run */
export function adaptedCase(saved: TestCase<Scenario>, now: Loaded): TestCase<Scenario> | string {
  const plan = saved.plan && adaptedPlan(saved.plan, now);
  return typeof plan === 'string' ? plan : { ...saved, plan };
}
