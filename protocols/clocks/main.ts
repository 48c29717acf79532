/**
 * `skerry/protocols/clocks` provides Lamport clocks, vector clocks and hybrid logical clocks.
 *
 * @example
 * import { clockClients, hybridClocks, lamportClocks, vectorClocks } from 'skerry/protocols/clocks';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * for (const protocol of [lamportClocks, vectorClocks, hybridClocks]) {
 *   test(`${protocol.name}: a timestamp`, () =>
 *     simulate({ scenario: { protocol }, faults: [] }, async (sim) => {
 *       console.log(await sim.use(clockClients, (clock) => clock.stamp()));
 *     }));
 * }
 *
 * @module skerry/protocols/clocks
 */
export { type ClockClient, clockClients, hybridClocks, lamportClocks, vectorClocks } from './index.ts';
