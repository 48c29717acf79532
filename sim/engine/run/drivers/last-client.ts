/** Performs the final reads and the probes of a workload, one operation at a time, once all other operations have stopped. */

import type { HostId } from '../../../../protocols/host.ts';
import { isThrottled } from '../../../check/answers.ts';
import { groupBy } from '../../../check/collections.ts';
import type { History, Operation } from '../../../check/index.ts';
import { flakyFailuresMax } from '../../../check/progress.ts';
import type { ClientCommand, Reply } from '../../scenario/catalogue/session.ts';
import { type FinalOperations, keysIn } from '../../scenario/catalogue/workload.ts';
import { isClusterOfPrograms } from '../../scenario/cluster.ts';
import { progressBoundUs, unknownTimeoutUs } from '../../scenario/progress-bound.ts';
import type { Machine } from '../../world/machines/machine.ts';
import { alarm } from '../../world/machines/timers.ts';
import type { DriverContext, LastClient } from '../driver.ts';
import { orphanedLocksOf } from '../judging/orphans.ts';
import type { Clients } from './clients.ts';
import type { StartedClient } from './generators.ts';

/** The pause before an operation is repeated. It doubles each time, up to a limit. */
const [retryUsMin, retryUsMax] = [25_000, 4_000_000];
/** After so many failures of a probe, the next client takes over, because a client may be tied to a server that takes no writes. */
const attemptsPerClient = 3;
/** A client file chooses its servers itself, so it reads this many times for each server in order to meet all of them. */
const clientFileRounds = 4;

/** A regression test no longer has the bound of its scenario, which may have allowed for long leases. */
const regressionPatienceUs = 600_000_000;

export class WorkloadLastClient implements LastClient {
  lastServer = '';
  readonly #run: DriverContext;
  readonly #clients: Clients;
  readonly #patienceUs: number;
  /** The client that does the work. */
  #machine: Machine | undefined;
  /** The clients that have yet to release what they hold. Undefined until they are told to. */
  #windingDown: Set<Machine> | undefined;
  /** When it last got somewhere, the position in the history at that time, and when it gives up. */
  #waiting = { sinceUs: 0, position: 0, deadlineUs: 0 };
  /** Until when the final faults may keep it from being served. */
  #hinderedUntilUs = 0;
  #hasRead = false;

  constructor(clients: Clients) {
    this.#run = clients.run;
    this.#clients = clients;
    const { checks, regression, probes } = clients.run.scenario;
    this.#patienceUs =
      progressBoundUs(checks) ?? (regression && probes ? regressionPatienceUs : unknownTimeoutUs);
  }

  windDown(): void {
    if (this.#windingDown !== undefined) return;
    const { world, recorder, workload } = this.#run;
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
        () => this.#windDown(machine).then(() => void busy.delete(machine)),
      );
  }

  async #windDown(machine: Machine): Promise<void> {
    const operations = this.#operationsOf(machine, (command) => this.#attempt(machine, command));
    await this.#run.workload.windDown?.(
      operations,
      this.#clients.generators.finalContext(this.#started(machine)!),
    );
  }

  perform(task: () => Promise<void>): void {
    const { world, ending, recorder } = this.#run;
    let isOver = false;
    const end = () => {
      if (!isOver) world.loop.stop({ reason: 'paused' });
      isOver = true;
    };
    const watchDeadline = () => {
      if (isOver) return;
      const { sinceUs, position, deadlineUs } = this.#waiting;
      if (world.nowUs < deadlineUs) return void world.at(deadlineUs, watchDeadline);
      const failures = recorder
        .history()
        .filter((each) => (each.return ?? position) >= position && !isGranted(each));
      // A few lost packets and long timeouts can use up the time by chance.
      const isStillTrying =
        world.nowUs - (failures.at(-1)?.callUs ?? -Infinity) <= this.#patienceUs + this.#pauseUsMax;
      if (isStillTrying && failures.length <= flakyFailuresMax)
        return void world.at(world.nowUs + this.#pauseUsMax, watchDeadline);
      ending.stall = {
        stage: ending.stage!,
        after: ending.lastFaults,
        sinceUs,
        untilUs: world.nowUs,
        failures,
      };
      end();
    };
    this.windDown();
    this.#waitAnew();
    watchDeadline();
    const isReady = (machine: Machine) => !this.#windingDown!.has(machine);
    this.#onceIdle(this.#machine ? [this.#machine] : world.clientMachines, isReady, (machine) => {
      this.#machine = machine;
      this.#waitAnew();
      return task().then(end);
    });
  }

  /** Runs a task in a turn of the first of these clients that is free. Its library may be unable to take a second operation. */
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
    const unsubscribe = this.#run.world.observers.subscribe({
      turn(machine) {
        if (isTaken(machine)) unsubscribe();
      },
    });
  }

  rest(us: number): Promise<void> {
    this.#waiting.deadlineUs += us;
    return alarm(this.#machine!.incarnation!, us);
  }

  async read(hinderedUs = 0, cutOff: readonly HostId[] = []): Promise<void> {
    const { workload, recorder, world } = this.#run;
    const machine = this.#machine!;
    const attempt = async (command: ClientCommand) => {
      this.#clients.finalServers.cutOff = world.nowUs < this.#hinderedUntilUs ? cutOff : [];
      const reply = await this.#attempt(machine, command);
      if (reply !== undefined) this.#waitAnew();
      return reply;
    };
    const operations = this.#operationsOf(machine, attempt);
    // An operation that is not repeated may be refused for good reasons, such as a lock that is taken. But if no
    // probes follow, reads that have succeeded before must do so again.
    const mayBeRefused = workload.probe !== undefined || workload.mayRunDry || !this.#hasRead;
    const orphaned = orphanedLocksOf(this.#run);
    operations.attempt = async (command) => {
      const position = recorder.length;
      const reply = orphaned.has(command.key) ? undefined : await attempt(command);
      if (mayBeRefused && recorder.since(position).some(({ type }) => type === 'fail')) this.#waitAnew();
      return reply;
    };
    this.#hinderedUntilUs = world.nowUs + hinderedUs;
    this.#waitAnew();
    await this.#retry(machine, async () => {
      const position = recorder.length;
      for (const server of this.#serversToRead()) {
        this.#clients.finalServers.position = server;
        await workload.readBack!(operations, this.#contextOf(machine));
      }
      this.#clients.finalServers.position = undefined;
      const performed = recorder.since(position);
      this.#hasRead ||= performed.some(({ type }) => type === 'ok');
      return (
        performed.length === 0 ||
        performed.some(({ type }) => type === 'ok' || (mayBeRefused && type === 'fail'))
      );
    });
    this.#hinderedUntilUs = 0;
    this.#clients.finalServers.cutOff = [];
  }

  /** The position of each server, if a check compares them. Otherwise there is one round, in which the client chooses. */
  #serversToRead(): (number | undefined)[] {
    const { scenario, catalogue, world } = this.#run;
    const compares = scenario.checks.some(({ name }) => catalogue.checks.get(name)!.comparesServers);
    if (!compares || !isClusterOfPrograms(scenario) || world.nowUs < this.#hinderedUntilUs)
      return [undefined];
    const rounds = scenario.workload.settings?.run === undefined ? 1 : clientFileRounds;
    return Array.from({ length: rounds }, () => [...world.servers.keys()]).flat();
  }

  async probe(): Promise<void> {
    const { workload, recorder, ending } = this.#run;
    await this.#windDown(this.#machine!);
    const [history, context] = [recorder.history(), this.#contextOf(this.#machine!)];
    const named = keysIn(history);
    const keys =
      workload.probedKeys?.(history, context) ?? (named.length > 0 ? named : context.keys.slice(0, 1));
    const byKey = groupBy(history, ({ key }) => key);
    const orphaned = orphanedLocksOf(this.#run);
    for (const key of keys.filter((each) => !orphaned.has(each))) {
      await this.#probeKey(key, new Set(byKey.get(key)?.map(({ f }) => f)));
      ending.probed += 1;
    }
  }

  async #probeKey(key: string, tried: ReadonlySet<string>): Promise<void> {
    const [succeeded, steps] = [new Set<string>(), new Set<string>()];
    this.#waitAnew();
    await this.#retry(this.#machine!, async (failures) => {
      if (failures > 0) await this.#handOver(failures % attemptsPerClient === 0);
      const machine = this.#machine!;
      const operations = this.#operationsOf(machine, async (command) => {
        const reply = await this.#attempt(machine, command);
        if (reply === undefined) return undefined;
        // Each step has the whole bound, but repeating one that has worked before gains no time.
        const step = `${command.f} ${command.key}`;
        if (reply.ok !== false && !steps.has(step)) this.#waitAnew();
        steps.add(step);
        succeeded.add(command.f);
        return reply;
      });
      const result = await this.#run.workload.probe!(operations, key, {
        tried,
        succeeded,
        ...this.#contextOf(machine),
      });
      return result && (result as Reply).ok !== false;
    });
  }

  /** Goes on in a turn of the client that does the work, or of the next one that is free. */
  #handOver(isNext: boolean): Promise<void> {
    const free = this.#run.world.clientMachines.filter(
      (each) => this.#isIdle(each) && !this.#windingDown!.has(each),
    );
    if (isNext) this.#machine = free[(free.indexOf(this.#machine!) + 1) % free.length] ?? this.#machine;
    return alarm(this.#machine!.incarnation!, 1);
  }

  #operationsOf(machine: Machine, attempt: FinalOperations['attempt']): FinalOperations {
    const ask = (command: ClientCommand) => this.#retry(machine, () => attempt(command));
    return new Operations(this.#run.recorder, attempt, ask);
  }

  #attempt(machine: Machine, command: ClientCommand): Promise<Reply | undefined> {
    return this.#run.recorder.admitting(machine.id, () => this.#started(machine)!.perform(command));
  }

  /** Repeats a task until its result is truthy. */
  async #retry<T>(machine: Machine, task: (failures: number) => Promise<T>): Promise<NonNullable<T>> {
    for (let failures = 0; ; failures += 1) {
      const result = await task(failures);
      if (result) return result;
      await alarm(machine.incarnation!, Math.min(retryUsMin << Math.min(failures, 8), this.#pauseUsMax));
    }
  }

  get #pauseUsMax(): number {
    return Math.min(retryUsMax, Math.ceil(this.#patienceUs / 32) + 1);
  }

  /** The deadline leaves room for one more attempt after the bound, which counts from when the faults have stopped having effects. */
  #waitAnew(): void {
    const { world, recorder, recovery } = this.#run;
    const fromUs = Math.max(world.nowUs, this.#hinderedUntilUs, recovery.settledUs);
    const deadlineUs = fromUs + this.#patienceUs + this.#pauseUsMax;
    this.#waiting = { sinceUs: world.nowUs, position: recorder.length, deadlineUs };
  }

  /** While nothing has failed, the time for which the workload sleeps does not count against the system. */
  #contextOf(machine: Machine) {
    return this.#clients.generators.finalContext(this.#started(machine)!, (ms) => {
      if (this.#run.recorder.since(this.#waiting.position).every(isGranted))
        this.#waiting.deadlineUs += Math.ceil(1000 * ms);
    });
  }

  #started({ incarnation }: Machine): StartedClient | undefined {
    return incarnation && this.#clients.started.get(incarnation);
  }

  #isIdle(machine: Machine): boolean {
    return this.#started(machine) !== undefined && !this.#run.recorder.isWaiting(machine.id);
  }
}

const isGranted = (operation: Operation): boolean =>
  operation.type === 'ok' && operation.output !== false && !isThrottled(operation);

/** A class, because a getter in an object literal would keep its run alive until the next full garbage collection. */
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
