/** Rules of an election whose violation clients seldom notice. */
import type { ElectionView } from '../../protocols/election/index.ts';
import { majority } from '../../protocols/quorum.ts';
import { type CoveragePoint, type Invariant, shownByStates } from '../../sim/check/index.ts';

const viewOf = (state: unknown): ElectionView | undefined =>
  (state as Partial<ElectionView> | undefined)?.voted === undefined ? undefined : (state as ElectionView);

export const votesCount: Invariant = {
  name: 'votes-count',
  about:
    'A majority has voted for a leader in its term, and no restart takes a server back to a term before its vote.',
  kind: 'always',
  reads: (state) => viewOf(state) !== undefined,
  start() {
    /** By server: its candidate in each term, the latest of these terms, and its role. */
    const servers = new Map<string, { readonly votes: Map<number, string>; last: number; role: string }>();
    return {
      observe({ host, up, state, atUs }) {
        const view = up ? viewOf(state) : undefined;
        if (view === undefined) return undefined;
        const { role, term, voted } = view;
        const own = servers.get(host) ?? { votes: new Map(), last: 0, role: 'follower' };
        servers.set(host, own);
        if (voted !== null) own.votes.set(voted.term, voted.candidate);
        own.last = Math.max(own.last, voted?.term ?? 0);
        const violation = (message: string) => ({
          check: votesCount.name,
          message,
          atUs,
          ...shownByStates([{ host, sinceUs: atUs, shows: { role, term } }], { epoch: term }),
        });
        if (term < own.last)
          return violation(`${host} has voted in term ${own.last}, and is back in term ${term}`);
        const isElected = role === 'leader' && own.role !== 'leader';
        own.role = role;
        if (!isElected) return undefined;
        // Of several votes that become durable at once, a server shows only the last.
        const { length } = [...servers.values()].filter(({ votes, last }) =>
          votes.has(term) ? votes.get(term) === host : last > term,
        );
        if (length >= majority(servers.size)) return undefined;
        return violation(
          `${host} leads in term ${term} with the votes of ${length} of ${servers.size} servers`,
        );
      },
    };
  },
};

/** Without heartbeats there would always be a leader, too, but never for long. */
export const leaderLasts: CoveragePoint = {
  name: 'leader-lasts',
  about: 'All servers know the same leader for three seconds.',
  kind: 'sometimes',
  start() {
    const known = new Map<string, string | undefined>();
    let sinceUs = 0;
    return {
      observe({ host, up, state, atUs }) {
        const view = up ? viewOf(state) : undefined;
        if (view === undefined && !known.has(host)) return false;
        const leader = view?.leader ? `${view.leader} ${view.term}` : undefined;
        if (known.get(host) !== leader) sinceUs = atUs;
        known.set(host, leader);
        return atUs - sinceUs >= 3_000_000 && leader !== undefined && new Set(known.values()).size === 1;
      },
    };
  },
};
