/** What all kinds of sockets have in common. Addresses are the bytes of a `struct sockaddr`. */
import { type ErrorName, fail, failureResult } from '../abi/errors.ts';
import { S_IFSOCK } from '../abi/flags.ts';
import { ints, longAt, noBytes, struct } from '../abi/structs.ts';
import { Inbox, type SocketParcel } from '../descriptors/inbox.ts';
import { type FileStatus, OpenFile, statusWith } from '../descriptors/open-file.ts';
import type { LinuxThread } from '../processes/process.ts';
import type { CallWait } from '../scheduling/wait.ts';
import { AF_INET, AF_INET6, SOCK_SEQPACKET, SOCK_STREAM } from './addresses.ts';
import { type SocketOptionName, socketOptions } from './options.ts';

export const [SHUT_RD, SHUT_WR, SHUT_RDWR] = [0, 1, 2];

export interface SocketKind {
  readonly family: number;
  readonly type: number;
  readonly inode: number;
}

export abstract class LinuxSocket extends OpenFile {
  readonly family: number;
  readonly type: number;
  readonly inode: number;
  protected readonly inbox = new Inbox();
  /** What the next call reports. */
  protected error: ErrorName | undefined;
  protected options = new Map<SocketOptionName, Buffer>();

  constructor({ family, type, inode }: SocketKind) {
    super();
    this.family = family;
    this.type = type;
    this.inode = inode;
  }

  abstract bind(address: Buffer, caller: LinuxThread): void;
  abstract connect(address: Buffer, caller: LinuxThread): number | CallWait;
  abstract localAddress(): Buffer;
  abstract peerAddress(): Buffer;
  /** Returns how many bytes it has taken. It holds the files for as long as they travel. */
  abstract send(parcel: SocketParcel, caller?: LinuxThread): number | undefined;
  /** A datagram is returned whole, even if it is longer. */
  abstract receive(length: number, peeks: boolean): SocketParcel | undefined;
  abstract shutdown(how: number): void;

  get name(): string {
    return `socket:[${this.inode}]`;
  }

  get isListening(): boolean {
    return false;
  }

  override get unreadBytes(): number {
    return this.type === SOCK_STREAM || this.type === SOCK_SEQPACKET
      ? this.inbox.length
      : (this.inbox.first?.bytes.length ?? 0);
  }

  listen(_backlog: number, _caller: LinuxThread): void {
    fail('ENOTSUP');
  }

  accept(): LinuxSocket | undefined {
    return fail('ENOTSUP');
  }

  /** Like `peerAddress`, also if the connection has been reset while it waited to be accepted. */
  acceptedFrom(): Buffer {
    return this.peerAddress();
  }

  override status(): FileStatus {
    return statusWith({ mode: S_IFSOCK | 0o777, inode: this.inode });
  }

  override read(length: number): Uint8Array | undefined {
    if (length === 0) return noBytes;
    const parcel = this.receive(length, false);
    for (const file of parcel?.files ?? []) file.release();
    return parcel?.bytes.subarray(0, length);
  }

  override write(bytes: Buffer): number | undefined {
    return this.send({ bytes });
  }

  getOption(name: SocketOptionName): Buffer {
    const { error, family, type } = this;
    if (name === 'SO_ERROR') this.error = undefined;
    const protocol = family === AF_INET || family === AF_INET6 ? (type === SOCK_STREAM ? 6 : 17) : 0;
    const facts: Partial<Record<SocketOptionName, number>> = {
      ...{ SO_TYPE: type, SO_DOMAIN: family, SO_PROTOCOL: protocol, SO_ACCEPTCONN: Number(this.isListening) },
      SO_ERROR: error === undefined ? 0 : -failureResult(error),
    };
    const value = facts[name] ?? this.options.get(name) ?? socketOptions[name].initial ?? 0;
    return typeof value === 'number' ? ints(value) : value;
  }

  setOption(name: SocketOptionName, value: Buffer): void {
    if (/^SO_(TYPE|ERROR|ACCEPTCONN|PROTOCOL|DOMAIN|PEERCRED)$/.test(name)) fail('ENOPROTOOPT');
    if (name.startsWith('SO_') && value.length < this.getOption(name).length) fail('EINVAL');
    if (name.endsWith('MEMBERSHIP') && value.length < (name.startsWith('IPV6') ? 20 : 8)) fail('EINVAL');
    if (name.startsWith('TCP_KEEP') && (value.length < 4 || value.readInt32LE(0) < 1)) fail('EINVAL');
    if (name.endsWith('TIMEO') && (longAt(value, 8) < 0 || longAt(value, 8) >= 1e6)) fail('EDOM');
    if (name === 'SO_RCVTIMEO' || name === 'SO_SNDTIMEO')
      this.timeoutsNs[name === 'SO_RCVTIMEO' ? 'read' : 'write'] =
        longAt(value, 0) * 1e9 + longAt(value, 8) * 1000 || Number.POSITIVE_INFINITY;
    this.options.set(name, value);
    // Linux doubles the sizes of buffers, and keeps switches as 0 or 1.
    if (/^SO_(SND|RCV)BUF$/.test(name)) this.options.set(name, ints(2 * this.optionValue(name)));
    if (/^(SO_(REUSE.*|KEEPALIVE|BROADCAST)|TCP_NODELAY|IPV6_V6ONLY)$/.test(name))
      this.options.set(name, ints(Number(this.optionValue(name) !== 0)));
  }

  /** Some options may be given as a single byte. */
  protected optionValue(name: SocketOptionName): number {
    return struct(4, this.getOption(name)).readInt32LE(0);
  }

  /** Makes the current call fail with the pending error, if there is one. */
  protected reportError(): void {
    const { error } = this;
    this.error = undefined;
    if (error !== undefined) fail(error);
  }
}
