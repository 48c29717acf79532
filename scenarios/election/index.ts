/** Leader election. */
import {
  type ElectionClient,
  type ElectionView,
  election,
  electionClients,
  electionWith,
} from '../../protocols/election/index.ts';
import { type Host, Refused } from '../../protocols/host.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import {
  atMostOneHolder,
  holderReplaced,
  type Invariant,
  type Office,
  shownByStates,
} from '../../sim/check/index.ts';
import type { Check, Question, Workload, WorkloadContext } from '../../sim/index.ts';
import { leaderLasts, votesCount } from './invariants.ts';

const byCoinFlip: Protocol = {
  ...electionWith({ grants: (_, __, random) => random.chance([7, 10], 'vote') }),
  name: 'zoo/election-by-coin-flip',
  about:
    'Leader election as in textbook examples: a server grants each request for its vote with a probability of 70%.',
};

const leaderStays: Protocol = {
  ...electionWith({ yields: () => false }),
  name: 'zoo/election-leader-stays',
  about: 'Leader election in which a leader takes over the term of a later leader, but remains one.',
};

const questions: Workload<ElectionClient> = {
  name: 'leader',
  about: 'asking who the leader is',
  needs: electionClients,
  options: {},
  operations: ['leader'],
  checks: ['one-leader-per-term', 'progress'],
  program: (context) => async (host: Host<never>) => {
    const perform = performer(context, host);
    for (;;) {
      await host.clock.sleep(host.random.below(2 * context.thinkUs + 1, 'think') / 1000);
      await perform({ f: 'leader' });
    }
  },
  performer,
};

function performer(context: WorkloadContext<ElectionClient>, host: Host<never>) {
  const group = context.connect(host);
  const session = context.session(host);
  return (question: Question) => {
    if (question.f !== 'leader')
      throw new TypeError(`a client of a group can ask leader, not "${question.f}"`);
    return session.operate(question, async () => {
      const found = await group.leader();
      if (found === null) throw new Refused('there is no leader');
      return { value: found.leader };
    });
  };
}

const leadership: Office = {
  holder: 'leader',
  epoch: 'term',
  held: (state) => {
    const { role, term = -1, leader } = (state ?? {}) as Partial<ElectionView>;
    return role === 'leader' && leader !== undefined ? term : -1;
  },
};

/** Clients may ask any server. */
const sameLeader: Invariant = {
  name: 'same-leader',
  about: 'Servers that know the leader of a term know the same one.',
  kind: 'always',
  reads: (state) => ((state as Partial<ElectionView> | undefined)?.leader ?? null) !== null,
  start() {
    /** By term: the first server that knew a leader. */
    const first = new Map<
      number,
      { readonly host: string; readonly sinceUs: number; readonly leader: string }
    >();
    return {
      observe({ host, up, state, atUs }) {
        const { term, leader = null } = (up ? (state ?? {}) : {}) as Partial<ElectionView>;
        if (term === undefined || leader === null) return undefined;
        const other = first.get(term);
        if (other === undefined) first.set(term, { host, sinceUs: atUs, leader });
        if (other === undefined || other.leader === leader) return undefined;
        const message = `in term ${term} ${other.host} knew ${other.leader} as the leader, and ${host} knows ${leader}`;
        const states = [
          { host: other.host, sinceUs: other.sinceUs, shows: { term, leader: other.leader } },
          { host, sinceUs: atUs, shows: { term, leader } },
        ];
        return { check: sameLeader.name, message, atUs, ...shownByStates(states, { epoch: term }) };
      },
    };
  },
};

export const protocols: readonly Protocol[] = [election, byCoinFlip, leaderStays];

export const workloads: readonly Workload[] = [questions];

export const checks: readonly Check[] = [
  atMostOneHolder('one-leader-per-term', 'No term has two leaders.', leadership),
  sameLeader,
  votesCount,
  leaderLasts,
  holderReplaced('next-leader', 'A leader is followed by one of a later term.', leadership),
];
