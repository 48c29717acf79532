/** Distinguishes a program that cannot start, which is a mistake in the scenario, from a program that has a bug. */
import type { Scenario } from '../../scenario/index.ts';
import type { RunReason } from '../../verdict/reason.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { Run } from '../build.ts';
import type { Driver } from '../driver.ts';
import { type TrialInspection, trialDriver } from '../drivers/trial.ts';
import type { Outcome, UnhealthyProgram } from '../outcome.ts';
import { crashOf, healthOf, runsProgram } from './unhealthy.ts';

/** A program checks its configuration within this time, even if a migration precedes it. */
const configuredUs = 5_000_000;
const secondUs = 1_000_000;
/** A program that has exited this often, over at least as many seconds, is not going to start. */
const bootsMax = 8;

const cannotStart = (entry: string): RunReason & { readonly type: 'set-up' } => ({
  type: 'set-up',
  failure: { path: ['machines', entry], message: `${entry} cannot start` },
});

const crashedIn = (run: Run) =>
  run.world.serverMachines.find(
    (machine) => crashOf(machine.id, run.checks.violations) !== undefined && runsProgram(machine, run),
  );

/** Detects a program that crashes at once and mentions an unset environment variable. This needs no extra run. */
export function lacksVariable(run: Run): RunReason | undefined {
  const { world, faults, checks, scenario } = run;
  const isEarly = world.nowUs < configuredUs && faults.started.length === 0 && !wantsCrash(scenario);
  const machine =
    isEarly && checks.violations.every(({ check }) => check === 'no-uncaught-error')
      ? crashedIn(run)
      : undefined;
  if (machine?.boots !== 1 || machine.listened.length > 0) return undefined;
  return namesVariable(healthOf(machine, checks.violations)) ? cannotStart(machine.entry) : undefined;
}

const wantsCrash = ({ expect, regression }: Scenario): boolean =>
  expect.verdict === 'failed' || regression === 'no-uncaught-error';

const namesVariable = ({ unset = [], crash = [], stderr }: UnhealthyProgram): boolean =>
  unset.some(({ name, isMentioned }) => isMentioned && [...crash, ...stderr].join().includes(name));

/** A program counts as started once it has listened, unless it then failed because of its environment. */
function hasStarted(health: UnhealthyProgram): boolean {
  const { listened, crash = [], stdout, stderr, missed, hasGivenUp } = health;
  // A thrown error states its own cause. If the program chose to exit, the reason may be anywhere in its earlier output.
  if (listened.length === 0 || namesVariable(health) || (hasGivenUp && missed !== undefined)) return false;
  return !/ENOTFOUND|ECONNREFUSED|ENOENT|AggregateError|AUTH|authentication|does not exist|SSL/.test(
    (hasGivenUp ? [...stderr, stdout.at(-1)] : crash).join(),
  );
}

type RunWith = (seed: string, driver: Driver) => Promise<{ readonly run: Run; readonly outcome: Outcome }>;

/**
 * Tries the workload without faults. If a program crashes, two more seeds show whether it also does so without any request and
 * without its other copies. Only then is it unable to start: it is a bug if copies that migrate one database get in each other's way.
 */
export async function tryStart(
  scenario: Scenario,
  seed: string,
  runWith: RunWith,
  inspection?: TrialInspection,
): Promise<Outcome> {
  const { run, outcome } = await runWith(seed, untilCrashLoop(trialDriver(scenario, inspection)));
  const crashed = crashedIn(run);
  if (crashed === undefined || outcome.verdict !== 'failed' || wantsCrash(scenario)) return outcome;
  if (hasStarted(healthOf(crashed, outcome.violations))) return outcome;
  for (const attempt of [2, 3]) {
    const again = await runWith(`${seed}${attempt}`, leftAlone(crashed, outcome.virtualUs + secondUs));
    // Compare groups, not machines: another copy of the program may crash before `leftAlone` kills it. That counts too, because the copies
    // cannot have interfered with each other yet.
    if (crashedIn(again.run)?.group !== crashed.group) return outcome;
  }
  return inconclusiveFor(cannotStart(crashed.entry), outcome);
}

const inconclusiveFor = (reason: RunReason, outcome: Outcome): Outcome => ({
  ...outcome,
  verdict: 'inconclusive',
  violations: [],
  reasons: [reason],
});

const leftAlone = ({ id, group }: Machine, untilUs: number): Driver => ({
  controlsRun: true,
  isScripted: true,
  start({ world }) {
    const copies = world.serverMachines.filter((other) => other.id !== id && other.group === group);
    world.observers.subscribe({
      event(name, index) {
        if (name === 'boot') copies.find((copy) => copy.index === index)?.killAfter(0, 'keep');
      },
    });
    world.at(untilUs, () => world.loop.stop());
    return { boot() {}, report: () => ({}) };
  },
});

/** Gives up on a program that keeps restarting. Each start of a large application takes seconds. */
const untilCrashLoop = (driver: Driver): Driver => ({
  ...driver,
  start(run) {
    const { world } = run;
    const driving = driver.start(run);
    let entry: string | undefined;
    const look = () => {
      const machine = world.serverMachines.find(
        ({ boots, listened, output }) => boots >= bootsMax && listened.length === 0 && output.exitStatus,
      );
      entry = machine && runsProgram(machine, run) ? machine.entry : undefined;
      if (entry === undefined) world.at(world.nowUs + secondUs, look);
      else world.loop.stop();
    };
    world.at(bootsMax * secondUs, look);
    return {
      ...driving,
      report: () => (entry === undefined ? driving.report() : { setUpFailure: cannotStart(entry).failure }),
    };
  },
});
