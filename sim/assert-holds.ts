/** The function `assertHolds`. */

import { plugins } from './plugins.ts';
import { type AssertOptions, assertHoldsAt } from './testing/check.ts';
import { mustBeAwaited } from './testing/current-test.ts';
import type { Arbitrary } from './testing/draws.ts';
import { calledByTest } from './testing/exits.ts';
import type { ScenarioValue } from './testing/input.ts';
import type { ArbitraryScenario, IfUnknown, ProtocolChoice, WithArbitraries } from './testing/names/types.ts';

/**
 * Runs a scenario with many seeds, and rejects at the first one that fails. You can pass a file path or a scenario object.
 *
 * In an object, any value at any depth may be an arbitrary of fast-check, and so may the whole object. Each seed then decides those values,
 * and seeds that prove nothing are replaced with further ones.
 *
 * The failure is shrunk, which takes a few seconds, and saved in `.skerry/failures` as a failure file and an HTML report. If only the test
 * can run it, because it passes a `Protocol` object, it is also saved in `__skerry__` beside the test, and runs first from then on.
 *
 * @example
 * import { test } from 'node:test';
 * import * as fc from 'fast-check';
 * import { assertHolds } from 'skerry';
 *
 * test('the ledger survives crashes', () => assertHolds('ledger.yaml', { seeds: 200 }));
 * test('Raft works at any size', () => assertHolds({ protocol: 'raft', nodes: fc.constantFrom(3, 5) }));
 *
 * @throws SimulationError if the scenario does not end as expected. For a failing run, the message includes the seed, the
 *   counterexample, the paths to the failure file and HTML report, and a command that reproduces the failure.
 * @throws ScenarioError if the scenario is invalid.
 * @throws RangeError if `seeds` is invalid.
 */
export function assertHolds<const Protocol extends ProtocolChoice = string>(
  scenario:
    | string
    | ArbitraryScenario<Protocol>
    | Arbitrary<ScenarioValue>
    | IfUnknown<Protocol, ScenarioValue>,
  options?: AssertOptions & { workloads?: never; checks?: never },
): Promise<void>;
/** With workloads or checks of your own, the types accept any name. */
export function assertHolds(
  scenario: WithArbitraries<ScenarioValue>,
  options: AssertOptions &
    (Required<Pick<AssertOptions, 'workloads'>> | Required<Pick<AssertOptions, 'checks'>>),
): Promise<void>;
export function assertHolds(scenario: unknown, options: AssertOptions = {}): Promise<void> {
  return calledByTest((location) =>
    mustBeAwaited('assertHolds', () => assertHoldsAt({ ...location, plugins }, scenario, options)),
  );
}
