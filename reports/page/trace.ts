/** Finds what a diagram draws in a whole trace: messages with their sending, and whatever lasts. */
import { countWhile, upperMedian } from '../../sim/check/collections.ts';
import type { Operation, TraceEvent, TraceEventOf } from '../../sim/engine/index.ts';
import { type Arrow, lateFactor } from '../diagram.ts';

export interface DiagramMark {
  readonly host: string;
  readonly sign: Sign;
}

/** `call` … `refused` are the beginning and the end of an operation; `unknown`: the client does not know its outcome. */
export type Sign =
  | 'call'
  | 'answer'
  | 'unknown'
  | 'refused'
  | 'kill'
  | 'boot'
  | 'pause'
  | 'resume'
  | 'fault'
  | 'heal'
  | 'log'
  | 'violation'
  /** Anything else. */
  | 'event';

/** A message. `from` and `to` are indexes of moments. */
export interface DiagramArrow {
  readonly message: string;
  readonly contents?: Arrow['contents'];
  readonly answer?: Arrow['answer'];
  readonly from: { readonly host: string; readonly moment: number };
  readonly to: { readonly host: string; readonly moment: number };
  readonly fate: 'arrived' | 'late' | 'duplicated' | 'lost';
  /** Why the message was lost. */
  readonly why?: TraceEventOf<'lost'>['why'];
}

/** A part of a lane. `from` and `to` are indexes of moments; halves lie between two moments. */
export interface DiagramStretch extends Omit<Stretch, 'fromSeq' | 'toSeq'> {
  readonly from: number;
  readonly to: number;
}

/** Something that lasts, on one machine. `toSeq` is infinite if it lasts until the end. */
export interface Stretch {
  readonly host: string;
  readonly kind: 'down' | 'paused' | 'operation' | 'partition' | 'fault';
  readonly fromSeq: number;
  readonly toSeq: number;
  /** For a partition: which group the machine is in, from 0. */
  readonly side?: number;
}

type PacketEvent = TraceEventOf<'deliver' | 'lost' | 'duplicated'>;

/** Finds events of a trace by the number of the loop's event. */
export class TraceIndex {
  readonly #trace: readonly TraceEvent[];
  /** For each event of the loop, its first trace event. */
  readonly #first = new Map<number, TraceEvent>();
  readonly #arrivals: TraceEventOf<'deliver'>[] = [];
  readonly #calls = new Map<string, TraceEventOf<'operation'>>();
  #medianUs: number | undefined;

  constructor(trace: readonly TraceEvent[]) {
    this.#trace = trace;
    for (const event of trace) {
      if (!this.#first.has(event.event)) this.#first.set(event.event, event);
      if (event.type === 'deliver') this.#arrivals.push(event);
      if (event.type === 'operation') {
        const side = event.stage === 'invoke' ? 'call' : 'end';
        const name = `${side} ${event.host} ${event.atUs}`;
        if (!this.#calls.has(name)) this.#calls.set(name, event);
      }
    }
  }

  /** The first trace event of an event of the loop. */
  firstOf(event: number): TraceEvent | undefined {
    return this.#first.get(event);
  }

  /** The call and the end of an operation. */
  operation({ client, callUs, returnUs }: Operation): {
    readonly call: TraceEventOf<'operation'> | undefined;
    readonly end: TraceEventOf<'operation'> | undefined;
  } {
    return {
      call: this.#calls.get(`call ${client} ${callUs}`),
      end: this.#calls.get(`end ${client} ${returnUs}`),
    };
  }

  /** The trace event at which a packet was sent, or the last one before. */
  sendingOf(packet: PacketEvent): number {
    // A link loses and duplicates packets when they are sent; everything else happens on arrival.
    if (isAtOnce(packet)) return packet.seq;
    const causeEvent = this.#first.get(packet.cause);
    return causeEvent?.seq ?? 0;
  }

  underWayUs(packet: PacketEvent): number {
    return packet.atUs - (this.#trace[this.sendingOf(packet)]?.atUs ?? packet.atUs);
  }

  get medianUs(): number {
    this.#medianUs ??= upperMedian(this.#arrivals.map((packet) => this.underWayUs(packet)));
    return this.#medianUs;
  }

  /** The last trace event up to a time. */
  lastAt(atUs: number): number {
    return Math.max(0, countWhile(this.#trace, (event) => event.atUs <= atUs) - 1);
  }
}

const isAtOnce = (packet: PacketEvent): boolean =>
  packet.type === 'duplicated' || (packet.type === 'lost' && packet.why === 'lost');

export function fateOf(packet: PacketEvent, index: TraceIndex): Pick<DiagramArrow, 'fate' | 'why'> {
  if (packet.type === 'lost') return { fate: 'lost', why: packet.why };
  if (packet.type === 'duplicated') return { fate: 'duplicated' };
  return { fate: index.underWayUs(packet) > lateFactor * index.medianUs ? 'late' : 'arrived' };
}

export function signOfEnd(stage: 'ok' | 'fail' | 'info'): Sign {
  return stage === 'ok' ? 'answer' : stage === 'fail' ? 'refused' : 'unknown';
}

/** The signs of an event, on each machine that it concerns. */
export function marksOf(event: TraceEvent): DiagramMark[] {
  switch (event.type) {
    case 'fault':
      return event.hosts.map((host) => ({ host, sign: 'fault' }));
    case 'heal':
      return event.hosts.map((host) => ({ host, sign: 'heal' }));
    case 'halt':
      return [{ host: event.host, sign: 'kill' }];
    case 'kill':
    case 'boot':
    case 'pause':
    case 'resume':
    case 'log':
      return [{ host: event.host, sign: event.type }];
    case 'fact':
    case 'statement':
    case 'expiry':
    case 'push':
      return [{ host: event.host, sign: 'log' }];
    case 'operation':
      return [{ host: event.host, sign: event.stage === 'invoke' ? 'call' : signOfEnd(event.stage) }];
    case 'deliver':
    case 'timer':
    case 'timeout':
    case 'socket':
    case 'disk':
    case 'disk error':
      return [{ host: event.host, sign: 'event' }];
    default:
      return [];
  }
}

/** Faults that last, and the time that machines are down or paused. */
export function stretchesOf(trace: readonly TraceEvent[]): Stretch[] {
  const open = new Map<string, Omit<Stretch, 'toSeq'>[]>();
  const closed: Stretch[] = [];
  const end = (name: string, toSeq: number): void => {
    for (const stretch of open.get(name) ?? []) closed.push({ ...stretch, toSeq });
    open.delete(name);
  };
  const begin = (name: string, ...stretches: Omit<Stretch, 'toSeq'>[]): void => {
    if (!open.has(name)) open.set(name, stretches);
  };
  for (const event of trace) {
    const { seq: fromSeq } = event;
    switch (event.type) {
      case 'kill':
      case 'halt':
        end(`paused ${event.host}`, fromSeq);
        begin(`down ${event.host}`, { host: event.host, kind: 'down', fromSeq });
        break;
      case 'boot':
        end(`down ${event.host}`, fromSeq);
        break;
      case 'pause':
        begin(`paused ${event.host}`, { host: event.host, kind: 'paused', fromSeq });
        break;
      case 'resume':
        end(`paused ${event.host}`, fromSeq);
        break;
      case 'fault':
        begin(`fault ${event.label}`, ...faultStretches(event));
        break;
      case 'heal':
        end(`fault ${event.label}`, fromSeq);
    }
  }
  for (const name of [...open.keys()]) end(name, Number.POSITIVE_INFINITY);
  return closed;
}

function faultStretches({ fault, hosts, seq: fromSeq }: TraceEventOf<'fault'>): Omit<Stretch, 'toSeq'>[] {
  switch (fault.kind) {
    // These faults are either shown as the time that the machine is down or paused, or are too short to show.
    case 'kill':
    case 'pause':
    case 'restart':
    case 'members':
    case 'chore':
    case 'client':
      return [];
    case 'partition': {
      const sides =
        fault.shape === 'groups' ? fault.groups : fault.shape === 'one-way' ? [fault.from] : [hosts];
      return hosts.flatMap((host) => {
        const side = sides.findIndex((group) => group.includes(host));
        const isApart = side >= 0 || fault.shape === 'one-way';
        return isApart ? [{ host, kind: 'partition', fromSeq, side: side < 0 ? 1 : side }] : [];
      });
    }
    default:
      return hosts.map((host) => ({ host, kind: 'fault', fromSeq }));
  }
}
