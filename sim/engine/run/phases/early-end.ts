/**
 * Ends the recovery phase as soon as the system has recovered, in runs in which that phase would take most of the time. A system
 * that does not recover gets the whole phase, and is judged as usual.
 */
import type { History } from '../../../check/index.ts';
import { finishedRun, type Run } from '../build.ts';

/** The pause before the first check for recovery. Each later pause is 50% longer than the one before, up to a limit. */
const firstPauseUs = 40_000;
const pauseUsMax = 1_000_000;

/**
 * To be called when the recovery phase begins.
 * @param afterUs the least time that the phase lasts
 */
export function endWhenRecovered(run: Run, afterUs = firstPauseUs): void {
  const { world, phases, recovery } = run;
  const fromUs = world.nowUs;
  const lookAfter = (pauseUs: number) => {
    if (world.nowUs + pauseUs >= phases.recoveryEndUs) return;
    world.at(world.nowUs + pauseUs, () => {
      if (!hasRecovered(run, fromUs)) return lookAfter(Math.min(pauseUsMax, Math.round(1.5 * pauseUs)));
      recovery.endEarly();
      phases.endRecoveryNow();
    });
  };
  lookAfter(afterUs);
}

/** To be called at the end of the recovery phase. If a run has ended it early, its plan has that shorter phase, and gets the same credit. */
export function endAsPlanned(run: Run): void {
  const { scenario, recovery } = run;
  if (scenario.planned?.hasEndedEarly && hasRecovered(run, recovery.phaseUs!.from)) recovery.endEarly();
}

function hasRecovered(run: Run, fromUs: number): boolean {
  const { world, checks, recorder } = run;
  const recoveryUs = { from: fromUs, to: world.nowUs };
  return (
    !checks.judgesRecovery ||
    (isServedSince(fromUs, recorder.history()) &&
      checks.isLive({ ...finishedRun(run), recoveryUs, hasRecovered: true }))
  );
}

/** Whether all earlier operations have ended, each client that has tried since then has succeeded, and so has each kind of operation. */
function isServedSince(fromUs: number, history: History): boolean {
  const tried = history.filter(({ returnUs }) => (returnUs ?? fromUs) >= fromUs);
  if (tried.some(({ callUs = 0, returnUs }) => callUs < fromUs && returnUs === null)) return false;
  const succeeded = tried.filter(({ type, callUs = 0 }) => type === 'ok' && callUs >= fromUs);
  const [clients, kinds] = [
    new Set(succeeded.map(({ client }) => client)),
    new Set(succeeded.map(({ f }) => f)),
  ];
  return (
    succeeded.length >= successesMin && tried.every(({ client, f }) => clients.has(client) && kinds.has(f))
  );
}

/** With fewer successes, they might all be reads. */
const successesMin = 4;
