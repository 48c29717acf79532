/**
 * `skerry/protocols/pbft` provides a replicated map that tolerates servers which lie.
 *
 * @example
 * import { pbft } from 'skerry/protocols/pbft';
 * import { kvClients } from 'skerry';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * test('one server of four may lie', () =>
 *   simulate({ scenario: { protocol: pbft }, faults: [] }, async (sim) => {
 *     sim.fault({ byzantine: { targets: ['n1'] } });
 *     await sim.use(kvClients, (kv) => kv.put('x', 1));
 *     if ((await sim.use(kvClients, (kv) => kv.get('x'))) !== 1) throw new Error('the value is wrong');
 *   }));
 *
 * @module skerry/protocols/pbft
 */

export { pbft } from './index.ts';
export type { PbftStatus } from './messages.ts';
export type { PbftOptions } from './options.ts';
export type { PbftView } from './view.ts';
