/** UDP sockets, on the datagrams of the simulated network. */

import { isLoopback, unmapped } from '../../../engine/world/sockets/addresses.ts';
import type { DatagramSocket, Endpoint } from '../../../engine/world/sockets/api.ts';
import { fail } from '../abi/errors.ts';
import { POLLERR, POLLIN, POLLOUT } from '../abi/flags.ts';
import { asBuffer, noBytes } from '../abi/structs.ts';
import type { SocketParcel } from '../descriptors/inbox.ts';
import type { LinuxThread } from '../processes/process.ts';
import { AF_UNSPEC, decodeEndpoint, encodeEndpoint, familyOf, ipText, wildcardOf } from './addresses.ts';
import { answerQuery, nameServer } from './name-server.ts';
import type { SocketOptionName } from './options.ts';
import { LinuxSocket, SHUT_RD, SHUT_WR, type SocketKind } from './socket.ts';
import type { IpStack } from './tcp.ts';

const isNameServer = ({ address, port }: Endpoint) =>
  unmapped(address) === nameServer.address && port === nameServer.port;

export class LinuxUdpSocket extends LinuxSocket {
  readonly #stack: IpStack;
  #socket: DatagramSocket | undefined;
  #peer: Endpoint | undefined;
  readonly #groups = new Set<string>();
  #hasStoppedReading = false;
  #hasStoppedWriting = false;

  constructor(stack: IpStack, kind: SocketKind) {
    super(kind);
    this.#stack = stack;
  }

  bind(address: Buffer, { process }: LinuxThread): void {
    if (this.#socket !== undefined) fail('EINVAL');
    const at = decodeEndpoint(address, this.family);
    this.#bound(at);
    process.hasListened ||= at.port !== 0;
  }

  connect(address: Buffer): number {
    const peer = familyOf(address) === AF_UNSPEC ? undefined : decodeEndpoint(address, this.family);
    const socket = this.#bound();
    // Programs connect to an outside address in order to learn their own. Nothing arrives from there.
    if (peer === undefined || this.#isOutside(peer)) socket.peer = undefined;
    else socket.connect(peer);
    this.#peer = peer;
    return 0;
  }

  localAddress(): Buffer {
    const { address, port } = this.#socket?.local ?? wildcardOf(this.family);
    const peer = this.#peer?.address;
    if (peer === undefined || address !== wildcardOf(this.family).address)
      return encodeEndpoint({ address, port }, this.family);
    const source =
      peer === '::1' ? peer : isLoopback(unmapped(peer)) ? '127.0.0.1' : this.#stack.host.sockets.address;
    return encodeEndpoint({ address: source, port }, this.family);
  }

  peerAddress(): Buffer {
    return encodeEndpoint(this.#peer ?? fail('ENOTCONN'), this.family);
  }

  override readiness(): number {
    return POLLOUT | (this.inbox.first || this.#hasStoppedReading ? POLLIN : 0) | (this.error ? POLLERR : 0);
  }

  send({ bytes, address }: SocketParcel): number {
    const to =
      address === undefined ? (this.#peer ?? fail('EDESTADDRREQ')) : decodeEndpoint(address, this.family);
    const socket = this.#bound();
    this.reportError();
    if (this.#hasStoppedWriting) fail('EPIPE');
    const answer = isNameServer(to) ? answerQuery(this.#stack.host, asBuffer(bytes)) : undefined;
    if (answer !== undefined) this.#arrive(answer, to);
    const { id, run, sockets } = this.#stack.host;
    run.unseenSteps.noteDatagram(id, sockets.nameOf(to.address));
    if (!this.#isOutside(to)) socket.send(bytes, to);
    return bytes.length;
  }

  receive(_length: number, peeks: boolean): SocketParcel | undefined {
    this.reportError();
    return this.inbox.takeParcel(peeks) ?? (this.#hasStoppedReading ? { bytes: noBytes } : undefined);
  }

  /** As on Linux, it wakes the readers of a socket that is not connected, although it fails. */
  shutdown(how: number): void {
    this.#hasStoppedReading ||= how !== SHUT_WR;
    this.#hasStoppedWriting ||= how !== SHUT_RD;
    this.changes.notify();
    if (this.#peer === undefined) fail('ENOTCONN');
  }

  override setOption(name: SocketOptionName, value: Buffer): void {
    super.setOption(name, value);
    const group = name.endsWith('MEMBERSHIP')
      ? ipText(value.subarray(0, name.startsWith('IPV6') ? 16 : 4))
      : undefined;
    if (group !== undefined) this.#groups[name.includes('ADD') ? 'add' : 'delete'](group);
    this.#applyOptions();
  }

  protected override close(): void {
    this.#socket?.close();
  }

  /** Whether an address is that of a single machine in IPv4, which the run does not have. */
  #isOutside({ address }: Endpoint): boolean {
    const plain = unmapped(address);
    return (
      !/^(0\.|2[2-5]\d\.|10\.0\.255\.255)|:/.test(plain) &&
      this.#stack.host.sockets.nameOf(plain) === undefined
    );
  }

  #bound(at = wildcardOf(this.family)): DatagramSocket {
    if (this.#socket !== undefined) return this.#socket;
    const { host, scheduler } = this.#stack;
    const reusePort = this.optionValue('SO_REUSEPORT') + this.optionValue('SO_REUSEADDR') > 0;
    this.#socket = host.sockets.bindDatagrams(at, {
      ipv6Only: this.optionValue('IPV6_V6ONLY') !== 0,
      reusePort,
    });
    this.#socket.handler = {
      received: (bytes, from) => scheduler.enter(() => this.#arrive(bytes, from)),
      refused: () =>
        scheduler.enter(() => {
          this.error = 'ECONNREFUSED';
          this.changes.notify(POLLERR);
        }),
    };
    this.#applyOptions();
    return this.#socket;
  }

  #arrive(bytes: Uint8Array, from: Endpoint): void {
    if (this.inbox.length > this.optionValue('SO_RCVBUF')) return;
    this.inbox.add({ bytes, address: encodeEndpoint(from, this.family) });
    this.changes.notify(POLLIN);
  }

  #applyOptions(): void {
    const socket = this.#socket;
    if (socket === undefined) return;
    socket.broadcasts = this.optionValue('SO_BROADCAST') !== 0;
    socket.loopsBack =
      this.optionValue('IP_MULTICAST_LOOP') !== 0 && this.optionValue('IPV6_MULTICAST_LOOP') !== 0;
    socket.groups.clear();
    for (const group of this.#groups) socket.groups.add(group);
  }
}
