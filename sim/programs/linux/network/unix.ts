/** Sockets between the processes of one machine. See unix(7). */

import { fail } from '../abi/errors.ts';
import { POLLERR, POLLHUP, POLLIN, POLLOUT, POLLRDHUP, S_IFSOCK, userId } from '../abi/flags.ts';
import { ints, noBytes, shorts } from '../abi/structs.ts';
import type { SocketParcel } from '../descriptors/inbox.ts';
import { DiskNode } from '../files/disk-file.ts';
import type { FileSystem } from '../files/file-system.ts';
import type { LinuxThread } from '../processes/process.ts';
import { AF_UNIX, familyOf, SOCK_DGRAM, SOCK_STREAM } from './addresses.ts';
import type { SocketOptionName } from './options.ts';
import { LinuxSocket, SHUT_RD, SHUT_RDWR, SHUT_WR, type SocketKind } from './socket.ts';

/** What the Unix sockets of one kernel share. */
export interface UnixDomain {
  readonly files: FileSystem;
  /** By the inode of a file, or by a type of socket and a name in the abstract namespace. */
  readonly named: Map<object | string, UnixSocket>;
  nextInode(): number;
}

const bufferBytes = 212_992;
const unnamed = shorts(AF_UNIX);

export class UnixSocket extends LinuxSocket {
  readonly #domain: UnixDomain;
  /** The process that has created it. */
  readonly #pid: number;
  #address = unnamed;
  #key: object | string | undefined;
  #peer: UnixSocket | undefined;
  /** Undefined unless it listens. */
  #accepted: UnixSocket[] | undefined;
  #isClosed = false;
  /** Those that have found it full. */
  readonly #senders = new Set<UnixSocket>();
  readonly #isShut = { read: false, write: false };

  constructor(domain: UnixDomain, kind: SocketKind, pid: number) {
    super(kind);
    this.#domain = domain;
    this.#pid = pid;
  }

  override get isListening(): boolean {
    return this.#accepted !== undefined;
  }

  /** Creates the other end of a connection. */
  createPeer(pid = this.#pid): UnixSocket {
    const peer = new UnixSocket(
      this.#domain,
      { family: this.family, type: this.type, inode: this.#domain.nextInode() },
      pid,
    );
    this.#peer = peer;
    peer.#peer = this;
    return peer;
  }

  bind(address: Buffer, caller: LinuxThread): void {
    const { files, named } = this.#domain;
    if (this.#key !== undefined) fail('EINVAL');
    const name = address.length === 2 ? `\0${this.inode.toString(16).padStart(5, '0')}` : nameIn(address);
    const place = name.startsWith('\0') ? undefined : files.resolve(caller, name, false);
    if (place === undefined ? named.has(this.type + name) : place.node !== undefined) fail('EADDRINUSE');
    this.#key =
      place === undefined ? this.type + name : files.create(caller, place, S_IFSOCK | 0o777, 'bind').inode;
    this.#address = Buffer.concat([
      unnamed,
      Buffer.from(place === undefined ? name : `${name}\0`, place === undefined ? 'latin1' : 'utf8'),
    ]);
    named.set(this.#key, this);
  }

  override listen(): void {
    if (this.type === SOCK_DGRAM) fail('ENOTSUP');
    if (this.#key === undefined || this.#peer !== undefined) fail('EINVAL');
    this.#accepted ??= [];
  }

  override accept(): LinuxSocket | undefined {
    return (this.#accepted ?? fail(this.type === SOCK_DGRAM ? 'ENOTSUP' : 'EINVAL')).shift();
  }

  connect(address: Buffer, caller: LinuxThread): number {
    const other = this.#find(address, caller);
    if (this.type === SOCK_DGRAM) this.#peer = other;
    else {
      const accepted = other.#accepted ?? fail('ECONNREFUSED');
      if (this.#peer !== undefined) fail('EISCONN');
      if (this.isListening) fail('EINVAL');
      const peer = this.createPeer(other.#pid);
      peer.#address = other.#address;
      accepted.push(peer);
      other.changes.notify(POLLIN);
    }
    this.changes.notify(POLLOUT);
    return 0;
  }

  localAddress(): Buffer {
    return this.#address;
  }

  peerAddress(): Buffer {
    return (this.#peer ?? fail('ENOTCONN')).#address;
  }

  override readiness(): number {
    const { read, write } = this.#isShut;
    if (this.#accepted !== undefined) return this.#accepted.length > 0 ? POLLIN : 0;
    const input =
      (this.inbox.first ? POLLIN : 0) | (read ? POLLIN | POLLRDHUP : 0) | (this.error ? POLLERR : 0);
    const isHungUp = (read && write) || (this.#peer === undefined && this.type !== SOCK_DGRAM);
    return input | ((this.#peer?.inbox.length ?? 0) < bufferBytes ? POLLOUT : 0) | (isHungUp ? POLLHUP : 0);
  }

  send({ bytes, address, files }: SocketParcel, caller?: LinuxThread): number | undefined {
    const isDatagram = this.type === SOCK_DGRAM;
    const peer =
      isDatagram && address !== undefined ? this.#find(address, caller!) : (this.#peer ?? fail('ENOTCONN'));
    if (isDatagram && peer.#isClosed) {
      this.#peer = undefined;
      fail('ECONNREFUSED');
    }
    if (isDatagram && (peer.#peer ?? this) !== this) fail('EPERM');
    if (this.type !== SOCK_STREAM) this.reportError();
    if (this.#isShut.write) fail('EPIPE');
    if (this.type !== SOCK_STREAM && bytes.length > bufferBytes) fail('EMSGSIZE');
    if (peer.inbox.length >= bufferBytes) {
      peer.#senders.add(this);
      return undefined;
    }
    const part = this.type === SOCK_STREAM ? bytes.subarray(0, bufferBytes - peer.inbox.length) : bytes;
    if (part.length === 0 && this.type === SOCK_STREAM) return 0;
    peer.inbox.add({
      bytes: part,
      address: this.#key === undefined ? undefined : this.#address,
      files: files?.map((file) => file.hold()),
    });
    peer.changes.notify(POLLIN);
    return part.length;
  }

  receive(length: number, peeks: boolean): SocketParcel | undefined {
    if (this.type !== SOCK_DGRAM && this.#peer === undefined)
      fail(this.type === SOCK_STREAM ? 'EINVAL' : 'ENOTCONN');
    if (this.type !== SOCK_STREAM) this.reportError();
    const wasFull = this.inbox.length >= bufferBytes;
    const parcel =
      this.type === SOCK_STREAM ? this.inbox.takeBytes(length, peeks) : this.inbox.takeParcel(peeks);
    if (wasFull) this.#wakeSenders();
    if (parcel !== undefined) return parcel;
    this.reportError();
    return this.#isShut.read ? { bytes: noBytes } : undefined;
  }

  shutdown(how: number): void {
    const peer = this.type === SOCK_DGRAM ? undefined : this.#peer;
    this.#stop(how !== SHUT_WR, how !== SHUT_RD);
    if (peer !== undefined) peer.#stop(how !== SHUT_RD, how !== SHUT_WR);
  }

  override getOption(name: SocketOptionName): Buffer {
    return name === 'SO_PEERCRED' ? ints((this.#peer ?? this).#pid, userId, userId) : super.getOption(name);
  }

  protected override close(): void {
    this.#isClosed = true;
    if (this.#key !== undefined) this.#domain.named.delete(this.#key);
    if (this.#peer !== undefined && this.type !== SOCK_DGRAM && this.inbox.first)
      this.#peer.error = 'ECONNRESET';
    this.inbox.clear();
    this.shutdown(SHUT_RDWR);
    this.#wakeSenders();
    for (const socket of this.#accepted ?? []) socket.close();
  }

  #wakeSenders(): void {
    for (const sender of [this.#peer, ...this.#senders]) sender?.changes.notify(POLLOUT);
    this.#senders.clear();
  }

  #stop(reading: boolean, writing: boolean): void {
    this.#isShut.read ||= reading;
    this.#isShut.write ||= writing;
    this.changes.notify();
  }

  #find(address: Buffer, caller: LinuxThread): UnixSocket {
    const name = nameIn(address);
    const node = name.startsWith('\0') ? undefined : this.#domain.files.existing(caller, name);
    const other =
      this.#domain.named.get(node instanceof DiskNode ? node.inode : this.type + name) ??
      fail('ECONNREFUSED');
    return other.type === this.type ? other : fail('EPROTOTYPE');
  }
}

/** A path, or a name in the abstract namespace, which begins with a zero. */
function nameIn(address: Buffer): string {
  if (familyOf(address) !== AF_UNIX || address.length < 3) fail('EINVAL');
  return address[2] === 0 ? address.toString('latin1', 2) : address.toString('utf8', 2).split('\0', 1)[0]!;
}
