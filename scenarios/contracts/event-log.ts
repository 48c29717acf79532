/**
 * What an event log guarantees. Its history has the notation of Jepsen's Kafka workload, with two additions for reads outside the group: a
 * `poll` whose key is a partition reads on in it, and an `assign` with the key `beginning` makes such polls start over.
 */
import { duration, flag } from '../../protocols/options.ts';
import {
  eventLog,
  failed,
  type History,
  inconclusive,
  type Operation,
  passed,
  shownByOperations,
} from '../../sim/check/index.ts';
import { show } from '../../sim/check/plain.ts';
import { failedForGood, type Violation } from '../../sim/check/verdict.ts';
import type { Check } from '../../sim/engine/index.ts';
import { onceRead, throughout } from '../../sim/engine/scenario/catalogue/check-timing.ts';
import { startOf } from '../../sim/engine/scenario/catalogue/content.ts';
import { offsetsAgree } from './offsets.ts';

export const beginning = 'beginning';

/** What a poll has returned, by partition. */
export type Polled = Record<string, [offset: number, event: unknown][]>;

/** @param output that of a poll, if it has succeeded */
export const polledIn = (output: unknown): Polled => (output as [[string, Polled]] | undefined)?.[0][1] ?? {};

interface Place {
  readonly partition: string;
  readonly offset: number;
}

interface Acknowledged extends Place {
  readonly event: unknown;
  readonly send: Operation;
}

export const acknowledgedIn = (history: History): Acknowledged[] =>
  history
    .filter(({ f, type }) => f === 'send' && type === 'ok')
    .map((send) => {
      const [[, partition, [offset, event]]] = send.output as [[string, string, [number, unknown]]];
      return { partition, offset, event, send };
    });

export const placeOf = ({ partition, offset }: Place): string => `${offset} ${partition}`;

/** The places of the events that a poll has returned. */
export const placesIn = (output: unknown): string[] =>
  Object.entries(polledIn(output)).flatMap(([partition, events]) =>
    events.map(([offset]) => placeOf({ partition, offset })),
  );

const isOutsideGroup = ({ f, key }: Operation): boolean =>
  f === 'poll' ? key !== undefined : f === 'assign' && key === beginning;

const groupPolls = (history: History): Operation[] =>
  history.filter(({ f, key, type }) => f === 'poll' && key === undefined && type === 'ok');

/** The places of the events that the consumers have received. */
export const receivedIn = (history: History): Set<string> =>
  new Set(groupPolls(history).flatMap(({ output }) => placesIn(output)));

const kept: Check = {
  name: 'event-log',
  about: 'Every acknowledged event is kept once and in order, and consumers skip none.',
  kind: 'history',
  timing: throughout,
  options: {
    duplicates: flag(
      false,
      'Allows an event at several offsets, as when producers retry without being idempotent.',
    ),
  },
  fits: ({ operations = ['poll'] }) => operations.includes('poll'),
  judge({ history }, options) {
    const duplicates = options.duplicates === true;
    // Reads outside the group receive everything. They would hide the events that the consumers have skipped.
    const ofGroup = history.filter((operation) => !isOutsideGroup(operation));
    const verdict = eventLog(ofGroup, { duplicates });
    if (verdict.verdict === 'failed' || ofGroup.length === history.length) return verdict;
    // They also have a position of their own.
    const separated = history.map((operation) =>
      isOutsideGroup(operation) ? { ...operation, session: -1 - Number(operation.session ?? 0) } : operation,
    );
    return eventLog(separated, { duplicates });
  },
  figures: ({ history }) => ({
    'polls with events': groupPolls(history).filter(({ output }) => placesIn(output).length > 0).length,
  }),
};

/** One of the final reads of all partitions. */
interface Round {
  readonly start: Operation;
  /** The successful polls, by partition. */
  readonly polls: ReadonlyMap<string | undefined, readonly Operation[]>;
}

function roundsIn(operations: History): Round[] {
  const reads = operations.filter((operation) => operation.type === 'ok' && isOutsideGroup(operation));
  const starts = reads.flatMap(({ f }, at) => (f === 'assign' ? [at] : []));
  return starts.map((at, index) => ({
    start: reads[at]!,
    polls: Map.groupBy(reads.slice(at + 1, starts[index + 1]), ({ key }) => key),
  }));
}

/** An acknowledged event that has not turned up, and the operation that should have had it. */
interface Absence extends Acknowledged {
  readonly witness: Operation | undefined;
}

/** The events that a round has not found: `lost` if it has read later ones, and `late` if the partition has ended before them. */
function absentFrom({ polls }: Round, events: readonly Acknowledged[]) {
  const found = new Set([...polls.values()].flat().flatMap(({ output }) => placesIn(output)));
  const [lost, late]: [Absence[], Absence[]] = [[], []];
  let isComplete = true;
  for (const event of events.filter((candidate) => !found.has(placeOf(candidate)))) {
    const { partition, offset } = event;
    const ofPartition = polls.get(partition) ?? [];
    const eventsOf = ({ output }: Operation) => polledIn(output)[partition] ?? [];
    const beyond = ofPartition.find((poll) => eventsOf(poll).some(([other]) => other > offset));
    const [previous, last] = [ofPartition.at(-2), ofPartition.at(-1)];
    const reachOf = (poll?: Operation) => (poll && eventsOf(poll).at(-1)?.[0]) ?? -1;
    if (beyond !== undefined) lost.push({ ...event, witness: beyond });
    else if (last !== undefined && reachOf(last) <= reachOf(previous)) late.push({ ...event, witness: last });
    else isComplete = false;
  }
  return { lost, late, isComplete };
}

/** The first event that no consumer has received. Undefined if there are no consumers. */
function undelivered(history: History, events: readonly Acknowledged[]): Absence | undefined {
  const witness = history.findLast((operation) => operation.f !== 'send' && !isOutsideGroup(operation));
  const received = receivedIn(history);
  const first = witness && events.find((event) => !received.has(placeOf(event)));
  return first && { ...first, witness };
}

function missing({ partition, offset, event, send, witness }: Absence, but: string): Violation {
  const message = `${send.client}'s ${show(event)} was acknowledged at offset ${offset} of ${show(partition)}, but ${but}`;
  return {
    check: 'events-delivered',
    message,
    ...shownByOperations(witness ? [send, witness] : [send]),
  };
}

const delivered: Check = {
  name: 'events-delivered',
  about: 'In the end, every acknowledged event can be read, and has reached a consumer.',
  kind: 'history',
  options: {
    settle: duration(
      60_000,
      'How long the last events may take after the recovery phase. It includes the time until consumers that have stopped lose their partitions.',
    ),
  },
  fits: ({ name }) => name === 'events',
  timing: onceRead,
  // A script only has final reads if it asks for them.
  hasSubject: (run) => startOf(run, 'reads') !== undefined || !run.isScripted,
  judge(run) {
    const { history, stages, stall } = run;
    const readsUs = startOf(run, 'reads');
    if (readsUs === undefined) return inconclusive('the run had no final reads');
    const acknowledged = acknowledgedIn(history);
    const rounds = roundsIn(history.filter(({ callUs = 0 }) => callUs > readsUs)).map((round) => {
      const events = acknowledged.filter(({ send }) => send.return! < round.start.call);
      return { atUs: round.start.callUs!, events, ...absentFrom(round, events) };
    });
    const [lost] = rounds.flatMap((round) => round.lost);
    if (lost !== undefined)
      return failedForGood(missing(lost, 'a final read of that partition went past it without finding it'));
    const last = rounds.at(-1);
    if (stall !== undefined || !last?.isComplete)
      return inconclusive('the final reads did not get to the end of every partition');
    const [late] = last.late;
    const absence = late ?? undelivered(history, last.events);
    if (absence === undefined) return passed;
    const { name: stage, fromUs } = stages!.at(-1)!;
    const gone =
      stage === 'final-faults'
        ? 'the final faults removed it, and it was still gone'
        : 'the partition still ended before it';
    const seconds = Math.floor((last.atUs - fromUs) / 1_000_000);
    return failed(
      missing(
        absence,
        `${late ? gone : 'no consumer had received it'} ${seconds} s later, although the faults were over and a client kept asking; if that may take longer, raise the option settle of this check`,
      ),
    );
  },
};

export const eventLogChecks: readonly Check[] = [kept, delivered, offsetsAgree];
