/** Raft. */
import type { Protocol } from '../../protocols/protocol.ts';
import { raft } from '../../protocols/raft/index.ts';
import { knownBad } from './known-bad.ts';

export const protocols: readonly Protocol[] = [raft, ...knownBad];

export { raftChecks as checks } from './invariants.ts';
