/** The binding `udp_wrap`. */

import type { DatagramSocket, Endpoint } from '../../../engine/world/sockets/api.ts';
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import { nodeInternals } from '../../../sandbox/modules/node-internals.ts';
import {
  attempt,
  canonical,
  describeEndpoint,
  isIPv6,
  LoopHandle,
  type SocketProcess,
  statusOf,
  UvRequest,
  type UvStatus,
} from './system.ts';

type Family = 4 | 6;

/** `net.core.wmem_default` and `wmem_max`, and the same for receiving. */
const bufferBytes = 212_992;

class UdpHandle extends LoopHandle {
  /** Set by Node's JavaScript. */
  onmessage: ((result: number, handle: UdpHandle, data?: Buffer, from?: object) => void) | undefined;
  #socket: DatagramSocket | undefined;
  #sendBufferBytes = bufferBytes;

  constructor(system: SocketProcess) {
    super(system, 'UDPWRAP', 'UDPWrap');
  }

  open(): UvStatus {
    return unsupported('a UDP socket from a file descriptor', 'bind it to a port');
  }

  bind(address: string, port: number, flags: number): UvStatus {
    return this.#bind(canonical(address, 4), port, flags);
  }

  bind6(address: string, port: number, flags: number): UvStatus {
    return this.#bind(canonical(address, 6), port, flags);
  }

  connect(address: string, port: number): UvStatus {
    return this.#connect(4, address, port);
  }

  connect6(address: string, port: number): UvStatus {
    return this.#connect(6, address, port);
  }

  disconnect(): UvStatus {
    if (this.#socket?.peer === undefined) return statusOf('ENOTCONN');
    this.#socket.peer = undefined;
    return 0;
  }

  /** Returns the number of bytes plus one if they were sent. For a connected socket, Node passes no port and address. */
  send(_: UvRequest, chunks: ArrayBufferView[], _count: number, port: unknown, address: unknown): UvStatus {
    return this.#send(4, chunks, port, address);
  }

  send6(_: UvRequest, chunks: ArrayBufferView[], _count: number, port: unknown, address: unknown): UvStatus {
    return this.#send(6, chunks, port, address);
  }

  recvStart(): UvStatus {
    const status = this.#autoBind(4);
    if (status !== 0) return status;
    this.setActive(true);
    this.#socket!.handler = {
      received: (bytes, from) => this.poll(() => this.#passOn(bytes, from)),
      refused: () => this.poll(() => this.onmessage!(statusOf('ECONNREFUSED'), this)),
    };
    return 0;
  }

  recvStop(): UvStatus {
    this.setActive(false);
    if (this.#socket !== undefined) this.#socket.handler = undefined;
    return 0;
  }

  getsockname(out: object): UvStatus {
    return this.#withSocket(({ local }) => describeEndpoint(out, local));
  }

  getpeername(out: object): UvStatus {
    const peer = this.#socket?.peer;
    return peer === undefined ? statusOf('ENOTCONN') : describeEndpoint(out, peer);
  }

  setBroadcast(isOn: number): UvStatus {
    return this.#withSocket((socket) => {
      socket.broadcasts = isOn !== 0;
      return 0;
    });
  }

  setMulticastLoopback(isOn: number): UvStatus {
    return this.#withSocket((socket) => {
      socket.loopsBack = isOn !== 0;
      return 0;
    });
  }

  /** All machines are one hop apart. */
  setTTL(hops: number): UvStatus {
    return hops < 1 || hops > 255 ? statusOf('EINVAL') : this.#withSocket(() => 0);
  }

  setMulticastTTL(hops: number): UvStatus {
    return hops < -1 || hops > 255 ? statusOf('EINVAL') : this.#withSocket(() => 0);
  }

  setMulticastInterface(address: string): UvStatus {
    const localAddress = anyFamily(address);
    if (localAddress === undefined) return statusOf('EINVAL');
    if (isIPv6(localAddress)) return this.#withSocket(() => 0);
    return this.#withSocket(() =>
      attempt(() => this.system.host.sockets.localEndpoint({ address: localAddress, port: 1 })),
    );
  }

  addMembership(group: string, interfaceAddress?: string): UvStatus {
    return this.#changeGroups(group, interfaceAddress, true);
  }

  dropMembership(group: string, interfaceAddress?: string): UvStatus {
    return this.#changeGroups(group, interfaceAddress, false);
  }

  addSourceSpecificMembership(source: string, group: string): UvStatus {
    if (anyFamily(source) === undefined || !isMulticast(anyFamily(group) ?? '')) return statusOf('EINVAL');
    return unsupported(
      'dgram.Socket.addSourceSpecificMembership',
      'use addMembership, and check the sender of each message',
    );
  }

  dropSourceSpecificMembership(source: string, group: string): UvStatus {
    return statusOf(
      anyFamily(source) === undefined || anyFamily(group) === undefined ? 'EINVAL' : 'EADDRNOTAVAIL',
    );
  }

  /**
   * Sets the size of a buffer, or reads it if `bytes` is 0. Linux reserves twice what is asked for.
   * @param error receives the details if the result is undefined
   */
  bufferSize(bytes: number, isForReceiving: boolean, error: object): number | undefined {
    const socket = this.#socket;
    if (socket === undefined || bytes >= 2 ** 31) {
      const errno = statusOf(bytes >= 2 ** 31 ? 'EINVAL' : 'EBADF');
      const [code, message] = nodeInternals().require('internal/errors').uvErrmapGet(errno);
      Object.assign(error, {
        errno,
        code,
        message,
        syscall: `uv_${isForReceiving ? 'recv' : 'send'}_buffer_size`,
      });
      return undefined;
    }
    if (bytes === 0) return isForReceiving ? socket.receiveBufferBytes : this.#sendBufferBytes;
    const reserved = 2 * Math.min(bytes, bufferBytes);
    if (isForReceiving) socket.receiveBufferBytes = Math.max(reserved, 2304);
    else this.#sendBufferBytes = Math.max(reserved, 4608);
    return bytes;
  }

  /** Datagrams never wait to be sent. */
  getSendQueueSize(): number {
    return 0;
  }

  getSendQueueCount(): number {
    return 0;
  }

  protected override release(): void {
    this.#socket?.close();
    this.#socket = undefined;
  }

  #withSocket(task: (socket: DatagramSocket) => UvStatus): UvStatus {
    return this.#socket === undefined ? statusOf('EBADF') : task(this.#socket);
  }

  #bind(address: string | undefined, port: number, flags: number): UvStatus {
    if (address === undefined || this.#socket !== undefined) return statusOf('EINVAL');
    const { binding } = nodeInternals();
    const { UV_UDP_IPV6ONLY, UV_UDP_REUSEPORT = 0 } = binding('udp_wrap').constants;
    const shares = UV_UDP_REUSEPORT | binding('constants').os.UV_UDP_REUSEADDR;
    const options = { ipv6Only: (flags & UV_UDP_IPV6ONLY) !== 0, reusePort: (flags & shares) !== 0 };
    if (options.ipv6Only && !isIPv6(address)) return statusOf('ENOPROTOOPT');
    return attempt(() => {
      this.#socket = this.system.host.sockets.bindDatagrams({ address, port: port & 0xffff }, options);
    });
  }

  #autoBind(family: Family): UvStatus {
    return this.#socket === undefined ? this.#bind(family === 4 ? '0.0.0.0' : '::', 0, 0) : 0;
  }

  #connect(family: Family, given: string, port: number): UvStatus {
    const address = canonical(given, family);
    const status = address === undefined ? statusOf('EINVAL') : this.#autoBind(family);
    return status === 0 ? attempt(() => this.#socket!.connect({ address: address!, port })) : status;
  }

  #send(family: Family, chunks: ArrayBufferView[], port: unknown, given: unknown): UvStatus {
    const address = typeof given === 'string' ? canonical(given, family) : undefined;
    const to = address === undefined ? this.#socket?.peer : { address, port: Number(port) };
    if (to === undefined) return statusOf(typeof given === 'string' ? 'EINVAL' : 'EDESTADDRREQ');
    const bytes = Buffer.concat(
      chunks.map(({ buffer, byteOffset, byteLength }) => new Uint8Array(buffer, byteOffset, byteLength)),
    );
    const { id, run, sockets } = this.system.host;
    run.unseenSteps.noteDatagram(id, sockets.nameOf(to.address));
    return this.#autoBind(family) || attempt(() => this.#socket!.send(bytes, to)) || bytes.length + 1;
  }

  #passOn(bytes: Uint8Array, from: Endpoint): void {
    const sender = {};
    describeEndpoint(sender, from);
    this.onmessage!(bytes.length, this, Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length), sender);
  }

  #changeGroups(given: string, interfaceAddress: string | undefined, joins: boolean): UvStatus {
    const group = anyFamily(given);
    const localAddress = typeof interfaceAddress === 'string' ? anyFamily(interfaceAddress) : '::';
    if (group === undefined || !isMulticast(group) || localAddress === undefined) return statusOf('EINVAL');
    if (attempt(() => this.system.host.sockets.localEndpoint({ address: localAddress, port: 1 })) !== 0)
      return statusOf('ENODEV');
    const status = this.#autoBind(isIPv6(group) ? 6 : 4);
    if (status !== 0) return status;
    const { groups } = this.#socket!;
    // A socket may join a group once on each interface.
    if (groups.has(group) === joins && (!joins || localAddress === '::'))
      return statusOf(joins ? 'EADDRINUSE' : 'EADDRNOTAVAIL');
    if (joins) groups.add(group);
    else groups.delete(group);
    return 0;
  }
}

/** 224.0.0.0/4 and ff00::/8. */
const isMulticast = (address: string): boolean =>
  isIPv6(address) ? /^ff\w\w:/.test(address) : Number.parseInt(address, 10) >> 4 === 14;

const anyFamily = (address: string): string | undefined => canonical(address, 4) ?? canonical(address, 6);

export function createUdpBinding(system: SocketProcess): object {
  class UDP extends UdpHandle {
    constructor() {
      super(system);
    }
  }
  return { UDP, SendWrap: UvRequest, constants: nodeInternals().binding('udp_wrap').constants };
}
