/** What a call of `simulate` does. **Read this file first.** */

import { currentHeartbeat } from '../../sandbox/guards/pump.ts';
import { loadAcceptedFindings } from '../../sweep/load/accepted-findings.ts';
import { type CurrentTest, currentTest, mustBeAwaited } from '../current-test.ts';
import { warnOnce } from '../exits.ts';
import { asScenarioError } from '../input.ts';
import type { TestCall } from '../location.ts';
import { identityOf, SavedFailures } from '../saved-failures.ts';
import { seedsFor } from '../seeds.ts';
import { BodySearch } from './body-search.ts';
import { type AnyOptions, checkOptions, faultsDefault, loadSystem, withKnownSpelling } from './options.ts';
import { callingProperty } from './property.ts';
import { Runner } from './runner.ts';
import type { Search } from './search.ts';
import { SimulatedTest, type TestParts } from './simulated-test.ts';
import type { Sim } from './types.ts';
import { WorkloadSearch } from './workload-search.ts';

export async function simulateAt(location: TestCall, given: readonly unknown[]): Promise<void> {
  const [options, body] = typeof given[0] === 'function' ? [{}, given[0]] : given;
  if (typeof body !== 'function' || typeof options === 'string' || typeof given.at(-1) !== 'function')
    throw new TypeError(
      "simulate takes a body, with or without options before it, as in test('a name', () => simulate(async (sim) => { … }))",
    );
  const property = callingProperty(location);
  const run = async () => {
    const parts = await prepare(
      location,
      currentTest(location),
      options as AnyOptions,
      body as (sim: Sim) => unknown,
      property !== undefined,
    );
    await new SimulatedTest(parts, property).run();
  };
  // The property must know of this call before it first waits for a file.
  await mustBeAwaited('simulate', () => (property === undefined ? run() : property.during(run)));
}

/** The fake timers of Vitest and jest mark their functions. Any mock of `Date` is written in JavaScript, unlike the real one. */
const hasMockedTime = (): boolean =>
  'clock' in setTimeout ||
  'clock' in Date ||
  !Function.prototype.toString.call(Date).includes('[native code]');

/** @throws ScenarioError if the options are invalid */
export async function prepare(
  location: TestCall,
  test: CurrentTest,
  written: AnyOptions,
  body: (sim: never) => unknown,
  isInProperty = false,
): Promise<TestParts<unknown>> {
  if (currentHeartbeat() !== undefined)
    throw new TypeError('simulate cannot be called inside another simulation');
  if (hasMockedTime())
    throw new TypeError(
      'simulate has its own virtual time: switch fake timers off first, as with vi.useRealTimers() or mock.timers.reset()',
    );
  const options = withKnownSpelling(written);
  checkOptions(options);
  const { seeds, faults = faultsDefault, workload } = options;
  const loaded = { ...(await loadSystem(location, options)), file: test.file };
  const acceptedFindings = await loadAcceptedFindings().catch(asScenarioError);
  const runner = new Runner(test, location, loaded, acceptedFindings);
  const [asBody, { scenario }] = [body as (sim: Sim) => unknown, loaded];
  const search: Search<unknown> =
    workload === undefined
      ? new BodySearch(loaded, runner, asBody, options, isInProperty)
      : new WorkloadSearch(loaded, runner, asBody, options);
  const saved = new SavedFailures(test, identityOf({ ...options, seeds: undefined, faults }));
  // Only a workload takes turns with the search strategies.
  const { nemesis: _, ...plain } = scenario;
  const chosen = seedsFor(
    { seeds: seeds ?? (options.scenario === undefined ? 100 : 20) },
    workload === undefined ? plain : scenario,
  );
  return {
    location,
    loaded,
    runner,
    search,
    saved,
    acceptedFindings,
    seeds: chosen,
    seedsPerCall: typeof seeds === 'number' ? seeds : 1,
    options,
    warn: warnOnce,
  };
}
