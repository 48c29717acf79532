/** What becomes of the recovery phase if the safety phase ends early. */

import { expect, test } from 'vitest';
import { Phases } from '../../../sim/engine/run/phases/phases.ts';
import { systemKindOf } from '../../../sim/engine/scenario/kind.ts';
import { shortForm } from '../../../sim/engine/scenario/machines/spec.ts';
import type { DrawnScenario } from '../../../sim/engine/scenario/scenario.ts';
import type { World } from '../../../sim/engine/world/world.ts';

const secondUs = 1_000_000;
const programs = { node: { kind: 'program', run: './node.js', count: 3, disk: 'own' } };

test.each<[string, number, number, object, object?]>([
  ['a protocol', 20, 65, shortForm('raft')],
  ['a cluster of programs', 76, 9, programs],
  ['a cluster of programs', 20, 15, programs],
  ['a cluster of programs with clients that stop by themselves', 20, 65, programs, { stopAfter: 80_000 }],
])(
  '%s whose faults end after %i of 80 s gets %i s to recover instead of 5',
  (_, endS, recoveryS, machines, options = {}) => {
    const scheduledUs: number[] = [];
    const world = { at: (atUs: number) => void scheduledUs.push(atUs) } as unknown as World;
    const scenario = { machines, workload: { options }, durationUs: 80 * secondUs, recoveryUs: 5 * secondUs };
    const phases = new Phases(
      world,
      undefined,
      scenario as unknown as DrawnScenario,
      systemKindOf({ machines } as DrawnScenario),
    );
    phases.schedule();
    phases.endSafetyAt(endS * secondUs);

    expect(phases.lengths).toEqual({ durationUs: endS * secondUs, recoveryUs: recoveryS * secondUs });
    expect(scheduledUs).toContain((endS + recoveryS) * secondUs);
    // Checks derive the planned end of the run from this sum.
    expect(scenario.durationUs - phases.droppedUs + scenario.recoveryUs).toBe(phases.recoveryEndUs);
  },
);
