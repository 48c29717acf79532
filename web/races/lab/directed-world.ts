/**
 * A simulated world that is directed from outside, and that can return to a saved state. The race finder plays its experiments in one,
 * and `skerry init` tries its guesses in one.
 */

import { propertiesOf } from '../../../sim/check/plain.ts';
import type { Pump } from '../../../sim/engine/kernel/loop.ts';
import type { Run } from '../../../sim/engine/run/build.ts';
import type { Driver } from '../../../sim/engine/run/driver.ts';
import { Clients } from '../../../sim/engine/run/drivers/clients.ts';
import type { RunControls, RunHooks } from '../../../sim/engine/run/options.ts';
import type { Outcome } from '../../../sim/engine/run/outcome.ts';
import { runOnce } from '../../../sim/engine/run/run.ts';
import { plainSeed } from '../../../sim/engine/run/strategy.ts';
import type { Catalogue } from '../../../sim/engine/scenario/catalogue/catalogue.ts';
import { amended, undecidedEntry } from '../../../sim/engine/verdict/results.ts';
import type { Machine } from '../../../sim/engine/world/machines/machine.ts';
import type { Access } from '../../../sim/engine/world/programs/accesses.ts';
import { trackChanges } from '../../../sim/engine/world/programs/changes.ts';
import { changedBy } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import { ActivityWatcher } from './activity.ts';
import { type BenchedSystem, type LaunchWorld, quietUs, timeoutUs, WorldEnded } from './bench.ts';

export const launcherOf =
  (catalogue: Catalogue, pump: Pump, options: RunControls & RunHooks): LaunchWorld =>
  async (scenario, seed, driver, watch) =>
    (await runOnce(scenario, plainSeed(seed), catalogue, pump, { ...options, driver, watch })).outcome;

interface Direction {
  /** Whether the clients send the set-up and the logins of the scenario. Otherwise its workload has no part in the run. */
  readonly usesWorkload: boolean;
  /** Whether the run goes through its recovery phase and all checks after `close`, instead of just stopping. */
  readonly isJudged: boolean;
  /** Is called before the first event. */
  watch(run: Run): void;
}

/** All methods that let time pass must be called within `guarded`. */
export class DirectedWorld {
  /** These three are set before the first event. */
  run!: Run;
  clients!: Clients;
  activity!: ActivityWatcher;
  /** Resolves when the clients can begin. */
  readonly ready: Promise<void>;
  readonly #outcome: Promise<Outcome>;
  readonly #isJudged: boolean;
  #stores: ReturnType<typeof trackChanges> | undefined;
  /** The accesses since the stores were last in their saved state. */
  #sinceSaved: Access[] | undefined;
  #abort: (error: unknown) => void = () => {};
  /** The error with which the world has ended. */
  #ending: unknown;

  constructor(
    { launch, scenario }: Pick<BenchedSystem, 'launch' | 'scenario'>,
    seed: string,
    { usesWorkload, isJudged, watch }: Direction,
  ) {
    this.#isJudged = isJudged;
    let begin = () => {};
    this.ready = new Promise((resolve) => {
      begin = resolve;
    });
    const driver: Driver = {
      controlsRun: !usesWorkload,
      isScripted: true,
      followsRequests: true,
      start: (run) => {
        const { setUp: _, ...workload } = run.workload;
        const clients = new Clients(usesWorkload ? run : { ...run, workload });
        this.clients = clients;
        run.phases.isBusy = () =>
          clients.setUpFailure === undefined || run.world.nowUs < clients.waitedUs + 4 * timeoutUs;
        return {
          boot: clients.afterSetUp(begin),
          context: clients.context,
          report: () => ({ setUpFailure: clients.setUpFailure }),
        };
      },
    };
    this.#outcome = launch(scenario, seed, driver, (run) => {
      this.run = run;
      this.activity = new ActivityWatcher(run, (us) => this.sleep(us));
      run.world.programs.accesses.subscribe((access) => this.#sinceSaved?.push(access));
      watch(run);
    });
    void this.#outcome
      .then(
        (outcome) => new WorldEnded(outcome),
        (error) => error,
      )
      .then((error) => {
        this.#ending = error;
        this.#abort(error);
      });
  }

  /**
   * Performs a task that lets time pass. Calls must not be nested.
   * @throws WorldEnded the world has ended first
   */
  guarded<T>(task: () => Promise<T>): Promise<T> {
    if (this.#ending !== undefined) return Promise.reject(this.#ending);
    return new Promise((resolve, reject) => {
      this.#abort = reject;
      task().then(resolve, reject);
    });
  }

  close(): Promise<Outcome> {
    if (this.run === undefined) return this.#outcome;
    this.run.phases.isBusy = undefined;
    if (this.#isJudged) this.run.phases.endSafetyAt(this.run.world.nowUs + 2);
    else this.run.world.loop.stop({ reason: 'interrupted' });
    return this.#outcome;
  }

  sleep(us: number): Promise<void> {
    return this.clients.sleep(us);
  }

  /** Waits until a condition holds, or the time is up. */
  async until(holds: () => boolean, withinUs: number): Promise<void> {
    for (let waitedUs = 0; waitedUs < withinUs && !holds(); waitedUs += quietUs) await this.sleep(quietUs);
  }

  /** The connections that are still held by requests that have been answered. */
  get keptConnections() {
    return this.run.world.machines.flatMap(({ database }) => database?.keptConnections() ?? []);
  }

  /** Starts a program again, whether or not it still runs. It keeps its files. */
  async restart(machine: Machine): Promise<void> {
    const { faults, world } = this.run;
    const kill =
      machine.up &&
      faults.start({ kind: 'kill', targets: [machine.id], storage: 'keep' }, { label: 'restart' });
    await this.sleep(quietUs);
    if (kill) faults.end(kill);
    else if (!machine.up) world.restart(machine);
  }

  /** Whether no program has changed the stores since they were saved or restored. Unlike `changes`, this does not ask them. */
  get isAsSaved(): boolean {
    return this.#sinceSaved !== undefined && changedBy(this.#sinceSaved).length === 0;
  }

  /** Makes the present state of databases, files and mocks the saved one. */
  save(): Promise<void> {
    return this.#insist(() => {
      if (this.#stores === undefined) this.#stores = trackChanges(this.run.world);
      else this.#stores.save();
      this.#sinceSaved = [];
    });
  }

  /** Returns the stores to what was saved last, or first. False if that was not completely possible. What programs have in memory stays. */
  restore(to: 'saved' | 'first'): boolean {
    const isRestored = (to === 'saved' ? this.#stores?.undo() : this.#stores?.reset()) ?? false;
    if (isRestored) this.#sinceSaved = [];
    return isRestored;
  }

  /** What has changed in the stores since they were saved. */
  changes(): Promise<Change[]> {
    return this.#insist(() => this.#stores!.changes());
  }

  /** Makes the sequences of databases and mocks leave out some numbers. */
  async skipIds(count: number): Promise<void> {
    for (const { database } of this.run.world.machines) await database?.advanceSequences(count);
    this.#stores!.skipIds(count);
  }

  /** Repeats a use of the stores while one of them is locked or starting. */
  async #insist<T>(use: () => T): Promise<T> {
    for (let waitedUs = 0; ; waitedUs += quietUs) {
      try {
        return use();
      } catch (error) {
        if (propertiesOf(error).code === undefined) throw error;
        if (waitedUs >= timeoutUs) {
          const text = `the changes in a store cannot be read: ${(error as Error).message}`;
          this.#abort = () => {};
          const caution = undecidedEntry('serial-equivalence', text);
          throw new WorldEnded(amended(await this.close(), [caution], this.run.scenario));
        }
      }
      await this.sleep(quietUs);
    }
  }
}
