/** How the configurations of a replicated log may follow each other. */
import { majority } from '../../protocols/building-blocks/quorum.ts';
import type { LogFact, LogState } from '../../protocols/contracts/index.ts';
import { defineInvariant, type Selector, shownByStates } from '../../sim/check/index.ts';

type Member = Pick<LogState, 'term' | 'isLeader' | 'commitIndex'> & {
  readonly configuration: Extract<LogFact, { type: 'members' }>;
};

/**
 * A change of the configuration adds or removes one server, so that quorums before and after it overlap (thesis §4.1). The
 * configuration of every leader must therefore overlap with the last one that was committed before its term.
 */
export const configurationsOverlap = (member: Selector<Member>) =>
  defineInvariant(
    'quorums-intersect',
    'Each quorum of a leader shares a server with each quorum of the last committed configuration.',
    member,
    () => {
      let committed:
        | { index: number; term: number; voters: readonly string[]; host: string; sinceUs: number }
        | undefined;
      /** By machine, the last comparison without a violation, so that it is not repeated. */
      const seen = new Map<string, { index: number; term: number; against: number }>();
      return ({ host, state: view, atUs }) => {
        const { configuration, commitIndex, term, isLeader } = view;
        const { index, voters } = configuration;
        if (index > 0 && index <= commitIndex && index > (committed?.index ?? 0)) {
          committed = { index, term: configuration.term, voters: [...voters], host, sinceUs: atUs };
        }
        if (!isLeader || committed === undefined || term < committed.term) return undefined;
        const last = seen.get(host);
        if (last?.index === index && last.term === term && last.against === committed.index) return undefined;
        seen.set(host, { index, term, against: committed.index });
        if (overlap(voters, committed.voters)) return undefined;
        const message =
          `${host} leads term ${term} with a majority of ${voters.join(', ')}, but ${committed.host} has committed, ` +
          `in term ${committed.term}, that the voters are ${committed.voters.join(', ')}: ` +
          'both can decide without the other';
        return {
          message,
          ...shownByStates(
            [
              { host: committed.host, sinceUs: committed.sinceUs, shows: { committed: committed.voters } },
              { host, sinceUs: atUs, shows: { term, voters } },
            ],
            { epoch: term },
          ),
        };
      };
    },
  );

/** Whether every majority of one set shares a member with every majority of the other. */
function overlap(left: readonly string[], right: readonly string[]): boolean {
  const all = new Set([...left, ...right]).size;

  return majority(left.length) + majority(right.length) > all;
}
