/**
 * Whether an event log kept what it acknowledged, for histories of Jepsen's and Maelstrom's Kafka workloads: producers
 * send events to partitions, and consumers poll them by offset.
 *
 *     send    [["send", "orders/0", 7]]   →  [["send", "orders/0", [12, 7]]]
 *     poll    [["poll"]]                  →  [["poll", {"orders/0": [[11, 6], [12, 7]]}]]
 *     assign  ["orders/0"]
 */
import { countWhile, getOrCreate } from '../collections.ts';
import type { EventAnomaly } from '../evidence.ts';
import { assertWellFormed, type History, HistoryError, type Operation } from '../history.ts';
import { canonical, idOf, show } from '../plain.ts';
import { failed, inconclusive, passed, shownByOperations, type Verdict, type Violation } from '../verdict.ts';
import { formatCaller } from '../wording.ts';

export interface EventLogOptions {
  /** Whether consumers have read every partition to its end, so that no acknowledged event may be missing. */
  readonly complete?: boolean;
  /** Whether an event may be at several offsets, as when producers retry without being idempotent. */
  readonly duplicates?: boolean;
}

export type EventLogVerdict = Verdict & {
  readonly operations: number;
  /** The number of acknowledged events, and of events that consumers received, counted once each. */
  readonly sent: number;
  readonly polled: number;
};

const violationsMax = 20;

/** An event at an offset, and the operation that shows it. */
interface Sighting {
  readonly partition: string;
  readonly offset: number;
  readonly event: unknown;
  readonly operation: Operation;
}

/** What is known about one partition. */
class Partition {
  /** The sends, by event. */
  readonly sends = new Map<string, Operation>();
  readonly at = new Map<number, Sighting>();
  readonly of = new Map<string, Sighting>();
  readonly polled = new Set<number>();
  /** What consumers received, in the order of their polls. */
  readonly received: Sighting[] = [];
}

/**
 * Every offset holds one event, and every event has one offset; consumers receive only what was sent, and all
 * acknowledged events up to the last one that any of them received; a consumer receives the events of a partition in
 * order and without gaps; and those of one producer are in the order in which it sent them.
 *
 * A consumer may start anywhere after an `assign`, and after a poll that failed. After a `subscribe` the log may change
 * its partitions at any time, so that only the order within each poll counts. Inconclusive if no event was received.
 *
 * @throws HistoryError if the history is malformed, or an event is sent to a partition twice
 */
export function eventLog(
  history: History,
  { complete = false, duplicates = false }: EventLogOptions = {},
): EventLogVerdict {
  assertWellFormed(history);
  const partitions = new Map<string, Partition>();
  const partitionOf = (name: string): Partition => getOrCreate(partitions, name, () => new Partition());
  for (const [at, operation] of history.entries()) recordSends(operation, at, partitionOf);
  const violations: Violation[] = [];
  for (const operation of history) {
    for (const sighting of sent(operation))
      note(partitionOf(sighting.partition), sighting, violations, duplicates);
    for (const sighting of polled(operation).flat()) {
      const partition = partitionOf(sighting.partition);
      note(partition, sighting, violations, duplicates);
      partition.polled.add(sighting.offset);
      partition.received.push(sighting);
    }
  }
  for (const partition of partitions.values()) violations.push(...lostIn(partition, complete));
  violations.push(...disorderIn(history, partitions));
  const counts = {
    operations: history.length,
    sent: history.reduce((sum, operation) => sum + sent(operation).length, 0),
    polled: [...partitions.values()].reduce((sum, partition) => sum + partition.polled.size, 0),
  };
  if (violations.length > 0) return { ...failed(...violations.slice(0, violationsMax)), ...counts };
  if (counts.polled === 0 && !(complete && counts.sent > 0)) {
    return { ...inconclusive('no consumer received an event'), ...counts };
  }
  return { ...passed, ...counts };
}

const stepsOf = (value: unknown): readonly (readonly unknown[])[] =>
  Array.isArray(value) ? value.filter(Array.isArray) : [];

const known: readonly string[] = ['send', 'poll', 'txn', 'assign', 'subscribe', 'crash'];

function recordSends(operation: Operation, at: number, partitionOf: (name: string) => Partition): void {
  const { f, value } = operation;
  if (!known.includes(f)) throw new HistoryError(`event-log supports only ${known.join(', ')}`, { at, f });
  if (f === 'assign' || f === 'subscribe') return;
  for (const [step, name, event] of stepsOf(value)) {
    if (step !== 'send') continue;
    const { sends } = partitionOf(idOf(name));
    const id = canonical(event);
    if (sends.has(id)) {
      const problem = `${show(event)} was sent to ${show(name)} before; event-log needs distinct events`;
      throw new HistoryError(problem, { at, f });
    }
    sends.set(id, operation);
  }
}

/** The acknowledged events of an operation whose offsets are known. */
function sent(operation: Operation): Sighting[] {
  if (operation.type !== 'ok') return [];
  return stepsOf(operation.output).flatMap(([step, name, placed]) => {
    if (step !== 'send' || !Array.isArray(placed) || typeof placed[0] !== 'number') return [];
    return [{ partition: idOf(name), offset: placed[0], event: placed[1], operation }];
  });
}

/** The events that an operation received, for each partition in order. */
function polled(operation: Operation): Sighting[][] {
  if (operation.type !== 'ok') return [];
  const byPartition = new Map<string, Sighting[]>();
  for (const [step, received] of stepsOf(operation.output)) {
    if (step !== 'poll' || typeof received !== 'object' || received === null) continue;
    for (const [partition, events] of Object.entries(received)) {
      const list = getOrCreate(byPartition, partition, () => []);
      for (const [offset, event] of stepsOf(events)) {
        if (typeof offset === 'number') list.push({ partition, offset, event, operation });
      }
    }
  }
  return [...byPartition.values()];
}

/** Adds a sighting to what is known, and reports what it contradicts. */
function note(
  partition: Partition,
  sighting: Sighting,
  violations: Violation[],
  allowsDuplicates: boolean,
): void {
  const { offset, event, operation } = sighting;
  const id = canonical(event);
  const [here, elsewhere] = [partition.at.get(offset), partition.of.get(id)];
  if (here === undefined) partition.at.set(offset, sighting);
  else if (canonical(here.event) !== id) {
    const words = `offset ${offset} of ${show(sighting.partition)} holds both ${show(here.event)} and ${show(event)}`;
    violations.push(buildViolation('inconsistent-offset', [here, sighting], words));
  }
  if (elsewhere === undefined) partition.of.set(id, sighting);
  else if (elsewhere.offset !== offset && !allowsDuplicates) {
    const words = `${show(event)} is in ${show(sighting.partition)} twice, at the offsets ${elsewhere.offset} and ${offset}`;
    violations.push(buildViolation('duplicate', [elsewhere, sighting], words));
  }
  const send = partition.sends.get(id);
  if (elsewhere !== undefined || (send !== undefined && send.type !== 'fail')) return;
  const why = send === undefined ? 'was never sent' : `${formatCaller(send)} had failed to send`;
  const words = `${formatCaller(operation)} received ${show(event)} from ${show(sighting.partition)}, which ${why}`;
  violations.push(buildViolation('never-sent', [sighting], words, send));
}

/** The acknowledged events that no consumer received although they, or all, had read on. */
function lostIn({ at, polled, received }: Partition, complete: boolean): Violation[] {
  const end = complete
    ? Number.POSITIVE_INFINITY
    : received.reduce((last, { offset }) => Math.max(last, offset), -1);
  const lost = [...at.values()].filter(({ offset }) => offset < end && !polled.has(offset));
  return lost.slice(0, violationsMax).map((sighting) => {
    const { partition, offset, event, operation } = sighting;
    const later = received.find((message) => message.offset > offset);
    const readOn =
      later === undefined
        ? 'the partition was read to its end'
        : `${formatCaller(later.operation)} received offset ${later.offset}`;
    const words =
      `${formatCaller(operation)}'s ${show(event)} was acknowledged at offset ${offset} of ${show(partition)}, ` +
      `but no consumer received it, although ${readOn}`;
    return buildViolation('lost', later === undefined ? [sighting] : [sighting, later], words);
  });
}

/** Where each session stands, by partition. */
interface Places {
  readonly sent: Map<string, Sighting>;
  readonly polled: Map<string, Sighting>;
  /** Whether the log may give it other partitions at any time. */
  isSubscribed: boolean;
}

function disorderIn(history: History, partitions: ReadonlyMap<string, Partition>): Violation[] {
  const offsets = new Map([...partitions].map(([name, { at }]) => [name, [...at.keys()].sort(ascending)]));
  const sessions = new Map<number | string, Places>();
  const violations: Violation[] = [];
  for (const operation of history) {
    const { f, type, process, session = process } = operation;
    const places = getOrCreate(sessions, session, () => ({
      sent: new Map(),
      polled: new Map(),
      isSubscribed: false,
    }));
    if (f === 'assign' || f === 'subscribe') places.isSubscribed = f === 'subscribe';
    const continues = (f === 'poll' || f === 'txn') && type === 'ok' && !places.isSubscribed;
    if (f !== 'send' && !continues) places.polled.clear();
    for (const sighting of sent(operation)) {
      const { partition, offset, event } = sighting;
      const before = places.sent.get(partition);
      places.sent.set(partition, sighting);
      if (before === undefined || before.offset < offset) continue;
      const words =
        `${formatCaller(operation)} sent ${show(before.event)} and then ${show(event)} to ${show(partition)}, but their ` +
        `offsets are ${before.offset} and ${offset}`;
      violations.push(buildViolation('sent-backwards', [before, sighting], words));
    }
    for (const sighting of polled(operation).flat()) {
      const before = places.polled.get(sighting.partition);
      places.polled.set(sighting.partition, sighting);
      const found = before && disorderBetween(before, sighting, offsets.get(sighting.partition) ?? []);
      if (found !== undefined) violations.push(found);
    }
  }
  return violations;
}

const ascending = (left: number, right: number): number => left - right;

/** @param offsets all that are known of the partition, ascending */
function disorderBetween(
  before: Sighting,
  next: Sighting,
  offsets: readonly number[],
): Violation | undefined {
  const { partition, offset, operation } = next;
  const words = `${formatCaller(operation)} received offset ${offset} of ${show(partition)} after ${before.offset}`;
  if (offset <= before.offset) return buildViolation('polled-backwards', [before, next], words);
  const skipped = offsets[countWhile(offsets, (known) => known <= before.offset)];
  if (skipped === undefined || skipped >= offset) return undefined;
  return buildViolation('skipped', [before, next], `${words}, and skipped the event at ${skipped}`);
}

function buildViolation(
  anomaly: EventAnomaly,
  sightings: readonly [Sighting, ...Sighting[]],
  message: string,
  send?: Operation,
): Violation {
  const [{ partition }] = sightings;
  const operations = [...sightings.map(({ operation }) => operation), ...(send === undefined ? [] : [send])];
  const { about, ...when } = shownByOperations(operations);
  return {
    ...when,
    check: 'event-log',
    message,
    about: { ...about, key: partition, ids: sightings.map(({ event }) => idOf(event)) },
    evidence: { type: 'event', anomaly, partition, offsets: sightings.map(({ offset }) => offset) },
  };
}
