/** Whether the brokers of an event log agree on what is committed, including the events whose producers have stopped waiting. */
import { type EventLogFact, eventLogContract } from '../../protocols/contracts/index.ts';
import { getOrCreate } from '../../sim/check/collections.ts';
import { shownByStates } from '../../sim/check/index.ts';
import { alwaysOver } from '../../sim/check/invariants/invariant.ts';
import { same, show, showUs } from '../../sim/check/plain.ts';
import type { Check } from '../../sim/engine/index.ts';
import { eventLogNearMisses } from './near-misses/event-log.ts';
import { byMount, fromFacts, ofType, onEachMount, skippingRepeats } from './reading.ts';

type Facts = readonly EventLogFact[];

interface Commit {
  readonly host: string;
  readonly sinceUs: number;
  readonly shows: Omit<Extract<EventLogFact, { type: 'committed' }>, 'type'>;
}

const commitsIn = (state: unknown) => ofType((state ?? []) as Facts, 'committed');

/** The commits of a partition must form one chain: an offset has one event, one predecessor and one successor. */
const oneChain = alwaysOver(
  'offsets-agree',
  'All brokers commit the same event at each offset, and none passes over an event that another one commits.',
  (state) => commitsIn(state).length > 0,
  () => {
    const [byOffset, byPrevious] = [new Map<string, Commit>(), new Map<string, Commit>()];
    return ({ host, atUs, state }) => {
      for (const { partition, offset, previous, event } of commitsIn(state)) {
        const commit = { host, sinceUs: atUs, shows: { partition, offset, previous, event } };
        const rival = [
          getOrCreate(byOffset, `${offset} ${partition}`, () => commit),
          getOrCreate(byPrevious, `${previous} ${partition}`, () => commit),
        ].find(({ shows }) => !same(shows, commit.shows));
        if (rival === undefined) continue;
        return {
          message: `partition ${show(partition)} has forked: ${inWords(rival)}, but ${inWords(commit)}`,
          ...shownByStates([rival, commit]),
        };
      }
      return undefined;
    };
  },
);

function inWords({ host, sinceUs, shows: { offset, previous, event } }: Commit): string {
  const place = previous < 0 ? 'as the first event' : `right after offset ${previous}`;
  return `at ${showUs(sinceUs)} ${host} committed ${show(event)} at offset ${offset} ${place}`;
}

const { facts } = eventLogContract;
const reader = byMount<EventLogFact, Facts>(Object.values(facts), eventLogNearMisses, () => (turn) => turn);

export const offsetsAgree: Check = fromFacts(onEachMount(oneChain), skippingRepeats(reader), [
  facts.committed,
]);
