/**
 * One end of a TCP connection (RFC 9293), with the timers and limits of Linux. Subclasses decide what its segments carry: the bytes of
 * a socket, or the messages of a `Host`.
 *
 * A lost segment is sent again after 200 ms plus a round trip, then after twice that, up to two minutes (RFC 6298 §5.5), or as soon as
 * a later one is acknowledged (RFC 8985). After 15 such attempts, a quarter of an hour, the connection fails. A machine that knows
 * nothing of a connection answers with RST; one without power does not answer.
 *
 * Two shortcuts keep a connection without faults at one event for each segment. The timer is set only when a segment or its ACK has
 * been lost. And an ACK takes time only if the sender is waiting for it.
 *
 * Invariants
 * 1. What one end has received is a prefix of what the other end has sent.
 * 2. A segment is in transit, or acknowledged, or the timer of its sender is set.
 */
import { invariant } from '../../kernel/invariant.ts';
import type { Packet, SocketFacts, TcpFailure, Waiter } from '../network/packet.ts';
import type { TransitStage } from '../observers.ts';
import { packetOf, type SegmentPath } from './segment-path.ts';
import { Segment, type SegmentSender, UnacknowledgedSegments } from './segments.ts';
import { Alarm, type NetworkStack } from './stack.ts';

const timeoutUsMin = 200_000;
const timeoutUsMax = 120_000_000;
const handshakeTimeoutUs = 1_000_000;
/** `tcp_retries2`, `tcp_orphan_retries` and `tcp_synack_retries`. */
const retriesMax = { open: 15, orphan: 8, accept: 5 };
/** How long a connection is remembered after its program has closed it (`tcp_fin_timeout`). */
const orphanUsMax = 60_000_000;
/** How long a program takes to notice what happens within its machine: until the next turn of its event loop. */
export const localUs = 2;

/** The time before the next attempt, after this many have failed. */
export const backedOffUs = (firstUs: number, failures: number): number =>
  Math.min(firstUs * (1 << Math.min(failures, 10)), timeoutUsMax);

/** What a machine does with an attempt to connect. */
export type ConnectAnswer = Tcp | 'refuse' | 'ignore';

export abstract class Tcp implements SegmentSender, Waiter {
  /** The machines of this end and of the other one. */
  readonly from: number;
  readonly to: number;
  /** Whether this end has opened the connection. */
  hasDialled = false;
  state: 'connecting' | 'accepting' | 'open' | 'closed' = 'connecting';
  /** Known once a segment of the other end has arrived. */
  peer: this | undefined = undefined;
  /** When a segment of the other end last arrived. */
  heardUs = 0;
  /** The first timeout for a lost segment. */
  timeoutUs = timeoutUsMin;
  protected readonly path: SegmentPath;
  protected readonly stack: NetworkStack;
  protected readonly unacknowledged = new UnacknowledgedSegments();
  /** The `windowEnd` of the other end, as far as this one knows. */
  protected peerWindowEnd = 0;
  /** Nothing that this end sends from now on arrives before this time. */
  protected earliestUs = 0;

  readonly #epoch: number;
  readonly #timer: Alarm;
  readonly #ack: Packet;
  /** The end that has answered this end's SYN. */
  #answerer: Tcp | undefined = undefined;
  #handshakeUs = 0;
  #sent = 0;
  #received = 0;
  /** Packets that have overtaken an earlier one, by sequence number. */
  #early: Map<number, Packet> | undefined = undefined;
  /** How often the timer has fired since the last acknowledgement. */
  #retries = 0;
  #retriesMax = retriesMax.accept;
  #lastArrivalUs = 0;
  /** When the program closed this end. */
  #orphanedUs: number | undefined = undefined;
  #isFlushing = false;
  #isWoken = false;

  constructor(path: SegmentPath, from: number, to: number) {
    this.path = path;
    this.from = from;
    this.to = to;
    this.stack = path.stacks[from]!;
    this.#epoch = this.stack.epoch;
    this.#timer = new Alarm(path.context, this.stack, () => this.#timeOut());
    this.#ack = packetOf(path.kinds.ack, from, to, undefined);
  }

  /** How many bytes this end will take in all, counted from the first. */
  protected abstract get windowEnd(): number;
  /** Whether an acknowledgement would let this end or its program go on. */
  protected abstract get isWaiting(): boolean;
  /** Called when this end's SYN has reached the other machine. */
  protected abstract knock(): ConnectAnswer;
  protected abstract opened(): void;
  /** Passes all that may be sent now to `send`. */
  protected abstract sendWaiting(): void;
  /** The next packet of the other end, with data or FIN. */
  protected abstract receive(packet: Packet): void;
  protected abstract failed(failure: TcpFailure): void;
  /** Tells the program of one thing that has happened. Returns false if none of its code ran. */
  protected abstract notify(): boolean;
  /** Undefined for the messages of a `Host`, which are traced when the program gets them. */
  abstract describe(packet: Packet): SocketFacts | undefined;

  /** The ports of this end and of the other one, if the connection has any. */
  protected describeEnds(): Pick<SocketFacts, 'ports'> | undefined {
    return undefined;
  }

  get isLocal(): boolean {
    return this.from === this.to;
  }

  /** Whether this end's machine no longer knows of the connection. */
  get isGone(): boolean {
    if (this.state === 'closed' || this.stack.epoch !== this.#epoch) return true;
    if (this.#orphanedUs === undefined || this.isSending) return false;
    return this.path.context.nowUs > this.#orphanedUs + orphanUsMax;
  }

  get isOrphan(): boolean {
    return this.#orphanedUs !== undefined;
  }

  /** Whether something has not been acknowledged yet. */
  get isSending(): boolean {
    return this.unacknowledged.first !== undefined || this.isWaiting;
  }

  get retransmitsAtUs(): number | undefined {
    return this.isGone ? undefined : this.#timer.dueUs;
  }

  /** New data waits while the timer backs off, because the congestion window then holds one segment. */
  protected get maySend(): boolean {
    return this.state === 'open' && this.#retries === 0;
  }

  /** @param retries how often SYN is sent again */
  connect(retries: number): void {
    this.hasDialled = true;
    invariant(this.state === 'connecting' && this.peer === undefined, 'a socket connects only once');
    this.#retriesMax = retries;
    this.#report('sent');
    this.#shakeHands();
  }

  /** Sends SYN or SYN-ACK. */
  #shakeHands(): void {
    const { nowUs } = this.path.context;
    this.#handshakeUs = nowUs;
    this.#timer.set(nowUs + backedOffUs(handshakeTimeoutUs, this.#retries));
    if (this.state === 'connecting') this.#signal('connect', () => this.#requested());
    else this.#signal('accept', () => this.peer!.#accepted(this));
  }

  /** Called when this end's SYN has arrived. */
  #requested(): void {
    const known = this.#answerer;
    const answer = known === undefined || known.isGone ? this.knock() : known;
    if (answer === 'refuse') this.#resetByPeer();
    if (answer === 'ignore') this.path.retransmitters.add(this);
    if (typeof answer === 'string' || answer.state === 'open') return;
    this.#answerer = answer;
    answer.peer = this;
    answer.state = 'accepting';
    // Linux wakes the listener first.
    if (this.isLocal) answer.#open();
    if (this.isLocal) this.#accepted(answer);
    else answer.#shakeHands();
  }

  /** The SYN-ACK of another end has arrived. */
  #accepted(other: Tcp): void {
    if (this.isGone || (this.peer !== undefined && this.peer !== other)) {
      other.#resetByPeer();
      return;
    }
    this.peer = other as this;
    if (this.state === 'connecting') this.#open();
    // Data completes the handshake as well as an ACK does.
    if (other.state !== 'accepting' || this.#sent > 0) return;
    if (!this.path.passes(this.#ack)) this.path.retransmitters.add(other);
    else {
      this.path.context.dispatcher.inStackAfter(this.path.latencyUs(this.#ack), this.to, () => {
        if (other.state === 'accepting' && !other.isGone) other.#open();
      });
    }
  }

  #open(): void {
    invariant(
      this.state === 'connecting' || this.state === 'accepting',
      'only a handshake opens a connection',
    );
    const { nowUs } = this.path.context;
    this.#report('settled');
    this.state = 'open';
    this.heardUs = nowUs;
    this.timeoutUs = timeoutUsMin + nowUs - this.#handshakeUs;
    this.peerWindowEnd = this.peer!.windowEnd;
    this.#retriesMax = retriesMax.open;
    this.#stopTimer();
    this.opened();
    this.flush();
  }

  /** Sends a segment that has no sequence number. */
  #signal(type: 'connect' | 'accept', arrive: () => void): void {
    const packet = packetOf(this.path.kinds[type], this.from, this.to, {
      arrive: (arrived) => {
        if (!this.isLocal) this.path.context.dispatcher.arrived(arrived);
        arrive();
      },
      miss: () => {
        if (this.#timer.dueUs !== undefined) this.path.retransmitters.add(this);
      },
      describe: (described) => this.describe(described),
    });
    this.path.transmit(packet, this.path.context.loop.event);
  }

  /** The other machine sends RST to this end. Nobody notices if it is lost. */
  #resetByPeer(): void {
    const { path, peer } = this;
    const packet = packetOf(path.kinds.reset, this.to, this.from, {
      arrive: (arrived) => {
        if (!this.isLocal) path.context.dispatcher.arrived(arrived);
        if (!this.isGone) this.#fail(this.state === 'connecting' ? 'refused' : 'reset');
      },
      miss: () => {
        if (this.#timer.dueUs !== undefined) path.retransmitters.add(this);
      },
      describe: (described) => this.describe(described),
    });
    // The RST takes the same route as the data before it, so it arrives after that data.
    path.transmit(packet, path.context.loop.event, peer === undefined ? 0 : peer.#lastArrivalUs + 1);
  }

  protected flush(): void {
    // What waits for the timer is under way, too, even if all that was sent has arrived and only its ACK was lost.
    if (this.state === 'open' && !this.maySend) this.#report('sent', this.#timer);
    // Within a machine, the ACK comes back before `send` returns.
    if (this.#isFlushing || !this.maySend) return;
    this.#isFlushing = true;
    this.sendWaiting();
    this.#isFlushing = false;
  }

  /**
   * Sends a packet as the next segment.
   * @param bytes how much of the send buffer it occupies
   * @param cause the event in which the program sent what it carries
   */
  protected send(packet: Packet, bytes: number, cause: number): void {
    invariant(this.state === 'open', 'only an open connection sends segments');
    if (this.path.resets(packet)) {
      this.path.wire.sever(packet);
      this.sever();
      return;
    }
    const segment = new Segment(this, packet, this.#sent, bytes, cause);
    this.#sent += 1;
    this.#report('sent');
    this.unacknowledged.add(segment);
    this.#transmit(segment);
  }

  #transmit(segment: Segment): void {
    segment.sentUs = this.path.context.nowUs;
    segment.acknowledges = this.#received;
    const arrivalUs = this.path.transmit(segment.packet, segment.cause, this.earliestUs);
    this.#lastArrivalUs = Math.max(this.#lastArrivalUs, arrivalUs);
  }

  #retransmit(segment: Segment): void {
    this.path.wire.counters.retransmitted += 1;
    this.unacknowledged.markLost(segment, false);
    this.#transmit(segment);
  }

  missed(segment: Segment): void {
    if (this.isGone) return;
    this.unacknowledged.markLost(segment, true);
    if (this.#timer.dueUs === undefined) this.#setTimer();
  }

  #setTimer(): void {
    const [lost] = this.unacknowledged.lost();
    if (lost === undefined) return;
    this.#timer.set(lost.sentUs + backedOffUs(this.timeoutUs, this.#retries));
    this.path.retransmitters.add(this);
  }

  #stopTimer(): void {
    if (this.#retries > 0) this.#report('settled', this.#timer);
    this.#retries = 0;
    this.#timer.cancel();
    this.path.retransmitters.delete(this);
  }

  #timeOut(): void {
    if (this.#retries >= Math.min(this.#retriesMax, this.isOrphan ? retriesMax.orphan : retriesMax.open)) {
      this.#fail('timeout');
      return;
    }
    this.#retries += 1;
    if (this.state !== 'open') {
      this.#shakeHands();
      return;
    }
    const [lost] = this.unacknowledged.lost();
    invariant(lost !== undefined, 'the retransmission timer only runs while a segment is lost');
    this.#retransmit(lost);
  }

  /** Called when one of this end's segments has reached the other machine. */
  arrived(segment: Segment, packet: Packet): void {
    const peer = this.peer!;
    const isUnwanted =
      peer.isOrphan && segment.sequence >= peer.#received && packet.kind !== this.path.kinds.end;
    if (peer.isGone || isUnwanted) {
      if (!this.isLocal) this.path.wire.sever(packet);
      peer.abort(false);
      this.missed(segment);
      this.#resetByPeer();
      return;
    }
    if (peer.state === 'accepting') peer.#open();
    peer.heardUs = this.path.context.nowUs;
    peer.#take(segment.sequence, packet);
    if (!peer.acknowledge(segment)) this.missed(segment);
    if (peer.unacknowledged.lostCount > 0) peer.#acknowledged(segment.acknowledges, this.windowEnd);
  }

  #take(sequence: number, packet: Packet): void {
    invariant(sequence < this.peer!.#sent, 'a connection only receives what its other end has sent');
    if (sequence < this.#received || this.#early?.has(sequence)) return;
    if (!this.isLocal && this.isTraced(packet)) this.path.context.dispatcher.arrived(packet);
    if (sequence > this.#received) {
      this.#early ??= new Map();
      this.#early.set(sequence, packet);
      return;
    }
    for (let next: Packet | undefined = packet; next !== undefined; next = this.#early?.get(this.#received)) {
      this.#early?.delete(this.#received);
      this.#received += 1;
      this.peer!.#report('received');
      this.receive(next);
    }
  }

  /** Whether a packet appears in the trace when it arrives, rather than when the program gets it. */
  protected isTraced(_: Packet): boolean {
    return true;
  }

  /** Tells the other end what has arrived, and how much more may come. Returns false if the ACK is lost. */
  protected acknowledge(segment?: Segment): boolean {
    const { path, windowEnd } = this;
    const peer = this.peer!;
    const received = this.#received;
    if (!path.passes(this.#ack)) return false;
    const isAwaited = peer.#retries > 0 || peer.unacknowledged.lostCount > 0 || peer.isWaiting;
    if (!isAwaited || this.isLocal) peer.#acknowledged(received, windowEnd, segment);
    else {
      const arrive = () => peer.#acknowledged(received, windowEnd, segment);
      path.context.dispatcher.inStackAfter(path.latencyUs(this.#ack), this.to, arrive);
    }
    return true;
  }

  /** @param segment has arrived, though perhaps ahead of its turn */
  #acknowledged(received: number, windowEnd: number, segment?: Segment): void {
    if (this.isGone) return;
    invariant(received <= this.#sent, 'only segments that were sent are acknowledged');
    const { unacknowledged } = this;
    this.heardUs = this.path.context.nowUs;
    this.peerWindowEnd = Math.max(this.peerWindowEnd, windowEnd);
    const hasAdvanced = unacknowledged.removeBefore(received) || segment !== undefined;
    if (hasAdvanced && (this.#retries > 0 || this.#timer.dueUs !== undefined)) {
      this.#stopTimer();
      const overtaken = [...unacknowledged.lost()].filter(({ sentUs }) => sentUs <= (segment?.sentUs ?? -1));
      for (const lost of overtaken) this.#retransmit(lost);
      this.#setTimer();
    }
    if (this.isWaiting) this.flush();
  }

  /** Sends a segment that asks for nothing but an ACK. Returns true if it gets one. */
  probe(): boolean {
    const peer = this.peer!;
    if (!this.path.passes(this.#ack) || !peer.stack.hasPower) return false;
    if (!peer.isGone) return peer.acknowledge();
    this.#resetByPeer();
    return false;
  }

  /** Resets both ends, as a router between them can. */
  protected sever(): void {
    this.peer!.#resetByPeer();
    this.#fail('reset');
  }

  giveUp(): void {
    this.#fail('timeout');
  }

  #fail(failure: TcpFailure): void {
    const { wire, context } = this.path;
    if (!this.isLocal) {
      const [from, to] = [context.names[this.from]!, context.names[this.to]!];
      wire.counters.resets += 1;
      if (this.state === 'open' && !this.isOrphan) this.#report('broken');
      context.observers.trace('reset', this.from, () => ({ from, to, failure, ...this.describeEnds() }));
    }
    this.abort(false);
    this.failed(failure);
  }

  /** Forgets the connection. */
  protected abort(sendsReset: boolean): void {
    const tellsPeer = sendsReset && !this.isGone && this.peer !== undefined;
    this.#report('settled');
    this.state = 'closed';
    this.#early = undefined;
    this.#stopTimer();
    if (tellsPeer) this.peer!.#resetByPeer();
  }

  #report(stage: TransitStage, stream: object = this): void {
    this.path.context.observers.transits(stage, stream, this.from, this.to, this.peer);
  }

  /** Called when the program has closed this end, which still delivers what it has to send. */
  protected orphan(): void {
    this.#orphanedUs = this.path.context.nowUs;
  }

  /**
   * Gives the program a turn, in which `notify` is called.
   * @param cause the event that has sent what the program will get; default: the current one
   */
  protected wake(cause?: number): void {
    if (this.#isWoken) return;
    this.#isWoken = true;
    this.path.context.dispatcher.wake(this.isLocal ? localUs : 0, this.from, this, cause);
  }

  run(): boolean {
    this.#isWoken = false;
    return this.notify();
  }
}
