/** What is particular to our participants. The guarantees of atomic commitment are in ../contracts/commit.ts. */

import { commitContract } from '../../protocols/contracts/index.ts';
import { defineInvariant, perMachine, shownByStates } from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { fromFacts, ofType } from '../contracts/reading.ts';
import { madeFor } from '../general/made-for.ts';
import { committer, turnsOfCommitters } from './selectors.ts';

/** A participant that has forgotten its vote may vote again, and differently, when a late copy of the request arrives. */
const votesRecalled = defineInvariant(
  'votes-recalled',
  'After a restart, a participant still knows how it has voted about each transaction that is not finished.',
  turnsOfCommitters.state,
  () => {
    const memoryOf = perMachine(() => ({ incarnation: 1, voted: new Set<string>() }));
    return ({ host, incarnation, state: { facts, exposed }, atUs }) => {
      const recalls = committer(exposed)?.recalls;
      if (recalls === undefined) return undefined;
      const memory = memoryOf(host);
      const earlier = memory.incarnation === incarnation ? [] : [...memory.voted];
      if (memory.incarnation !== incarnation) Object.assign(memory, { incarnation, voted: new Set() });
      for (const { transaction } of ofType(facts, 'voted')) memory.voted.add(transaction);
      const transaction = earlier.find((id) => !recalls(id));
      if (transaction === undefined) return undefined;
      const message = `${host} has voted about transaction ${transaction}, and has forgotten it in a restart`;
      const states = [{ host, sinceUs: atUs, shows: { transaction } }];
      return { message, ...shownByStates(states, { ids: [transaction] }) };
    };
  },
  ({ exposed }) => committer(exposed)?.recalls !== undefined,
);

export const commitmentChecks: readonly Check[] = madeFor(
  [
    'transactions/two-phase-commit',
    'transactions/three-phase-commit',
    'transactions/tcc',
    'transactions/order-2pc',
    'transactions/order-tcc',
  ],
  fromFacts(votesRecalled, turnsOfCommitters, [commitContract.facts.voted]),
);
