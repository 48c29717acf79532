/**
 * `skerry/protocols/ids` provides unique ids from clocks, counters or random numbers.
 *
 * @example
 * import { counter, idClients, leasedSnowflake, ranges, snowflake, uuid } from 'skerry/protocols/ids';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * for (const protocol of [snowflake, leasedSnowflake, uuid, ranges, counter]) {
 *   test(`${protocol.name}: an id`, () =>
 *     simulate({ scenario: { protocol }, faults: [] }, async (sim) => {
 *       console.log(await sim.use(idClients, (ids) => ids.generate()));
 *     }));
 * }
 *
 * @module skerry/protocols/ids
 */

export { type IdClient, idClients } from './id-client.ts';
export { leasedSnowflake, snowflake } from './index.ts';
export { counter, ranges } from './ranges.ts';
export { uuid } from './uuid.ts';
