/** The driver that has each client perform the operations which the scenario's workload generates. */
import type { AnyProgram, Host, HostId } from '../../../../protocols/host.ts';
import { getOrCreate } from '../../../check/collections.ts';
import { commandOf } from '../../scenario/catalogue/session.ts';
import { SimulatedRandom } from '../../world/machines/random.ts';
import { ClientTimer } from '../../world/machines/timers.ts';
import type { ActiveDriver, Driver } from '../driver.ts';
import { Clients } from './clients.ts';
import { ReadBack } from './read-back.ts';
import { ScriptRecorder } from './script-recorder.ts';

export const workloadDriver: Driver = {
  controlsRun: false,
  isScripted: false,
  start(run) {
    const { world, workload } = run;
    const clients = new Clients(run);
    const recorder = run.isRecorded ? new ScriptRecorder(world) : undefined;
    // A script has no generators, so their draws must not shift those of the client library.
    const streams = { stream: (label: string) => world.choices.separateStream(label) };
    const randoms = new Map<HostId, SimulatedRandom>();
    const driving = driveClients(clients, async (host: Host<never>) => {
      const incarnation = world.machine(host.id).incarnation!;
      const client = await clients.start(host);
      const recording = recorder?.follow(host.id);
      await clients.generators.generate(client, {
        random: getOrCreate(randoms, host.id, () => new SimulatedRandom(streams, `${host.id} `)),
        sleep: (ms) => new Promise((resolve) => new ClientTimer(incarnation, resolve, recording).start(ms)),
        async ask(asked, group) {
          const command = commandOf(asked);
          recording?.asked(command, group);
          const reply = await client.perform(command);
          recording?.ended();
          return reply;
        },
      });
    });
    const hasScript = recorder !== undefined && workload.operations?.length !== 0;
    return hasScript ? { script: () => recorder.script(), ...driving } : driving;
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
