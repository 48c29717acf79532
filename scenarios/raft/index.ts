import { raft } from '../../protocols/raft/index.ts';
import { knownBad } from './known-bad.ts';

export const protocols = [raft, ...knownBad];

export { raftChecks as checks } from './invariants.ts';
