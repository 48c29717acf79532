/**
 * The handle of a `dns.Resolver`. A DNS server outside the world knows the names and addresses of the machines, and nothing else. One
 * that is a program on a machine is really asked.
 */
import { currentAddressesOf } from '../missing.ts';
import { type DnsAnswer, type DnsRecord, type RecordType, recordTypes } from './dns-message.ts';
import { askServers, type QuerySettings } from './dns-query.ts';
import { canonical, isIPv6, type SocketProcess, statusOf, type UvRequest, type UvStatus } from './system.ts';

/** How long clients may remember an address, as with Docker's DNS server. */
const ttl = 600;
/** What c-ares answers to a change of its servers while it waits for one of them. */
const queriesArePending = -1000;
const timeoutsMs = { usual: 2000, min: 250, max: 5000 };

/** The addresses of a name, starting with a random one if several machines have it. Undefined if a fault makes the lookup fail. */
export function lookUp(system: SocketProcess, name: string): string[] | undefined {
  const { host } = system;
  const addresses = currentAddressesOf(system, name);
  if (addresses.includes('127.0.0.1')) return addresses;
  if (host.sockets.lookupFails() || host.buggify('DNS lookup fails')) return undefined;
  const first = addresses.length > 1 ? host.random.below(addresses.length, 'address') : 0;
  return [...addresses.slice(first), ...addresses.slice(0, first)];
}

export class DnsChannel {
  readonly #system: SocketProcess;
  /** For each query that has no answer yet, a function that cancels it. */
  readonly #pending = new Set<() => void>();
  #settings: QuerySettings;

  /** @param timeoutMs -1 for the default, as is 0 for `timeoutMsMax` */
  constructor(system: SocketProcess, timeoutMs: number, tries: number, timeoutMsMax = 0) {
    this.#system = system;
    this.#settings = {
      servers: [{ address: '10.0.255.254', port: 53 }],
      timeoutMs: timeoutMs < 0 ? timeoutsMs.usual : Math.max(timeoutMs, timeoutsMs.min),
      timeoutMsMax: timeoutMsMax || Math.max(timeoutMs, timeoutsMs.max),
      tries,
    };
  }

  getServers(): unknown[] {
    return this.#settings.servers.map(({ address, port }) => [address, port]);
  }

  setServers(given: readonly (readonly [family: 4 | 6, address: string, port: number])[]): UvStatus {
    if (this.#pending.size > 0) return queriesArePending;
    const servers = given.map(([family, address, port]) => ({ address: canonical(address, family)!, port }));
    this.#settings = { ...this.#settings, servers };
    return 0;
  }

  /** Only checks its arguments: a machine has one address. */
  setLocalAddress(first: string, second?: string): void {
    const families = [first, second].map((address) =>
      ([4, 6] as const).find((family) => canonical(address ?? '', family)),
    );
    const wrong = (text: string) => Object.assign(new TypeError(text), { code: 'ERR_INVALID_ARG_VALUE' });
    if (!families[0]) throw wrong('Invalid first argument.');
    if (second !== undefined && !families[1]) throw wrong('Invalid second argument.');
    if (families[0] === families[1]) throw wrong(`Cannot specify two local IPv${families[0]} addresses.`);
  }

  cancel(): void {
    for (const cancel of [...this.#pending]) cancel();
  }

  getHostByAddr(request: UvRequest, given: string): UvStatus {
    const address = canonical(given, 4) ?? canonical(given, 6);
    if (address === undefined) return statusOf('EINVAL');
    return this.#ask(request, [reversedName(address), 'PTR'], () => {
      const value = this.#system.host.sockets.nameOf(address);
      return value === undefined ? 'ENOTFOUND' : [{ type: 'PTR', value }];
    });
  }

  /** Asks for records of one type. Node calls this method under the names `queryA`, `queryAaaa` and so on. */
  query(request: UvRequest, name: string, type: RecordType): UvStatus {
    return this.#ask(request, [name, type], () => {
      const addresses = lookUp(this.#system, name);
      if (addresses === undefined) return 'ESERVFAIL';
      if (addresses.length === 0) return 'ENOTFOUND';
      return addresses.map((address) => ({ address, ttl, type: isIPv6(address) ? 'AAAA' : 'A' }));
    });
  }

  /** @param outside what a server outside the world answers */
  #ask(request: UvRequest, question: readonly [string, RecordType], outside: () => DnsAnswer): UvStatus {
    const { host, loop } = this.#system;
    const complete = loop.request('QUERYWRAP', (answer: DnsAnswer) =>
      request.oncomplete(...resultsOf(answer, question[1])),
    );
    const done = (answer: DnsAnswer) => {
      if (this.#pending.delete(cancel)) complete(answer);
    };
    let stop = () => {};
    const cancel = () => {
      stop();
      done('ECANCELLED');
    };
    this.#pending.add(cancel);
    const [first] = this.#settings.servers;
    // Names of Tor are never sent to a server (RFC 7686).
    if (/\.onion\.?$/i.test(question[0])) done('ENOTFOUND');
    else if (first === undefined || host.sockets.nameOf(first.address) !== undefined) {
      stop = askServers(host, this.#settings, question, done);
    } else loop.work('QUERYWRAP', outside, (_, answer) => done(answer!));
    return 0;
  }
}

for (const type of recordTypes) {
  Reflect.set(
    DnsChannel.prototype,
    `query${type[0]}${type.slice(1).toLowerCase()}`,
    function (this: DnsChannel, request: UvRequest, name: string) {
      return this.query(request, name, type);
    },
  );
}

/** The arguments of `oncomplete`: an error, the records of this type without what Node leaves out, and their times to live. */
function resultsOf(answer: DnsAnswer, type: RecordType): unknown[] {
  if (typeof answer === 'string') return [answer];
  const types = type === 'ANY' ? recordTypes : [type];
  const records = types.flatMap((wanted) => answer.filter((record) => record.type === wanted));
  if (records.length === 0) return ['ENODATA'];
  if (type === 'ANY') return [0, records];
  const values = records.map(
    ({ type: _, ...fields }: DnsRecord) => fields.address ?? fields.value ?? fields.entries ?? fields,
  );
  return [0, type === 'SOA' ? values[0] : values, records.map((record) => record.ttl)];
}

/** The name whose PTR record belongs to an address (RFC 1035 §3.5, RFC 3596 §2.5). */
function reversedName(address: string): string {
  if (!isIPv6(address)) return `${address.split('.').reverse().join('.')}.in-addr.arpa`;
  const [head = [], tail = []] = address.split('::').map((part) => part.split(':'));
  const groups = [...head, ...Array<string>(8 - head.length - tail.length).fill(''), ...tail];
  return `${[...groups.map((group) => group.padStart(4, '0')).join('')].reverse().join('.')}.ip6.arpa`;
}
