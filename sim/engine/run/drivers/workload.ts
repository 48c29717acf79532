/** The driver that has each client perform the operations which the scenario's workload generates. */
import type { AnyProgram, Host, HostId } from '../../../../protocols/host.ts';
import { getOrCreate } from '../../../check/collections.ts';
import type { ClientCommand, Reply } from '../../scenario/catalogue/session.ts';
import { neverSettles } from '../../world/machines/incarnation.ts';
import { SimulatedRandom } from '../../world/machines/random.ts';
import { ClientTimer } from '../../world/machines/timers.ts';
import type { ActiveDriver, Driver } from '../driver.ts';
import { Clients } from './clients.ts';
import { WorkloadLastClient } from './last-client.ts';
import { ScriptRecorder } from './script-recorder.ts';

/** A generator that asks for more operations than this in one event would never stop. */
const burstMax = 10_000;

export const workloadDriver: Driver = {
  controlsRun: false,
  isScripted: false,
  start(run) {
    const { world, workload } = run;
    const clients = new Clients(run);
    const recorder = run.isRecorded ? new ScriptRecorder(world) : undefined;
    // Generators draw from separate random streams. A replay from a script runs no generators, and the client library must still get the
    // same random numbers there.
    const streams = { stream: (label: string) => world.choices.separateStream(label) };
    const randoms = new Map<HostId, SimulatedRandom>();
    /** How many operations were asked for in the latest event that had any. */
    const burst = { event: -1, count: 0 };
    const driving = driveClients(clients, async (host: Host<never>) => {
      const machine = world.machine(host.id);
      const incarnation = machine.incarnation!;
      const client = await clients.start(host);
      const recording = recorder?.follow(host.id);
      const after = (ms: number, task: () => void) => new ClientTimer(incarnation, task, recording).start(ms);
      const perform = async (
        command: ClientCommand,
        onEnd?: (reply: Reply | undefined) => void,
        ended = (reply?: Reply) => reply,
      ) => {
        const reply = await client.perform(command);
        onEnd?.(reply);
        return ended(reply);
      };
      await clients.generators.generate(client, {
        random: getOrCreate(randoms, host.id, () => new SimulatedRandom(streams, `${host.id} `)),
        sleep: (ms) => new Promise((resolve) => after(ms, resolve)),
        pace: () => run.pacing.add(machine, incarnation, after),
        // This is not async, so that it throws synchronously and also stops a generator whose loop never awaits `ask`.
        ask(command, group, onEnd, server) {
          if (run.recorder.admits(host.id)) return neverSettles();
          if (world.loop.event !== burst.event) Object.assign(burst, { event: world.loop.event, count: 0 });
          burst.count += 1;
          if (burst.count > burstMax)
            throw new Error(
              `the workload "${workload.name}" asks for "${command.f}" again and again while no time passes; await think() and ask() in its loop`,
            );
          const entry = recording?.asked(command, group, server);
          clients.sendTo(host.id, server, entry?.wentTo);
          return perform(command, onEnd, entry?.ended);
        },
      });
    });
    const hasScript = recorder !== undefined && workload.operations?.length !== 0;
    return hasScript ? { script: () => recorder.script(), ...driving } : driving;
  },
};

/** Has the clients do the workload's set-up, if it has one, and then run `program`. One of them reads the final state at the end. */
export function driveClients(clients: Clients, program: AnyProgram): ActiveDriver {
  const begin = (ids: readonly string[]) => {
    for (const id of ids) void clients.on(id, program as (host: Host<never>) => unknown);
  };
  return {
    boot: clients.hasSetUp ? clients.afterSetUp(begin, program) : program,
    lastClient: new WorkloadLastClient(clients),
    context: clients.context,
    report: () => ({
      setUpFailure: clients.setUpFailure,
      steerableTo: clients.isSteerable ? clients.context.replicas : undefined,
      diagnosis: clients.run.workload.diagnoseRejections?.(clients.context),
    }),
  };
}
