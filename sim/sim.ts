/**
 * `skerry/sim` tests your own objects in any test runner. Start with {@link simulate}.
 *
 * Importing it wraps the timers, clocks and random numbers of Node, so that a library which copies `Date.now` while it loads is still
 * simulated. Outside a simulation, they behave as before.
 *
 * @example
 * import { Refused, simulate, TimedOut } from 'skerry/sim';
 * import { expect, test } from 'vitest';
 *
 * test('a call is refused or times out, but never succeeds', () =>
 *   simulate({ faults: ['partition', 'packet'], seeds: 10 }, async (sim) => {
 *     const [db] = await sim.machines('db', 1, () => ({
 *       put(): void {
 *         throw new Refused('the store is read-only');
 *       },
 *     }));
 *     const [app] = await sim.machines('app', 1, () => ({
 *       save: () => db.put().catch((error) => error instanceof Refused || error instanceof TimedOut),
 *     }));
 *     expect(await app.save()).toBe(true);
 *   }));
 *
 * @module skerry/sim
 */

import { plugins } from './plugins.ts';
import { installWrappers } from './sandbox/guards/guards.ts';
import { watchProperties } from './testing/calling-property.ts';
import { calledByTest } from './testing/exits.ts';
import type { ObjectWorkloadName, ProtocolChoice, ServerOf } from './testing/names/types.ts';
import type { DrivenOptions, Options, ScenarioOptions } from './testing/simulate/options.ts';
import { simulateAt } from './testing/simulate/simulate.ts';
import type { ScenarioSim, Sim } from './testing/simulate/types.ts';

export { Refused, TimedOut } from '../protocols/host.ts';
export { Crashed } from './programs/objects/crashed.ts';
export type { PeerLink as Link } from './programs/objects/links.ts';
export type { MachineApi as Machine } from './programs/objects/objects.ts';
export type {
  DrivenOptions as WorkloadOptions,
  FaultName,
  Options,
  ScenarioOptions,
} from './testing/simulate/options.ts';
export type {
  EventuallyOptions,
  GroupOptions,
  InjectedFault,
  ObjectHandle as Handle,
  RemoteValue,
  ScenarioSim,
  Sim,
  TestConnection,
  VirtualTime,
} from './testing/simulate/types.ts';

/**
 * Runs `body` once for each seed, in virtual time and under random faults, and rejects at the first run that fails. Modules belong to
 * the test runner, so mocks, spies and coverage work as usual.
 *
 * A failure is saved in `__skerry__` beside the test, and then shrunk. From then on it runs first, and while it fails it is the only run.
 *
 * Inside a property of fast-check, each call runs one seed, and the first does so twice. If that asks for faults and none takes effect, its values are discarded.
 *
 * @example
 * import assert from 'node:assert';
 * import { simulate } from 'skerry/sim';
 *
 * await simulate(async (sim) => {
 *   const [db] = await sim.machines('db', 1, (m) => ({ add: (id: string) => m.storage.set(id, true).size }));
 *   const add = (id: string): Promise<number> => db.add(id).catch(() => add(id));
 *   const [app] = await sim.machines('app', 1, () => ({ add }));
 *   // A crash of the app interrupts this call, too.
 *   await app.add('a').catch(() => {});
 *   await sim.eventually(async () => assert.equal(await db.add('a'), 1));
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
  return calledByTest((location) => simulateAt({ ...location, plugins }, given));
}

installWrappers();
watchProperties();
