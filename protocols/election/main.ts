/**
 * `skerry/protocols/election` provides leader election by majority votes.
 *
 * @example
 * import { election, electionClients } from 'skerry/protocols/election';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * test('a leader that crashes is replaced', () =>
 *   simulate({ scenario: { protocol: election }, faults: [] }, async (sim) => {
 *     const first = await sim.leader();
 *     sim.kill(first);
 *     await sim.sleep('5s');
 *     const next = await sim.use(electionClients, (group) => group.leader());
 *     if (next === null || next.leader === first) throw new Error('there is no new leader');
 *   }));
 *
 * @module skerry/protocols/election
 */
export { type ElectionClient, type ElectionView, election, electionClients } from './index.ts';
