/** Distinguishes a program that cannot start, which is a mistake in the scenario, from a program that has a bug. */
import type { Scenario } from '../../scenario/index.ts';
import type { RunReason } from '../../verdict/reason.ts';
import type { Run } from '../build.ts';
import type { UnhealthyProgram } from '../outcome.ts';
import { crashOf, healthOf, runsProgram } from './unhealthy.ts';

/** A program checks its configuration within this time, even if a migration precedes it. */
const configuredUs = 5_000_000;

export const cannotStart = (entry: string): RunReason & { readonly type: 'set-up' } => ({
  type: 'set-up',
  failure: { path: ['machines', entry], message: `${entry} cannot start` },
});

export const crashedIn = (run: Run) =>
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

export const wantsCrash = ({ expect, regression }: Scenario): boolean =>
  expect.verdict === 'failed' || regression === 'no-uncaught-error';

const namesVariable = ({ unset = [], crash = [], stderr }: UnhealthyProgram): boolean =>
  unset.some(({ name, isMentioned }) => isMentioned && [...crash, ...stderr].join().includes(name));

/** A program counts as started once it has listened, unless it then failed because of its environment. */
export function hasStarted(health: UnhealthyProgram): boolean {
  const { listened, crash = [], stdout, stderr, missed, hasGivenUp } = health;
  // A thrown error states its own cause. If the program chose to exit, the reason may be anywhere in its earlier output.
  if (listened.length === 0 || namesVariable(health) || (hasGivenUp && missed !== undefined)) return false;
  return !/ENOTFOUND|ECONNREFUSED|ENOENT|AggregateError|AUTH|authentication|does not exist|SSL/.test(
    (hasGivenUp ? [...stderr, stdout.at(-1)] : crash).join(),
  );
}
