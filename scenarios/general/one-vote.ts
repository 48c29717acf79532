/** Votes in elections, for all protocols whose servers expose the last one. */
import type { ElectionView } from '../../protocols/election/main.ts';
import type { VoteView } from '../../protocols/election/vote.ts';
import type { RaftView } from '../../protocols/raft/index.ts';
import { alwaysOver, exposing, select, shownByStates } from '../../sim/check/index.ts';
import type { LogServer } from './log-servers.ts';

const lastVote = select(exposing<LogServer | ElectionView>('voted'), ({ voted }) => voted ?? undefined);
const durableVote = select(exposing<RaftView>('durableVote'), (view) => view.durableVote);

/**
 * Two leaders of one term need a second vote, and that it decides the election. The vote alone is much more frequent,
 * and if a server exposes what it has on disk, it is enough that it forgets the first one.
 */
export const oneVote = alwaysOver(
  'one-vote',
  'No server votes for two candidates in one term, not even after a restart.',
  (state) => lastVote(state) !== undefined,
  () => {
    /** The candidate, by server and term. */
    const votes = new Map<string, string>();
    const last = new Map<string, VoteView>();
    return ({ host, state, atUs }) => {
      const voted = lastVote(state);
      const latest = last.get(host);
      if (voted === undefined || latest === voted) {
        const kept = durableVote(state);
        if (latest === undefined || kept === undefined || kept.term > latest.term) return undefined;
        if (kept.term === latest.term && kept.votedFor === latest.candidate) return undefined;
        const message = `${host} has forgotten that it voted for ${latest.candidate} in term ${latest.term}`;
        const states = [{ host, sinceUs: atUs, shows: { ...kept } }];
        return { message, ...shownByStates(states, { epoch: latest.term }) };
      }
      last.set(host, voted);
      const { term, candidate } = voted;
      const name = `${host} ${term}`;
      const before = votes.get(name) ?? candidate;
      votes.set(name, candidate);
      if (before === candidate) return undefined;
      const message = `in term ${term} ${host} voted for ${before}, and then for ${candidate}`;
      const states = [{ host, sinceUs: atUs, shows: { term, candidate, before } }];
      return { message, ...shownByStates(states, { epoch: term }) };
    };
  },
);
