/** The function `simulate`. **Read this file first.** */
import { installWrappers } from '../../sandbox/guards/guards.ts';
import { currentHeartbeat } from '../../sandbox/guards/pump.ts';
import { callingLocation, type TestLocation } from '../commands.ts';
import { type CurrentTest, currentTest } from '../current-test.ts';
import type { ObjectWorkload, ProtocolChoice, ServerOf } from '../names/types.ts';
import { identityOf, SavedFailures } from '../saved-failures.ts';
import { seedsFor } from '../seeds.ts';
import { warnOnce } from '../warnings.ts';
import { BodySearch } from './body-search.ts';
import {
  type AnyOptions,
  checkOptions,
  faultsDefault,
  loadSystem,
  type Options,
  type ScenarioOptions,
  type WorkloadOptions,
} from './options.ts';
import { callingProperty, type Property } from './property.ts';
import { Runner } from './runner.ts';
import type { Search, TestRun } from './search.ts';
import { SimulatedTest } from './simulated-test.ts';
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
export function simulate<const Workload extends ObjectWorkload>(
  options: WorkloadOptions<Workload>,
  body: (sim: Sim) => Promise<ServerOf<Workload> | readonly ServerOf<Workload>[]>,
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
export async function simulate(...given: unknown[]): Promise<void> {
  const [options, body] = typeof given[0] === 'function' ? [{}, given[0]] : given;
  if (typeof body !== 'function' || typeof options === 'string')
    throw new TypeError(
      "simulate takes a body, with or without options before it, as in test('a name', () => simulate(async (sim) => { … }))",
    );
  const location = callingLocation();
  const caller = {
    location,
    test: currentTest(location),
    property: callingProperty(location),
    warn: warnOnce,
  };
  await simulateFor(caller, options as AnyOptions, body as (sim: Sim) => unknown);
}

export interface Caller {
  readonly location: TestLocation;
  readonly test: CurrentTest;
  readonly property?: Property<unknown> | undefined;
  /** Whether the first seed runs again, to see whether that is the same run. Default: yes. */
  readonly isCompared?: boolean;
  warn(text: string): void;
}

/** Returns the runs, which have passed. */
export async function simulateFor(
  caller: Caller,
  options: AnyOptions,
  body: (sim: never) => unknown,
): Promise<TestRun<unknown>[]> {
  const { location, test, property, warn } = caller;
  if (currentHeartbeat() !== undefined)
    throw new TypeError('simulate cannot be called inside another simulation');
  if ('clock' in setTimeout)
    throw new TypeError(
      'simulate has its own virtual time: switch fake timers off first, as with vi.useRealTimers()',
    );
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
  const simulated = new SimulatedTest({ location, scenario, runner, search, saved, warn });
  const count = property !== undefined ? 1 : options.scenario === undefined ? 100 : 20;
  // Only a workload takes turns with the search strategies.
  const { nemesis: _, ...plain } = scenario;
  const chosen = seedsFor(
    { seeds: seeds ?? count },
    workload === undefined ? plain : scenario,
    property && {},
  );
  const uninstall = installWrappers();
  try {
    if (property === undefined) return await simulated.run(chosen, caller.isCompared);
    await simulated.runIn(property, chosen.length);
    return [];
  } finally {
    uninstall();
  }
}
