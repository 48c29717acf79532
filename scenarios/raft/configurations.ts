/** How the configurations of a replicated log may follow each other. */

import type { RaftView } from '../../protocols/raft/index.ts';
import type { PrimarySecondaryView } from '../../protocols/replication/index.ts';
import { type Invariant, shownByStates } from '../../sim/check/index.ts';

type View = Pick<RaftView, 'configuration' | 'commitIndex'> & {
  readonly leads: boolean;
  readonly term: number;
};

/** What a server of a replicated log shows of its configuration. */
function viewOf(state: unknown): View | undefined {
  const view = state as
    | (Partial<Omit<RaftView, 'role'> & Omit<PrimarySecondaryView, 'role'>> & { readonly role?: string })
    | undefined;
  if (view?.configuration === undefined || view.commitIndex === undefined) return undefined;
  const { configuration, commitIndex, term = view.follows ?? 0, role } = view;
  return { configuration, commitIndex, leads: role === 'leader' || role === 'primary', term };
}

/**
 * A change of the configuration adds or removes one server, so that quorums before and after it overlap (thesis §4.1). The
 * configuration of every leader must therefore overlap with the last one that was committed before its term.
 */
export const configurationsOverlap: Invariant = {
  name: 'quorums-intersect',
  about: 'Each quorum of a leader shares a server with each quorum of the last committed configuration.',
  kind: 'always',
  reads: (state) => viewOf(state) !== undefined,
  start() {
    let committed:
      | { index: number; term: number; voters: readonly string[]; host: string; sinceUs: number }
      | undefined;
    /** By host, the last comparison without a violation, so that it is not repeated. */
    const seen = new Map<string, { index: number; term: number; against: number }>();
    return {
      observe({ host, up, state, atUs }) {
        const view = up ? viewOf(state) : undefined;
        if (view === undefined) return undefined;
        const { configuration, commitIndex, leads, term } = view;
        const { index, voters } = configuration;
        if (index > 0 && index <= commitIndex && index > (committed?.index ?? 0)) {
          committed = { index, term: configuration.term, voters: [...voters], host, sinceUs: atUs };
        }
        if (!leads || committed === undefined || term < committed.term) return undefined;
        const last = seen.get(host);
        if (last?.index === index && last.term === term && last.against === committed.index) return undefined;
        seen.set(host, { index, term, against: committed.index });
        if (overlap(voters, committed.voters)) return undefined;
        const message =
          `${host} leads term ${term} with a majority of ${voters.join(', ')}, but ${committed.host} has committed, ` +
          `in term ${committed.term}, that the voters are ${committed.voters.join(', ')}: ` +
          'both can decide without the other';
        return {
          check: 'quorums-intersect',
          message,
          atUs,
          ...shownByStates(
            [
              { host: committed.host, sinceUs: committed.sinceUs, shows: { committed: committed.voters } },
              { host, sinceUs: atUs, shows: { term, voters } },
            ],
            { epoch: term },
          ),
        };
      },
    };
  },
};

/** Whether every majority of one set shares a member with every majority of the other. */
function overlap(one: readonly string[], other: readonly string[]): boolean {
  const all = new Set([...one, ...other]).size;
  const majority = (size: number) => Math.floor(size / 2) + 1;
  return majority(one.length) + majority(other.length) > all;
}
