/** Runs in which a script experiments with a system, and which no check judges. */

import type { Calibration } from '../../run/profile/calibration.ts';
import { plainSeed, type Seed } from '../../run/strategy.ts';
import { merged } from '../../scenario/changes.ts';
import { faultFreeScenario } from '../../scenario/fault-free.ts';
import { isOpen } from '../../scenario/open.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { withPatientClients } from '../../scenario/slow-start.ts';
import { Attacker } from './attacker.ts';
import { playDuringFaults, type Script, sleep, withNemesis } from './script.ts';

/** No experiment needs a longer fault. */
export const silenceUsMax = 65_000_000;

/** The scenario in which nothing goes wrong by chance, and clients wait for `timeoutUs`. */
export function laboratoryFor(scenario: Scenario, timeoutUs: number): Scenario {
  const calm = faultFreeScenario(scenario);
  const nemesis = { ...scenario.nemesis!, lasts: { dist: 'constant', valueUs: silenceUsMax } } as const;
  return merged(
    { ...withPatientClients(calm, calm.durationUs), nemesis, readBack: 'none' },
    {
      workload: {
        ...(isOpen(scenario, 'workload.clients') && { clients: 6 }),
        // In a sharded store, a write to another key would look like a failover.
        ...(isOpen(scenario, 'workload.keys') && { keys: 1 }),
        ...('timeout' in scenario.workload.options && { options: { timeout: timeoutUs / 1000 } }),
      },
    },
  );
}

/** The seed of a run that waits until the system works, performs an experiment, and ends. */
export function seedFor(measure: (attacker: Attacker) => Script, calibration: Calibration): Seed {
  function* afterStart(attacker: Attacker): Script {
    yield sleep(1);
    if (yield* attacker.awaitStart()) yield* measure(attacker);
    attacker.run.world.loop.stop({ reason: 'interrupted' });
  }
  const install = withNemesis((run) => playDuringFaults(run, afterStart(new Attacker(run, calibration))));
  const seed = plainSeed('1');
  return { ...seed, strategy: { ...seed.strategy, install } };
}
