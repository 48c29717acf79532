/** Votes in elections, for all protocols whose servers expose the last one. */
import type { VoteView } from '../../protocols/election/vote.ts';
import type { RaftView } from '../../protocols/raft/index.ts';
import { type Invariant, shownByStates } from '../../sim/check/index.ts';

const votedIn = (state: unknown): VoteView | null =>
  (state as { readonly voted?: VoteView | null } | undefined)?.voted ?? null;

/**
 * Two leaders of one term need a second vote, and that it decides the election. The vote alone is much more frequent,
 * and if a server exposes what it has on disk, it is enough that it forgets the first one.
 */
export const oneVote: Invariant = {
  name: 'one-vote',
  about: 'No server votes for two candidates in one term, not even after a restart.',
  kind: 'always',
  reads: (state) => votedIn(state) !== null,
  start() {
    /** The candidate, by server and term. */
    const votes = new Map<string, string>();
    const last = new Map<string, VoteView>();
    return {
      observe({ host, up, state, atUs }) {
        const voted = up ? votedIn(state) : null;
        const latest = last.get(host);
        if (voted === null || latest === voted) {
          const kept = up ? (state as Partial<RaftView> | undefined)?.durableVote : undefined;
          if (latest === undefined || kept === undefined || kept.term > latest.term) return undefined;
          if (kept.term === latest.term && kept.votedFor === latest.candidate) return undefined;
          const message = `${host} has forgotten that it voted for ${latest.candidate} in term ${latest.term}`;
          const states = [{ host, sinceUs: atUs, shows: { ...kept } }];
          return { check: oneVote.name, message, atUs, ...shownByStates(states, { epoch: latest.term }) };
        }
        last.set(host, voted);
        const { term, candidate } = voted;
        const name = `${host} ${term}`;
        const before = votes.get(name) ?? candidate;
        votes.set(name, candidate);
        if (before === candidate) return undefined;
        const message = `in term ${term} ${host} voted for ${before}, and then for ${candidate}`;
        const states = [{ host, sinceUs: atUs, shows: { term, candidate, before } }];
        return { check: oneVote.name, message, atUs, ...shownByStates(states, { epoch: term }) };
      },
    };
  },
};
