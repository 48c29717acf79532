import type { Catalogue } from '../../sim/engine/scenario/catalogue/catalogue.ts';
import { asRegression } from '../../sim/engine/scenario/regression.ts';
import { serialEquivalenceCheck } from '../evidence.ts';
import { type Experiment, replicaOf } from './experiment.ts';
import { duplicateOf, isQuorumRead } from './moves.ts';
import { hasManyReads } from './replay.ts';
import type { WebScenario } from './scenario.ts';
import { scriptListing } from './script.ts';
import type { ReplayChanges } from './search.ts';
import type { TestedSystem } from './system.ts';

/** The system as its user has described it, and the seed that has searched it. */
interface SeedOrigin {
  readonly system: TestedSystem;
  readonly seed: string;
  readonly catalogue: Catalogue;
}

/** The scenario of a failure file. It has nothing but this experiment, and pins its seed. `steady` is the scenario of the search. */
export function failureScenarioOf(
  { probes, ...rest }: Experiment,
  steady: WebScenario,
  { system, seed, catalogue }: SeedOrigin,
  {
    check = serialEquivalenceCheck,
    ignore: added = [],
    recoveryUs = steady.recoveryUs,
    isStrict,
    skipsInvariants,
  }: ReplayChanges = {},
): WebScenario {
  const { requests } = system.support;
  // Store only the reads that the replay needs. It usually sends the scenario's listed reads anyway, so those are dropped unless, for
  // example, one of them may have caused a crash.
  const needed = probes.filter(
    (probe) =>
      hasManyReads(system) ||
      isQuorumRead(probe) ||
      replicaOf(probe) !== undefined ||
      requests.every(({ name, isRead }) => name !== probe.f || !isRead) ||
      (check === 'no-uncaught-error' && rest.round.length < 2),
  );
  const experiment = {
    ...rest,
    probes: needed.map((probe) => duplicateOf(probe, 's')),
  };
  const { rounds: _, settings: { routes: __, ...settings } = {}, ...others } = steady.workload;
  const workload = {
    ...others,
    ...(steady.workload.settings && { settings }),
    ...(added.length > 0 && { ignore: [...(others.ignore ?? []), ...added] }),
    experiment,
    script: scriptListing(experiment),
  };
  const { warnings, about } = system.scenario;
  const { invariants, ...unchecked } = steady;
  const whole = {
    ...unchecked,
    ...(invariants && !skipsInvariants && { invariants }),
    about,
    recoveryUs,
    ...(warnings && { warnings }),
    workload,
    seeds: [seed],
  };
  const regression = asRegression(whole, check, catalogue);
  return {
    ...regression,
    workload: { ...regression.workload, experiment },
    checks: steady.checks,
    ...(isStrict && { warnings: 'fail' }),
  };
}
