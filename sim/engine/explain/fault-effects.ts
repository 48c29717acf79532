/** What a fault for a single packet has done to that packet. */
import type { TraceEvent, TraceEventOf } from '../world/events.ts';
import type { Candidate } from './candidates.ts';

/** What has become of a packet that a fault has hit. */
export function packetStep({ event: hit, arrival }: PacketHit): Candidate {
  const { atUs, seq, sentUs = atUs } = arrival ?? hit;
  const event = hit.type === 'held' ? (arrival ?? hit) : hit;
  return { step: { type: 'packet', atUs, event, underWayUs: atUs - sentUs }, seq, score: 0 };
}

type PacketEvent = TraceEventOf<'lost' | 'held' | 'duplicated' | 'deliver'>;

interface PacketHit {
  readonly event: PacketEvent;
  readonly arrival: PacketEvent | undefined;
}

/**
 * What a fault for a single packet has done. A late packet, or a late copy, matters when it arrives.
 * @param taken the packets that other faults have hit
 */
export function packetHitBy(
  { fault, hosts, seq }: TraceEventOf<'fault'>,
  trace: readonly TraceEvent[],
  taken: Set<TraceEvent>,
): PacketHit | undefined {
  if (fault.kind !== 'packet' || !fault.once) return undefined;
  const packets = trace.filter(
    (event): event is PacketEvent =>
      event.seq > seq &&
      'message' in event &&
      event.message === (fault.message ?? event.message) &&
      event.from === (fault.from ?? event.from) &&
      hosts.includes(event.to),
  );
  const fate = fault.loss[0] > 0 ? 'lost' : fault.duplicate[0] > 0 ? 'duplicated' : 'held';
  const event = packets.find((packet) => packet.type === fate && !taken.has(packet));
  if (event === undefined) return undefined;
  taken.add(event);
  const arrival = packets.find(
    ({ type, packet, atUs }) =>
      fate !== 'lost' && type === 'deliver' && packet === event.packet && atUs > event.atUs,
  );
  return { event, arrival };
}
