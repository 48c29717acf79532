/** The driver that lets each client run the program of the scenario's workload. */
import type { AnyProgram, Host } from '../../../protocols/host.ts';
import type { ConcurrentRun } from '../../check/index.ts';
import type { ActiveDriver, Driver } from '../driver.ts';
import { Clients } from './clients.ts';
import { hasFinalState, readFinalState } from './final-state.ts';
import { ReadBack } from './read-back.ts';
import { Rounds } from './rounds.ts';
import { serialSupportOf } from './serial-support.ts';

export const workloadDriver: Driver = {
  controlsRun: false,
  isScripted: false,
  start(run) {
    const clients = new Clients(run);
    return driveClients(clients, run.workload.program(clients.context));
  },
};

/** The same in a few rounds instead of at a rate, for a run that is compared with serial runs. */
export const roundsDriver: Driver = {
  controlsRun: false,
  isScripted: false,
  isSparse: true,
  start(run) {
    const clients = new Clients(run);
    const rounds = new Rounds(clients);
    const program = serialSupportOf(run.workload).program(clients.context, ({ id }) => rounds.next(id));
    return driveClients(clients, program, () => rounds.plan());
  },
};

/**
 * Has the clients set up, run a program, and read the final state in the end.
 * @param onSetUp is called between the set-up and the program, if there is a set-up
 */
export function driveClients(clients: Clients, program: AnyProgram, onSetUp?: () => void): ActiveDriver {
  const begin = (ids: readonly string[]) => {
    onSetUp?.();
    for (const id of ids) void clients.on(id, program as (host: Host<never>) => unknown);
  };
  const readBack = new ReadBack(clients);
  let concurrentRun: ConcurrentRun | undefined;
  const readForSerialRuns = async () => {
    concurrentRun = await readFinalState(clients);
    clients.run.world.loop.stop({ reason: 'paused' });
  };
  return {
    boot: clients.hasSetUp ? clients.afterSetUp(begin, program) : program,
    finalReads() {
      if (readBack.isWanted) return () => readBack.start();
      return hasFinalState(clients) ? readForSerialRuns : undefined;
    },
    report: () => ({
      setUpFailure: clients.setUpFailure,
      readBack: readBack.record,
      restartUs: readBack.restartUs,
      concurrentRun,
    }),
  };
}
