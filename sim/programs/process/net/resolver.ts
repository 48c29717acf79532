/** The binding `cares_wrap`. The names of machines are the only ones, and they have only IPv4 addresses. */

import { nodeInternals } from '../../../sandbox/modules/node-internals.ts';
import { derive } from '../node-library.ts';
import { DnsChannel, lookUp } from './dns-channel.ts';
import { isIPv6, type SocketProcess, statusOf, UvRequest, type UvStatus } from './system.ts';

/** The names that `/etc/services` has for the usual ports. */
const services: Readonly<Record<number, string>> = {
  21: 'ftp',
  22: 'ssh',
  25: 'smtp',
  53: 'domain',
  80: 'http',
  443: 'https',
  3306: 'mysql',
  5432: 'postgresql',
  6379: 'redis',
  8080: 'http-alt',
};

/** Completes a request after a moment, with the results of `answer`. */
function answerLater(
  { loop }: SocketProcess,
  type: string,
  request: UvRequest,
  answer: () => unknown[],
): UvStatus {
  loop.work(type, answer, (error, results) => {
    if (results === undefined) throw error;
    request.oncomplete(...results);
  });
  return 0;
}

/** @param order a `DNS_ORDER_*` */
function addressInfo(
  system: SocketProcess,
  name: string,
  family: number,
  hints: number,
  order: number,
): unknown[] {
  const { AI_V4MAPPED, DNS_ORDER_IPV6_FIRST } = nodeInternals().binding('cares_wrap');
  const all = lookUp(system, name);
  if (all === undefined) return [statusOf('EAI_AGAIN'), null];
  const [v4, v6] = [all.filter((address) => !isIPv6(address)), all.filter(isIPv6)];
  const mapped =
    v6.length === 0 && (hints & AI_V4MAPPED) !== 0 ? v4.map((address) => `::ffff:${address}`) : v6;
  const both = order === DNS_ORDER_IPV6_FIRST ? [...v6, ...v4] : all;
  const found = family === 4 ? v4 : family === 6 ? mapped : both;
  return found.length === 0 ? [statusOf('EAI_NONAME'), null] : [0, found];
}

export function createResolverBinding(system: SocketProcess): object {
  const { host } = system;
  class ChannelWrap extends DnsChannel {
    constructor(timeoutMs: number, tries: number, timeoutMsMax?: number) {
      super(system, timeoutMs, tries, timeoutMsMax);
    }
  }
  return derive(nodeInternals().binding('cares_wrap'), {
    ChannelWrap,
    GetAddrInfoReqWrap: UvRequest,
    GetNameInfoReqWrap: UvRequest,
    QueryReqWrap: UvRequest,
    getaddrinfo: (request: UvRequest, name: string, family: number, hints: number, order: number) =>
      answerLater(system, 'GETADDRINFOREQWRAP', request, () =>
        addressInfo(system, name, family, hints, order),
      ),
    getnameinfo: (request: UvRequest, address: string, port: number) =>
      answerLater(system, 'GETNAMEINFOREQWRAP', request, () => {
        const name = host.sockets.nameOf(address);
        return name === undefined
          ? [statusOf('EAI_NONAME'), null, null]
          : [0, name, services[port] ?? String(port)];
      }),
  });
}
