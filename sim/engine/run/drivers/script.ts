/** The driver that has clients perform given operations, each at its time or after the previous one of its client has ended. */
import type { Host } from '../../../../protocols/host.ts';
import type { ScriptedOperation } from '../../scenario/index.ts';
import type { Gate } from '../../scenario/interruption.ts';
import { alarm } from '../../world/machines/host.ts';
import type { Driver } from '../driver.ts';
import { Clients } from './clients.ts';
import { driveClients } from './workload.ts';

const regressionUsMax = 120_000_000;

/** Starting it throws a `TypeError` if the workload does not support scripts. */
export const scriptDriver = (script: readonly ScriptedOperation[]): Driver => ({
  controlsRun: false,
  isScripted: true,
  start(run) {
    const { scenario, workload, world } = run;
    if (workload.performer === undefined)
      throw new TypeError(`workload "${workload.name}" does not support scripts`);
    const clients = new Clients(run);
    const { interruptions } = clients;

    let finished = 0;
    // A program may have become slower since its regression test was kept.
    if (
      scenario.regression !== undefined &&
      clients.hasSetUp &&
      scenario.faults.length === 0 &&
      !scenario.nemesis
    )
      run.phases.isBusy = () => finished < scenario.workload.clients && world.nowUs < regressionUsMax;
    return driveClients(clients, async (host: Host<never>) => {
      const { incarnation, boots } = world.machine(host.id);
      // Operations that were due while the client was down are skipped. Those that were due during the set-up are only late.
      const fromUs = clients.hasSetUp && boots === 1 ? 0 : world.nowUs;
      const perform = workload.performer!(clients.context, host);
      const running: Promise<unknown>[] = [];
      for (const { client, atUs, overlaps, interrupt, ...invocation } of script) {
        if (client !== host.id || atUs < fromUs) continue;
        for (const earlier of overlaps ? [] : running.splice(0)) await earlier;

        // An alarm goes by the time of the run, whereas the clock of the client may be wrong.
        if (atUs > world.nowUs) await alarm(incarnation!, atUs - world.nowUs);
        if (interruptions.awaited !== undefined)
          await interruptions.awaited.then(() => alarm(incarnation!, 0));
        const gate: Gate = (id, send) => interruptions.during(id, interrupt, send);
        running.push(perform(invocation, gate));
      }
      await Promise.all(running);
      finished += 1;
    });
  },
});
