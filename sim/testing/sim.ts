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
import { installWrappers } from '../sandbox/guards/guards.ts';
import { watchProperties } from './calling-property.ts';

export { Refused, TimedOut } from '../../protocols/host.ts';
export { Crashed } from '../programs/objects/crashed.ts';
export type { PeerLink as Link } from '../programs/objects/links.ts';
export type { MachineApi as Machine } from '../programs/objects/objects.ts';
export type {
  DrivenOptions as WorkloadOptions,
  FaultName,
  Options,
  ScenarioOptions,
} from './simulate/options.ts';
export { simulate } from './simulate/simulate.ts';
export type {
  InjectedFault,
  ObjectHandle as Handle,
  RemoteValue,
  ScenarioSim,
  Sim,
  TestConnection,
  VirtualTime,
} from './simulate/types.ts';

installWrappers();
watchProperties();
