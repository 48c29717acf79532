/** The binding `cares_wrap`. The names of machines are the only ones, and they have only IPv4 addresses. */
import { unsupported } from '../../guards/unsupported.ts';
import type { ProcessHost } from '../../world/process-host.ts';
import { isLoopback } from '../../world/sockets/addresses.ts';
import { derive, nodeInternals } from '../node-library.ts';
import { canonical, Request, type Status, type System, statusOf } from './system.ts';

/** How long clients may remember an address, as with Docker's DNS server. */
const ttlSeconds = 600;
/** What c-ares answers to a change of its servers while it waits for one of them. */
const queriesArePending = -1000;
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

/** The addresses of a name, starting with a random one if several machines have it. Undefined if a fault makes the lookup fail. */
export function lookUp(host: ProcessHost, name: string): string[] | undefined {
  const addresses = host.sockets.addressesOf(name);
  if (addresses.some(isLoopback)) return addresses;
  if (host.sockets.lookupFails() || host.buggify('DNS lookup fails')) return undefined;
  const first = addresses.length > 1 ? host.random.below(addresses.length, 'address') : 0;
  return [...addresses.slice(first), ...addresses.slice(0, first)];
}

const isIPv6 = (address: string): boolean => address.includes(':');

/** Completes a request after a moment, with the results of `answer`. */
function answerLater({ loop }: System, type: string, request: Request, answer: () => unknown[]): Status {
  loop.work(type, answer, (error, results) => {
    if (results === undefined) throw error;
    request.oncomplete(...results);
  });
  return 0;
}

/** @param order a `DNS_ORDER_*`; in early versions of Node 20, false if IPv4 comes first */
function addressInfo(
  host: ProcessHost,
  name: string,
  family: number,
  hints: number,
  order: unknown,
): unknown[] {
  const { AI_V4MAPPED, DNS_ORDER_IPV6_FIRST } = nodeInternals().binding('cares_wrap');
  const all = lookUp(host, name);
  if (all === undefined) return [statusOf('EAI_AGAIN'), null];
  const [v4, v6] = [all.filter((address) => !isIPv6(address)), all.filter(isIPv6)];
  const mapped =
    v6.length === 0 && (hints & AI_V4MAPPED) !== 0 ? v4.map((address) => `::ffff:${address}`) : v6;
  const both = order === DNS_ORDER_IPV6_FIRST ? [...v6, ...v4] : all;
  const found = family === 4 ? v4 : family === 6 ? mapped : both;
  return found.length === 0 ? [statusOf('EAI_NONAME'), null] : [0, found];
}

/** A `dns.Resolver`. Its errors are strings. */
class Channel {
  readonly #system: System;
  readonly #pending = new Set<Request>();
  #servers: (readonly [address: string, port: number])[] = [['10.0.255.254', 53]];

  constructor(system: System) {
    this.#system = system;
  }

  getServers(): unknown[] {
    return this.#servers.map((server) => [...server]);
  }

  setServers(servers: readonly (readonly [family: 4 | 6, address: string, port: number])[]): Status {
    if (this.#pending.size > 0) return queriesArePending;
    this.#servers = servers.map(([family, address, port]) => [canonical(address, family)!, port]);
    return 0;
  }

  setLocalAddress(first: string, second?: string): void {
    const families = [first, second].map((address) =>
      canonical(address ?? '', 4) ? 4 : canonical(address ?? '', 6) && 6,
    );
    const wrong = (text: string) => Object.assign(new TypeError(text), { code: 'ERR_INVALID_ARG_VALUE' });
    if (!families[0]) throw wrong('Invalid first argument.');
    if (second !== undefined && !families[1]) throw wrong('Invalid second argument.');
    if (families[0] === families[1]) throw wrong(`Cannot specify two local IPv${families[0]} addresses.`);
  }

  cancel(): void {
    for (const request of this.#pending) this.#system.loop.poll(() => request.oncomplete('ECANCELLED'));
    this.#pending.clear();
  }

  queryA(request: Request, name: string): Status {
    return this.query(request, name, (addresses) => addresses.filter((address) => !isIPv6(address)));
  }

  queryAaaa(request: Request, name: string): Status {
    return this.query(request, name, (addresses) => addresses.filter(isIPv6));
  }

  queryAny(request: Request, name: string): Status {
    const recordOf = (address: string) => ({
      address,
      ttl: ttlSeconds,
      type: isIPv6(address) ? 'AAAA' : 'A',
    });
    return this.query(request, name, (addresses) => addresses.map(recordOf));
  }

  getHostByAddr(request: Request, given: string): Status {
    const address = canonical(given, 4) ?? canonical(given, 6);
    if (address === undefined) return statusOf('EINVAL');
    return this.#ask(request, () => {
      const name = this.#system.host.sockets.nameOf(address);
      return name === undefined ? ['ENOTFOUND'] : [0, [name]];
    });
  }

  query(request: Request, name: string, recordsOf: (addresses: string[]) => unknown[]): Status {
    const { sockets } = this.#system.host;
    if (this.#servers.some(([address]) => sockets.nameOf(address) !== undefined)) {
      unsupported(
        'a query to a DNS server on a simulated machine',
        'leave out setServers: the names of machines resolve without it',
      );
    }
    return this.#ask(request, () => {
      const addresses = lookUp(this.#system.host, name);
      if (addresses === undefined) return ['ESERVFAIL'];
      const records = recordsOf(addresses);
      if (records.length === 0) return [addresses.length === 0 ? 'ENOTFOUND' : 'ENODATA'];
      return [0, records, records.map(() => ttlSeconds)];
    });
  }

  #ask(request: Request, answer: () => unknown[]): Status {
    this.#pending.add(request);
    const unlessCancelled = Object.assign(new Request(), {
      oncomplete: (...results: unknown[]) => this.#pending.delete(request) && request.oncomplete(...results),
    });
    return answerLater(this.#system, 'QUERYWRAP', unlessCancelled, answer);
  }
}

/** The types of records that no name has. */
const absentTypes = ['Caa', 'Cname', 'Mx', 'Naptr', 'Ns', 'Ptr', 'Soa', 'Srv', 'Tlsa', 'Txt'];
for (const type of absentTypes) {
  Reflect.set(Channel.prototype, `query${type}`, function (this: Channel, request: Request, name: string) {
    return this.query(request, name, () => []);
  });
}

export function createResolverBinding(system: System): object {
  const { host } = system;
  class ChannelWrap extends Channel {
    constructor() {
      super(system);
    }
  }
  return derive(nodeInternals().binding('cares_wrap'), {
    ChannelWrap,
    GetAddrInfoReqWrap: Request,
    GetNameInfoReqWrap: Request,
    QueryReqWrap: Request,
    getaddrinfo: (request: Request, name: string, family: number, hints: number, order: unknown) =>
      answerLater(system, 'GETADDRINFOREQWRAP', request, () => addressInfo(host, name, family, hints, order)),
    getnameinfo: (request: Request, address: string, port: number) =>
      answerLater(system, 'GETNAMEINFOREQWRAP', request, () => {
        const name = host.sockets.nameOf(address);
        return name === undefined
          ? [statusOf('EAI_NONAME'), null, null]
          : [0, name, services[port] ?? String(port)];
      }),
  });
}
