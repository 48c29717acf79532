/** Performs the runs of a test in the calling thread, with the platform that objects expect. */

import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Outcome, RunOptions } from '../../engine/index.ts';
import type { Pump } from '../../engine/kernel/loop.ts';
import { focusedOn } from '../../engine/run/judging/causes.ts';
import { ObjectPlatform } from '../../programs/objects/platform/platform.ts';
import { LoopError } from '../../sandbox/guards/endless-loop.ts';
import { installWrappers, originalOf, unguarded } from '../../sandbox/guards/guards.ts';
import { restartRun } from '../../sandbox/guards/restart.ts';
import { unsupported } from '../../sandbox/guards/unsupported.ts';
import { withGuards } from '../../sandbox/harness/guarded.ts';
import { watchLoading } from '../../sandbox/harness/this-thread.ts';
import type { LoadedModule } from '../../sandbox/modules/modules.ts';
import type { AcceptedFindings } from '../../sweep/findings/accepted-findings.ts';
import { untoleratedIn } from '../../sweep/findings/identity.ts';
import type { Loaded } from '../../sweep/load/load.ts';
import { abortedOutcome } from '../../sweep/runner/aborted.ts';
import { type CurrentTest, vitestWorker } from '../current-test.ts';
import { asScenarioError } from '../input.ts';
import type { TestLocation } from '../location.ts';
import { recordInputs } from '../test-inputs.ts';
import { TestAssertions } from './assertions.ts';

// Captured at load, because the guards of a run replace it.
const setTimeout = originalOf(globalThis.setTimeout);

/** A run starts again at most this often, to wait for modules. */
const restartsMax = 50;

/** Two runs cannot share a thread, so those of concurrent tests take turns. */
let lastRun: Promise<unknown> = Promise.resolve();

/** Whether Vitest is loading a module, which takes real time. */
const isImporting = (): boolean => vitestWorker()?.resolvingModules.size > 0;

export class Runner {
  readonly test: CurrentTest;
  readonly platform = new ObjectPlatform();
  readonly assertions: TestAssertions;
  isRunning = false;
  readonly #location: TestLocation;
  readonly #loaded: Loaded;
  readonly #acceptedFindings: AcceptedFindings;
  readonly #modules = new Map<string, LoadedModule>();
  #restarts = 0;

  constructor(test: CurrentTest, location: TestLocation, loaded: Loaded, acceptedFindings: AcceptedFindings) {
    [this.test, this.#location, this.#loaded, this.#acceptedFindings] = [
      test,
      location,
      loaded,
      acceptedFindings,
    ];
    this.assertions = new TestAssertions(test);
  }

  /**
   * Resolves with the result of the attempt, or with the outcome of an aborted run if it hangs.
   * @param attempt is called again if the run has to wait for a module
   */
  run<Result>(
    seed: string,
    attempt: (pump: Pump, hooks: RunOptions) => Promise<Result>,
  ): Promise<Result | Outcome> {
    const run = async () => {
      this.test.signal?.throwIfAborted();
      [this.isRunning, this.#restarts] = [true, 0];
      const uninstall = installWrappers();
      try {
        return await withGuards(
          (pump, hooks) => attempt(this.#withPlatform(pump), hooks),
          undefined,
          undefined,
          this.platform,
        );
      } catch (error) {
        if (!(error instanceof LoopError)) return asScenarioError(error);
        return abortedOutcome(seed, { ...error, cause: 'hang', error }, this.#loaded);
      } finally {
        uninstall();
        this.isRunning = false;
        this.platform.release();
        // A run that a check has ended may have left some.
        this.test.takeSoftError();
      }
    };
    const outcome = lastRun.then(run);
    lastRun = outcome.catch(() => {});
    return outcome;
  }

  /** Puts a violation that fails the test before warnings and accepted ones. */
  focused(outcome: Outcome): Outcome {
    return focusedOn(outcome, untoleratedIn(this.#loaded, outcome, this.#acceptedFindings)[0]);
  }

  /** Nothing is printed during the task. */
  async muted<T>(task: () => Promise<T>): Promise<T> {
    const { isMuted } = this.platform;
    this.platform.isMuted = true;
    try {
      return await task();
    } finally {
      this.platform.isMuted = isMuted;
    }
  }

  /** A fresh instance of a module. The first time, the run has to start again. */
  load<Module>(path: string | URL): Module {
    const given = String(path).startsWith('file:') ? fileURLToPath(path) : String(path);
    const known = this.#modules.get(given);
    if (known !== undefined) return known.instance!() as Module;
    restartRun(async () => {
      const { loadModule } = await import('../../sandbox/modules/modules.ts');
      const { Resolver } = await import('../../sandbox/modules/resolver.ts');
      const folder = resolve(dirname(this.#location.file ?? '.'));
      const found = new Resolver().resolve(given, folder, 'import');
      const file = typeof found === 'string' ? found : resolve(folder, given);
      const module = await loadModule(file, { watch: watchLoading });
      this.#modules.set(given, module);
      recordInputs(this.#location.file, () => module.modules.map((name) => resolve(dirname(file), name)));
    });
    throw new Error(`${given} has yet to be loaded`);
  }

  #withPlatform(pump: Pump): Pump {
    let wasImporting = false;
    return {
      ...pump,
      enter: (onUnhandled: (reason: unknown) => void) => {
        wasImporting = isImporting();
        this.platform.enter();
        pump.enter(onUnhandled);
      },
      leave: () => {
        if (!wasImporting && isImporting()) this.#restartAfterImports();
        unguarded(() => this.platform.leave());
        pump.leave();
      },
    };
  }

  /** Vitest fetches a module from another process when it is first imported. The next time, that takes no real time. */
  #restartAfterImports(): void {
    if (++this.#restarts > restartsMax) {
      try {
        unsupported(
          'import() of a missing module, or of ever new ones',
          'mock it, or import it before the test calls simulate',
        );
      } catch {
        return;
      }
    }
    const whileAbandoned = this.platform.abandon();
    restartRun(() =>
      whileAbandoned(async () => {
        const pause = () => new Promise((resolve) => setTimeout(resolve, 1));
        do await pause();
        while (isImporting());
        await pause();
      }),
    );
  }
}
