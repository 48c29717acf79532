/** The driver that lets each client run the program of the scenario's workload. */
import type { AnyProgram, Host } from '../../../protocols/host.ts';
import type { ConcurrentRun } from '../../check/index.ts';
import { isComparedSerially } from '../../scenario/serial.ts';
import type { ActiveDriver, Driver } from '../driver.ts';
import { Clients } from './clients.ts';
import { hasFinalState, readFinalState } from './final-state.ts';
import { ReadBack } from './read-back.ts';
import { playCollisions } from './rounds/collisions.ts';
import { playCrashes } from './rounds/crashes.ts';
import type { RoundsPlan } from './rounds/plan.ts';
import { playUnderFaults } from './rounds/random.ts';
import { Rounds } from './rounds/rounds.ts';
import { serialSupportOf } from './serial-support.ts';

export const workloadDriver: Driver = {
  controlsRun: false,
  isScripted: false,
  start(run) {
    const clients = new Clients(run);
    return driveClients(clients, run.workload.program(clients.context));
  },
};

const players = { collisions: playCollisions, crashes: playCrashes, faults: playUnderFaults };

/** The same in rounds instead of at a rate, for a run that is compared with serial runs. */
export const roundsDriver = (plan: RoundsPlan): Driver => ({
  controlsRun: false,
  isScripted: false,
  isSparse: true,
  start(run) {
    const clients = new Clients(run);
    const rounds = new Rounds(clients, plan);
    const program = serialSupportOf(run.workload).program(clients.context, ({ id }) => rounds.nextTurn(id));
    return driveClients(clients, program, () => rounds.start(players[plan.aim]));
  },
});

/**
 * Has the clients set up, run a program, and read the final state in the end.
 * @param direct tells the programs what to do. It is called after the set-up, if there is one
 */
export function driveClients(
  clients: Clients,
  program: AnyProgram,
  direct?: () => Promise<void>,
): ActiveDriver {
  const begin = (ids: readonly string[]) => {
    for (const id of ids) void clients.on(id, program as (host: Host<never>) => unknown);
    // A rejection outside of any machine would go unnoticed, whereas an error in a task ends the run.
    direct?.().catch((error) =>
      clients.run.world.at(0, () => {
        throw error;
      }),
    );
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
    interruptionOf(operation) {
      const { byOperation } = clients.interruptions;
      if (byOperation.size === 0 || !isComparedSerially(clients.run.scenario.workload)) return undefined;
      return byOperation.get(serialSupportOf(clients.run.workload).traitsOf(clients.context, operation).id!);
    },
    routeOf: (id) => clients.run.workload.routeOf?.(clients.context, id),
    report: () => ({
      setUpFailure: clients.setUpFailure,
      readBack: readBack.record,
      finalFaultsUs: readBack.finalFaultsUs,
      concurrentRun,
    }),
  };
}
