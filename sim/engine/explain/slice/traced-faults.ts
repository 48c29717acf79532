/** The times during which faults were in force and machines were down. */
import type { TraceEvent, TraceEventOf } from '../../world/events.ts';
import type { TracedMessage } from './turns.ts';

export interface TracedFault {
  readonly begin: TraceEventOf<'fault' | 'kill' | 'halt'>;
  readonly end: TraceEventOf<'heal' | 'boot'> | undefined;
  /** Empty if it concerns the whole network. */
  readonly hosts: readonly string[];
  readonly untilUs: number;
}

export const isForOnePacket = (fault: TraceEventOf<'fault'>['fault']): boolean =>
  fault.kind === 'packet' && fault.once === true;

export function tracedFaultsIn(trace: readonly TraceEvent[]): TracedFault[] {
  const ends = trace.filter((event) => event.type === 'heal' || event.type === 'boot');
  const fault = (
    begin: TracedFault['begin'],
    hosts: readonly string[],
    isEnd: (end: (typeof ends)[number]) => boolean,
  ): TracedFault => {
    const end = ends.find((other) => other.seq > begin.seq && isEnd(other));
    return { begin, end, hosts, untilUs: end?.atUs ?? Number.POSITIVE_INFINITY };
  };
  return trace.flatMap((event) => {
    if (event.type === 'kill' || event.type === 'halt')
      return fault(event, [event.host], ({ host }) => host === event.host);
    // A kill counts from the death of the machine, and a fault for one packet only through what became of that packet.
    if (event.type !== 'fault' || event.fault.kind === 'kill' || isForOnePacket(event.fault)) return [];
    const hosts = event.fault.kind === 'partition' ? [] : event.hosts;
    if (event.fault.kind === 'chore' || event.fault.kind === 'client')
      return { begin: event, end: undefined, hosts, untilUs: event.atUs };
    return fault(event, hosts, (end) => end.type === 'heal' && end.label === event.label);
  });
}

export const isDeath = ({ begin }: TracedFault): boolean => begin.type !== 'fault';

export const affects = ({ hosts }: TracedFault, host: string): boolean =>
  hosts.length === 0 || hosts.includes(host);

/** Whether it was in force at some moment between these times. */
export const isDuring = (fault: TracedFault, fromUs: number, untilUs = fromUs): boolean =>
  fault.begin.atUs <= untilUs && fromUs <= fault.untilUs;

/** Whether it may be the reason why a message was lost. */
export function hasLost(fault: TracedFault, { lost, end: { atUs, from, to } }: TracedMessage): boolean {
  const { begin } = fault;
  if (!isDuring(fault, atUs)) return false;
  if (begin.type !== 'fault') return lost === 'killed' && begin.host === to;
  if (begin.fault.kind === 'partition') return lost === 'cut';
  return (
    begin.fault.kind === 'packet' &&
    (lost === 'lost' || lost === 'reset') &&
    (affects(fault, from) || affects(fault, to))
  );
}
