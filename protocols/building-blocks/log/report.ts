import { type LogState, logContract } from '../../contracts/log.ts';
import type { Host } from '../../host.ts';
import type { Replica } from './replica.ts';

/** Fulfils the contract of a replicated log, except for the votes. */
export function reportReplica(
  host: Pick<Host, 'report'>,
  replica: Replica,
  standing: () => Pick<LogState, 'term' | 'isLeader' | 'votedFor'>,
): void {
  host.report(logContract, () => {
    const { commitIndex, log } = replica;
    const snapshot = { index: log.firstIndex - 1, term: log.termAt(log.firstIndex - 1) };
    const { term, isLeader, votedFor } = standing();
    return { type: 'state', term, isLeader, votedFor, commitIndex, entries: log.entries, snapshot };
  });
  host.report(logContract, () => ({
    type: 'applied',
    index: replica.lastApplied,
    value: replica.state.hash,
  }));
  host.report(logContract, () => {
    const { index, term, voters } = replica.configuration;
    return { type: 'members', index, term, voters };
  });
}
