/** One scenario and one seed give one outcome. */
import type { Pump } from '../kernel/loop.ts';
import type { Catalogue } from '../scenario/catalogue.ts';
import type { Scenario } from '../scenario/index.ts';
import { recoverySettings } from '../scenario/temporary.ts';
import { type BuildOptions, buildRun, drawsSettings, finishedRun, type Run } from './build.ts';
import type { Conductor } from './client-program.ts';
import { endWhenRecovered } from './early-end.ts';
import { Extension } from './extension.ts';
import { faultFreeScenario, observeTimescales, type TimescalesCache } from './fault-free-run.ts';
import { measure, measureExtent } from './measure.ts';
import type { NondeterminismSource, Outcome, Unsupported } from './outcome.ts';
import { attachProbe, type Probe } from './probe.ts';
import {
  comparedSerially,
  isComparedSerially,
  type Observed,
  observe,
  type SerialCache,
} from './self/own-model.ts';
import { calmScenario, conductTrial } from './self/serial-run.ts';
import { needsTimescales, type Timescales } from './settings/timescales.ts';
import type { Observer, Seed, Strategy } from './strategy.ts';
import { troubledIn } from './troubled.ts';
import { judge, refused } from './verdict.ts';

/** How far a run goes, and what its outcome contains. */
export interface RunControls
  extends Omit<BuildOptions, 'driver' | 'conductor' | 'watchTrace' | 'timescales'> {
  /** Leaves out the serial runs that `model: self` compares the run with. The verdict then says nothing about that check. */
  readonly isAlone?: boolean;
  /** Only sets the system up and tries the requests, without faults. A mistake becomes a reason of the type `set-up`. */
  readonly isTrial?: boolean;
  /** Measures how well clients were served by the operations of this function only. Default: by all. */
  readonly operation?: string;
  /** Stops the run at this virtual time, in microseconds. Only what was violated until then is reported. */
  readonly untilUs?: number;
}

/** Code that takes part in a run. */
export interface RunHooks extends Pick<BuildOptions, 'driver' | 'watchTrace'> {
  readonly observer?: Observer;
  /** Saves serial runs. It must only be shared by runs of the same programs. */
  readonly serialCache?: SerialCache;
  /** Saves the fault-free run that the settings of all seeds are scaled to, likewise. */
  readonly timescalesCache?: TimescalesCache;
  /** Is called with everything that affects the run. */
  readonly probe?: Probe;
  /** Receives a function that reports code which uses real time, real randomness or the outside world. */
  readonly watchNondeterminism?: (
    report: (source: Omit<NondeterminismSource, 'host' | 'atUs'>) => void,
  ) => void;
  /** Receives a function that takes what protocols print. It returns false if no machine is running. */
  readonly watchConsole?: (print: (text: () => string) => boolean) => void;
  /** Receives a function that reports a capability which a program needs and which is not simulated. */
  readonly watchUnsupported?: (report: (refusal: Omit<Unsupported, 'host' | 'atUs'>) => void) => void;
}

export async function runScenario(
  scenario: Scenario,
  seed: Seed,
  catalogue: Catalogue,
  pump: Pump,
  options: RunControls & RunHooks,
): Promise<Outcome> {
  const { watchNondeterminism, watchUnsupported, watchConsole, serialCache, timescalesCache } = options;
  const runCalmly = async (calm: Scenario, base: string, more: PlayOptions) => {
    const plain = { text: base, base, strategy: noStrategy, changes: new Map(), redraws: [] };
    const hooks = { ...more, watchNondeterminism, watchUnsupported, watchConsole };
    return (await runOnce(calm, plain, catalogue, pump, hooks)).outcome;
  };
  const conduct = (calm: Scenario, base: string, conductor: Conductor) =>
    runCalmly(calm, base, { conductor });
  if (options.isTrial) return conduct(calmScenario(scenario), seed.base, conductTrial(scenario));
  let timescales = timescalesCache?.get(scenario);
  if (timescales === undefined && needsTimescales(scenario) && drawsSettings(seed, options)) {
    const { observed } = await runCalmly(faultFreeScenario(scenario), '1', { observer: observeTimescales });
    timescales = observed as Timescales;
    timescalesCache?.set(scenario, timescales);
  }
  const startMs = pump.nowMs();
  const { outcome, finalState } = await runOnce(scenario, seed, catalogue, pump, { ...options, timescales });
  if (finalState === undefined || outcome.verdict === 'failed' || options.isAlone) return outcome;
  const compared = await comparedSerially(outcome, finalState, seed.base, conduct, serialCache);
  return { ...compared, wallMs: pump.nowMs() - startMs };
}

const noStrategy: Strategy = { name: 'none', about: 'No faults.', appliesTo: () => false, install() {} };

/** How often copies that must converge are compared. */
const settleStepUs = 50_000;

type PlayOptions = RunControls &
  BuildOptions &
  Omit<RunHooks, 'observer'> & { readonly observer?: (run: Run) => () => unknown };

interface Played {
  readonly outcome: Outcome;
  readonly finalState: Observed | undefined;
}

async function runOnce(
  scenario: Scenario,
  seed: Seed,
  catalogue: Catalogue,
  pump: Pump,
  options: PlayOptions,
): Promise<Played> {
  const startMs = pump.nowMs();

  // Build: machines with their programs, and everything that watches them.
  const run = buildRun(scenario, seed, catalogue, options);
  try {
    return await play(run, pump, options, startMs);
  } finally {
    run.world.release();
  }
}

async function play(run: Run, pump: Pump, options: PlayOptions, startMs: number): Promise<Played> {
  const { driver, probe, untilUs } = options;
  const { seed, world, recovery, nemesis, phases } = run;
  const checkedPump = run.assertions.watching(pump);
  const observed = options.observer?.(run);
  if (probe !== undefined) attachProbe(world, probe);
  let nondeterminismSource: NondeterminismSource | undefined;
  options.watchNondeterminism?.((source) => {
    nondeterminismSource ??= { ...source, host: world.runningHost() ?? 'the scenario', atUs: world.nowUs };
    world.loop.stop();
  });
  let unsupported: Unsupported | undefined;
  options.watchUnsupported?.((refusal) => {
    unsupported ??= { ...refusal, host: world.runningHost() ?? 'the scenario', atUs: world.nowUs };
    world.loop.stop();
  });
  options.watchConsole?.((text) => world.print(text));

  // Faults: those of the script, and those that the strategy adds.
  run.script.start();
  seed.strategy.install(run);
  if (nemesis?.isStarted && driver === undefined)
    phases.atLastMoment(() => recovery.isolateCore(nemesis.permissions, run.scenario.killsOutsideCore));

  // All boundaries are scheduled now, so that they precede what programs schedule for the same instants.
  const pauseAt = (atUs: number) => world.at(atUs, () => world.loop.stop({ reason: 'paused' }));
  phases.schedule();
  for (const redraw of seed.redraws) world.at(redraw.atUs, () => world.choices.reseed(redraw.seed));
  if (untilUs !== undefined) world.at(untilUs, () => world.loop.stop({ reason: 'interrupted' }));

  // Safety phase: anything may break, but no invariant may be violated.
  let stop = await world.run(checkedPump);

  // Recovery phase: the core is healed, and must make progress again.
  if (stop.reason === 'paused' && driver === undefined) {
    stop = await world.loop.resume(checkedPump, () => beginRecovery(run));
    const extension = new Extension(run);
    while (stop.reason === 'paused') {
      const endUs = extension.next();
      if (endUs === undefined) break;
      stop = await world.loop.resume(checkedPump, () => pauseAt(endUs));
    }
  }

  // What follows does not count for checks of time and load, or for measurements.
  const { readBack, checks } = run;
  let measured: ReturnType<typeof measure> | undefined;
  if (stop.reason === 'paused' && driver === undefined && (readBack?.isWanted || checks.needsQuiet)) {
    checks.conclude(finishedRun(run));
    measured = measure(run, options.operation);
  }

  // Copies that must converge get the time for it, without new operations.
  const quietFromUs = world.nowUs;
  while (stop.reason === 'paused' && measured !== undefined && checks.needsQuiet) {
    if (checks.settle(finishedRun(run), world.nowUs - quietFromUs)) break;
    run.recorder.close();
    stop = await world.loop.resume(checkedPump, () => pauseAt(world.nowUs + settleStepUs));
  }

  // A client reads back what was promised, in some runs also after a restart of all servers.
  if (stop.reason === 'paused' && readBack?.isWanted && !checks.hasFailed)
    stop = await world.loop.resume(checkedPump, () => readBack.start());

  // A system that is its own model shows its final state.
  let finalState: Observed | undefined;
  if (stop.reason === 'paused' && isComparedSerially(run)) {
    stop = await world.loop.resume(checkedPump, async () => {
      finalState = await observe(run);
      world.loop.stop({ reason: 'paused' });
    });
  }

  // Data that must be right in the end gets the time to settle, without new operations.
  while (stop.reason === 'paused') {
    const nextUs = run.invariants.settle();
    if (nextUs === undefined) break;
    run.recorder.close();
    stop = await world.loop.resume(checkedPump, () => pauseAt(nextUs));
  }

  for (const cleanUp of world.cleanUps) cleanUp();

  // Verdict.
  const wallMs = pump.nowMs() - startMs;
  const judgement = unsupported ? refused(unsupported) : judge(run, stop, nondeterminismSource);
  const outcome: Outcome = {
    seed: seed.text,
    ...judgement,
    wallMs,
    ...measureExtent(run),
    ...(measured ?? measure(run, options.operation)),
    ...troubledIn(run),
    ...(world.hasPrinted && { hasPrinted: true }),
    ...(unsupported ? { unsupported } : nondeterminismSource && { nondeterminismSource }),
    ...(observed && { observed: observed() }),
    ...(run.recording && {
      record: run.recording.finish(world, run.faults, {
        history: run.recorder.history(),
        settings: run.settings,
        checks: run.scenario.checks,
        core: run.scenario.core,
        phases: phases.lengths,
        ...(readBack?.record && { readBack: readBack.record }),
      }),
    }),
  };
  return { outcome, finalState };
}

function beginRecovery(run: Run): void {
  const { scenario, world, phases, clients } = run;
  if (scenario.temporary !== undefined) {
    const settings = recoverySettings(scenario);
    world.reconfigure(settings);
    if (clients !== undefined) clients.rate = settings.workload.rate;
  }
  run.recovery.healCore(phases.recoveryEndUs - world.nowUs);
  if (scenario.shortRunEvents !== undefined) endWhenRecovered(run);
}
