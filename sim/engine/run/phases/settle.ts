/** What follows the safety phase. One loop takes step after step, until nothing is left to wait for or something ends the run. */
import { isGoingOn } from '../../../check/index.ts';
import type { Pump, Stop } from '../../kernel/loop.ts';
import { runsProcesses } from '../../scenario/machines/spec.ts';
import { finishedRun, type Run } from '../build.ts';
import type { Step } from '../driver.ts';
import { settleMsDefault } from '../judging/after-reads.ts';
import { endAsPlanned, endWhenRecovered } from './early-end.ts';
import { Extension } from './extension.ts';

/** How often copies that must converge are compared, at first. */
const quietStepUs = 50_000;
/** The run waits for holders of lost locks in steps of a tenth of the time in which they must be told, and for so many of them. */
const noticeStepsMax = 30;

/**
 * @param safetyEnd why the safety phase has ended
 * @param onRecovered is called at the end of the recovery phase, if the run gets that far
 * @returns why the run has ended: `paused` if it has settled
 */
export async function settle(run: Run, pump: Pump, safetyEnd: Stop, onRecovered: () => void): Promise<Stop> {
  const steps = stepsOf(run, onRecovered);
  let stop = safetyEnd;
  while (stop.reason === 'paused') {
    const step = steps.next();
    if (step.done) break;
    stop = await run.world.loop.resume(pump, step.value);
  }
  return stop;
}

/** The run is paused whenever this code executes, and goes on at each `yield`. */
function* stepsOf(run: Run, onRecovered: () => void): Generator<Step> {
  const { world, checks, recorder } = run;

  if (!run.driver.controlsRun) {
    // Recovery phase: the core is healed, and must make progress again. It gets more time while that is undecided.
    yield () => beginRecovery(run);
    endAsPlanned(run);
    const extension = new Extension(run);
    for (let endUs = extension.next(); endUs !== undefined; endUs = extension.next())
      yield waitUntil(run, endUs);

    // What follows does not count for checks of time and load.
    checks.conclude(finishedRun(run));
    onRecovered();

    yield* untilChecksSettle(run);

    // A client that has lost its lock may still be waiting to be told.
    for (let step = 0; step < noticeStepsMax && run.locks?.holds.some(isGoingOn); step += 1) {
      recorder.close();
      yield waitUntil(run, world.nowUs + Math.ceil(run.locks.terms.noticeUs / 10));
    }

    // The reads replace the verdicts of checks that allow a reader to finish what is pending.
    const finalReads = checks.hasFailedForGood ? undefined : run.driving.finalReads?.();
    if (finalReads !== undefined) yield finalReads;
  }

  yield* untilDataSettles(run);
  if (run.faults.lasting.length > 0) yield* withCorrectedClocks(run);
}

/** An expiry comes late while a wall clock is behind. So what does not hold in the end gets a second chance, as if those hours had passed. */
function* withCorrectedClocks(run: Run): Generator<Step> {
  const { world, checks, recorder, invariants, recovery } = run;
  const isDataOverdue = invariants.reopenOverdue();
  if (!isDataOverdue && checks.overdue.length === 0) return;
  recorder.close();
  const fromUs = world.nowUs;
  yield () => {
    recovery.correctClocks();
    waitUntil(run, fromUs + 1)();
  };
  while (checks.overdue.length > 0 && world.nowUs < fromUs + 1000 * settleMsDefault) {
    yield nextLook(run, fromUs);
    checks.judgeOverdue(finishedRun(run));
  }
  yield* untilDataSettles(run);
}

const waitUntil =
  ({ world }: Run, atUs: number) =>
  () =>
    world.at(atUs, () => world.loop.stop({ reason: 'paused' }));

/** The longer a run has waited since `fromUs`, the less often it judges its checks again. */
const nextLook = (run: Run, fromUs: number): Step =>
  waitUntil(run, run.world.nowUs + Math.max(quietStepUs, Math.floor((run.world.nowUs - fromUs) / 16)));

/** Gives replicas that must converge the time to do so, without new operations. */
function* untilChecksSettle(run: Run): Generator<Step> {
  const { world, checks, recorder, recovery } = run;
  // TCP may still be waiting to retransmit what the faults made it lose.
  const quietFromUs = Math.max(world.nowUs, recovery.settledUs);
  while (checks.needsQuiet && !checks.settle(finishedRun(run), world.nowUs - quietFromUs)) {
    recorder.close();
    yield nextLook(run, quietFromUs);
  }
}

/** Gives the data time to settle for the invariants that must hold at the end, without new operations. */
function* untilDataSettles(run: Run): Generator<Step> {
  for (let nextUs = run.invariants.settle(); nextUs !== undefined; nextUs = run.invariants.settle()) {
    run.recorder.close();
    yield waitUntil(run, nextUs);
  }
}

function beginRecovery(run: Run): void {
  // Observe each server once more: a process that left its last request unanswered may never get another turn.
  if (runsProcesses(run.scenario.machines))
    for (const machine of run.world.serverMachines) run.checks.observe(machine, run.world);
  run.recovery.begin(run.phases.recoveryEndUs - run.world.nowUs);
  if (run.scenario.shortRunEvents !== undefined) endWhenRecovered(run);
  else if (run.recovery.isPatient) endWhenRecovered(run, run.recovery.usualUs);
}
