/** Runs scenarios and bodies as `assertHolds` and `simulate` do, but lets tests look inside the result. Bodies are neither shrunk nor saved. */

import { test } from 'vitest';
import { reasonText } from '../reports/index.ts';
import { judgeSweep } from '../sim/engine/index.ts';
import { plugins } from '../sim/plugins.ts';
import { framesOf, whereIn } from '../sim/sandbox/guards/nondeterminism.ts';
import { type AssertOptions, checkAt } from '../sim/testing/check.ts';
import { currentTest } from '../sim/testing/current-test.ts';
import type { ScenarioValue } from '../sim/testing/input.ts';
import { callingLocation, type TestCall } from '../sim/testing/location.ts';
import { failureError, inconclusiveError } from '../sim/testing/simulate/failure.ts';
import { evidenceIn } from '../sim/testing/simulate/gaps.ts';
import type { AnyOptions } from '../sim/testing/simulate/options.ts';
import { caseOf, isHopeless, type TestRun } from '../sim/testing/simulate/search.ts';
import { prepare } from '../sim/testing/simulate/simulate.ts';
import type { ScenarioSim } from '../sim/testing/simulate/types.ts';

function callingTest(): TestCall {
  const frames = callingLocation().frames!.filter((frame) => !frame.includes('test/results.ts'));
  const where = whereIn(framesOf(frames[0] ?? ''));
  return { ...(where && { file: where.file }), frames, plugins };
}

/** Unlike `assertHolds`, this runs all seeds by default. */
export const check = (scenario: string | ScenarioValue, options: AssertOptions = {}) =>
  checkAt(callingTest(), scenario, options);

/** The keys of a scenario, together with the options of `simulate`. There are no random faults by default. */
export type BodyOptions = Omit<
  ScenarioValue,
  'faults' | 'seeds' | 'duration' | 'recovery' | 'workload' | 'nemesis'
> &
  Pick<AnyOptions, 'faults' | 'seeds'> & {
    readonly clients?: number;
    /** Whether the first seed runs again, and must be the same run. Default: yes. */
    readonly twice?: boolean;
  };

type Body = (sim: ScenarioSim) => unknown;

/** Runs a body on a scenario, until a seed fails. `error` is what `simulate` would throw. */
export async function checkBody(
  { seeds, faults = [], checks, twice = true, ...scenario }: BodyOptions,
  body: Body,
) {
  const location = callingTest();
  const options = { scenario, faults, ...(checks && { checks }), ...(seeds && { seeds }) };
  const { search, loaded, seeds: all } = await prepare(location, currentTest(location), options, body);
  const runs: TestRun<unknown>[] = [];
  for (const seed of all) if (!runs.at(-1)?.hasFailed) runs.push(await search.run(caseOf(seed)));
  const outcomes = runs.map(({ outcome }) => outcome);
  const blamed = runs.find((run) => run.hasFailed || isHopeless(run.outcome));
  if (blamed !== undefined) {
    const run = blamed.outcome.isAborted ? blamed : await search.run(blamed.testCase, 'full');
    const failure = run.hasFailed && run.outcome.record ? run.explain() : undefined;
    return { outcomes, failure, error: failureError(location, run, { seed: run.testCase.seed, notes: [] }) };
  }
  const again = twice ? (await search.run(caseOf(all[0]!))).outcome : outcomes[0]!;
  const { outcomes: counted, doubts } = evidenceIn(loaded, runs);
  const inconclusiveReasons = [
    // No seed is added here for faults that had no effect.
    ...judgeSweep(loaded, counted, { doubts })
      .reasons.filter(({ type }) => type !== 'idle-nemesis')
      .map(reasonText),
    ...(again.fingerprint === outcomes[0]!.fingerprint ? [] : ['two runs differed']),
  ];
  return {
    outcomes,
    failure: undefined,
    error: inconclusiveReasons.length === 0 ? undefined : inconclusiveError(location, inconclusiveReasons),
  };
}

export async function assertBody(options: BodyOptions, body: Body): Promise<void> {
  const { error } = await checkBody(options, body);
  if (error !== undefined) throw error;
}

/** Declares a test that consists of `assertBody`. */
export const simulation = (
  name: string,
  { timeout, ...options }: BodyOptions & { readonly timeout?: number },
  body: Body,
): void => test(name, { ...(timeout && { timeout }) }, () => assertBody(options, body));
