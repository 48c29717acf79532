/**
 * Writes a run as a script: its random faults and operations become entries of the scenario. With the same seed, the script
 * is the same run, because all other random choices keep their labels.
 */
import { interruptionLabel } from '../../run/drivers/interruptions.ts';
import { isFinalFault } from '../../run/drivers/read-back.ts';
import type { Outcome } from '../../run/outcome.ts';
import { type ChosenSetting, withSettings } from '../../run/settings/chosen.ts';
import type { Scenario } from '../../scenario/index.ts';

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
        script: workload.script ?? record.script ?? [],
      },
    }),
    atLeast: { operations: 0, overlapping: [0, 1], faults: 0 },
  };
}
