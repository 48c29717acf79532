/** What `assertHolds` and `assertBody` do, with the result in place of an error, so that tests can look inside it. */
import { framesOf, whereIn } from '../sim/sandbox/guards/nondeterminism.ts';
import type { TestWorld } from '../sim/sweep/test-body/test-world.ts';
import { type BodyOptions, checkBodyAt } from '../sim/testing/body.ts';
import { type AssertOptions, checkAt } from '../sim/testing/check.ts';
import { callingLocation, type TestLocation } from '../sim/testing/commands.ts';
import type { ScenarioValue } from '../sim/testing/input.ts';

function callingTest(): TestLocation {
  const frames = callingLocation().frames!.filter((frame) => !frame.includes('test/results.ts'));
  const where = whereIn(framesOf(frames[0] ?? ''));
  return { ...(where && { file: where.file }), frames };
}

/** Unlike `assertHolds`, this runs all seeds by default. */
export const check = (scenario: string | ScenarioValue, options: AssertOptions = {}) =>
  checkAt(callingTest(), scenario, options);

export const checkBody = (name: string, options: BodyOptions, body: (world: TestWorld) => unknown) =>
  checkBodyAt(callingTest(), name, options, body);
