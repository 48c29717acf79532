/** The driver of the trial before a sweep. */

import type { Host } from '../../../../protocols/host.ts';
import type { SetUpFailure } from '../../scenario/catalogue/workload.ts';
import type { SystemKind } from '../../scenario/kind.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import type { ProgramInspector } from '../../world/programs/inspector.ts';
import type { Driver } from '../driver.ts';
import { Clients, slowSetUp } from './clients.ts';
import { awaitFirstWrite } from './first-write.ts';
import { tryOperator } from './operator-trial.ts';

/** Looks inside the programs of a trial. */
export interface TrialInspection {
  readonly inspector: ProgramInspector;
  /** Whether it needs the log of accesses. */
  readonly readsAccesses: boolean;
  /** Is called on the first client, if the workload has found no mistake. */
  inspect(clients: Clients, host: Host<never>): Promise<void>;
}

/**
 * Whether the trial requires a write to succeed before the sweep begins. Scripts, regression tests and scenarios that expect a failure are
 * exempt, because failing writes may be exactly what they are about.
 */
const needsWrite = (scenario: Scenario, kind: SystemKind): boolean =>
  (scenario.workload.model !== undefined || kind.isCluster) &&
  scenario.workload.script === undefined &&
  scenario.regression === undefined &&
  scenario.expect.verdict === 'passed' &&
  scenario.atLeast.operations > 0;

async function tryToWrite(clients: Clients, scenario: Scenario): Promise<SetUpFailure | undefined> {
  const { isWrite, tryReads } = clients.run.workload;
  const first = isWrite && (await awaitFirstWrite(clients, isWrite));
  if (first === undefined || 'failure' in first) return first?.failure;
  const failure = await clients.on('c1', (host) => tryReads?.(clients.context, host, first.write));
  const { operator } = clients.run.world;
  if (operator === undefined || (failure !== undefined && !failure.isWarning)) return failure;
  return (await tryOperator(clients, operator, scenario)) ?? failure;
}

/** Lets the workload look for mistakes in a scenario. They become the run's `setUpFailure`. */
export const trialDriver = (scenario: Scenario, inspection?: TrialInspection): Driver => ({
  controlsRun: true,
  isScripted: true,
  start(run) {
    const { workload, world } = run;
    const { durationUs, regression } = scenario;
    world.programs.accesses.isFollowing = inspection?.readsAccesses === true;
    world.programs.missingFeatures.trustsTasks = false;
    if (inspection !== undefined) world.programs.inspectors.push(inspection.inspector);
    const clients = new Clients(run);
    const tryOut = async () => {
      clients.setUpFailure =
        world.nowUs >= durationUs + run.phases.delayUs && regression === undefined
          ? slowSetUp
          : await clients.on('c1', (host) => workload.tryOut?.(clients.context, host));
      if (clients.setUpFailure === undefined && needsWrite(scenario, run.kind))
        clients.setUpFailure = await tryToWrite(clients, scenario);
      if (
        inspection !== undefined &&
        (clients.setUpFailure === undefined || clients.setUpFailure.isWarning)
      ) {
        run.phases.isBusy = () => true;
        await clients.on('c1', (host) => inspection.inspect(clients, host));
      }
      world.loop.stop();
    };
    return { boot: clients.afterSetUp(tryOut), report: () => ({ setUpFailure: clients.setUpFailure }) };
  },
});
