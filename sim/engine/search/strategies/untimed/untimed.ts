/**
 * The faults that a scenario lists without a time. Each seed aims them anew, whichever strategy it names: that may be busy with a nemesis,
 * or have none to work with.
 */

import type { RunContext, Strategy } from '../../../run/strategy.ts';
import type { UntimedFault } from '../../../world/faults/script.ts';
import { preferReads } from '../../nemesis/clients.ts';
import { shortenSafety } from '../../nemesis/script.ts';
import { workloadOption } from '../../nemesis/settings.ts';
import { aim } from './aimer.ts';

/** The strategy, with the untimed faults of the scenario in addition to its own. */
export const aimingUntimedFaults = (strategy: Strategy): Strategy => ({
  ...strategy,
  settings(drawn) {
    if (drawn.given.nemesis !== undefined) return strategy.settings?.(drawn) ?? [];
    // Holders must sometimes keep a lock for as long as a failover takes. With a nemesis, other strategies see to that.
    return workloadOption('overstay', [undefined, 40, 40, 60], drawn.choices);
  },
  install(run) {
    strategy.install(run);
    const { script, scenario, world } = run;
    const endsUs: number[] = [];
    for (const untimed of script.untimed) {
      const onStart = () => {
        endsUs.push(world.nowUs + lengthUsOf(untimed, run));
        if (endsUs.length === scenario.faults.length && scenario.nemesis === undefined)
          keepEvidence(run, Math.max(...endsUs));
      };
      aim(run, untimed, onStart);
    }
  },
});

/** How long a fault that has just started needs. One that does not say gets a random part of the time that is left. */
function lengthUsOf({ label, forUs, fault }: UntimedFault, { world, phases }: RunContext): number {
  const leftUs = phases.safetyEndUs - world.nowUs;
  const givenUs = forUs ?? (fault.kind === 'kill' ? fault.restartAfterUs : undefined);
  // These consist of several steps, which the end of the safety phase would cut off.
  const wholeUs = fault.kind === 'restart' || fault.kind === 'members' ? leftUs : undefined;
  return givenUs ?? wholeUs ?? Math.ceil(leftUs / world.choices.stream(`${label} lasts`).pick([1, 2, 8]));
}

/**
 * To be called when the last fault has started. Later writes would hide one that was lost, so a short run ends with its faults, and in half
 * of all runs clients only read from now on.
 */
function keepEvidence(run: RunContext, faultsEndUs: number): void {
  const { world, scenario } = run;
  if (world.choices.chance([1, 2], 'reads after the faults')) preferReads(run);
  if (scenario.shortRunEvents !== undefined) shortenSafety(run, faultsEndUs - world.nowUs + 2);
}
