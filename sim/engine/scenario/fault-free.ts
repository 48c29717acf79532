/** The variant of a scenario in which nothing goes wrong, for runs that show what a system normally does. */
import { withoutMachineFaults } from './machines/spec.ts';
import { nothingRequired } from './regression.ts';
import type { Scenario } from './scenario.ts';

/** The duration of a fault-free run. It is only an upper limit, because the run's driver or observer ends it. */
const endlessUs = 24 * 3_600_000_000;

/** The scenario without a nemesis, unreliable links and varied settings. The faults that it lists remain. */
export function withoutRandomFaults(scenario: Scenario): Scenario {
  const { nemesis, buggify, lockPauses, varied, temporary, without, ...rest } = scenario;
  const { between, reset, ...network } = scenario.network;
  const never = [0, 1] as const;
  return {
    ...rest,
    machines: withoutMachineFaults(scenario.machines),
    network: {
      ...network,
      links: [],
      loss: never,
      duplicate: never,
      corrupt: never,
      reorder: { ...network.reorder, odds: never },
    },
  };
}

/** The scenario without faults, checks and varied settings. */
export function faultFreeScenario(scenario: Scenario): Scenario {
  const { regression, saved, invariants, probes, ...rest } = withoutRandomFaults(scenario);
  const { script, ...workload } = scenario.workload;
  return {
    ...rest,
    name: '',
    about: '',
    durationUs: endlessUs,
    recoveryUs: 0,
    clocks: { skewUs: 0 },
    workload,
    faults: [],
    checks: [],
    standbyChecks: [],
    seeds: [],
    expect: { verdict: 'passed' },
    atLeast: nothingRequired,
  };
}
