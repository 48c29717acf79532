/** The *trial* before a sweep tries the workload without faults, so that a mistake in the scenario is not taken for a bug. */
import type { Pump } from '../kernel/loop.ts';
import type { Catalogue } from '../scenario/catalogue/catalogue.ts';
import { faultFreeScenario } from '../scenario/fault-free.ts';
import { withFixedLinux } from '../scenario/linux.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { RunReason } from '../verdict/reason.ts';
import type { Machine } from '../world/machines/machine.ts';
import type { Driver } from './driver.ts';
import { trialDriver } from './drivers/trial.ts';
import { guardHooksOf } from './judging/guard-reports.ts';
import { cannotStart, crashedIn, hasStarted, wantsCrash } from './judging/start-up.ts';
import { healthOf, runsProgram } from './judging/unhealthy.ts';
import type { RunHooks } from './options.ts';
import type { Outcome } from './outcome.ts';
import { runOnce } from './run.ts';
import { plainSeed } from './strategy.ts';

const secondUs = 1_000_000;
/** A program that has exited this often, over at least as many seconds, is not going to start. */
const bootsMax = 8;

/**
 * Tries the workload without faults. If a program crashes, two more seeds show whether it also does so without any request and
 * without its other copies. Only then is it unable to start: it is a bug if copies that migrate one database get in each other's way.
 */
export async function tryStart(
  scenario: Scenario,
  seed: string,
  catalogue: Catalogue,
  pump: Pump,
  hooks: Omit<RunHooks, 'observer'>,
): Promise<Outcome> {
  const { setUp, inspection } = hooks;
  const calm = withFixedLinux(faultFreeScenario(scenario));
  const runWith = (base: string, driver: Driver) =>
    runOnce(calm, plainSeed(base), catalogue, pump, { driver, setUp, ...guardHooksOf(hooks) });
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
