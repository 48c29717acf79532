/** Cluster membership, which changes by one server at a time (thesis §4). */
import type { HostId } from '../../host.ts';
import { majority, reachedByMajority } from '../quorum.ts';
import type { Configuration, Members } from './entry.ts';
import type { Replica } from './replica.ts';

export interface Change {
  /** `add` makes a server a voter, and `addLearner` a learner, whether it is a member already or not. */
  readonly change: 'add' | 'addLearner' | 'remove';
  readonly server: HostId;
}

/** Whether the voters for which `holds` is true form a quorum. */
export function isQuorum({ voters }: Members, holds: (voter: HostId) => boolean): boolean {
  let count = 0;
  for (const voter of voters) if (holds(voter)) count++;
  return count >= majority(voters.length);
}

/** The largest value that a quorum has reached. */
export const reachedByQuorum = ({ voters }: Members, reached: (voter: HostId) => number): number =>
  reachedByMajority(voters.map(reached));

/** The members after a change; the same object if it changes nothing. */
export function changed(before: Members, { change, server }: Change): Members {
  const { voters, learners = [] } = before;
  const after = (members: readonly HostId[], joins: boolean) => {
    if (members.includes(server) === joins) return members;
    return joins ? [...members, server] : members.filter((member) => member !== server);
  };
  const next = {
    voters: after(voters, change === 'add'),
    learners: after(learners, change === 'addLearner'),
  };
  if (next.voters === voters && next.learners === learners) return before;
  return next.learners.length > 0 ? next : { voters: next.voters };
}

/** What a leader considers before it changes the configuration. */
export interface Moment {
  /** The index of the latest configuration in its log. */
  readonly configurationIndex: number;
  readonly commitIndex: number;
  /** The term of the entry at `commitIndex`. */
  readonly commitTerm: number;
  /** The leader's term. */
  readonly term: number;
}

/**
 * Whether a leader may start a change: the previous change must be committed (thesis §4.1), and so must an entry of its own
 * term. Before that, another leader may have started a change that this one does not know of (Ongaro, *bug in single-server
 * membership changes*, raft-dev, 10 July 2015).
 */
export function mayChange({ configurationIndex, commitIndex, commitTerm, term }: Moment): boolean {
  return commitIndex >= configurationIndex && commitTerm === term;
}

/**
 * The latest committed configuration, and the one after it if there is one. Both may be in force.
 *
 * A server that restarts forgets which entries were committed. But a change only starts once the previous one is committed, so
 * all configurations before the last two are over.
 */
export function configurationsInForce({ log, state }: Pick<Replica, 'log' | 'state'>): Configuration[] {
  const applied = state.configuration;
  return [applied, ...log.configurations.filter(({ index }) => index > applied.index)].slice(-2);
}

/**
 * Whether a server may start an election: it must be a voter in the latest configuration, or in an earlier one that may
 * still be in force. It may be needed until the latest configuration is committed (thesis §4.2.2).
 */
export function mayCampaign(server: HostId, replica: Pick<Replica, 'log' | 'state'>): boolean {
  return configurationsInForce(replica).some(({ voters }) => voters.includes(server));
}

/** Whether the latest configuration excludes a server from the voters and is committed. */
export function isRemoved(
  server: HostId,
  { commitIndex, configuration }: Pick<Replica, 'commitIndex' | 'configuration'>,
): boolean {
  return commitIndex >= configuration.index && !configuration.voters.includes(server);
}
