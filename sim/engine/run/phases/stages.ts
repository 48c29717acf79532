/** Takes a run through the stages that follow its safety phase. The run is paused whenever this code executes, and goes on at each `yield`. */

import type { History } from '../../../check/index.ts';
import type { Pump, Stop } from '../../kernel/loop.ts';
import { loadMsMax } from '../../scenario/called-functions.ts';
import type { Stage } from '../../scenario/catalogue/check-timing.ts';
import { untilNothingIsPending, type Wait } from '../../verdict/waiting.ts';
import type { Run } from '../build.ts';
import type { LastClient, Step } from '../driver.ts';
import { unreadyClientIn } from '../judging/client-programs.ts';
import type { RunChecker } from '../judging/run-checker.ts';
import {
  chooseProbes,
  chooseReadBack,
  needsProbesAfterAll,
  readAfterRestart,
  readWithFailovers,
  stepBackLabel,
} from './final-faults.ts';

/**
 * @param safetyEnd why the safety phase has ended
 * @param onRecovered is called at the end of the recovery phase, if the run gets that far
 * @returns why the run has ended: `paused` if it has had all the stages that it needs
 */
export async function runStages(
  run: Run,
  checker: RunChecker,
  pump: Pump,
  safetyEnd: Stop,
  onRecovered: () => void,
): Promise<Stop> {
  const steps = stepsOf(run, checker, onRecovered);
  let stop = safetyEnd;
  while (stop.reason === 'paused' && !run.checks.haveEndedRun) {
    const step = steps.next();
    if (step.done || run.checks.haveEndedRun) break;
    stop = await run.world.loop.resume(pump, step.value);
  }
  return stop;
}

function* stepsOf(run: Run, checker: RunChecker, onRecovered: () => void): Generator<Step> {
  const { ending, world, checks, driver, driving } = run;
  if (driving.lastClient !== undefined && world.clientMachines.length > 0) {
    ending.readBack = chooseReadBack(run);
    ending.probes = chooseProbes(run);
  }
  const stages = (): Stage[] => (driver.controlsRun ? ['quiet'] : ending.stages);
  for (let at = 0; at < stages().length; at += 1) {
    const name = stages()[at]!;
    if (name === 'right-clocks' && !checker.awaitsRightClocks) continue;
    // After a stall, the run cannot pass, and the last client is still stuck. So skip the remaining stages, except for correcting the
    // clocks.
    if (name !== 'right-clocks' && ending.stall !== undefined) {
      ending.hasSkippedStages = true;
      continue;
    }
    checker.leave(name);
    // A run that has failed skips the remaining stages, except for `quiet`: what the servers are stuck on after the clients have stopped
    // often explains why the clients were not served.
    if (checker.hasFailed && name !== 'quiet') {
      ending.hasSkippedStages = true;
      return;
    }
    ending.begun.push({ name, fromUs: world.nowUs });
    checks.keepDueAt(stages().slice(at));
    yield* courses[name](run, checker);
    if (name === 'recovery') onRecovered();
    if (name === 'quiet' && checker.isProgressUndecided && needsProbesAfterAll(run)) ending.probes = 'last';
  }
}

const courses: Readonly<Record<Stage, (run: Run, checker: RunChecker) => Generator<Step>>> = {
  *recovery(run, checker) {
    const { world, checks, recovery, phases } = run;
    const wait = whileClientsWork(run, checker.due().length > 0);
    yield () => {
      // Show every server to the checks once more. A process that has left its last request unanswered may never handle another event.
      if (run.kind.runsProcesses) for (const machine of world.serverMachines) checks.observe(machine, world);
      recovery.begin(phases.recoveryEndUs - world.nowUs);
      void wait.advance(Number.POSITIVE_INFINITY)();
    };
    yield* untilNothingIsPending(wait, checker.due());
    phases.endRecovery();
  },

  quiet: (run, checker) => untilNothingIsPending(whileClientsRest(run), checker.due()),

  reads: (run, checker) => whileClientReads(run, checker, (client) => client.read()),

  'final-faults': (run, checker) =>
    whileClientReads(run, checker, (client) =>
      (run.ending.readBack === 'failovers' ? readWithFailovers : readAfterRestart)(run, client),
    ),

  *'right-clocks'(run, checker) {
    const { faults, recovery, ending } = run;
    const { lasting } = faults;
    yield change(run, () => {
      recovery.wallClocks = 'corrected';
      for (const fault of lasting) faults.end(fault);
    });
    yield* courses[checker.needsReads ? 'reads' : 'quiet'](run, checker);
    // Make the clocks wrong again for the probes, which must run under the same conditions as if this stage had not taken place.
    if (ending.probes === 'none' || checker.hasFailed) return;
    yield change(run, () => {
      recovery.wallClocks = 'wrong';
      for (const { line } of lasting) faults.start(line.fault, { label: stepBackLabel });
    });
  },

  *probes(run, checker) {
    const client = run.driving.lastClient!;
    if (checker.needsReads)
      return yield* whileClientReads(run, checker, () => client.probe().then(() => client.read()));
    yield () => client.perform(() => client.probe());
    yield* courses.quiet(run, checker);
  },
};

const pauseAfter = ({ world }: Run, us: number) =>
  world.at(world.nowUs + Math.ceil(us), () => world.loop.stop({ reason: 'paused' }));

const change =
  (run: Run, task: () => void): Step =>
  () => {
    task();
    pauseAfter(run, 1);
  };

/** The pauses between two looks at a system that is recovering. Each is half as long again as the one before, up to the limit. */
const [recoveringUsMin, recoveringUsMax] = [40_000, 1_000_000];

/**
 * How the recovery phase waits. It normally has its planned length, and goes on beyond that while a check is pending. In short runs, and if
 * the phase has been extended for long timeouts, it may end as soon as the clients are served and all checks are satisfied.
 */
function whileClientsWork(run: Run, hasChecks: boolean): Wait<Step> {
  const { world, scenario, recovery, phases, recorder, driving } = run;
  const [fromUs, endUs] = [world.nowUs, phases.recoveryEndUs];
  const isShort = scenario.shortRunEvents !== undefined;
  let pauseUs = isShort ? recoveringUsMin : recovery.isPatient ? recovery.usualUs : Number.POSITIVE_INFINITY;
  let hasReachedEnd = false;
  const mayEndEarly = recovery.drawsEarlyEnd(run.ending.probes !== 'none');
  return {
    // The phase counts from when TCP has retransmitted what the faults made it lose.
    overdueUs: () =>
      world.nowUs -
      Math.max(
        endUs,
        endUs > fromUs ? recovery.settledUs + endUs - fromUs : 0,
        driving.report().diagnosis?.untilUs ?? 0,
      ),
    isBusy: () =>
      hasChecks && world.nowUs < endUs && !(mayEndEarly && isServedSince(fromUs, recorder.history())),
    advance: (usMax) => () => {
      if (hasReachedEnd)
        pauseAfter(run, Math.min(usMax, Math.max(recoveringUsMax, (world.nowUs - endUs) / 2)));
      else if (world.nowUs + pauseUs < endUs) pauseAfter(run, pauseUs);
      // `Phases` pauses the run at the planned end.
      else hasReachedEnd = true;
      pauseUs = Math.min(recoveringUsMax, Math.round(1.5 * pauseUs));
    },
  };
}

/** How many operations must succeed before the clients count as served. Fewer might all be reads. */
const successesMin = 4;

/** Whether each client that has tried since then has succeeded, and so has each kind of operation. This only saves time, and proves nothing. */
function isServedSince(fromUs: number, history: History): boolean {
  const tried = history.filter(({ returnUs }) => (returnUs ?? fromUs) >= fromUs);
  const succeeded = tried.filter(({ type, callUs = 0 }) => type === 'ok' && callUs >= fromUs);
  const clients = new Set(succeeded.map(({ client }) => client));
  const kinds = new Set(succeeded.map(({ f }) => f));
  return (
    succeeded.length >= successesMin && tried.every(({ client, f }) => clients.has(client) && kinds.has(f))
  );
}

/** The shortest pause between two looks at a system that is left alone. The longer a run has waited, the less often it looks. */
const restingUsMin = 50_000;

function whileClientsRest(run: Run): Wait<Step> {
  const { world, recovery, recorder, driving, locks } = run;
  const fromUs = world.nowUs;
  // While a lock is still held, the stage goes on until this time, because a client that has lost its lock may not have been told yet.
  const holdsUntilUs = locks === undefined ? 0 : fromUs + locks.terms.holdUs + 3 * locks.terms.noticeUs;
  return {
    overdueUs: () => world.nowUs - Math.max(fromUs, recovery.settledUs),
    isBusy: () =>
      (world.nowUs < holdsUntilUs && locks!.holds.some(({ untilUs }) => untilUs === undefined)) ||
      (world.nowUs < fromUs + 1000 * loadMsMax &&
        !run.driver.controlsRun &&
        unreadyClientIn(run) !== undefined),
    advance: (usMax) => () => {
      recorder.close();
      driving.lastClient?.windDown();
      pauseAfter(run, Math.min(usMax, Math.max(restingUsMin, (world.nowUs - fromUs) / 16)));
    },
  };
}

/** The pause before all reads are repeated. It triples each time. */
const rereadUsMin = 100_000;
/** A read may only trigger a repair, and a faulty repair may damage data. So wait this long after the reads before judging the state. */
const repairUs = 1_000_000;

/** Has the last client do a task that ends with reads, and then repeats those while a check is pending. */
function* whileClientReads(
  run: Run,
  checker: RunChecker,
  first: (client: LastClient) => Promise<void>,
): Generator<Step> {
  const { checks, ending } = run;
  const client = run.driving.lastClient!;
  const watchesRepairs =
    ending.stage === 'reads' &&
    checks.applied.some(
      (each) => each.check.kind === 'finally' && each.timing.due.includes('reads') && !checks.lackOf(each),
    );
  const round = (task: () => Promise<void>) => () =>
    client.perform(() => task().then(() => (watchesRepairs ? client.rest(repairUs) : undefined)));
  yield round(() => first(client));
  const resting = whileClientsRest(run);
  let pauseUs = rereadUsMin;
  /** How overdue the checks were when the latest round of reads began. Reads only show what was true then, however long they take. */
  let overdueUs = Math.max(0, resting.overdueUs());
  const advance = (usMax: number): Step => {
    if (ending.stall !== undefined) return resting.advance(usMax);
    const restUs = Math.max(1, Math.min(pauseUs, overdueUs + usMax - resting.overdueUs()));
    overdueUs = Math.max(0, resting.overdueUs() + restUs);
    pauseUs *= 3;
    return round(() => client.rest(restUs).then(() => client.read()));
  };
  const wait = {
    advance,
    isBusy: () => false,
    overdueUs: () => (ending.stall ? resting.overdueUs() : overdueUs),
  };
  yield* untilNothingIsPending(wait, checker.due());
}
