/** The options of sockets. See socket(7), ip(7), ipv6(7) and tcp(7). */

export interface SocketOption {
  readonly level: number;
  readonly number: number;
  /** What `getsockopt` gives before it is set. Default: an `int` that is 0. */
  readonly initial?: number | Buffer;
  /** Whether it would change what a program sees on a real Linux, although it does not here. The report then says so. */
  readonly isIgnored?: true;
}

const [SOL_SOCKET, SOL_IP, SOL_TCP, SOL_IPV6] = [1, 0, 6, 41];
const at = (level: number) => (number: number, initial?: number | Buffer) => ({ level, number, initial });
const [socket, ip, tcp, ipv6] = [at(SOL_SOCKET), at(SOL_IP), at(SOL_TCP), at(SOL_IPV6)];
const ignored = (option: SocketOption): SocketOption => ({ ...option, isIgnored: true });

/** Those that the sockets never read only tune the speed of a real network. */
export const socketOptions = {
  SO_REUSEADDR: socket(2),
  SO_TYPE: socket(3),
  SO_ERROR: socket(4),
  SO_BROADCAST: socket(6),
  SO_SNDBUF: socket(7, 212_992),
  SO_RCVBUF: socket(8, 212_992),
  SO_KEEPALIVE: socket(9),
  SO_OOBINLINE: socket(10),
  SO_PRIORITY: socket(12),
  SO_LINGER: socket(13, Buffer.alloc(8)),
  SO_REUSEPORT: socket(15),
  SO_PEERCRED: socket(17),
  SO_RCVLOWAT: ignored(socket(18, 1)),
  SO_RCVTIMEO: socket(20, Buffer.alloc(16)),
  SO_SNDTIMEO: socket(21, Buffer.alloc(16)),
  SO_BINDTODEVICE: ignored(socket(25, Buffer.alloc(0))),
  SO_ACCEPTCONN: socket(30),
  SO_PROTOCOL: socket(38),
  SO_DOMAIN: socket(39),
  SO_INCOMING_CPU: socket(49),
  SO_INCOMING_NAPI_ID: socket(56),
  IP_TOS: ip(1),
  IP_TTL: ip(2, 64),
  IP_OPTIONS: ip(4, Buffer.alloc(0)),
  IP_MTU_DISCOVER: ip(10, 1),
  IP_RECVERR: ip(11),
  IP_FREEBIND: ignored(ip(15)),
  IP_BIND_ADDRESS_NO_PORT: ip(24),
  IP_MULTICAST_IF: ip(32),
  IP_MULTICAST_TTL: ip(33, 1),
  IP_MULTICAST_LOOP: ip(34, 1),
  IP_ADD_MEMBERSHIP: ip(35),
  IP_DROP_MEMBERSHIP: ip(36),
  IP_MULTICAST_ALL: ip(49, 1),
  TCP_NODELAY: tcp(1),
  TCP_MAXSEG: tcp(2, 1448),
  TCP_CORK: tcp(3),
  TCP_KEEPIDLE: tcp(4, 7200),
  TCP_KEEPINTVL: tcp(5, 75),
  TCP_KEEPCNT: tcp(6, 9),
  TCP_SYNCNT: ignored(tcp(7, 6)),
  TCP_DEFER_ACCEPT: tcp(9),
  TCP_INFO: tcp(11),
  TCP_QUICKACK: tcp(12, 1),
  TCP_CONGESTION: tcp(13, Buffer.from('cubic\0')),
  TCP_USER_TIMEOUT: ignored(tcp(18)),
  TCP_FASTOPEN: tcp(23),
  TCP_NOTSENT_LOWAT: tcp(25),
  IPV6_UNICAST_HOPS: ipv6(16, 64),
  IPV6_MULTICAST_IF: ipv6(17),
  IPV6_MULTICAST_HOPS: ipv6(18, 1),
  IPV6_MULTICAST_LOOP: ipv6(19, 1),
  IPV6_ADD_MEMBERSHIP: ipv6(20),
  IPV6_DROP_MEMBERSHIP: ipv6(21),
  IPV6_MTU_DISCOVER: ipv6(23, 1),
  IPV6_RECVERR: ipv6(25),
  IPV6_V6ONLY: ipv6(26),
  IPV6_MULTICAST_ALL: ipv6(29, 1),
  IPV6_TCLASS: ipv6(67),
} satisfies Record<string, SocketOption>;

export type SocketOptionName = keyof typeof socketOptions;

export const optionNamed = (level: number, number: number): SocketOptionName | undefined =>
  (Object.keys(socketOptions) as SocketOptionName[]).find(
    (name) => socketOptions[name].level === level && socketOptions[name].number === number,
  );
