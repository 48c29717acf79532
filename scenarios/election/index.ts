/** Leader election. */

import { electionWith } from '../../protocols/election/index.ts';
import { election, electionClients } from '../../protocols/election/main.ts';
import { Refused } from '../../protocols/host.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { madeFor } from '../general/made-for.ts';
import { variant } from '../general/variant.ts';
import { asking, repeatedly } from '../general/workload.ts';
import { leaderLasts, votesCount } from './invariants.ts';

const questions = defineWorkload({
  name: 'leader',
  about: 'asking who the leader is',
  needs: electionClients,
  calls: ['leader'],
  operations: ['leader'],
  checks: ['election-safety', 'progress'],
  readBack: asking('leader'),
  probe: asking('leader'),
  handlers: ({ client, operate }) => ({
    leader: (question) =>
      operate(question, async () => {
        const found = await client.leader();
        if (found === null) throw new Refused('there is no leader');
        return { value: found.leader };
      }),
  }),
  generate: repeatedly(() => ({ f: 'leader' })),
});

export const protocols = [
  election,
  variant(
    'zoo/election-by-coin-flip',
    'Leader election as in textbook examples: a server grants each request for its vote with a probability of 70%.',
    electionWith({ grants: (_, __, random) => random.chance([7, 10], 'vote') }),
  ),
  variant(
    'zoo/election-leader-stays',
    'Leader election in which a leader takes over the term of a later leader, but does not step down.',
    electionWith({ yields: () => false }),
  ),
];

export const workloads = [questions];

export const checks = madeFor(['election'], votesCount, leaderLasts);
