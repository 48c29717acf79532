/** The start of a replica as an operation: what it does until it has listened for a while, and has stopped writing. */

import { distinctBy } from '../../../sim/check/collections.ts';
import type { Operation } from '../../../sim/check/history.ts';
import type { Run } from '../../../sim/engine/run/build.ts';
import type { Machine } from '../../../sim/engine/world/machines/machine.ts';
import type { ClientMove } from '../experiment.ts';
import type { Call } from '../observation.ts';
import { type Bench, programsIn } from './bench.ts';

/** How long a replica must go without writing for its start-up to count as over. It exceeds the longest time an operation is held back. */
const silenceUs = 600_000;
/**
 * How long after a program begins to listen it is assumed to be running normally. For a worker, which never listens, this counts from boot.
 */
const workingUs = 5_000_000;
/** A replica that does not listen by then is stuck. */
const stuckUs = 60_000_000;
const pollUs = 50_000;
/**
 * How long a disk sync takes during start-up. Replicas connect a few milliseconds apart, so commits must take longer than that for their
 * first statements to overlap.
 */
const syncUs = 15_000;

/** The programs and the clients. */
const heldIn = (run: Run): Machine[] => [...programsIn(run), ...run.world.clientMachines];

/** Keeps all programs and clients from booting. Must be called before the first event. */
export function holdBoot(run: Run): void {
  const { world, scenario } = run;
  for (const machine of heldIn(run)) machine.staysDown = true;
  world.reconfigure({ ...scenario, disk: { ...scenario.disk, sync: { dist: 'constant', valueUs: syncUs } } });
}

/** Starts what `holdBoot` has kept from booting. */
export class StartUps {
  readonly #bench: Bench;
  readonly #run: Run;
  readonly #waiting: readonly Machine[];

  constructor(bench: Bench) {
    this.#bench = bench;
    this.#run = bench.run;
    this.#waiting = heldIn(bench.run);
  }

  /** Starts a replica. With the first one, a copy of each other program starts, since they may need each other. */
  async start({ client, f, interrupt }: ClientMove): Promise<Call> {
    const { world } = this.#run;
    const { interruptions } = this.#bench;
    const machine = world.machine(client);
    const [id, route, callUs] = [`${client}.start`, `start-up of ${machine.entry}`, world.nowUs];
    const others = distinctBy(this.#waiting, ({ entry }) => entry).filter(
      (other) => world.serverMachines.includes(other) && other.entry !== machine.entry,
    );
    world.programs.accesses.starting.set(client, { name: route, operation: id, isStart: true });
    const isReady = await interruptions.during(id, interrupt, () => {
      for (const next of [machine, ...others]) this.#boot(next);
      return this.#ready(machine, id);
    });
    world.programs.accesses.starting.delete(client);
    const operation: Operation = {
      ...{ process: -1, client, f, id, title: `start-up of ${client}`, callUs, returnUs: world.nowUs },
      ...{ call: machine.index - world.machines.length - 1, return: 0 },
      ...(isReady ? { type: 'ok' } : { type: 'info', answer: { kind: 'error', label: 'no start' } }),
    };
    return {
      operation,
      route: { name: route },
      readWriteSet: interruptions.readWriteSetOf(id),
      isRead: false,
    };
  }

  /** Starts the other replicas, one after another, and then the clients. */
  async finish(): Promise<void> {
    const { world, scenario } = this.#run;
    world.reconfigure(scenario);
    for (const machine of this.#waiting.filter(({ staysDown }) => staysDown)) {
      if (world.clientMachines.includes(machine)) this.#boot(machine);
      else await this.start({ client: machine.id, f: 'start-up' });
    }
  }

  #boot(machine: Machine): void {
    if (!machine.staysDown) return;
    machine.staysDown = false;
    this.#run.world.at(this.#run.world.nowUs, () => machine.boot());
  }

  async #ready(machine: Machine, id: string): Promise<boolean> {
    const { world } = this.#run;
    const fromUs = world.nowUs;
    let listenedUs: number | undefined;
    while (world.nowUs < fromUs + stuckUs) {
      await this.#bench.sleep(pollUs);
      if (machine.listened.length > 0) listenedUs ??= world.nowUs;
      const readWriteSet = this.#bench.interruptions.readWriteSetOf(id);
      const listeners = this.#waiting.filter(({ listened }) => listened.length > 0);
      const isWorker = listeners.length > 0 && listeners.every(({ entry }) => entry !== machine.entry);
      // Keep waiting if a server is not listening yet: it may be quiet only because it is waiting for a lock, or sleeping between retries.
      if (listenedUs === undefined && !(isWorker && world.nowUs >= fromUs + workingUs)) continue;
      const writtenUs =
        readWriteSet.findLast(({ writes, isCommit }) => writes.length > 0 || isCommit)?.atUs ?? 0;
      const dueUs = (listenedUs ?? fromUs) + workingUs;
      if (world.nowUs >= Math.min(Math.max(writtenUs + silenceUs, dueUs), dueUs + workingUs)) return true;
    }
    return listenedUs !== undefined;
  }
}
