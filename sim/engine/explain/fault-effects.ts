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
    const later = trace.filter((event) => event.seq > seq);
    if (fault.kind === 'packet' && fault.once) return [packetStep(step.event, later, taken) ?? candidate];
    const end = later.find((event) => event.type === 'heal' && event.label === label);
    if (end?.type !== 'heal') return [candidate];
    return [candidate, { step: { type: 'event', atUs: end.atUs, event: end }, seq: end.seq, score: 0 }];
  });
}

/** @param taken the packets that other faults have hit */
function packetStep(
  { fault, hosts }: TraceEventOf<'fault'>,
  later: readonly TraceEvent[],
  taken: Set<TraceEvent>,
): Candidate | undefined {
  if (fault.kind !== 'packet') return undefined;
  const packets = later.filter(
    (event): event is TraceEventOf<'lost' | 'held' | 'duplicated' | 'deliver'> =>
      'message' in event &&
      event.message === fault.message &&
      event.from === fault.from &&
      hosts.includes(event.to),
  );
  const fate = fault.loss[0] > 0 ? 'lost' : fault.duplicate[0] > 0 ? 'duplicated' : 'held';
  const hit = packets.find((event) => event.type === fate && !taken.has(event));
  if (hit === undefined) return undefined;
  taken.add(hit);
  // A late packet, or a late copy, matters when it arrives.
  const arrivals = packets.filter(
    ({ type, cause, atUs }) => type === 'deliver' && cause === hit.cause && atUs > hit.atUs,
  );
  const arrival = fate === 'lost' ? undefined : arrivals[0];
  const { atUs, seq, sentUs = atUs } = arrival ?? hit;
  const event = fate === 'held' ? (arrival ?? hit) : hit;
  return { step: { type: 'packet', atUs, event, underWayUs: atUs - sentUs }, seq, score: 0 };
}
