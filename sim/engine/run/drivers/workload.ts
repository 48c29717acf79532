/** The driver that lets each client run the program of the scenario's workload. */
import type { AnyProgram, Host } from '../../../../protocols/host.ts';
import type { ActiveDriver, Driver } from '../driver.ts';
import { Clients } from './clients.ts';
import { ReadBack } from './read-back.ts';

export const workloadDriver: Driver = {
  controlsRun: false,
  isScripted: false,
  start(run) {
    const clients = new Clients(run);
    return driveClients(clients, run.workload.program(clients.context));
  },
};

/** Has the clients set up, run a program, and read the final state in the end. */
export function driveClients(clients: Clients, program: AnyProgram): ActiveDriver {
  const begin = (ids: readonly string[]) => {
    for (const id of ids) void clients.on(id, program as (host: Host<never>) => unknown);
  };
  const readBack = new ReadBack(clients);
  return {
    boot: clients.hasSetUp ? clients.afterSetUp(begin, program) : program,
    finalReads: () => (readBack.isWanted ? () => readBack.start() : undefined),
    context: clients.context,
    report: () => ({
      setUpFailure: clients.setUpFailure,
      doubt: clients.run.workload.doubtOf?.(clients.context),
      readBack: readBack.record,
      finalReadsUs: readBack.finalReadsUs,
      finalFaultsUs: readBack.finalFaultsUs,
    }),
  };
}
