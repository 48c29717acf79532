/** The driver that has clients perform given operations, each at its time or after the previous one of its client has ended. */
import type { Host } from '../../../protocols/host.ts';
import type { ScriptedOperation } from '../../scenario/index.ts';
import type { Gate } from '../../scenario/rounds.ts';
import { isComparedSerially } from '../../scenario/serial.ts';
import { alarm } from '../../world/machines/host.ts';
import type { World } from '../../world/world.ts';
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
    // A script that only gives times would lose its race to any change in the program, so its overlapping operations take turns.
    const isTimed =
      scenario.faults.length === 0 &&
      scenario.nemesis === undefined &&
      script.every(({ interrupt }) => interrupt === undefined);
    const usual = isTimed && isComparedSerially(scenario.workload) ? ({ by: 'others' } as const) : undefined;
    const rounds = new ScriptRounds(script, world);
    if (script.some(({ round }) => round !== undefined)) interruptions.bePatient();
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
      for (const { client, atUs, overlaps, round, interrupt = usual, ...invocation } of script) {
        if (client !== host.id || atUs < fromUs) continue;
        for (const earlier of overlaps ? [] : running.splice(0)) await earlier;
        const dueUs = atUs + (round === undefined ? 0 : await rounds.delayUsOf(round));
        // An alarm goes by the time of the run, whereas the clock of the client may be wrong.
        if (dueUs > world.nowUs || round !== undefined)
          await alarm(incarnation!, Math.max(0, dueUs - world.nowUs));
        if (interruptions.awaited !== undefined)
          await interruptions.awaited.then(() => alarm(incarnation!, 0));
        const gate: Gate = ({ id }, send) => interruptions.during(id, interrupt, send);
        const performed = perform(invocation, gate);
        running.push(round === undefined ? performed : performed.then(() => rounds.noteEnd()));
      }
      await Promise.all(running);
      finished += 1;
    });
  },
});

/** Keeps the rounds of a script apart in a program that has become slower, and the operations of each round together. */
class ScriptRounds {
  readonly #script: readonly ScriptedOperation[];
  readonly #world: World;
  readonly #delaysUs: Promise<number>[] = [];
  readonly #waiting = new Map<number, () => void>();
  #ended = 0;

  constructor(script: readonly ScriptedOperation[], world: World) {
    this.#script = script;
    this.#world = world;
  }

  /** Resolves when the earlier rounds have ended, with how late this one is by then. */
  delayUsOf(round: number): Promise<number> {
    const first = this.#script.findIndex((operation) => operation.round === round);
    this.#delaysUs[round] ??= new Promise((resolve) => {
      const begin = () => resolve(Math.max(0, this.#world.nowUs - this.#script[first]!.atUs));
      if (this.#ended >= first) begin();
      else this.#waiting.set(first, begin);
    });
    return this.#delaysUs[round];
  }

  noteEnd(): void {
    this.#ended += 1;
    this.#waiting.get(this.#ended)?.();
  }
}
