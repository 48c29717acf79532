/**
 * Writes a run as a script: its random faults and operations become entries of the scenario. With the same seed, the script
 * is the same run, because all other random choices keep their labels.
 */
import type { Operation } from '../../../check/index.ts';
import { interruptionLabel } from '../../run/drivers/interruptions.ts';
import { isFinalFault } from '../../run/drivers/read-back.ts';
import type { PreparedOperation } from '../../run/observing/recorder.ts';
import type { Outcome } from '../../run/outcome.ts';
import { type ChosenSetting, withSettings } from '../../run/settings/chosen.ts';
import type { Scenario } from '../../scenario/index.ts';
import type { ScriptedOperation } from '../../scenario/scenario.ts';

/**
 * @param includesOperations false if the workload does not support scripts; its operations then stay random
 * @param settings those that the run has chosen, or fewer
 * @throws TypeError if the outcome has no record
 */
export function toScript(
  scenario: Scenario,
  outcome: Outcome,
  includesOperations: boolean,
  settings: readonly ChosenSetting[] = outcome.record?.settings ?? [],
): Scenario {
  const { record } = outcome;
  if (record === undefined) throw new TypeError('only a recorded run can be written as a script');

  const { nemesis, shortRunEvents, killsOutsideCore, standbyChecks, ...rest } = withSettings(
    scenario,
    settings,
  );
  const { workload } = rest;
  const { readBack } = record;
  const operations = record.history.slice(0, readBack?.operationsBefore);
  return {
    ...rest,
    ...record.phases,
    checks: record.checks,
    core: record.core,
    faults: record.faults.filter(({ label }) => !isFinalFault(label) && label !== interruptionLabel),
    ...(readBack && { readBack: readBack.kind }),
    // The operations of an existing script may have started later than it says, so they are not replaced.
    ...(includesOperations && {
      workload: {
        ...workload,
        script: workload.script ?? scripted(operations, record.preparations ?? []),
      },
    }),
    atLeast: { operations: 0, overlapping: [0, 1], faults: 0 },
  };
}

/** An operation overlaps if its client has called it before an earlier one had ended. One that was prepared begins with its preparation. */
function scripted(
  operations: readonly Operation[],
  preparations: readonly PreparedOperation[],
): ScriptedOperation[] {
  const keyOf = ({ client, f, key, value }: Operation | PreparedOperation) =>
    JSON.stringify([client, f, key, value]);
  const prepared = new Set(preparations.map(keyOf));
  const busyUntil = new Map<string, number>();
  const direct = operations.flatMap((operation) => {
    const { client, call, return: end, callUs, f, key, value } = operation;
    if (client === undefined || callUs === undefined || prepared.has(keyOf(operation))) return [];
    const until = busyUntil.get(client) ?? 0;
    busyUntil.set(client, Math.max(until, end ?? Number.POSITIVE_INFINITY));
    const invocation = { f, ...(key !== undefined && { key }), ...(value !== undefined && { value }) };
    return { client, atUs: callUs, ...invocation, ...(call < until && { overlaps: true }), position: call };
  });
  return [...preparations, ...direct]
    .sort((left, right) => left.position - right.position)
    .map(({ position: _, ...entry }) => entry);
}
