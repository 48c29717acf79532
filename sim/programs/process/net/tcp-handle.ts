/** The binding `tcp_wrap`. */

import type { BindOptions, Endpoint, StreamSocket } from '../../../engine/world/sockets/api.ts';
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import { nodeInternals } from '../../../sandbox/modules/node-internals.ts';
import { StreamHandle } from './stream-handle.ts';
import {
  attempt,
  canonical,
  describeEndpoint,
  type SocketProcess,
  statusOf,
  UvRequest,
  type UvStatus,
} from './system.ts';

/** `net.ipv4.tcp_keepalive_*`, which apply if the program names no idle time. */
const keepAliveDefaults = [7_200_000, 75_000, 9] as const;

class TcpHandle extends StreamHandle {
  #bound: Endpoint | undefined;
  #options: BindOptions = {};
  #keepAlive: Parameters<StreamSocket['setKeepAlive']> = [undefined];
  #typeOfService = 0;

  constructor(system: SocketProcess, isServer: boolean) {
    super(system, isServer ? 'TCPSERVERWRAP' : 'TCPWRAP', isServer ? 'TCPServerWrap' : 'TCPSocketWrap');
  }

  open(): UvStatus {
    return unsupported('a TCP socket from a file descriptor', 'connect to a port, or listen on one');
  }

  bind(address: string, port: number, flags = 0): UvStatus {
    return this.#bind(canonical(address, 4), port, flags);
  }

  bind6(address: string, port: number, flags = 0): UvStatus {
    return this.#bind(canonical(address, 6), port, flags);
  }

  listen(backlog: number): UvStatus {
    const bound = this.#bound ?? { address: '0.0.0.0', port: 0 };
    const isExposed = this.system.host.exposeLocalhost && bound.address === '127.0.0.1';
    const at = isExposed ? { ...bound, address: '0.0.0.0' } : bound;
    return this.startListening((accept) =>
      this.system.host.sockets.listen(at, accept, { ...this.#options, backlog }),
    );
  }

  connect(request: UvRequest, address: string, port: number): UvStatus {
    return this.#connect(request, canonical(address, 4), port);
  }

  connect6(request: UvRequest, address: string, port: number): UvStatus {
    return this.#connect(request, canonical(address, 6), port);
  }

  /** Closes the handle with RST. */
  reset(closed: () => void): UvStatus {
    const status = this.isShuttingDown ? statusOf('EINVAL') : 0;
    if (status === 0) this.socket?.reset();
    this.close(closed);
    return status;
  }

  getsockname(out: object): UvStatus {
    const local = this.socket?.local ?? this.listener?.local ?? this.#bound;
    return local === undefined || this.isClosed ? statusOf('EBADF') : describeEndpoint(out, local);
  }

  getpeername(out: object): UvStatus {
    if (this.isClosed) return statusOf('EBADF');
    return this.socket === undefined ? statusOf('ENOTCONN') : describeEndpoint(out, this.socket.remote);
  }

  /** Data is always sent at once. */
  setNoDelay(): UvStatus {
    return 0;
  }

  setKeepAlive(isOn: boolean, idleSeconds = 0, intervalSeconds = 0, probes = 0): UvStatus {
    const keepAlive = [idleSeconds * 1000, (intervalSeconds || 1) * 1000, probes || 10] as const;
    this.#keepAlive = isOn ? [...(idleSeconds > 0 ? keepAlive : keepAliveDefaults)] : [undefined];
    this.socket?.setKeepAlive(...this.#keepAlive);
    return 0;
  }

  setTypeOfService(type: number): UvStatus {
    this.#typeOfService = type;
    return 0;
  }

  getTypeOfService(): number {
    return this.#typeOfService;
  }

  protected newHandle(): StreamHandle {
    const { TCP, constants } = this.system.library.binding('tcp_wrap');
    return new TCP(constants.SOCKET);
  }

  /** As in libuv, a port that is in use is noticed only by `listen` and `connect`. */
  #bind(address: string | undefined, port: number, flags: number): UvStatus {
    if (address === undefined || this.#bound !== undefined) return statusOf('EINVAL');
    const { UV_TCP_IPV6ONLY, UV_TCP_REUSEPORT = 0 } = nodeInternals().binding('tcp_wrap').constants;
    this.#options = {
      ipv6Only: (flags & UV_TCP_IPV6ONLY) !== 0,
      reusePort: (flags & UV_TCP_REUSEPORT) !== 0,
    };
    return attempt(() => {
      this.#bound = this.system.host.sockets.localEndpoint({ address, port: port | 0 });
    });
  }

  #connect(request: UvRequest, address: string | undefined, port: number): UvStatus {
    if (address === undefined) return statusOf('EINVAL');
    return this.startConnecting('TCPCONNECTWRAP', request, () => {
      const socket = this.system.host.sockets.connect({ address, port }, this.#bound);
      socket.setKeepAlive(...this.#keepAlive);
      return socket;
    });
  }
}

export function createTcpBinding(system: SocketProcess): object {
  const { constants } = nodeInternals().binding('tcp_wrap');
  class TCP extends TcpHandle {
    constructor(type: number) {
      super(system, type === constants.SERVER);
    }
  }
  return { TCP, TCPConnectWrap: UvRequest, constants };
}
