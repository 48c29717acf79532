/** Finds the packets of a run that were lost, duplicated or late because of a random choice that matters. */
import type { Tape } from '../kernel/choices.ts';
import type { TraceEvent, TraceEventOf } from '../world/events.ts';

export type PacketEventType = 'lost' | 'duplicated' | 'deliver';

/** A packet is late if it was under way for this many times the median latency. */
const lateFactor = 3;

/** Which aspect of a packet a random choice decided, by the event that shows it. */
const aspects = { lost: 'loss', duplicated: 'duplicate', deliver: 'delay' } as const;

/** @param draws the random choices that matter */
export function decisivePackets(trace: readonly TraceEvent[], draws: Tape): TracedPacket[] {
  const packets = packetsOf(trace);
  const lateUs = lateFactor * medianDelayUs(packets);
  return packets.filter(({ event: { from, to, message, type, ...event }, ordinal, underWayUs }) => {
    const isDecisive = draws.get(`${from}>${to} ${message} ${aspects[type]}`)?.has(ordinal) === true;
    const isVisible = 'why' in event ? event.why === 'lost' : type === 'duplicated' || underWayUs >= lateUs;
    return isDecisive && isVisible;
  });
}

export interface TracedPacket {
  readonly event: TraceEventOf<PacketEventType>;
  /** The number of the loop's event that sent it. */
  readonly sent: number;
  readonly underWayUs: number;
  /** Counts the packets of its kind on its link in the order of sending, from 0. */
  readonly ordinal: number;
}

const isPacketEvent = (event: TraceEvent): event is TraceEventOf<PacketEventType> => event.type in aspects;

function packetsOf(trace: readonly TraceEvent[]): TracedPacket[] {
  const atUsOf = new Map<number, number>();
  const links = new Map<string, Omit<TracedPacket, 'ordinal'>[]>();
  for (const event of trace) {
    if (!atUsOf.has(event.event)) atUsOf.set(event.event, event.atUs);
    if (!isPacketEvent(event)) continue;
    // A link loses and duplicates packets when they are sent; everything else happens on arrival.
    const isAtOnce = event.type === 'duplicated' || (event.type === 'lost' && event.why === 'lost');
    const sent = isAtOnce ? event.event : event.cause;
    const underWayUs = event.atUs - (atUsOf.get(sent) ?? event.atUs);
    const link = `${event.from} ${event.to} ${event.message}`;
    links.set(link, [...(links.get(link) ?? []), { event, sent, underWayUs }]);
  }
  return [...links.values()].flatMap((packets) => {
    const order = [...new Set(packets.map(({ sent }) => sent))].sort((left, right) => left - right);
    return packets.map((packet) => ({ ...packet, ordinal: order.indexOf(packet.sent) }));
  });
}

function medianDelayUs(packets: readonly TracedPacket[]): number {
  const delays = packets
    .filter(({ event }) => event.type === 'deliver')
    .map(({ underWayUs }) => underWayUs)
    .sort((left, right) => left - right);
  return delays[Math.floor(delays.length / 2)] ?? 0;
}
