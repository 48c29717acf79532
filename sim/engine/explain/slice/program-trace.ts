/**
 * Translates the trace of ordinary programs into the terms of a protocol on a `Host`, which are those that a slice can follow. Node spreads
 * one reaction over several events of the loop, and its messages are only bytes. Every event keeps its `seq`.
 */
import { addTo, getOrCreate } from '../../../check/collections.ts';
import type { TraceEvent, TraceEventOf } from '../../world/events.ts';
import type { MessageReader } from '../../world/sockets/bytes.ts';
import { continuationAt, isContinuing, type ReadEvent } from '../continuation.ts';
import type { Scene } from '../scene.ts';
import { directionOf, isPacket, type PacketEnd, withAnswers, withReadMessages } from '../socket-messages.ts';

/** What a program does within this time, after waiting for Node's thread pool or for a short timer, is still part of a reaction. */
const reactionUsMax = 10_000;
/** A wait that is shorter than this, and after which a program only sends, is left out. */
const instantUsMax = 1000;
/** A packet from or to a database is only a message if it takes longer than this. Statements say the rest. */
const databaseDelayUsMin = 50_000;

/** @param isRoutine whether a log event tells nothing about the cluster */
export function asProtocolTrace(
  { trace, record }: Scene,
  reader: MessageReader,
  isRoutine: (event: TraceEventOf<'log'>) => boolean,
): ReadEvent[] {
  const databases = new Set(
    trace.flatMap((event) => (event.type === 'statement' && event.connection ? [event.host] : [])),
  );
  const isPlumbing = (event: PacketEnd) =>
    event.type === 'deliver' &&
    (event.message === 'tcp/connect' ||
      event.message === 'tcp/accept' ||
      ((databases.has(event.from) || databases.has(event.to)) &&
        event.atUs - (event.sentUs ?? event.atUs) < databaseDelayUsMin));
  const events = withReadMessages(deliveredWhenRead(trace), reader).flatMap((event): ReadEvent[] => {
    if (isPacket(event) && isPlumbing(event)) return [continuationAt(event, event.host)];
    return event.type === 'log' && isRoutine(event) ? [] : [event];
  });
  const changes = record.states.filter(({ fields }) => Object.keys(fields ?? {}).length > 0);
  return withAnswers(withWholeReactions(events, new Set(changes.map(({ event }) => event))));
}

/**
 * The kernel takes packets that a program cannot read yet: a segment that has overtaken another, and all of them while the program is paused.
 * Moves their arrivals to the events in which the program gets them.
 */
function deliveredWhenRead(trace: readonly TraceEvent[]): TraceEvent[] {
  const events = inSequence(trace);
  const paused = new Set<string>();
  const resumes = new Map<string, TraceEvent>();
  /** By machine: the packets that wait, in the groups that one read takes. */
  const unread = new Map<string, Map<unknown, PacketEnd[]>>();
  const moved = new Map<TraceEvent, TraceEvent[]>();
  for (const event of events) {
    const { type, host = '', atUs } = event;
    if (type === 'pause') paused.add(host);
    if (type === 'pause' || type === 'kill') unread.set(host, new Map());
    if (type === 'resume' || type === 'kill') paused.delete(host);
    if (type === 'resume') resumes.set(host, event);
    if (type === 'deliver' && event.content !== undefined && paused.has(host))
      addTo(unread.get(host)!, event.isStream ? directionOf(event) : event, event);
    if (type !== 'socket' || resumes.get(host)?.atUs !== atUs) continue;
    const [[socket, packets] = []] = unread.get(host) ?? [];
    if (packets === undefined) continue;
    unread.get(host)!.delete(socket);
    for (const packet of packets) moved.set(packet, []);
    moved.set(
      event,
      packets.map((packet) => arrivingWith(event, packet)),
    );
  }
  return events.flatMap((event) => moved.get(event) ?? event);
}

const arrivingWith = ({ event, atUs }: TraceEvent, packet: PacketEnd): PacketEnd => ({
  ...packet,
  ...{ event, atUs, dueUs: packet.dueUs ?? packet.atUs },
});

/** Lets each segment arrive after the last of those that were sent before it. */
function inSequence(trace: readonly TraceEvent[]): TraceEvent[] {
  const moved = new Map<TraceEvent, TraceEvent[]>();
  const segments = trace
    .filter(isPacket)
    .filter(({ type, sequence }) => type === 'deliver' && sequence !== undefined);
  for (const ofConnection of Map.groupBy(segments, directionOf).values()) {
    let last: PacketEnd | undefined;
    for (const segment of ofConnection.toSorted((left, right) => left.sequence! - right.sequence!)) {
      if (last === undefined || segment.seq > last.seq) last = segment;
      else {
        moved.set(segment, []);
        getOrCreate(moved, last, () => [last!]).push(arrivingWith(last, segment));
      }
    }
  }
  return trace.flatMap((event) => moved.get(event) ?? event);
}

/**
 * Marks the turns that only continue another one, also that of a function which a client has called on another machine. Those which
 * do nothing but send are left out, so that a broadcast comes from one turn.
 * @param changing the events in which a machine has changed its exposed state
 */
function withWholeReactions(trace: readonly ReadEvent[], changing: ReadonlySet<number>): ReadEvent[] {
  const sizes = new Map<number, number>();
  for (const event of trace)
    if (!isPacket(event) || event.type === 'deliver')
      sizes.set(event.event, (sizes.get(event.event) ?? 0) + 1);
  /** By event: where and when it happened, when its reaction began, and the event that stands for it. */
  const known = new Map<number, { host: string; atUs: number; beganUs: number; shownAs: number }>();
  return trace.flatMap((original): ReadEvent[] => {
    const cause = known.get(original.cause);
    const event = { ...original, cause: cause?.shownAs ?? original.cause };
    if (isPacket(event)) event.sentIn = known.get(event.sentIn)?.shownAs ?? event.sentIn;
    const { type, host, atUs } = event;
    const begun = known.get(event.event);
    if (begun !== undefined) return [{ ...event, event: begun.shownAs }];
    if (host === undefined || (isPacket(event) && type !== 'deliver')) return [event];
    const isWait = type === 'timer' || type === 'socket' || isContinuing(event);
    const isContinuation =
      isWait && cause !== undefined && (isContinuing(event) || atUs - cause.beganUs < reactionUsMax);
    const isLeftOut =
      isContinuation &&
      cause.host === host &&
      sizes.get(event.event) === 1 &&
      !changing.has(event.event) &&
      atUs - cause.atUs < instantUsMax;
    known.set(event.event, {
      host,
      atUs: isLeftOut ? cause.atUs : atUs,
      beganUs: isContinuation && !isContinuing(event) && cause.host === host ? cause.beganUs : atUs,
      shownAs: isLeftOut ? cause.shownAs : event.event,
    });
    return isLeftOut ? [] : [isContinuation ? continuationAt(event, host) : event];
  });
}
