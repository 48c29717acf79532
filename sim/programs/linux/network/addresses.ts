/** The addresses of sockets, between `struct sockaddr` and the text that the simulated network uses. */
import { SocketAddress } from 'node:net';
import type { Endpoint } from '../../../engine/world/sockets/api.ts';
import { fail } from '../abi/errors.ts';
import { shorts, struct } from '../abi/structs.ts';

export const [AF_UNSPEC, AF_UNIX, AF_INET, AF_INET6, AF_NETLINK] = [0, 1, 2, 10, 16];
export const [SOCK_STREAM, SOCK_DGRAM, SOCK_RAW, SOCK_SEQPACKET] = [1, 2, 3, 5];

export const familyOf = (address: Buffer): number =>
  address.length < 2 ? fail('EINVAL') : address.readUInt16LE(0);

/** The address that stands for all of a machine. */
export const wildcardOf = (family: number): Endpoint => ({
  address: family === AF_INET ? '0.0.0.0' : '::',
  port: 0,
});

/** The text of four or sixteen bytes. */
export function ipText(bytes: Buffer): string {
  if (bytes.length === 4) return bytes.join('.');
  return new SocketAddress({ address: bytes.toString('hex').replace(/.{4}(?!$)/g, '$&:'), family: 'ipv6' })
    .address;
}

export function ipBytes(address: string, family = AF_INET): Buffer {
  const [, dotted] = /(\d+\.[\d.]+)$/.exec(address) ?? [];
  const four = Buffer.from((dotted ?? '0.0.0.0').split('.').map(Number));
  if (family === AF_INET) return four;
  if (dotted !== undefined) return Buffer.concat([Buffer.alloc(10), Buffer.from([255, 255]), four]);
  const [head = '', tail = ''] = address.split('::').map((half) =>
    half
      .split(':')
      .map((group) => group.padStart(4, '0'))
      .join(''),
  );
  return Buffer.from(head + tail.padStart(32 - head.length, '0'), 'hex');
}

export function decodeEndpoint(bytes: Buffer, family: number): Endpoint {
  const isSix = familyOf(bytes) === AF_INET6;
  if (bytes.length < (family === AF_INET6 && isSix ? 24 : 16)) fail('EINVAL');
  if (familyOf(bytes) !== family && familyOf(bytes) !== AF_INET) fail('EAFNOSUPPORT');
  return {
    address: ipText(isSix ? bytes.subarray(8, 24) : bytes.subarray(4, 8)),
    port: bytes.readUInt16BE(2),
  };
}

export function encodeEndpoint({ address, port }: Endpoint, family: number): Buffer {
  const start = [shorts(family), Buffer.from([port >> 8, port])];
  return family === AF_INET
    ? struct(16, ...start, ipBytes(address))
    : struct(28, ...start, Buffer.alloc(4), ipBytes(address, family));
}
