/** Runs simulations in this thread, guarded against real time, real randomness and the outside world. */

import type { Catalogue, Outcome, RunOptions, Scenario } from '../../engine/index.ts';
import type { Heartbeat } from '../../engine/kernel/heartbeat.ts';
import type { Pump } from '../../engine/kernel/loop.ts';
import { simulate } from '../../engine/search/simulate.ts';
import { captureCaller } from '../guards/caller.ts';
import { onPrint, type Print } from '../guards/console.ts';
import { type Guards, type HeldGuards, holdGuards, keepWrappers } from '../guards/guards.ts';
import type { GlobalsSource } from '../guards/machine-globals.ts';
import type { NondeterminismReport } from '../guards/nondeterminism.ts';
import type { Platform } from '../guards/platform.ts';
import { makePump } from '../guards/pump.ts';
import { onRestart, type Preparation } from '../guards/restart.ts';
import { running } from '../guards/running.ts';
import { insteadDefault, onRefusal, type Refusal, refusalHere } from '../guards/unsupported.ts';
import { heartbeat as ownHeartbeat, watchedRun } from './this-thread.ts';

interface RealTime {
  paced(pump: Pump): Pump;
  close(): Promise<void>;
}

/**
 * @param options a function is called for each attempt: a run may start again, see `restartRun`
 * @param heartbeat that of a worker, which its pool watches. Without one, this thread watches itself
 * @param realTime the child processes of the run
 * @throws LoopError the run has hung, and there is no `heartbeat`
 */
export function runGuarded(
  scenario: Scenario,
  seed: string,
  catalogue: Catalogue,
  options: RunOptions | (() => RunOptions) = {},
  heartbeat?: Heartbeat,
  realTime?: RealTime,
): Promise<Outcome> {
  const attempt = (pump: Pump, hooks: RunOptions) => {
    const resolved = typeof options === 'function' ? options() : options;
    return simulate(scenario, seed, catalogue, pump, { ...resolved, ...hooks });
  };
  return withGuards(attempt, heartbeat, realTime);
}

/** Like `runGuarded`, for a task that launches its worlds itself. The task is repeated if one of them must start again. */
export async function withGuards<Result>(
  attempt: (pump: Pump, hooks: RunOptions) => Promise<Result>,
  heartbeat?: Heartbeat,
  realTime?: RealTime,
  platform?: Platform,
): Promise<Result> {
  for (let restarts = 0; ; restarts++) {
    const watch = new Watch(heartbeat !== undefined, platform);
    try {
      const pump = await makePump({ guards: watch, heartbeat: heartbeat ?? ownHeartbeat });
      const paced = realTime?.paced(pump) ?? pump;
      const run = (used: Pump) => attempt(used, watch.hooks);
      const result = await (heartbeat === undefined ? watchedRun(paced, run) : run(paced));
      if (watch.preparations.size === 0) return result;
    } finally {
      watch.release();
      await realTime?.close();
    }
    for (const prepare of watch.preparations) await prepare(restarts);
  }
}

/** The guards of one attempt at a run, and what they report to that attempt. */
class Watch implements Guards {
  /** What must be prepared before the run starts again. Empty if the run need not start again. */
  readonly preparations = new Set<Preparation>();
  #report: (source: NondeterminismReport) => void = () => {};
  #refuse: (refusal: Refusal) => void = () => {};
  #print: Print | undefined;
  #machineInTurn: () => GlobalsSource | undefined = () => undefined;
  readonly #isWorker: boolean;
  #removeWrappers: (() => void) | undefined;

  readonly hooks: RunOptions = {
    captureCaller,
    watchConsole: (print) => {
      this.#print = print;
    },
    watchGlobals: (machineInTurn) => {
      this.#machineInTurn = machineInTurn;
    },
    watchNondeterminism: (report) => {
      this.#report = report;
    },
    watchUnsupported: (refuse) => {
      this.#refuse = refuse;
    },
  };

  readonly #guards: HeldGuards;

  readonly #restart = (prepare: Preparation): void => {
    this.preparations.add(prepare);
    this.#refuse({ capability: 'a restart', instead: 'this outcome is discarded' });
  };

  /** @param isWorker whether this thread does nothing else between the quanta of the run */
  constructor(isWorker: boolean, platform: Platform | undefined) {
    this.#isWorker = isWorker;
    this.#guards = holdGuards(
      (source) => {
        // A program has its own time and randomness. If it gets to the real ones through Node, that is a flaw in the simulation.
        if (running()?.presence === undefined) this.#report(source);
        else this.#refuse(refusalHere(source.what, insteadDefault));
      },
      () => (running()?.presence === undefined ? this.#machineInTurn() : undefined),
      platform,
    );
    onRestart(this.#restart);
  }

  on(): void {
    if (this.#isWorker) this.#removeWrappers ??= keepWrappers();
    this.#guards.on();
    onRefusal(this.#refuse);
    onPrint(this.#print);
    onRestart(this.#restart);
  }

  off(): void {
    onRefusal(undefined);
    onPrint(undefined);
    this.#guards.off();
  }

  release(): void {
    onRestart(undefined);
    this.#guards.release();
    this.#removeWrappers?.();
  }
}
