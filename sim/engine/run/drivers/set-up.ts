/** Lets a test start its machines before a workload or a script drives them. */
import type { Host } from '../../../../protocols/host.ts';
import { testHostId } from '../../scenario/hosts.ts';
import { alarm } from '../../world/machines/timers.ts';
import type { ActiveDriver, Driver, DriverContext } from '../driver.ts';

/**
 * Runs on the machine of the test. It calls `done` once the system is ready, or else ends the run. Returns the function that serves as the
 * driver's `report` until then.
 */
export type TestSetUp = (run: DriverContext, host: Host<never>, done: () => void) => ActiveDriver['report'];

/** The driver, which only starts once the set-up is done. Without a set-up, it is returned as it is. */
export function afterSetUp(setUp: TestSetUp | undefined, driver: Driver): Driver {
  return setUp === undefined
    ? driver
    : { ...driver, hasMachine: true, start: (run) => start(setUp, driver, run) };
}

function start(setUp: TestSetUp, driver: Driver, run: DriverContext): ActiveDriver {
  const { world, phases, nemesis } = run;
  const clients: Host<never>[] = [];
  let schedule = () => {};
  const begin = () => {
    // Update `driving` in place, because the run already holds a reference to it.
    const { boot } = Object.assign(driving, driver.start(run));
    schedule();
    // Extend the phases by the time of the set-up, so that random faults get the whole duration. Without a nemesis, this is the replay of a
    // recorded run, whose times already include the set-up.
    if (nemesis !== undefined) phases.delay(world.nowUs);
    for (const host of clients) void alarm(world.machine(host.id).incarnation!, 0).then(() => boot(host));
  };
  const driving: ActiveDriver = {
    boot(host: Host<never>) {
      if (host.id === testHostId) driving.report = setUp(run, host, () => world.at(world.nowUs, begin));
      else clients.push(host);
    },
    whenReady(task) {
      schedule = task;
    },
    report: () => ({}),
  };
  return driving;
}
