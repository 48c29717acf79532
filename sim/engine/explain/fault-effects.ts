/** When the faults of a counterexample struck and ended. */
import type { TraceEvent, TraceEventOf } from '../world/events.ts';
import type { Candidate } from './candidates.ts';
import type { Scene } from './scene.ts';

/** Adds the ends of the chosen faults, and replaces each fault for a single packet by what became of that packet. */
export function withEffectsOfFaults(chosen: readonly Candidate[], { trace }: Scene): Candidate[] {
  const taken = new Set<TraceEvent>();
  return chosen.flatMap((candidate): Candidate[] => {
    const { step } = candidate;
    if (step.type !== 'event' || step.event.type !== 'fault') return [candidate];
    const { fault, label, seq } = step.event;
    // The step of a pause says how long it lasts, and a change of the members has no end.
    if (fault.kind === 'pause' || fault.kind === 'members') return [candidate];
    if (fault.kind === 'packet' && fault.once) {
      const hit = packetHitBy(step.event, trace, taken);
      return [hit === undefined ? candidate : packetStep(hit)];
    }
    const end = trace.find((event) => event.seq > seq && event.type === 'heal' && event.label === label);
    if (end?.type !== 'heal') return [candidate];
    return [candidate, { step: { type: 'event', atUs: end.atUs, event: end }, seq: end.seq, score: 0 }];
  });
}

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
    ({ type, cause, atUs }) =>
      fate !== 'lost' && type === 'deliver' && cause === event.cause && atUs > event.atUs,
  );
  return { event, arrival };
}
