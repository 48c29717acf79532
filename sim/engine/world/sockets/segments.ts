/** The segments of a TCP connection, and the queue in which they wait for their acknowledgement. */
import { invariant } from '../../kernel/invariant.ts';
import type { Carrier, Packet, SocketFacts } from '../network/packet.ts';

/** The end of a connection that has sent a segment. */
export interface SegmentSender {
  arrived(segment: Segment, packet: Packet): void;
  missed(segment: Segment): void;
  describe(packet: Packet): SocketFacts | undefined;
}

/** A segment with data or FIN. Sequence numbers count segments, not bytes. */
export class Segment implements Carrier {
  readonly sender: SegmentSender;
  readonly packet: Packet;
  readonly sequence: number;
  /** The event in which the program sent the data of the segment. */
  readonly cause: number;
  /** How much of the send buffer the segment occupies. */
  bytes: number;
  /** When the segment was last sent. */
  sentUs = 0;
  /** How many segments its sender had received by then. */
  acknowledges = 0;
  /** Whether its last transmission, or the ACK for that, was lost. */
  isLost = false;
  next: Segment | undefined = undefined;

  constructor(sender: SegmentSender, packet: Packet, sequence: number, bytes: number, cause: number) {
    this.sender = sender;
    this.packet = packet;
    this.sequence = sequence;
    this.bytes = bytes;
    this.cause = cause;
    packet.carrier = this;
  }

  arrive(packet: Packet): void {
    this.sender.arrived(this, packet);
  }

  miss(): void {
    this.sender.missed(this);
  }

  describe(packet: Packet): SocketFacts | undefined {
    const facts = this.sender.describe(packet);
    return facts?.isStream ? { ...facts, sequence: this.sequence } : facts;
  }
}

/** The segments that were sent but not acknowledged, in order. */
export class UnacknowledgedSegments {
  first: Segment | undefined = undefined;
  last: Segment | undefined = undefined;
  bytes = 0;
  /** How many of the segments are lost. */
  lostCount = 0;

  add(segment: Segment): void {
    invariant(
      this.last === undefined || segment.sequence === this.last.sequence + 1,
      'the segments of a connection are numbered without gaps',
    );
    if (this.last === undefined) this.first = segment;
    else this.last.next = segment;
    this.last = segment;
    this.bytes += segment.bytes;
  }

  /** Removes the segments before a sequence number. Returns false if there are none. */
  removeBefore(sequence: number): boolean {
    const before = this.first;
    while (this.first !== undefined && this.first.sequence < sequence) {
      this.markLost(this.first, false);
      this.bytes -= this.first.bytes;
      this.first = this.first.next;
    }
    if (this.first === undefined) {
      invariant(this.bytes === 0, 'an empty send buffer holds no bytes');
      invariant(this.lostCount === 0, 'an acknowledged segment is not lost');
      this.last = undefined;
    }
    return this.first !== before;
  }

  /** Does nothing to a segment that has been acknowledged. */
  markLost(segment: Segment, isLost: boolean): void {
    if (segment.isLost === isLost || this.first === undefined || segment.sequence < this.first.sequence)
      return;
    segment.isLost = isLost;
    this.lostCount += isLost ? 1 : -1;
  }

  *lost(): Generator<Segment> {
    for (let segment = this.first; segment !== undefined && this.lostCount > 0; segment = segment.next) {
      if (segment.isLost) yield segment;
    }
  }
}
