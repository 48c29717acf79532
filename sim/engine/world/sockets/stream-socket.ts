/**
 * A TCP connection that carries bytes. It keeps no boundaries between writes: those of one turn may share a segment, long ones are cut
 * at multiples of the segment size, and the program reads all that has arrived at once.
 */
import { invariant } from '../../kernel/invariant.ts';
import type { MessageKind, Packet, SocketFacts, TcpFailure } from '../network/packet.ts';
import type { PendingResult, SocketNotes } from '../programs/accesses.ts';
import {
  type Endpoint,
  SocketError,
  type SocketErrorCode,
  type StreamHandler,
  type StreamSocket,
} from './api.ts';
import { ByteQueue, describeData, hashOf, joined } from './bytes.ts';
import { KeepAlive, WindowProbes } from './keep-alive.ts';
import { packetOf, type SegmentPath } from './segment-path.ts';
import type { SocketOwner } from './stack.ts';
import { type ConnectAnswer, Tcp } from './tcp.ts';

/** The data in a full Ethernet frame. Network cards hand over up to `burstMax` of them as one piece. */
const segmentBytes = 1448;
const burstMax = 45;
/** How much one `read` of Node returns. */
const readBytesMax = 65_536;
const receiveBufferBytes = 256 * 1024;
/** Linux sizes the buffer by the route. */
const sendBufferBytes = { remote: 512 * 1024, local: 2560 * 1024 };
/** `TCP_TIMEWAIT_LEN`. */
const timeWaitUs = 60_000_000;

const codes: Readonly<Record<TcpFailure, SocketErrorCode>> = {
  refused: 'ECONNREFUSED',
  reset: 'ECONNRESET',
  timeout: 'ETIMEDOUT',
};

const noHandler: StreamHandler = { received() {}, ended() {}, failed() {} };

/** What a socket is made with. */
export interface SocketPlan {
  readonly owner: SocketOwner;
  /** The indices of the socket's own machine and of the other one. */
  readonly machines: readonly [number, number];
  readonly local: Endpoint;
  readonly remote: Endpoint;
  /** For the end that connects: finds the other one. */
  readonly knock?: () => ConnectAnswer;
  /** For the other end: called when the handshake is complete. */
  readonly opened?: (socket: TcpSocket) => void;
}

export class TcpSocket extends Tcp implements StreamSocket {
  handler = noHandler;
  readonly notes: SocketNotes = { writes: [] };
  readonly local: Endpoint;
  readonly remote: Endpoint;
  readonly #plan: SocketPlan;
  readonly #unsent = new ByteQueue();
  readonly #unread = new ByteQueue();
  #sentBytes = 0;
  #readBytes = 0;
  /** The positions in the stream of the other end from which the program must not read yet. */
  #holds: readonly { readonly offset: number }[] = [];
  /** Who wants to know when the program has read up to a position in that stream. */
  #watchers: { readonly end: number; readonly callback: () => void }[] | undefined = undefined;
  /** The event of the last write. */
  #written = -1;
  /** The kind of the last write. */
  #kind: MessageKind | undefined = undefined;
  /** The state of this end's FIN. */
  #end: 'none' | 'due' | 'sent' = 'none';
  /** The state of the other end's FIN. */
  #peerEnd: 'none' | 'arrived' | 'read' = 'none';
  /** When this end was closed, if that was before the other end's FIN had arrived. */
  #closedFirstUs: number | undefined = undefined;
  /** Set if a driver wants the attempt to connect to fail. */
  #failsAt: 'handshake' | 'first bytes' | undefined = undefined;
  #error: SocketErrorCode | undefined = undefined;
  /** Whether the program has the socket, and has not closed it or learnt of its failure. */
  #isHeld: boolean;
  #isPaused = false;
  /** Whether the program has yet to learn that it is connected, or that the send buffer has room. */
  #awaitsConnection: boolean;
  #awaitsRoom = false;
  /** Whether the program has written, and has read nothing since. */
  #awaitsReply = false;
  #keepAlive: KeepAlive | undefined = undefined;
  #windowProbes: WindowProbes | undefined = undefined;

  constructor(path: SegmentPath, plan: SocketPlan) {
    super(path, ...plan.machines);
    this.#plan = plan;
    this.local = plan.local;
    this.remote = plan.remote;
    this.#isHeld = plan.knock !== undefined;
    this.#awaitsConnection = this.#isHeld;
    if (this.#isHeld) this.stack.open.add(this);
  }

  /** The program accepts the connection. */
  accept(): void {
    invariant(!this.#isHeld, 'a connection is accepted only once');
    this.#isHeld = true;
    this.stack.open.add(this);
    this.#wakeIfReady();
  }

  get isBroken(): boolean {
    // A Unix socket knows at once that the other end is closed.
    return (
      this.state === 'closed' ||
      this.#end !== 'none' ||
      (this.local.port === 0 && this.peer?.isOrphan === true)
    );
  }

  get roomBytes(): number {
    return Math.max(0, this.#sendBufferBytes - this.#unsent.length - this.unacknowledged.bytes);
  }

  get isLingering(): boolean {
    const sinceUs = this.#closedFirstUs;
    return sinceUs !== undefined && !this.isGone && this.path.context.nowUs < sinceUs + timeWaitUs;
  }

  get peerNotes(): SocketNotes {
    return this.peer!.notes;
  }

  get isIdle(): boolean {
    return [this, this.peer!].every(
      (end) => end.#isHeld && !end.isGone && !end.isSending && end.#unread.length === 0,
    );
  }

  get isForgotten(): boolean {
    return this.peer?.isGone === true;
  }

  /** Whether this end has connected and is waiting for a reply, while the connection is half-open and nothing is under way that would reveal it. */
  get isWaitingInVain(): boolean {
    const isWaiting =
      this.#plan.knock !== undefined && this.#isHeld && this.#awaitsReply && this.#peerEnd === 'none';
    return isWaiting && this.isForgotten && !this.isBroken && !this.isSending;
  }

  resultAt(offset = this.#sentBytes + this.#unsent.length): PendingResult {
    return {
      hold: () => this.peer!.#holdFrom(offset),
      disconnect: () => {
        if (this.peer === undefined) this.greeting.refuse();
        else if (this.peer.#holds.length > 0) this.peer.#loseUnread();
        else if (!this.isGone) this.sever();
      },
    };
  }

  get greeting(): StreamSocket['greeting'] {
    return {
      hold: () => this.#holdFrom(0),
      disconnect: () => {
        this.#failsAt = 'first bytes';
      },
      refuse: () => {
        this.#failsAt = 'handshake';
      },
    };
  }

  /** Resets the connection as if all that the program has not read had never arrived. */
  #loseUnread(): void {
    this.#unread.take(this.#unread.length);
    [this.#holds, this.#peerEnd] = [[], 'none'];
    if (this.isGone) this.failed('reset');
    else this.sever();
  }

  whenPeerReads(end: number, callback: () => void): void {
    const peer = this.peer!;
    peer.#watchers ??= [];
    peer.#watchers.push({ end, callback });
  }

  #holdFrom(offset: number): () => void {
    const hold = { offset };
    this.#holds = [...this.#holds, hold];
    return () => {
      this.#holds = this.#holds.filter((other) => other !== hold);
      this.#wakeIfReady();
    };
  }

  get #readableBytes(): number {
    let count = this.#unread.length;
    for (const { offset } of this.#holds) count = Math.min(count, offset - this.#readBytes);
    return count;
  }

  write(bytes: Uint8Array, afterMs = 0): boolean {
    const { context } = this.path;
    const kind = this.path.kindOfData('tcp', bytes);
    if (!this.#plan.owner.effect(kind)) return false;
    if (this.isBroken) throw new SocketError(this.#error ?? 'EPIPE');
    if (bytes.length > 0) {
      context.fingerprint.add(hashOf(bytes));
      this.#kind = kind;
      this.#awaitsReply = true;
      this.#unsent.add(new Uint8Array(bytes));
      if (afterMs > 0) this.earliestUs = context.nowUs + Math.round(afterMs * 1000);
      else if (this.#written === context.loop.event) this.#fillLastSegment();
      this.#written = context.loop.event;
      this.flush();
    }
    if (this.roomBytes > 0) return true;
    this.#awaitsRoom = true;
    return false;
  }

  end(): void {
    if (this.#end !== 'none' || !this.#plan.owner.effect(this.path.kinds.end)) return;
    this.#finish();
  }

  close(): void {
    if (!this.stack.open.has(this)) return;
    if (this.isGone || this.state !== 'open' || this.#unread.length > 0) {
      this.reset();
      return;
    }
    this.#release();
    this.orphan();
    this.#finish();
  }

  reset(): void {
    this.#release();
    this.#windowProbes?.stop();
    this.abort(true);
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.#wakeIfReady();
  }

  setKeepAlive(idleMs: number | undefined, intervalMs = 1000, probes = 10): void {
    this.#keepAlive?.stop();
    if (idleMs === undefined || this.isLocal || !this.#isHeld) return;
    const settings = { idleUs: Math.round(idleMs * 1000), intervalUs: Math.round(intervalMs * 1000), probes };
    this.#keepAlive = new KeepAlive(this, this.path.context, this.stack, settings);
  }

  protected override describeEnds(): Pick<SocketFacts, 'ports'> {
    return { ports: [this.local.port, this.remote.port] };
  }

  describe({ from, body }: Packet): SocketFacts {
    const [localPort, other] = [this.local.port, this.remote.port];
    const ports = from === this.from ? ([localPort, other] as const) : ([other, localPort] as const);
    return {
      ports,
      ...(body !== null && {
        isStream: true,
        ...describeData(body as Uint8Array[], this.path.context.messageReader),
      }),
    };
  }

  get #sendBufferBytes(): number {
    return this.isLocal ? sendBufferBytes.local : sendBufferBytes.remote;
  }

  get #windowBytes(): number {
    return this.peerWindowEnd - this.#sentBytes;
  }

  protected get windowEnd(): number {
    return this.#readBytes + receiveBufferBytes;
  }

  protected get isWaiting(): boolean {
    return this.#unsent.length > 0 || this.#awaitsRoom || this.#end === 'due';
  }

  protected knock(): ConnectAnswer {
    return this.#failsAt === 'handshake' ? 'refuse' : this.#plan.knock!();
  }

  protected opened(): void {
    this.#plan.opened?.(this);
    this.#wakeIfReady();
  }

  #finish(): void {
    if (this.#end === 'none' && this.#peerEnd === 'none') this.#closedFirstUs = this.path.context.nowUs;
    if (this.#end === 'none') this.#end = 'due';
    if (this.#unsent.length === 0) this.#written = this.path.context.loop.event;
    this.flush();
  }

  #release(): void {
    this.#isHeld = false;
    // The socket may stay in the records of the run, and must not keep its program in memory.
    this.handler = noHandler;
    this.#awaitsRoom = false;
    this.stack.open.delete(this);
    this.#keepAlive?.stop();
  }

  /** A draw of 0 gives the largest pieces. */
  #below(limit: number): number {
    const { choices, names } = this.path.context;
    return choices.below(limit, `${names[this.from]} segment sizes`);
  }

  /** Usually, a write joins a segment of the same turn that is not full. */
  #fillLastSegment(): void {
    const { unacknowledged } = this;
    const { last } = unacknowledged;
    const { context, wire } = this.path;
    // A packet that waits in a queue, or may have been replaced by a corrupt copy, can no longer grow.
    if (last?.cause !== context.loop.event || !this.maySend || wire.path.hasQueues || !wire.hasChecksums)
      return;
    const freeBytes = (segmentBytes - (last.bytes % segmentBytes)) % segmentBytes;
    const count = Math.min(freeBytes, this.#unsent.length, this.#windowBytes);
    if (count === 0 || this.#below(4) === 3) return;
    (last.packet.body as Uint8Array[]).push(...this.#unsent.take(count));
    last.bytes += count;
    unacknowledged.bytes += count;
    this.#sentBytes += count;
  }

  /** How many of these bytes the next packet carries. */
  #packetBytes(bytes: number): number {
    if (this.isLocal || bytes <= segmentBytes) return bytes;
    const most = Math.min(2 * Math.ceil(bytes / segmentBytes), burstMax);
    return Math.min(bytes, (most - this.#below(most)) * segmentBytes);
  }

  protected sendWaiting(): void {
    const { path, from, to } = this;
    while (this.maySend && this.#unsent.length > 0 && this.#windowBytes > 0) {
      const count = this.#packetBytes(Math.min(this.#unsent.length, this.#windowBytes));
      const packet = packetOf(this.#kind!, from, to, undefined, this.#unsent.take(count), count);
      this.#sentBytes += count;
      this.#windowProbes?.stop();
      this.#windowProbes = undefined;
      const { hasReplicas, observers } = path.context;
      if ((hasReplicas || observers.hearsAllData) && !this.isLocal) observers.departs(packet);
      this.send(packet, count, this.#written);
    }
    if (this.maySend && this.#unsent.length === 0 && this.#end === 'due') {
      this.#end = 'sent';
      this.send(packetOf(path.kinds.end, from, to, undefined), 0, this.#written);
    }
    const isBlocked = this.#unsent.length > 0 && this.unacknowledged.first === undefined;
    if (isBlocked && !this.isLocal) this.#windowProbes ??= new WindowProbes(this, path.context, this.stack);
    this.#wakeIfReady();
  }

  protected receive({ body }: Packet): void {
    invariant(this.#peerEnd === 'none', 'nothing arrives after a FIN');
    if (this.#failsAt === 'first bytes') this.#loseUnread();
    else if (body === null) this.#peerEnd = 'arrived';
    else for (const chunk of body as Uint8Array[]) this.#unread.add(chunk);
    invariant(this.#unread.length <= receiveBufferBytes, 'a sender stays within the window of its receiver');
    this.#wakeIfReady();
  }

  protected failed(failure: TcpFailure): void {
    this.#error = failure === 'reset' && this.#peerEnd !== 'none' ? 'EPIPE' : codes[failure];
    this.#keepAlive?.stop();
    this.#windowProbes?.stop();
    this.#wakeIfReady();
  }

  /** What the program learns next. As on Linux, data that arrived before a failure can still be read. */
  get #news(): 'connected' | 'drained' | 'received' | 'ended' | 'failed' | undefined {
    if (!this.#isHeld) return undefined;
    if (this.#awaitsConnection && this.peer !== undefined) return 'connected';
    const hasFailed = this.#error !== undefined;
    if (this.#awaitsRoom && !hasFailed && 3 * this.roomBytes >= this.#sendBufferBytes) return 'drained';
    if (!this.#isPaused && this.#unread.length > 0) return this.#readableBytes > 0 ? 'received' : undefined;
    if (!this.#isPaused && this.#peerEnd === 'arrived') return 'ended';
    const notices = !this.#isPaused || this.#awaitsRoom || this.#awaitsConnection;
    return hasFailed && notices ? 'failed' : undefined;
  }

  #wakeIfReady(): void {
    if (this.#news !== undefined) this.wake();
  }

  protected notify(): boolean {
    if (this.#news === undefined) return false;
    this.#plan.owner.run(() => this.#tell());
    this.#wakeIfReady();
    return true;
  }

  #tell(): void {
    const { handler } = this;
    switch (this.#news) {
      case 'connected':
        this.#awaitsConnection = false;
        handler.connected?.();
        break;
      case 'drained':
        this.#awaitsRoom = false;
        handler.drained?.();
        break;
      case 'received':
        handler.received(this.#read());
        break;
      case 'ended':
        this.#peerEnd = 'read';
        handler.ended();
        break;
      default:
        this.#release();
        handler.failed(this.#error!);
    }
  }

  #read(): Uint8Array {
    const chunks = this.#unread.take(Math.min(this.#readableBytes, readBytesMax));
    const [first] = chunks;
    const isWhole = chunks.length === 1 && first!.length === first!.buffer.byteLength;
    const bytes = isWhole ? first! : joined(chunks);
    this.#readBytes += bytes.length;
    this.#awaitsReply = false;
    invariant(bytes.length > 0, 'a program is only woken for data that it can read');
    invariant(
      this.#readBytes <= this.peer!.#sentBytes,
      'a program reads no more than the other end has written',
    );
    while (this.#watchers?.[0] !== undefined && this.#watchers[0].end <= this.#readBytes)
      this.#watchers.shift()!.callback();
    const grownBytes = this.windowEnd - this.peer!.peerWindowEnd;
    if (this.state === 'open' && 4 * grownBytes >= receiveBufferBytes) this.acknowledge();
    return bytes;
  }
}
