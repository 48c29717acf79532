/** The driver of the trial before a sweep. */
import type { Scenario } from '../../scenario/scenario.ts';
import type { Driver } from '../driver.ts';
import { Clients, slowSetUp } from './clients.ts';

/** Lets the workload look for mistakes in a scenario. They become the run's `setUpFailure`. */
export const trialDriver = ({ durationUs, regression }: Scenario): Driver => ({
  controlsRun: true,
  isScripted: true,
  start(run) {
    const { workload, world } = run;
    world.programs.accesses.isFollowing = false;
    world.programs.absences.trustsTasks = false;
    const clients = new Clients(run);
    const tryOut = async () => {
      clients.setUpFailure =
        world.nowUs >= durationUs && regression === undefined
          ? slowSetUp
          : await clients.on('c1', (host) => workload.tryOut?.(clients.context, host));
      world.loop.stop();
    };
    return { boot: clients.afterSetUp(tryOut), report: () => ({ setUpFailure: clients.setUpFailure }) };
  },
});
