/** What is particular to Raft. Its safety properties are in ../contracts/log.ts. */

import { defineInvariant, defineSometimes, shownByStates } from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { builtOnRaft, raftServer } from '../building-blocks/log-servers.ts';
import { madeFor } from '../general/made-for.ts';

import { leaseExclusive, readsConfirmed, repliesCurrent } from './replies.ts';

const termsWithoutLeaderMax = 10;

/**
 * A server increases its term only if a majority would elect it (thesis §9.6), so terms without a leader are rare. A server
 * that does it alone soon leaves all leaders behind.
 */
const termsBounded = defineInvariant(
  'terms-bounded',
  `No server is more than ${termsWithoutLeaderMax} terms ahead of the last term that had a leader.`,
  raftServer,
  () => {
    let led = 0;
    return ({ host, state: view, atUs }) => {
      const { role, term } = view;
      if (role === 'leader' && term > led) led = term;
      if (term - led <= termsWithoutLeaderMax) return undefined;
      const message = `${host} is in term ${term}, and the last term that had a leader is ${led}`;
      return {
        message,
        ...shownByStates([{ host, sinceUs: atUs, shows: { term, lastTermWithLeader: led } }], {
          epoch: term,
        }),
      };
    };
  },
);

export const raftChecks: readonly Check[] = madeFor(
  builtOnRaft,
  repliesCurrent,
  leaseExclusive,
  readsConfirmed,
  termsBounded,
  defineSometimes(
    'learner-follows',
    'A learner has applied what the leader has committed.',
    raftServer,
    ({ host, state: { configuration, lastApplied } }) =>
      configuration.learners?.includes(host) === true && lastApplied > configuration.index,
  ),
);
