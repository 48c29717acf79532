/** The DNS server that /etc/resolv.conf names. It knows the machines of the run, and nothing else. */
import { createRequire } from 'node:module';
import type { Answer, Question } from 'dns-packet';
import { unlessFailed } from '../../../check/plain.ts';
import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import { currentAddressesOf } from '../../process/missing.ts';

export const nameServer = { address: '10.0.255.254', port: 53 };

const [SERVFAIL, NXDOMAIN] = [2, 3];
/** As with Docker's DNS server. */
const ttl = 600;

const dnsPacket: typeof import('dns-packet') = createRequire(import.meta.url)('dns-packet');

/** Undefined if the message is no question (RFC 1035 §4). */
export function answerQuery(host: ProcessHost, message: Buffer): Buffer | undefined {
  const { id, questions: [question] = [] } = unlessFailed(() => dnsPacket.decode(message)) ?? {};
  if (question === undefined) return undefined;
  const answers = host.sockets.lookupFails() ? SERVFAIL : recordsFor(host, question);
  const { RECURSION_DESIRED, RECURSION_AVAILABLE } = dnsPacket;
  const flags = RECURSION_DESIRED | RECURSION_AVAILABLE | (typeof answers === 'number' ? answers : 0);
  return dnsPacket.encode({
    id,
    type: 'response',
    flags,
    questions: [question],
    answers: typeof answers === 'number' ? [] : answers,
  });
}

/** The records, or the code of an error. */
function recordsFor(host: ProcessHost, { name, type }: Question): Answer[] | number {
  if (type === 'PTR') {
    const data = host.sockets.nameOf(name.split('.').slice(0, 4).reverse().join('.'));
    return data === undefined ? NXDOMAIN : [{ name, type, ttl, data }];
  }
  const addresses = currentAddressesOf({ host }, name).filter((address) => !address.includes(':'));
  if (addresses.length === 0) return NXDOMAIN;
  if (type !== 'A') return [];
  const first = addresses.length > 1 ? host.random.below(addresses.length, 'address') : 0;
  return [...addresses.slice(first), ...addresses.slice(0, first)].map((data) => ({ name, type, ttl, data }));
}
