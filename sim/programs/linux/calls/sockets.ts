/** The system calls for sockets. */
import { fail } from '../abi/errors.ts';
import { descriptorFlags, O_CLOEXEC, POLLERR, POLLRDHUP } from '../abi/flags.ts';
import { ints, longAt, longs, noBytes, struct } from '../abi/structs.ts';
import type { SocketParcel } from '../descriptors/inbox.ts';
import type { OpenFile } from '../descriptors/open-file.ts';
import type { CallTable, LinuxKernel } from '../kernel.ts';
import {
  AF_INET,
  AF_INET6,
  AF_NETLINK,
  AF_UNIX,
  SOCK_DGRAM,
  SOCK_RAW,
  SOCK_SEQPACKET,
  SOCK_STREAM,
} from '../network/addresses.ts';
import { NetlinkSocket } from '../network/interfaces.ts';
import { optionNamed, type SocketOptionName, socketOptions } from '../network/options.ts';
import { LinuxSocket, SHUT_RDWR } from '../network/socket.ts';
import { LinuxTcpSocket } from '../network/tcp.ts';
import { LinuxUdpSocket } from '../network/udp.ts';
import { UnixSocket } from '../network/unix.ts';
import type { LinuxThread } from '../processes/process.ts';
import type { CallWait } from '../scheduling/wait.ts';
import { give, UserBuffers } from './arguments.ts';
import { waitFor, writeAll } from './transfers.ts';

const [MSG_PEEK, MSG_CTRUNC, MSG_TRUNC, MSG_DONTWAIT, MSG_EOR, MSG_WAITALL, MSG_CONFIRM] = [
  2, 8, 0x20, 0x40, 0x80, 0x100, 0x800,
];
const [MSG_ERRQUEUE, MSG_NOSIGNAL, MSG_MORE, MSG_WAITFORONE, MSG_CMSG_CLOEXEC] = [
  0x2000, 0x4000, 0x8000, 0x10000, 0x40000000,
];
const [SOL_SOCKET, SCM_RIGHTS, IPPROTO_TCP, IPPROTO_UDP, IPPROTO_IPV6, IPPROTO_MPTCP, NETLINK_ROUTE] = [
  1, 1, 6, 17, 41, 262, 0,
];
const controlBytesMax = 20_480;
const [addressBytesMax, controlHeaderBytes, headerBytes, batchEntryBytes] = [128, 16, 56, 64];
/** The offsets in a `struct msghdr`. */
const header = {
  address: 0,
  addressLength: 8,
  vectors: 16,
  vectorCount: 24,
  control: 32,
  controlLength: 40,
  flags: 48,
};

function socketOf(thread: LinuxThread, fd: number): LinuxSocket {
  const file = thread.file(fd);
  return file instanceof LinuxSocket ? file : fail('ENOTSOCK');
}

const addressAt = ({ memory }: LinuxThread, at: number, length: number): Buffer =>
  memory.read(at, length >>> 0 > addressBytesMax ? fail('EINVAL') : length >>> 0);

/** Gives the program as much of an address as it has room for, and the whole length. */
function giveAddress(thread: LinuxThread, at: number, lengthAt: number, address: Buffer = noBytes): number {
  if (at === 0) return 0;
  const room = thread.memory.int(lengthAt);
  thread.memory.write(at, address.subarray(0, room < 0 ? fail('EINVAL') : room));
  return give(thread, lengthAt, ints(address.length));
}

export function socketCalls(kernel: LinuxKernel): CallTable {
  const { unsupportedCalls } = kernel;

  function create({ process }: LinuxThread, family: number, flags: number, protocol: number): LinuxSocket {
    const type = flags & 15;
    unsupportedCalls.checkFlags('socket', flags, type | descriptorFlags);
    const kind = { family, type, inode: kernel.nextInode() };
    const isIp = family === AF_INET || family === AF_INET6;
    if (isIp && type === SOCK_STREAM && [0, IPPROTO_TCP].includes(protocol))
      return new LinuxTcpSocket(kernel.ip, kind);
    if (isIp && type === SOCK_DGRAM && [0, IPPROTO_UDP].includes(protocol))
      return new LinuxUdpSocket(kernel.ip, kind);
    if (family === AF_UNIX && [SOCK_STREAM, SOCK_DGRAM, SOCK_SEQPACKET].includes(type))
      return new UnixSocket(kernel.unix, kind, process.pid);
    if (family === AF_NETLINK && protocol === NETLINK_ROUTE)
      return new NetlinkSocket(kind, kernel.host.sockets.address, unsupportedCalls);
    // Any user is refused raw sockets, and many kernels lack multipath TCP, which Go tries first.
    if (isIp && type === SOCK_RAW) fail('EPERM');
    if (isIp && protocol === IPPROTO_MPTCP) fail('EPROTONOSUPPORT');
    return unsupportedCalls.reject(
      `sockets of the family ${family}, the type ${type} and the protocol ${protocol}`,
      isIp ? 'EPROTONOSUPPORT' : 'EAFNOSUPPORT',
    );
  }

  function accept(thread: LinuxThread, fd: number, at: number, lengthAt: number, flags: number): CallWait {
    const listener = socketOf(thread, fd);
    unsupportedCalls.checkFlags('accept4', flags, descriptorFlags);
    return waitFor(thread, listener, 'read', () => {
      thread.process.descriptors.requireRoom();
      const socket = listener.accept();
      if (socket !== undefined) giveAddress(thread, at, lengthAt, socket.acceptedFrom());
      return socket && thread.process.descriptors.add(socket, flags);
    });
  }

  function send(
    thread: LinuxThread,
    fd: number,
    parcel: SocketParcel & { readonly bytes: Buffer },
    flags: number,
  ): CallWait {
    const socket = socketOf(thread, fd);
    const { bytes, address, files } = parcel;
    unsupportedCalls.checkFlags(
      'send',
      flags,
      MSG_DONTWAIT | MSG_NOSIGNAL | MSG_MORE | MSG_EOR | MSG_CONFIRM,
    );
    if (flags & MSG_MORE && socket instanceof LinuxUdpSocket)
      unsupportedCalls.ignore('MSG_MORE for datagrams');
    return writeAll(thread, {
      file: socket,
      bytes,
      send: (rest, isFirst) =>
        socket.send({ bytes: rest, address, files: isFirst ? files : undefined }, thread),
      blocks: socket.blocks && (flags & MSG_DONTWAIT) === 0,
      raisesSignal: (flags & MSG_NOSIGNAL) === 0,
    });
  }

  /** @param describe tells the program where the bytes are from, and whether some did not fit */
  function receive(
    thread: LinuxThread,
    fd: number,
    buffers: UserBuffers,
    flags: number,
    describe: (parcel: SocketParcel, isCut: boolean) => void,
  ): CallWait {
    const socket = socketOf(thread, fd);
    unsupportedCalls.checkFlags(
      'recv',
      flags,
      MSG_PEEK |
        MSG_TRUNC |
        MSG_DONTWAIT |
        MSG_WAITALL |
        MSG_ERRQUEUE |
        MSG_NOSIGNAL |
        MSG_WAITFORONE |
        MSG_CMSG_CLOEXEC,
    );
    if (flags & MSG_ERRQUEUE) fail('EAGAIN');
    const blocks = socket.blocks && (flags & MSG_DONTWAIT) === 0;
    const peeks = (flags & MSG_PEEK) !== 0;
    const wantsAll = blocks && socket.type === SOCK_STREAM && (flags & MSG_WAITALL) !== 0;
    let done = 0;
    const attempt = (): number | undefined => {
      const isOver = wantsAll && (socket.readiness() & (POLLERR | POLLRDHUP)) !== 0;
      // An error must not take the place of what has been received.
      if (isOver && done > 0 && socket.unreadBytes === 0) return done;
      const parcel = socket.receive(buffers.length - done, peeks);
      if (parcel === undefined || (wantsAll && peeks && !isOver && parcel.bytes.length < buffers.length))
        return undefined;
      const count = buffers.scatter(parcel.bytes, done);
      if (done === 0 || parcel.files !== undefined) describe(parcel, count < parcel.bytes.length);
      for (const file of parcel.files ?? []) file.release();
      done += flags & MSG_TRUNC ? parcel.bytes.length : count;
      return wantsAll && !peeks && count > 0 && done < buffers.length ? attempt() : done;
    };
    return Object.assign(waitFor(thread, socket, 'read', attempt, blocks), {
      onTimeout: () => done || fail('EAGAIN'),
      onInterruption: () => done || undefined,
    });
  }

  /** The descriptors among the control messages of `sendmsg`. */
  function filesIn(thread: LinuxThread, control: Buffer): OpenFile[] | undefined {
    const files: OpenFile[] = [];
    for (
      let at = 0;
      at + controlHeaderBytes <= control.length;
      at += Math.max(controlHeaderBytes, (longAt(control, at) + 7) & ~7)
    ) {
      const [level, type] = [control.readInt32LE(at + 8), control.readInt32LE(at + 12)];
      const end = at + longAt(control, at);
      if (end < at + controlHeaderBytes || end > control.length) fail('EINVAL');
      if (level !== SOL_SOCKET || type !== SCM_RIGHTS)
        unsupportedCalls.ignore(`the control message ${type} of the level ${level}`);
      else
        for (let from = at + controlHeaderBytes; from + 4 <= end; from += 4)
          files.push(thread.file(control.readInt32LE(from)));
    }
    return files.length === 0 ? undefined : files;
  }

  function sendMessage(thread: LinuxThread, fd: number, at: number, flags: number): CallWait {
    const fields = thread.memory.read(at, headerBytes);
    const field = (name: keyof typeof header) => longAt(fields, header[name]);
    const bytes = UserBuffers.listed(thread, field('vectors'), field('vectorCount')).gather();
    if (field('controlLength') > controlBytesMax) fail('ENOBUFS');
    const addressLength = field('address') && fields.readInt32LE(header.addressLength);
    const address = addressLength === 0 ? undefined : addressAt(thread, field('address'), addressLength);
    return send(
      thread,
      fd,
      {
        bytes,
        address,
        files: filesIn(
          thread,
          thread.memory.read(field('control'), field('control') && field('controlLength')),
        ),
      },
      flags,
    );
  }

  function receiveMessage(thread: LinuxThread, fd: number, at: number, flags: number): CallWait {
    const fields = thread.memory.read(at, headerBytes);
    const field = (name: keyof typeof header) => longAt(fields, header[name]);
    return receive(
      thread,
      fd,
      UserBuffers.listed(thread, field('vectors'), field('vectorCount')),
      flags,
      ({ address, files = [] }, isCut) => {
        const room = Math.max(0, Math.floor((field('controlLength') - controlHeaderBytes) / 4));
        const fds = files
          .slice(0, room)
          .map((file) => thread.process.descriptors.add(file, flags & MSG_CMSG_CLOEXEC ? O_CLOEXEC : 0));
        const length = controlHeaderBytes + 4 * fds.length;
        const control =
          fds.length === 0
            ? noBytes
            : struct(
                Math.min((length + 7) & ~7, field('controlLength')),
                longs(length),
                ints(SOL_SOCKET, SCM_RIGHTS, ...fds),
              );
        giveAddress(thread, field('address'), at + header.addressLength, address);
        thread.memory.offer(field('control'), control);
        const outcome = (isCut ? MSG_TRUNC : 0) | (fds.length < files.length ? MSG_CTRUNC : 0);
        thread.memory.write(at + header.controlLength, Buffer.concat([longs(control.length), ints(outcome)]));
      },
    );
  }

  /** Waits for the first message of a batch. Unless it `waitsForAll`, it then handles as many more as it can without waiting. */
  function batch(
    thread: LinuxThread,
    at: number,
    count: number,
    waitsForAll: boolean,
    handle: (messageAt: number, extraFlags: number) => CallWait,
  ): CallWait | number {
    if (count === 0) return 0;
    const first = handle(at, 0);
    let done = 0;
    const next = () => handle(at + batchEntryBytes * done, MSG_DONTWAIT).attempt!();
    const attempt = () => {
      for (; done < count; done += 1) {
        const length = done === 0 ? first.attempt!() : kernel.resultOf(thread.process, next);
        if (length === undefined && (done === 0 || (waitsForAll && first.untilNs !== 0))) return undefined;
        if (length === undefined || length < 0) break;
        thread.memory.write(at + batchEntryBytes * done + headerBytes, ints(length));
      }
      return done;
    };
    return {
      ...first,
      attempt,
      onTimeout: () => done || fail('EAGAIN'),
      onInterruption: () => done || undefined,
    };
  }

  function optionOf(socket: LinuxSocket, level: number, number: number): SocketOptionName {
    if (socket.family === AF_UNIX && level !== SOL_SOCKET) fail('ENOTSUP');
    if (level === IPPROTO_TCP && !(socket instanceof LinuxTcpSocket)) fail('ENOPROTOOPT');
    if (level === IPPROTO_IPV6 && socket.family !== AF_INET6) fail('ENOPROTOOPT');
    return (
      optionNamed(level | 0, number | 0) ??
      unsupportedCalls.reject(`the socket option ${number | 0} of the level ${level | 0}`, 'ENOPROTOOPT')
    );
  }

  return {
    socket: (thread, family, type, protocol) =>
      thread.process.descriptors.add(create(thread, family | 0, type, protocol | 0), type),
    socketpair(thread, family, type, protocol, at) {
      thread.process.descriptors.requireRoom(2);
      const socket = create(thread, family | 0, type, protocol | 0);
      const ends = socket instanceof UnixSocket ? [socket, socket.createPeer()] : fail('ENOTSUP');
      return give(thread, at, ints(...ends.map((end) => thread.process.descriptors.add(end, type))));
    },
    bind(thread, fd, at, length) {
      socketOf(thread, fd).bind(addressAt(thread, at, length), thread);
      return 0;
    },
    listen(thread, fd, backlog) {
      socketOf(thread, fd).listen(backlog | 0, thread);
      return 0;
    },
    accept: (thread, fd, at, lengthAt) => accept(thread, fd, at, lengthAt, 0),
    accept4: accept,
    connect: (thread, fd, at, length) => socketOf(thread, fd).connect(addressAt(thread, at, length), thread),
    shutdown(thread, fd, how) {
      socketOf(thread, fd).shutdown(how >>> 0 > SHUT_RDWR ? fail('EINVAL') : how | 0);
      return 0;
    },
    getsockname: (thread, fd, at, lengthAt) =>
      giveAddress(thread, at, lengthAt, socketOf(thread, fd).localAddress()),
    getpeername: (thread, fd, at, lengthAt) =>
      giveAddress(thread, at, lengthAt, socketOf(thread, fd).peerAddress()),
    getsockopt(thread, fd, level, number, at, lengthAt) {
      const [socket, room] = [socketOf(thread, fd), thread.memory.int(lengthAt)];
      const value = socket
        .getOption(optionOf(socket, level | 0, number))
        .subarray(0, room < 0 ? fail('EINVAL') : room);
      return give(thread, at, value) + give(thread, lengthAt, ints(value.length));
    },
    setsockopt(thread, fd, level, number, at, length) {
      const socket = socketOf(thread, fd);
      const name = optionOf(socket, level | 0, number);
      const value = addressAt(thread, at, length);
      if ('isIgnored' in socketOptions[name] && value.some((byte) => byte !== 0))
        unsupportedCalls.ignore(name);
      socket.setOption(name, value);
      return 0;
    },
    sendto: (thread, fd, at, length, flags, toAt, toLength) =>
      send(
        thread,
        fd,
        {
          bytes: UserBuffers.single(thread, at, length).gather(),
          address: toAt === 0 ? undefined : addressAt(thread, toAt, toLength),
        },
        flags,
      ),
    recvfrom: (thread, fd, at, length, flags, fromAt, lengthAt) =>
      receive(thread, fd, UserBuffers.single(thread, at, length), flags, ({ address }) =>
        giveAddress(thread, fromAt, lengthAt, address),
      ),
    sendmsg: sendMessage,
    recvmsg: receiveMessage,
    sendmmsg: (thread, fd, at, count, flags) =>
      batch(thread, at, count >>> 0, true, (messageAt, extra) =>
        sendMessage(thread, fd, messageAt, flags | extra),
      ),
    recvmmsg(thread, fd, at, count, flags, timeAt) {
      if (timeAt !== 0) unsupportedCalls.ignore('the timeout of recvmmsg');
      return batch(
        thread,
        at,
        count >>> 0,
        timeAt === 0 && (flags & MSG_WAITFORONE) === 0,
        (messageAt, extra) => receiveMessage(thread, fd, messageAt, flags | extra),
      );
    },
  };
}
