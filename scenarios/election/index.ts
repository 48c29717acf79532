/** Leader election. */
import {
  type ElectionClient,
  election,
  electionClients,
  electionWith,
} from '../../protocols/election/index.ts';
import { type Host, Refused } from '../../protocols/host.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import type { Check, Question, Workload, WorkloadContext } from '../../sim/index.ts';
import { leaderLasts, sameLeader, votesCount } from './invariants.ts';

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
  checks: ['election-safety', 'progress'],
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

export const protocols: readonly Protocol[] = [election, byCoinFlip, leaderStays];

export const workloads: readonly Workload[] = [questions];

export const checks: readonly Check[] = [sameLeader, votesCount, leaderLasts];
