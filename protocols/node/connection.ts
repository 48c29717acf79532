/** One TCP or TLS connection between two hosts, opened by either of them. It starts with a handshake: hello, then welcome. */
import type { Socket } from 'node:net';
import type { HostId } from '../host.ts';
import { encodeFrame, type Frame, FrameReader, frameVersion, MalformedFrame } from './frames.ts';
import { computeProof, type Handshake, isSameProof, newChallenge } from './handshake.ts';

/** Limits until the handshake is complete, because the peer is unknown. */
const handshakeBytesMax = 4096;
export const handshakeMsMax = 5000;
/** Beyond this, frames wait in the outbox, from which they can still be withdrawn. */
const socketBytesMax = 256 * 1024;

export interface ConnectionEvents {
  /** The handshake is complete. */
  opened(connection: Connection): void;
  received(frame: Frame, connection: Connection): void;
  /** There is room in the socket again. */
  drained(connection: Connection): void;
  /** Called once. `malformed` if the other end violated the protocol, or was rejected. */
  closed(connection: Connection, malformed: boolean): void;
  /** Part of a frame has arrived. */
  waits?(connection: Connection): void;
  /** The handshake with the host that we connected to failed, and will fail again. */
  failed?(reason: string): void;
}

export interface ConnectionOptions {
  readonly self: HostId;
  /** The host that we connected to; undefined if it connected to us. */
  readonly peer?: HostId;
  readonly frameBytesMax: number;
  readonly secret: string | undefined;
  /** The name that a host which connects to us must have; undefined if it may have any. */
  readonly certifiedName?: string;
}

/** What identifies the other end of a message. */
export type Channel = Pick<Connection, 'peer' | 'unanswered'>;

export class Connection {
  /** The host at the other end; empty until the handshake if that host opened the connection. */
  peer: HostId;
  /** Whether the handshake is complete. */
  open = false;
  /** When it last carried a whole frame, by `performance.now()`. */
  usedMs = performance.now();
  /** Requests from the other end whose handlers have not finished. */
  unanswered = 0;
  readonly #socket: Socket;
  readonly #options: ConnectionOptions;
  readonly #isOurs: boolean;
  readonly #events: ConnectionEvents;
  readonly #reader = new FrameReader(handshakeBytesMax);
  readonly #handshakeTimer: NodeJS.Timeout;
  readonly #challenge = newChallenge();
  /** Known once both sides have sent a challenge. */
  #handshake: Handshake | undefined;
  #malformed = false;
  #isRejected = false;
  #closed = false;

  constructor(socket: Socket, options: ConnectionOptions, events: ConnectionEvents) {
    const { self, peer, secret } = options;
    this.#socket = socket;
    this.#options = options;
    this.#isOurs = peer !== undefined;
    this.#events = events;
    this.peer = peer ?? '';
    this.#handshakeTimer = setTimeout(() => this.#closeMalformed(), handshakeMsMax).unref();
    socket.setNoDelay(true);
    socket.setKeepAlive(true, 10_000);
    socket.on('data', (chunk: Buffer) => this.#read(chunk));
    socket.on('drain', () => this.#events.drained(this));
    socket.on('error', () => socket.destroy()); // followed by 'close'
    socket.on('close', () => this.#finish());
    if (peer !== undefined) {
      const challenge = secret === undefined ? undefined : this.#challenge;
      this.write(encodeFrame({ type: 'hello', version: frameVersion, from: self, to: peer, challenge }));
    }
  }

  /** Whether the socket accepts more frames. With a secret, nothing is sent before the other end has proved that it knows it. */
  get hasRoom(): boolean {
    const isTrusted = this.open || this.#options.secret === undefined;
    return !this.#closed && isTrusted && this.#socket.writableLength < socketBytesMax;
  }

  /** Bytes not yet passed to the operating system. */
  get waitingBytes(): number {
    return this.#socket.writableLength;
  }

  /** Those, and the bytes of an unfinished frame. */
  get heldBytes(): number {
    return this.#socket.writableLength + this.#reader.heldBytes;
  }

  write(bytes: Buffer): void {
    if (this.#closed || !this.#socket.writable) return;
    this.usedMs = performance.now();
    this.#socket.write(bytes);
  }

  /** Closes the connection after everything written so far. */
  end(): void {
    this.#socket.end();
  }

  destroy(): void {
    this.#socket.destroy();
    this.#finish();
  }

  #read(chunk: Buffer): void {
    if (this.#isRejected) return;
    try {
      for (const frame of this.#reader.read(chunk)) {
        if (this.#closed || this.#isRejected) return;
        this.usedMs = performance.now();
        this.#receive(frame);
      }
    } catch (error) {
      if (!(error instanceof MalformedFrame)) throw error;
      this.#closeMalformed();
    }
    if (this.#reader.heldBytes > 0) this.#events.waits?.(this);
  }

  #receive(frame: Frame): void {
    if (!this.open) {
      const wrong = this.#isOurs ? this.#asCaller(frame) : this.#asReceiver(frame);
      if (wrong === undefined) return;
      if (this.#isOurs) this.#fail(wrong);
      else this.#reject(wrong);
      return;
    }
    switch (frame.type) {
      case 'hello':
      case 'challenge':
      case 'proof':
      case 'welcome':
      case 'rejected':
        throw new MalformedFrame('a second handshake');
      default:
        this.#events.received(frame, this);
    }
  }

  /**
   * The side that connected: `hello` → `challenge` → `proof` → `welcome`, or without a secret `hello` → `welcome`. Returns why
   * the handshake has failed.
   */
  #asCaller(frame: Frame): string | undefined {
    const { self, secret } = this.#options;
    switch (frame.type) {
      case 'challenge':
        if (secret === undefined) return 'it requires a secret';
        this.#handshake = {
          from: self,
          fromChallenge: this.#challenge,
          to: this.peer,
          toChallenge: frame.challenge,
        };
        this.write(encodeFrame({ type: 'proof', proof: computeProof(secret, 'from', this.#handshake) }));
        return undefined;
      case 'welcome':
        if (secret !== undefined) {
          if (this.#handshake === undefined) return 'it uses no secret';
          const expected = computeProof(secret, 'to', this.#handshake);
          if (!isSameProof(frame.proof, expected)) return 'it has another secret';
        }
        this.#opened();
        return undefined;
      case 'rejected':
        return frame.reason.replace(/[^ -~]/g, '?');
      default:
        throw new MalformedFrame('expected a welcome');
    }
  }

  /** The other side. Returns why it rejects the host that connected. */
  #asReceiver(frame: Frame): string | undefined {
    const { self, secret, certifiedName } = this.#options;
    if (frame.type === 'hello' && this.#handshake === undefined) {
      const { version, from, to, challenge } = frame;
      if (version !== frameVersion) return `it speaks version ${frameVersion}, not ${version}`;
      // Ports are reused, so the peer may have been looking for another host.
      if (to !== self) return `it is ${self}, not ${to}`;
      if (from === '' || from === self) return 'it does not accept that name';
      if (certifiedName !== undefined && certifiedName !== from)
        return 'it requires a certificate for that name';
      this.#handshake = { from, fromChallenge: challenge ?? '', to, toChallenge: this.#challenge };
      if (secret === undefined) this.#welcome(from, undefined);
      else if (challenge === undefined) return 'it requires a secret';
      else this.write(encodeFrame({ type: 'challenge', challenge: this.#challenge }));
      return undefined;
    }
    if (frame.type !== 'proof' || secret === undefined || this.#handshake === undefined) {
      throw new MalformedFrame('expected a hello');
    }
    const expected = computeProof(secret, 'from', this.#handshake);
    if (!isSameProof(frame.proof, expected)) return 'it has another secret';
    this.#welcome(this.#handshake.from, computeProof(secret, 'to', this.#handshake));
    return undefined;
  }

  #welcome(from: HostId, proof: string | undefined): void {
    this.peer = from;
    this.write(encodeFrame({ type: 'welcome', proof }));
    this.#opened();
  }

  #opened(): void {
    this.open = true;
    this.#reader.bytesMax = this.#options.frameBytesMax;
    clearTimeout(this.#handshakeTimer);
    this.#events.opened(this);
  }

  /** Says why, and closes when the other end does. Closing earlier could lose the reason. */
  #reject(reason: string): void {
    this.#malformed = true;
    this.#isRejected = true;
    this.#socket.end(encodeFrame({ type: 'rejected', reason }));
  }

  #fail(reason: string): void {
    this.#events.failed?.(reason);
    this.#closeMalformed();
  }

  #closeMalformed(): void {
    this.#malformed = true;
    this.destroy();
  }

  #finish(): void {
    if (this.#closed) return;
    this.#closed = true;
    clearTimeout(this.#handshakeTimer);
    if (!this.open && !this.#malformed) {
      this.#events.failed?.('it closed the connection during the handshake; perhaps it uses TLS');
    }
    this.#events.closed(this, this.#malformed);
  }
}
