/** The driver that has clients perform given operations, each at its time or after the previous one of its client has ended. */
import type { Host, HostId } from '../../../../protocols/host.ts';
import { commandOf, type Reply } from '../../scenario/catalogue/session.ts';
import type { Gate } from '../../scenario/interruption.ts';
import { idle, type ScriptedOperation, withOperation } from '../../scenario/scenario.ts';
import { loggedFieldsOf } from '../../world/machines/copy.ts';
import { alarm } from '../../world/machines/timers.ts';
import type { Driver } from '../driver.ts';
import { Clients } from './clients.ts';
import { isExpected } from './commands.ts';
import { IdTranslator } from './returned-ids.ts';
import { Timetable } from './timetable.ts';
import { driveClients } from './workload.ts';

const regressionUsMax = 120_000_000;

/**
 * Creates a driver that performs the given operations.
 * @param isScripted false if they are the complete record of a random run (its plan), which is judged as strictly as that run was
 */
export const scriptDriver = (given: readonly ScriptedOperation[], isScripted: boolean): Driver => ({
  controlsRun: false,
  isScripted,
  start(run) {
    const { scenario, world } = run;
    const clients = new Clients(run);
    const { interruptions } = clients;

    let script = given;
    const translator = new IdTranslator(script);
    const timetables = new Map<HostId, Timetable>();
    const finished = new Set<HostId>();
    let unexpectedReplies = 0;
    /** The groups whose remaining operations are skipped, because one of their operations got an unexpected reply or lacked an id. */
    const abandoned = new Set<number | undefined>();
    const abandon = (group: number | undefined) => {
      unexpectedReplies += 1;
      if (group !== undefined) abandoned.add(group);
    };
    // The program may have become slower since this regression test was saved, so extend the safety phase until the script has finished.
    if (
      scenario.regression !== undefined &&
      clients.hasSetUp &&
      scenario.faults.length === 0 &&
      !scenario.nemesis
    )
      run.phases.isBusy = () => finished.size < scenario.workload.clients && world.nowUs < regressionUsMax;
    const driving = driveClients(clients, async (host: Host<never>) => {
      const { incarnation, boots } = world.machine(host.id);
      // Operations that were due while the client was down are skipped. Those that were due during the set-up are only late.
      const fromUs = clients.hasSetUp && boots === 1 ? 0 : world.nowUs;
      const { perform } = await clients.start(host);
      const open = new OpenOperations();
      const begin = ({ interrupt, group, expects, f, key, value, server }: ScriptedOperation) => {
        const gate: Gate = (id, send) => interruptions.during(id, interrupt, send);
        const command = commandOf({
          f,
          key: translator.translated(key),
          value: translator.translated(copyOf(value)),
        });
        clients.sendTo(host.id, server);
        open.add(perform(command, gate), (reply) => {
          translator.learn(expects, reply);
          if (expects !== undefined && !isExpected(reply, translator.translated(expects))) abandon(group);
        });
      };
      const entries = script.filter(({ client, atUs }) => client === host.id && atUs >= fromUs);
      const timetable = new Timetable(incarnation!, entries, async (isReplaced) => {
        for (let entry = timetable.current; entry !== undefined; entry = timetable.next()) {
          const { overlaps, group, ids, f } = entry;
          if (overlaps !== true) await open.atMost(Number(overlaps ?? 0));
          if (isReplaced()) return;
          await timetable.due();
          if (isReplaced()) return;
          if (f === idle || abandoned.has(group)) continue;
          if (run.recorder.admits(host.id)) return;
          if (!translator.knows(ids)) {
            abandon(group);
            continue;
          }
          if (interruptions.awaited !== undefined)
            await interruptions.awaited.then(() => alarm(incarnation!, 0));
          begin(entry);
        }
        await open.atMost(0);
        finished.add(host.id);
      });
      timetables.set(host.id, timetable);
      await timetable.workOff();
    });
    const add = (operation: ScriptedOperation) => {
      script = withOperation(script, operation);
      timetables.get(operation.client)?.add(operation);
    };
    return { ...driving, add, report: () => ({ unexpectedReplies, ...driving.report() }) };
  },
});

/** Many runs share a script, and a client library may change what it is given. */
const copyOf = (value: unknown): unknown =>
  typeof value === 'object' ? loggedFieldsOf({ value }).value : value;

/** The operations that one client has begun, and that have not ended. */
class OpenOperations {
  readonly #open = new Set<Promise<unknown>>();

  add(operation: Promise<Reply | undefined>, onReply: (reply: Reply | undefined) => void): void {
    // An error is left unhandled, which ends the run.
    const ending: Promise<void> = Promise.resolve(operation).then((reply) => {
      this.#open.delete(ending);
      onReply(reply);
    });
    this.#open.add(ending);
  }

  async atMost(count: number): Promise<void> {
    while (this.#open.size > count) await Promise.race(this.#open);
  }
}
