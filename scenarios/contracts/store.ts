/** Whether quorums overlap, in a store or in a replicated log whose members change. */
import { type LogFact, logContract, type StoreFact, storeContract } from '../../protocols/contracts/index.ts';
import {
  quorumSizesMeet,
  type Selector,
  select,
  successiveQuorumsMeet,
  usedQuorumsMeet,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { configurationsOverlap } from './configurations.ts';
import { storeNearMisses } from './near-misses/store.ts';
import { byMount, fromFacts, lastOfType, ofType, onEachMount } from './reading.ts';

type Facts = readonly (StoreFact | LogFact)[];

const { quorum, sizes, configuration } = storeContract.facts;
const { members, state } = logContract.facts;

const quorums = byMount<Facts[number], Facts>(
  [quorum, sizes, configuration, members, state],
  storeNearMisses,
  () => (facts) => facts,
);
const turn: Selector<Facts> = (facts) => facts as Facts;
const last = <Type extends Facts[number]['type']>(type: Type) =>
  select(turn, (facts) => lastOfType(facts, type));

const named = [
  'quorums-intersect',
  'Each read quorum overlaps each write quorum, and the quorums of a configuration overlap those of the previous one.',
] as const;

const member = select(turn, (facts) => {
  const configuration = lastOfType(facts, 'members');
  const server = configuration && lastOfType(facts, 'state');
  if (server === undefined) return undefined;
  const { term, isLeader, commitIndex } = server;
  return { term, isLeader, commitIndex, configuration: configuration! };
});

const rules = onEachMount(
  usedQuorumsMeet(
    ...named,
    select(turn, (facts) => ofType(facts, 'quorum')),
  ),
  quorumSizesMeet(...named, last('sizes')),
  successiveQuorumsMeet(...named, last('configuration')),
  configurationsOverlap(member),
);

export const storeChecks: readonly Check[] = [
  fromFacts(rules, quorums, [quorum], [sizes], [configuration], [members]),
];
