/**
 * Writes a run as a script: its random faults and operations become entries of the scenario. With the same seed, the script
 * is the same run, because all other random choices keep their labels.
 */
import type { Operation } from '../../../check/index.ts';
import { interruptionLabel } from '../../run/drivers/interruptions.ts';
import { isFinalFault } from '../../run/drivers/read-back.ts';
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

  const { nemesis: _, shortRunEvents: __, killsOutsideCore: ___, ...rest } = withSettings(scenario, settings);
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
        script: workload.script ?? operations.flatMap(scripted),
      },
    }),
    atLeast: { operations: 0, overlapping: [0, 1], faults: 0 },
  };
}

const scripted = ({ client, callUs, f, key, value }: Operation): ScriptedOperation[] =>
  client === undefined || callUs === undefined
    ? []
    : [{ client, atUs: callUs, f, ...(key !== undefined && { key }), ...(value !== undefined && { value }) }];
