/** The two network interfaces of a machine, and the two ways to list them: rtnetlink(7) and netdevice(7). */
import { fail } from '../abi/errors.ts';
import { POLLIN, POLLOUT } from '../abi/flags.ts';
import { asBuffer, cString, ints, longAt, shorts, struct } from '../abi/structs.ts';
import type { SocketParcel } from '../descriptors/inbox.ts';
import type { ManagedProcess } from '../managed/managed-process.ts';
import type { UnsupportedCalls } from '../unsupported-calls.ts';
import { AF_INET, AF_INET6, AF_NETLINK, AF_UNSPEC, encodeEndpoint, ipBytes } from './addresses.ts';
import { LinuxSocket, type SocketKind } from './socket.ts';

/** @param address that of the machine */
const interfacesOf = (address: string) => [
  {
    index: 1,
    name: 'lo',
    type: 772,
    flags: 0x49,
    mtu: 65_536,
    hardware: Buffer.alloc(6),
    address: '127.0.0.1',
    prefix: 8,
    mask: '255.0.0.0',
    broadcast: '0.0.0.0',
  },
  {
    index: 2,
    name: 'eth0',
    type: 1,
    flags: 0x1043,
    mtu: 1500,
    hardware: Buffer.concat([Buffer.from([2, 0x42]), ipBytes(address)]),
    address,
    prefix: 16,
    mask: '255.255.0.0',
    broadcast: '10.0.255.255',
  },
];

const [NLMSG_DONE, NLM_F_MULTI, RTM_GETLINK, RTM_GETADDR, RTM_GETROUTE] = [3, 2, 18, 22, 26];
const [
  IFLA_ADDRESS,
  IFLA_IFNAME,
  IFLA_MTU,
  IFA_ADDRESS,
  IFA_LOCAL,
  IFA_LABEL,
  IFA_BROADCAST,
  RTA_OIF,
  RTA_GATEWAY,
] = [1, 3, 4, 1, 2, 3, 4, 4, 5];
const [IFF_LOWER_UP, IFA_F_PERMANENT, RT_SCOPE_HOST, RT_TABLE_MAIN] = [0x10000, 0x80, 254, 254];

const attribute = (type: number, value: Buffer) =>
  struct((value.length + 7) & ~3, shorts(value.length + 4, type), value);

export class NetlinkSocket extends LinuxSocket {
  readonly #address: string;
  readonly #unsupportedCalls: UnsupportedCalls;

  /** @param address that of the machine */
  constructor(kind: SocketKind, address: string, unsupportedCalls: UnsupportedCalls) {
    super(kind);
    this.#address = address;
    this.#unsupportedCalls = unsupportedCalls;
  }

  /** The interfaces never change, so subscribing to their changes needs nothing. */
  bind(): void {}

  connect(): number {
    return 0;
  }

  localAddress(): Buffer {
    return ints(AF_NETLINK, this.inode, 0);
  }

  peerAddress(): Buffer {
    return ints(AF_NETLINK, 0, 0);
  }

  override readiness(): number {
    return POLLOUT | (this.inbox.first ? POLLIN : 0);
  }

  send({ bytes }: SocketParcel): number {
    const request = asBuffer(bytes);
    if (request.length < 17) fail('EINVAL');
    const type = request.readUInt16LE(4);
    const message = (kind: number, body: Buffer) =>
      Buffer.concat([
        ints(16 + body.length),
        shorts(kind, NLM_F_MULTI),
        request.subarray(8, 12),
        ints(this.inode),
        body,
      ]);
    // The type of an answer is two less than that of its request.
    const answers = this.#recordsFor(type, request[16]!).map((parts) =>
      message(type - 2, Buffer.concat(parts)),
    );
    for (const messages of [answers, [message(NLMSG_DONE, ints(0))]])
      if (messages.length > 0)
        this.inbox.add({ bytes: Buffer.concat(messages), address: this.peerAddress() });
    this.changes.notify(POLLIN);
    return bytes.length;
  }

  receive(_length: number, peeks: boolean): SocketParcel | undefined {
    return this.inbox.takeParcel(peeks);
  }

  shutdown(): void {
    fail('ENOTSUP');
  }

  #recordsFor(type: number, family: number): Buffer[][] {
    const interfaces = interfacesOf(this.#address);
    const wanted = (records: Buffer[][]) =>
      records.filter(([header]) => family === AF_UNSPEC || header![0] === family);
    if (type === RTM_GETLINK)
      return interfaces.map(({ index, name, type: kind, flags, mtu, hardware }) => [
        ...[shorts(0, kind), ints(index, flags | IFF_LOWER_UP, 0)],
        ...[
          attribute(IFLA_IFNAME, cString(name)),
          attribute(IFLA_MTU, ints(mtu)),
          attribute(IFLA_ADDRESS, hardware),
        ],
      ]);
    if (type === RTM_GETADDR)
      return wanted([
        ...interfaces.map(({ index, name, address, prefix, broadcast }) => [
          ...[Buffer.from([AF_INET, prefix, IFA_F_PERMANENT, index === 1 ? RT_SCOPE_HOST : 0]), ints(index)],
          ...[
            attribute(IFA_ADDRESS, ipBytes(address)),
            attribute(IFA_LOCAL, ipBytes(address)),
            attribute(IFA_LABEL, cString(name)),
          ],
          ...(index === 1 ? [] : [attribute(IFA_BROADCAST, ipBytes(broadcast))]),
        ]),
        [
          Buffer.from([AF_INET6, 128, IFA_F_PERMANENT, RT_SCOPE_HOST]),
          ints(1),
          attribute(IFA_ADDRESS, ipBytes('::1', AF_INET6)),
        ],
      ]);
    if (type !== RTM_GETROUTE) this.#unsupportedCalls.reject(`the netlink request ${type}`, 'ENOTSUP');
    return wanted([
      [
        Buffer.from([AF_INET, 0, 0, 0, RT_TABLE_MAIN, 3, 0, 1]),
        ints(0),
        attribute(RTA_GATEWAY, ipBytes('10.0.255.254')),
        attribute(RTA_OIF, ints(2)),
      ],
    ]);
  }
}

const [SIOCGIFNAME, SIOCGIFCONF, requestBytes] = [0x8910, 0x8912, 40];

/** Handles a request of `ioctl` about interfaces. Returns false if it is none that we know. */
export function describeInterfaces(
  memory: ManagedProcess,
  machineAddress: string,
  request: number,
  at: number,
): boolean {
  const interfaces = interfacesOf(machineAddress);
  const ip = (address: string) => encodeEndpoint({ address, port: 0 }, AF_INET);
  if (request === SIOCGIFCONF) {
    const given = memory.read(at, 16);
    const all = Buffer.concat(
      interfaces.map(({ name, address }) => struct(requestBytes, struct(16, cString(name)), ip(address))),
    );
    const fitting =
      longAt(given, 8) === 0
        ? all
        : all.subarray(0, given.readInt32LE(0) - (given.readInt32LE(0) % requestBytes));
    memory.offer(longAt(given, 8), fitting);
    memory.write(at, ints(fitting.length));
    return true;
  }
  const isMeant = ({ name, index }: (typeof interfaces)[number]) =>
    request === SIOCGIFNAME ? index === memory.int(at + 16) : name === memory.text(at);
  const { index, name, type, flags, mtu, hardware, address, mask, broadcast } =
    interfaces.find(isMeant) ?? fail('ENODEV');
  const answers = new Map([
    [SIOCGIFNAME, ints(index)],
    [0x8913, shorts(flags)],
    [0x8915, ip(address)],
    [0x8919, ip(broadcast)],
    [0x891b, ip(mask)],
    [0x8921, ints(mtu)],
    [0x8927, Buffer.concat([shorts(type), hardware])],
    [0x8933, ints(index)],
  ]);
  if (answers.has(request))
    memory.write(at, Buffer.concat([struct(16, cString(name)), answers.get(request)!]));
  return answers.has(request);
}
