/** The function `simulate`. **Read this file first.** */
import { currentHeartbeat } from '../../sandbox/guards/pump.ts';
import { type CurrentTest, currentTest, mustBeAwaited } from '../current-test.ts';
import { calledByTest, warnOnce } from '../exits.ts';
import type { TestLocation } from '../location.ts';
import type { ObjectWorkloadName, ProtocolChoice, ServerOf } from '../names/types.ts';
import { identityOf, SavedFailures } from '../saved-failures.ts';
import { seedsFor } from '../seeds.ts';
import { BodySearch } from './body-search.ts';
import {
  type AnyOptions,
  checkOptions,
  type DrivenOptions,
  faultsDefault,
  loadSystem,
  type Options,
  type ScenarioOptions,
  withKnownSpelling,
} from './options.ts';
import { callingProperty } from './property.ts';
import { Runner } from './runner.ts';
import type { Search } from './search.ts';
import { SimulatedTest, type TestParts } from './simulated-test.ts';
import type { ScenarioSim, Sim } from './types.ts';
import { WorkloadSearch } from './workload-search.ts';

/**
 * Runs `body` once for each seed, in virtual time and under random faults, and rejects at the first run that fails. Modules belong to
 * the test runner, so mocks, spies and coverage work as usual.
 *
 * A failure is saved in `__skerry__` beside the test, and then shrunk. From then on it runs first, and while it fails it is the only run.
 *
 * Inside a property of fast-check, each call runs one seed. If that asks for faults and none takes effect, its values are discarded.
 *
 * @example
 * import assert from 'node:assert';
 * import { simulate } from 'skerry/sim';
 *
 * await simulate(async (sim) => {
 *   const [db] = await sim.machines('db', 1, (m) => ({ add: (id: string) => m.storage.set(id, true).size }));
 *   const add = (id: string): Promise<number> => db.add(id).catch(() => add(id));
 *   const [app] = await sim.machines('app', 1, () => ({ add }));
 *   assert.equal(await app.add('a'), 1);
 * });
 *
 * @throws SimulationError if a run fails, or the runs prove too little. If the test has thrown an error, the message begins with that.
 * @throws ScenarioError if the options are invalid.
 */
export function simulate(body: (sim: Sim) => unknown): Promise<void>;
/** With a `workload`, the body only starts the machines, and returns the handles that the workload's clients call. */
export function simulate<Name extends ObjectWorkloadName>(
  options: DrivenOptions<Name>,
  body: (sim: Sim) => Promise<ServerOf<Name> | readonly ServerOf<Name>[]>,
): Promise<void>;
/** With a `scenario`, the body also gets its protocol, or its programs and databases. */
export function simulate<const Protocol extends ProtocolChoice = string>(
  options: ScenarioOptions<Protocol>,
  body: (sim: ScenarioSim) => unknown,
): Promise<void>;
export function simulate(
  options: Options & { workload?: never; scenario?: never },
  body: (sim: Sim) => unknown,
): Promise<void>;
export function simulate(...given: unknown[]): Promise<void> {
  return calledByTest((location) => simulateAt(location, given));
}

async function simulateAt(location: TestLocation, given: readonly unknown[]): Promise<void> {
  const [options, body] = typeof given[0] === 'function' ? [{}, given[0]] : given;
  if (typeof body !== 'function' || typeof options === 'string' || typeof given.at(-1) !== 'function')
    throw new TypeError(
      "simulate takes a body, with or without options before it, as in test('a name', () => simulate(async (sim) => { … }))",
    );
  const property = callingProperty(location);
  await mustBeAwaited('simulate', async () => {
    const parts = await prepare(
      location,
      currentTest(location),
      options as AnyOptions,
      body as (sim: Sim) => unknown,
    );
    const test = new SimulatedTest(parts);
    await (property === undefined ? test.run() : test.runIn(property));
  });
}

/** @throws ScenarioError if the options are invalid */
export async function prepare(
  location: TestLocation,
  test: CurrentTest,
  written: AnyOptions,
  body: (sim: never) => unknown,
): Promise<TestParts<unknown>> {
  if (currentHeartbeat() !== undefined)
    throw new TypeError('simulate cannot be called inside another simulation');
  if ('clock' in setTimeout)
    throw new TypeError(
      'simulate has its own virtual time: switch fake timers off first, as with vi.useRealTimers()',
    );
  const options = withKnownSpelling(written);
  checkOptions(options);
  const { seeds, faults = faultsDefault, workload } = options;
  const loaded = await loadSystem(location, options);
  const runner = new Runner(test, location, loaded);
  const [asBody, { scenario }] = [body as (sim: Sim) => unknown, loaded];
  const search: Search<unknown> =
    workload === undefined
      ? new BodySearch(loaded, runner, asBody, faults)
      : new WorkloadSearch(loaded, runner, asBody);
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
    seeds: chosen,
    seedsPerCall: typeof seeds === 'number' ? seeds : 1,
    hasDefaultFaults: options.faults === undefined,
    warn: warnOnce,
  };
}
