/** Rules of an election whose violation clients seldom notice. */

import { majority } from '../../protocols/building-blocks/quorum.ts';
import { electionView } from '../../protocols/election/index.ts';
import { defineInvariant, shownByStates, sometimesOver } from '../../sim/check/index.ts';

const voter = electionView.of;

export const votesCount = defineInvariant(
  'votes-count',
  'A majority has voted for a leader in its term, and no restart takes a server back to a term before its vote.',
  voter,
  () => {
    /** By server: its candidate in each term, the latest of these terms, and its role. */
    const servers = new Map<string, { readonly votes: Map<number, string>; last: number; role: string }>();
    return ({ host, state: view, atUs }) => {
      const { role, term, voted } = view;
      const server = servers.get(host) ?? { votes: new Map(), last: 0, role: 'follower' };
      servers.set(host, server);
      if (voted !== null) server.votes.set(voted.term, voted.candidate);
      server.last = Math.max(server.last, voted?.term ?? 0);
      const violation = (message: string) => ({
        message,
        ...shownByStates([{ host, sinceUs: atUs, shows: { role, term } }], { epoch: term }),
      });
      if (term < server.last)
        return violation(`${host} has voted in term ${server.last}, and is back in term ${term}`);
      const isElected = role === 'leader' && server.role !== 'leader';
      server.role = role;
      if (!isElected) return undefined;
      // Of several votes that become durable at once, a server shows only the last.
      const { length } = [...servers.values()].filter(({ votes, last }) =>
        votes.has(term) ? votes.get(term) === host : last > term,
      );
      if (length >= majority(servers.size)) return undefined;
      return violation(
        `${host} leads in term ${term} with the votes of ${length} of ${servers.size} servers`,
      );
    };
  },
);

/** Without heartbeats there would always be a leader, too, but never for long. */
export const leaderLasts = sometimesOver(
  'leader-lasts',
  'All servers know the same leader for three seconds.',
  () => {
    const known = new Map<string, string | undefined>();
    let sinceUs = 0;
    return ({ host, state, atUs }) => {
      const view = voter(state);
      if (view === undefined && !known.has(host)) return false;
      const leader = view?.leader ? `${view.leader} ${view.term}` : undefined;
      if (known.get(host) !== leader) sinceUs = atUs;
      known.set(host, leader);
      return atUs - sinceUs >= 3_000_000 && leader !== undefined && new Set(known.values()).size === 1;
    };
  },
);
