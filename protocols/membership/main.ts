/**
 * `skerry/protocols/membership` provides group membership and failure detection.
 *
 * @example
 * import { membershipClients, swim } from 'skerry/protocols/membership';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * test('a member that is gone is noticed', () =>
 *   simulate({ scenario: { protocol: swim }, faults: [] }, async (sim) => {
 *     sim.kill('n5');
 *     await sim.sleep('1m');
 *     const alive = await sim.use(membershipClients, (group) => group.alive());
 *     if (alive.includes('n5')) throw new Error('n5 is still a member');
 *   }));
 *
 * @module skerry/protocols/membership
 */
export { type MembershipClient, membershipClients, swim } from './index.ts';
export type { SwimView } from './member.ts';
