/**
 * The end of a run: a client reads back what all clients were promised. In some runs all servers then lose power, and it reads
 * again. Otherwise a lost write would only be noticed if a random read happened to come before the next write.
 */
import type { FinalReads, Reader } from '../../scenario/content.ts';
import { readsBack } from '../../scenario/defaults.ts';
import type { ReadBackKind } from '../../scenario/scenario.ts';
import type { Invocation, Reply } from '../../scenario/session.ts';
import { alarm } from '../../world/host.ts';
import type { Machine } from '../../world/machine.ts';
import type { DriverContext } from '../driver.ts';
import type { ReadBackRecord } from '../outcome.ts';
import type { Recorder } from '../recorder.ts';
import type { Clients } from './clients.ts';

/** The label of the fault that restarts all servers. */
export const finalRestartLabel = 'final restart';

/** The run ends if nothing was answered for this long. That is no violation: liveness has been judged before. */
const patienceUs = 5_000_000;
const downUs = 10_000;
/** The pause before a read is repeated. It doubles each time. */
const retryUsMin = 25_000;

export class ReadBack {
  readonly #run: DriverContext;
  readonly #clients: Clients;
  readonly #recorder: Recorder;
  #kind: ReadBackKind = 'reads';
  #operationsBefore: number | undefined;
  #deadlineUs = 0;
  #isOver = false;
  /** When all servers were killed; undefined if they were not. */
  restartUs: number | undefined;

  constructor(clients: Clients) {
    this.#run = clients.run;
    this.#clients = clients;
    this.#recorder = clients.run.recorder;
  }

  /** Whether the run reads back. */
  get isWanted(): boolean {
    const { readBack, workload, machines } = this.#run.scenario;
    if (this.#clients.readers.size === 0 || !readsBack(machines, workload)) return false;
    return readBack === undefined ? workload.script === undefined : readBack !== 'none';
  }

  /** Undefined until it has begun. */
  get record(): ReadBackRecord | undefined {
    const operationsBefore = this.#operationsBefore;
    return operationsBefore === undefined ? undefined : { kind: this.#kind, operationsBefore };
  }

  /** Stops the clients and begins to read. Pauses the loop when it is over. */
  start(): void {
    this.#recorder.close();
    this.#operationsBefore = this.#recorder.history().length;
    this.#extendDeadline();
    this.#watchDeadline();
    this.#whenIdle((client, reader) => void this.#read(client, reader));
  }

  /** The reader keeps its session and its library, and neither can take a second operation while one is open. */
  #whenIdle(task: (client: Machine, reader: Reader) => void): void {
    const { world } = this.#run;
    const isTaken = (client: Machine): boolean => {
      const reader = client.incarnation && this.#clients.readers.get(client.incarnation);
      if (reader === undefined || this.#recorder.isWaiting(client.id)) return false;
      task(client, reader);
      return true;
    };
    if (world.clientMachines.some(isTaken)) return;
    const unsubscribe = world.subscribe({
      turn(machine) {
        if (isTaken(machine)) unsubscribe();
      },
    });
  }

  async #read(client: Machine, reader: Reader): Promise<void> {
    const sleep = (us: number) => alarm(client.incarnation!, us);
    const attempt = async (invocation: Invocation) => {
      const reply = await this.#recorder.admitting(() => reader.perform(invocation));
      if (reply !== undefined) this.#extendDeadline();
      return reply;
    };
    const ask = async (invocation: Invocation, retryUs = retryUsMin): Promise<Reply> =>
      (await attempt(invocation)) ?? sleep(retryUs).then(() => ask(invocation, 2 * retryUs));
    const reads: FinalReads = { history: this.#recorder.history(), attempt, ask };
    // From here on, this runs in turns of the client.
    await sleep(1);
    await reader.readBack(reads);
    if (this.#restartServers()) {
      this.#extendDeadline();
      await sleep(downUs + 1);
      await reader.readBack(reads);
    }
    this.#end();
  }

  /** Returns false if this run has no restart. */
  #restartServers(): boolean {
    const { world, faults } = this.#run;
    const storage = this.#chooseStorage();
    if (storage === undefined || faults.without.has('kill')) return false;
    this.#kind = storage === 'keep' ? 'restart' : 'power-failure';
    this.restartUs = world.nowUs;
    world.at(world.nowUs, () => {
      const targets = world.serverMachines.filter(({ up }) => up).map(({ id }) => id);
      faults.start({ kind: 'kill', targets, storage }, { label: finalRestartLabel, forUs: downUs });
    });
    return true;
  }

  #chooseStorage(): 'keep' | 'lose-all' | undefined {
    const { scenario, nemesis, world } = this.#run;
    if (scenario.readBack === 'restart') return 'keep';
    if (scenario.readBack === 'power-failure') return 'lose-all';
    if (scenario.readBack !== undefined || !nemesis?.isStarted) return undefined;
    const storage = nemesis.permissions.restartOfAll;
    return storage !== undefined && world.choices.below(2, finalRestartLabel) === 1 ? storage : undefined;
  }

  #extendDeadline(): void {
    this.#deadlineUs = this.#run.world.nowUs + patienceUs;
  }

  #watchDeadline(): void {
    const { world } = this.#run;
    if (world.nowUs >= this.#deadlineUs) this.#end();
    else world.at(this.#deadlineUs, () => this.#watchDeadline());
  }

  #end(): void {
    if (!this.#isOver) this.#run.world.loop.stop({ reason: 'paused' });
    this.#isOver = true;
  }
}
