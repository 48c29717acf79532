import { reachedByQuorum } from '../../protocols/building-blocks/log/configuration.ts';
import type { RaftView } from '../../protocols/raft/index.ts';
import { defineInvariant, perMachine, shownByStates } from '../../sim/check/index.ts';
import { raftServer } from '../building-blocks/log-servers.ts';

/**
 * A late reply says nothing about the present (figure 2 of the paper; thesis §6.4). A leader that counts one seldom does harm,
 * because that also takes another leader at the right moment. This invariant notices the mistake itself.
 */
export const repliesCurrent = defineInvariant(
  'replies-current',
  'A leader counts only replies that were sent after its election, and for a read only those that were sent after the read.',
  raftServer,
  () => {
    /** By leader and follower: the last event after which the one followed the other. */
    const followersOf = perMachine(() => new Map<string, number>());
    /** By leader: the event in which each round of reads began. Round 0 begins with the election. */
    const rounds = new Map<string, { readonly term: number; readonly began: number[] }>();
    /** By server: its durable term. */
    const terms = new Map<string, number>();
    return ({ host, state: view, seq, atUs }) => {
      const { leader, term, followers, reads } = view;
      // A server shows no leader until its term is durable. It replies only then, and may have given up on that leader meanwhile.
      if (term > (terms.get(host) ?? 0))
        for (const [id, elected] of rounds) if (elected.term === term) followersOf(id).set(host, seq);
      terms.set(host, term);
      if (leader === null) return undefined;
      const last = followersOf(leader).set(host, seq);
      if (followers === null || reads === null) return undefined;
      if (rounds.get(host)?.term !== term) rounds.set(host, { term, began: [] });
      const { began } = rounds.get(host)!;
      while (began.length <= reads.round) began.push(seq);
      for (const { id, matchIndex, confirmedRound } of followers.values()) {
        const followedAt = last.get(id) ?? -1;
        const isOfEarlierTerm = matchIndex > 0 && (followedAt < began[0]! || terms.get(id)! < term);
        const isBeforeRead = confirmedRound > 0 && followedAt < (began[confirmedRound] ?? seq);
        if (!isOfEarlierTerm && !isBeforeRead) continue;
        const since = isOfEarlierTerm ? `the election of term ${term}` : 'the read began';
        const shows = { follower: id, matchIndex, confirmedRound };
        return {
          message: `${host} counts a reply that ${id} sent before ${since}`,
          ...shownByStates([{ host, sinceUs: atUs, shows }], { epoch: term }),
        };
      }
      return undefined;
    };
  },
);

/**
 * Only a quorum of the voters rules out a later leader (thesis §6.4). Clients hardly ever notice if fewer confirm a read, because a
 * leader without a quorum steps down at about the time at which the others replace it.
 */
export const readsConfirmed = defineInvariant(
  'reads-confirmed',
  'A leader answers reads only after a quorum of the voters has confirmed that it still leads.',
  raftServer,
  () => {
    /** By leader: the latest round that a quorum has confirmed, and its members when it was last seen. */
    const known = new Map<string, { term: number; confirmed: number; members: Members }>();
    return ({ host, state: view, atUs }) => {
      if (view.followers === null || view.reads === null) return undefined;
      const { term, configuration, followers } = view;
      const { round } = view.reads;
      const members = () => ({ configuration, followers: new Map(followers) });
      if (known.get(host)?.term !== term) known.set(host, { term, confirmed: 0, members: members() });
      const leader = known.get(host)!;
      const confirmedBy = ({ configuration, followers }: Members) =>
        reachedByQuorum(configuration, (id) =>
          id === host ? round : (followers.get(id)?.confirmedRound ?? 0),
        );
      if (leader.members.configuration !== configuration) {
        // The same turn may have ended a round with the former members.
        leader.confirmed = Math.max(leader.confirmed, confirmedBy(leader.members));
        leader.members = members();
      }
      if (leader.confirmed < round)
        leader.confirmed = Math.max(leader.confirmed, confirmedBy({ configuration, followers }));
      // A round begins when the reads of the one before have been answered.
      if (leader.confirmed >= round - 1) return undefined;
      const shows = { round, confirmed: leader.confirmed, voters: configuration.voters };
      return {
        message: `${host} has answered reads that no quorum of ${configuration.voters.join(', ')} has confirmed`,
        ...shownByStates([{ host, sinceUs: atUs, shows }], { epoch: term }),
      };
    };
  },
);

/**
 * A lease must end before the next election does (thesis §6.4.1). Clients hardly ever notice if it ends late, because they take longer
 * than that to find the next leader.
 */
export const leaseExclusive = defineInvariant(
  'lease-exclusive',
  'No leader would answer reads alone after a later one has been elected, since they could be stale.',
  raftServer,
  () => {
    let latest = { host: '', sinceUs: 0, shows: { term: 0 } };
    return ({ host, state: { role, term, isLeased }, atUs }) => {
      if (role === 'leader' && term > latest.shows.term) latest = { host, sinceUs: atUs, shows: { term } };
      if (!isLeased || term >= latest.shows.term) return undefined;
      return {
        message: `${host} would still answer reads alone in term ${term}, although ${latest.host} leads term ${latest.shows.term}`,
        ...shownByStates([latest, { host, sinceUs: atUs, shows: { term, isLeased } }], { epoch: term }),
      };
    };
  },
);

interface Members {
  readonly configuration: RaftView['configuration'];
  readonly followers: NonNullable<RaftView['followers']>;
}
