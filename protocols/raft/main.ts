/**
 * `skerry/protocols/raft` provides a replicated map with an elected leader.
 *
 * @example
 * import { type RaftView, raft } from 'skerry/protocols/raft';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * test('a new leader has a higher term', () =>
 *   simulate({ scenario: { protocol: raft }, faults: [] }, async (sim) => {
 *     const leader = await sim.leader();
 *     const term = sim.exposed<RaftView>(leader)!.term;
 *     sim.kill(leader);
 *     await sim.until(() => sim.nodes.some((id) => (sim.exposed<RaftView>(id)?.term ?? 0) > term));
 *   }));
 *
 * @module skerry/protocols/raft
 */

export { raft } from './index.ts';
export type { RaftOptions } from './options.ts';
export type { RaftRole, RaftStatus } from './status.ts';
export type { RaftView } from './view.ts';
