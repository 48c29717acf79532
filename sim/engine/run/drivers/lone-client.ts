/** The one client that works at the end of a run, and the deadline by which it must be served. */

import { isThrottled } from '../../../check/answers.ts';
import type { History, Operation } from '../../../check/index.ts';
import { flakyFailuresMax } from '../../../check/progress.ts';
import type { ClientCommand, Reply } from '../../scenario/catalogue/session.ts';
import type { StallSymptom } from '../../scenario/catalogue/stall.ts';
import type { FinalOperations, ReaderContext } from '../../scenario/catalogue/workload.ts';
import { progressBoundUs, unknownTimeoutUs } from '../../scenario/progress-bound.ts';
import type { Machine } from '../../world/machines/machine.ts';
import { alarm } from '../../world/machines/timers.ts';
import type { DriverContext } from '../driver.ts';
import type { Clients } from './clients.ts';
import type { StartedClient } from './generators.ts';

/** The pause before something is tried again. It doubles each time, up to a limit. */
const [retryUsMin, retryUsMax] = [25_000, 4_000_000];
/** The pause between retries is capped so that the client makes about this many attempts before its timeout runs out. */
const attemptsPerBound = 32;

/**
 * The timeout in a regression test that has probes but no check `progress`. It is generous, because the limit of the original scenario is
 * no longer known, and may have allowed for long leases.
 */
const regressionTimeoutUs = 600_000_000;

interface Waiting {
  /** When the client last got somewhere, and the position in the history at that time. */
  readonly sinceUs: number;
  readonly position: number;
  deadlineUs: number;
  symptom: StallSymptom;
  /** How much has been added to the deadline by `waitFor`, for example because reads are allowed to be stale. */
  addedUs: number;
}

export class LoneClient {
  readonly run: DriverContext;
  /** How long the client keeps trying without any progress before it gives up. Normally this is the time limit of the check `progress`. */
  readonly timeoutUs: number;
  /** Until when the final faults may keep it from being served. */
  hinderedUntilUs = 0;
  /** The machine that has last sent it a message. */
  lastServer = '';
  readonly #clients: Clients;
  #machine: Machine | undefined;
  /** The clients that have yet to release what they hold. Undefined until they are told to. */
  #windingDown: Set<Machine> | undefined;
  #waiting!: Waiting;

  constructor(clients: Clients) {
    this.run = clients.run;
    this.#clients = clients;
    const { checks, regression, probes } = clients.run.scenario;
    this.timeoutUs =
      progressBoundUs(checks) ?? (regression && probes ? regressionTimeoutUs : unknownTimeoutUs);
  }

  /** Has all clients stop, and release what they hold. */
  stopAll(): void {
    if (this.#windingDown !== undefined) return;
    const { world, recorder, workload } = this.run;
    recorder.close();
    world.observers.subscribe({
      arrival: ({ from, to }) => {
        if (to === this.#machine?.index) this.lastServer = world.names[from]!;
      },
    });
    const busy = new Set(workload.windDown === undefined ? [] : world.clientMachines);
    this.#windingDown = busy;
    for (const machine of busy)
      this.#onceIdle(
        [machine],
        () => true,
        () => this.windDown(machine).then(() => void busy.delete(machine)),
      );
  }

  async windDown(machine = this.#machine!): Promise<void> {
    const operations = this.operationsFor((command) => this.attempt(command, machine), machine);
    await this.run.workload.windDown?.(
      operations,
      this.#clients.generators.finalContext(this.#started(machine)!),
    );
  }

  /** Runs a task in a turn of the client. Pauses the loop when that has ended, or has stalled. */
  perform(task: () => Promise<void>): void {
    const { world, recorder } = this.run;
    let isOver = false;
    const end = () => {
      if (!isOver) world.loop.stop({ reason: 'paused' });
      isOver = true;
    };
    const watchDeadline = () => {
      if (isOver) return;
      const { sinceUs, position, deadlineUs, symptom } = this.#waiting;
      if (world.nowUs < deadlineUs) return void world.at(deadlineUs, watchDeadline);
      const recent = recorder.history().filter((each) => (each.return ?? position) >= position);
      const failures = recent.filter((each) => !hasSucceeded(each));
      // A few lost packets and long timeouts can use up the time by chance, so do not give up while the client is still trying and has only
      // had a few failures.
      const isStillTrying =
        world.nowUs - (failures.at(-1)?.callUs ?? -Infinity) <= this.timeoutUs + this.#pauseUsMax;
      if (isStillTrying && failures.length <= flakyFailuresMax)
        return void world.at(world.nowUs + this.#pauseUsMax, watchDeadline);
      this.giveUp(symptom, sinceUs, symptom.type === 'no-effect' ? symptom.operations : failures);
      end();
    };
    this.stopAll();
    this.waitAnew();
    watchDeadline();
    const isReady = (machine: Machine) => !this.#windingDown!.has(machine);
    this.#onceIdle(this.#machine ? [this.#machine] : world.clientMachines, isReady, (machine) => {
      this.#machine = machine;
      this.waitAnew();
      return task().then(end);
    });
  }

  giveUp(symptom: StallSymptom, sinceUs: number, failures: History): void {
    const { ending, world } = this.run;
    const { stage, lastFaults: after } = ending;
    ending.stall = { stage: stage!, after, symptom, sinceUs, untilUs: world.nowUs, failures };
  }

  /**
   * Restarts the deadline. The client's timeout counts from now, or from when the effects of the faults end if that is later. The deadline
   * is one pause after that, to leave room for a last attempt.
   */
  waitAnew(): void {
    const { world, recorder, recovery } = this.run;
    const fromUs = Math.max(world.nowUs, this.hinderedUntilUs, recovery.settledUs);
    const symptom = { type: 'unserved' } as const;
    this.#waiting = { sinceUs: world.nowUs, position: recorder.length, deadlineUs: 0, symptom, addedUs: 0 };
    this.#waiting.deadlineUs = fromUs + this.timeoutUs + this.#pauseUsMax;
  }

  /**
   * Records the symptom to report if the deadline passes. It applies until the next call of `waitAnew`.
   * @param addedUs how much longer than `timeoutUs` the client should wait
   */
  waitFor(symptom: StallSymptom, addedUs = 0): void {
    const waiting = this.#waiting;
    waiting.deadlineUs += Math.max(0, addedUs - waiting.addedUs);
    Object.assign(waiting, { symptom, addedUs: Math.max(addedUs, waiting.addedUs) });
  }

  /** Waits, and moves the deadline by as much, so that this time does not count against the system. */
  rest(us: number): Promise<void> {
    this.#waiting.deadlineUs += us;
    return this.pause(us);
  }

  /** Waits without moving the deadline, so that this time counts against the system. */
  pause(us: number): Promise<void> {
    return alarm(this.#machine!.incarnation!, us);
  }

  attempt(command: ClientCommand, machine = this.#machine!): Promise<Reply | undefined> {
    return this.run.recorder.admitting(machine.id, () => this.#started(machine)!.perform(command));
  }

  /** Has the next client that is free perform an operation, or this one if there is no other. */
  async attemptByAnother(command: ClientCommand): Promise<Reply | undefined> {
    const other = this.#nextFree;
    await alarm(other.incarnation!, 1);
    const reply = await this.attempt(command, other);
    await this.rest(1);
    return reply;
  }

  /** Lets the next client that is free go on with the work. */
  handOver(): Promise<void> {
    this.#machine = this.#nextFree;
    return this.rest(1);
  }

  /** Repeats a task until its result is truthy. */
  async retry<T>(task: (failures: number) => Promise<T>, machine?: Machine): Promise<NonNullable<T>> {
    for (let failures = 0; ; failures += 1) {
      const result = await task(failures);
      if (result) return result;
      await alarm((machine ?? this.#machine!).incarnation!, this.pauseUsAfter(failures));
    }
  }

  pauseUsAfter(failures: number): number {
    return Math.min(retryUsMin * (1 << Math.min(failures, 16)), this.#pauseUsMax);
  }

  operationsFor(attempt: FinalOperations['attempt'], machine?: Machine): FinalOperations {
    const ask = (command: ClientCommand) => this.retry(() => attempt(command), machine);
    return new Operations(this.run.recorder, attempt, ask);
  }

  /** While nothing has failed, the time for which the workload sleeps does not count against the system. */
  get context(): ReaderContext {
    return this.#clients.generators.finalContext(this.#started(this.#machine!)!, (ms) => {
      const { position, symptom } = this.#waiting;
      if (symptom.type === 'unserved' && this.run.recorder.since(position).every(hasSucceeded))
        this.#waiting.deadlineUs += Math.ceil(1000 * ms);
    });
  }

  get #pauseUsMax(): number {
    const usualUs = Math.min(retryUsMax, Math.ceil(this.timeoutUs / attemptsPerBound) + 1);
    return usualUs + Math.floor((this.#waiting?.addedUs ?? 0) / attemptsPerBound);
  }

  get #nextFree(): Machine {
    const free = this.run.world.clientMachines.filter(
      (each) => this.#isIdle(each) && !this.#windingDown!.has(each),
    );
    return free[(free.indexOf(this.#machine!) + 1) % free.length] ?? this.#machine!;
  }

  /**
   * Runs a task on the first of these clients that is ready and has no open operation, as soon as there is one. A busy client will not do,
   * because its library may be unable to handle two operations at once.
   */
  #onceIdle(
    machines: readonly Machine[],
    isReady: (machine: Machine) => boolean,
    task: (machine: Machine) => Promise<void>,
  ): void {
    const isTaken = (machine: Machine): boolean => {
      if (!machines.includes(machine) || !this.#isIdle(machine) || !isReady(machine)) return false;
      void alarm(machine.incarnation!, 1).then(() => task(machine));
      return true;
    };
    if (machines.some(isTaken)) return;
    const unsubscribe = this.run.world.observers.subscribe({
      turn(machine) {
        if (isTaken(machine)) unsubscribe();
      },
    });
  }

  #started({ incarnation }: Machine): StartedClient | undefined {
    return incarnation && this.#clients.started.get(incarnation);
  }

  #isIdle(machine: Machine): boolean {
    const { recorder, world } = this.run;
    if (this.#started(machine) === undefined || recorder.isWaiting(machine.id)) return false;
    return !world.programs.clientLives.get(machine.id)!.isLeaving;
  }
}

const hasSucceeded = (operation: Operation): boolean =>
  operation.type === 'ok' && operation.output !== false && !isThrottled(operation);

/** This is a class and not an object literal, whose getter would keep the whole run in memory until the next full garbage collection. */
class Operations implements FinalOperations {
  readonly #recorder: DriverContext['recorder'];
  attempt: FinalOperations['attempt'];
  readonly ask: FinalOperations['ask'];

  constructor(
    recorder: DriverContext['recorder'],
    attempt: FinalOperations['attempt'],
    ask: FinalOperations['ask'],
  ) {
    this.#recorder = recorder;
    this.attempt = attempt;
    this.ask = ask;
  }

  get history(): History {
    return this.#recorder.history();
  }
}
