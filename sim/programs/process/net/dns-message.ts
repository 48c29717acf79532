/** Questions to DNS servers and their answers (RFC 1035 §4), with records in the shapes that `dns.resolveAny` gives them. */
import { createRequire } from 'node:module';
import type { Answer, Question } from 'dns-packet';
import { unguarded } from '../../../sandbox/guards/guards.ts';
import { canonical } from './system.ts';

/** The types of records, in the order in which `dns.resolveAny` lists them. */
export const recordTypes = [
  'A',
  'CNAME',
  'AAAA',
  'MX',
  'NS',
  'TXT',
  'SRV',
  'NAPTR',
  'PTR',
  'SOA',
  'TLSA',
  'CAA',
  'ANY',
] as const;

export type RecordType = (typeof recordTypes)[number];

export interface DnsRecord {
  readonly type: RecordType;
  readonly [field: string]: unknown;
}

/** The records, or the code of the error that Node reports. */
export type DnsAnswer = readonly DnsRecord[] | string;

const headerBytes = 12;
const errors = [undefined, 'EFORMERR', 'ESERVFAIL', 'ENOTFOUND', 'ENOTIMP', 'EREFUSED'];

/** Few programs ask a DNS server of their own, so the package is only loaded when one does. */
const dnsPacket = (): typeof import('dns-packet') =>
  unguarded(() => createRequire(import.meta.url)('dns-packet'));

/** Undefined if the name is malformed. */
export function encodeQuestion(id: number, name: string, type: RecordType): Buffer | undefined {
  const plain = name.replace(/\.$/, '');
  const labels = plain === '' ? [] : plain.split('.');
  if (labels.some((label) => label === '' || Buffer.byteLength(label) > 63)) return undefined;
  const { encode, RECURSION_DESIRED } = dnsPacket();
  return encode({ id, flags: RECURSION_DESIRED, questions: [{ name: plain || '.', type } as Question] });
}

/** Undefined if the message is no answer to the question with this id. */
export function decodeAnswer(id: number, message: Buffer): DnsAnswer | undefined {
  if (message.length < headerBytes || message.readUInt16BE(0) !== id) return undefined;
  const code = message[3]! & 15;
  if (code !== 0) return errors[code] ?? 'EBADRESP';
  const { decode } = dnsPacket();
  try {
    const { answers = [] } = decode(message);
    // The package reads an address beyond the end of a message without complaint.
    if ((decode as { bytes?: number }).bytes! > message.length) return 'EBADRESP';
    return answers.flatMap((answer) => {
      const fields = fieldsOf(answer);
      return fields === undefined ? [] : { ...fields, type: answer.type as RecordType };
    });
  } catch {
    return 'EBADRESP';
  }
}

/** Node writes the root of all names as an empty string. */
const nameOf = (name: string): string => (name === '.' ? '' : name);

/** Undefined for a type of record that Node does not know. */
function fieldsOf(answer: Answer): object | undefined {
  switch (answer.type) {
    case 'A':
      return { address: answer.data, ttl: answer.ttl };
    case 'AAAA':
      return { address: canonical(answer.data, 6), ttl: answer.ttl };
    case 'CNAME':
    case 'NS':
    case 'PTR':
      return { value: nameOf(answer.data) };
    case 'MX':
      return { priority: answer.data.preference, exchange: nameOf(answer.data.exchange) };
    case 'SRV': {
      const { priority, weight, port, target } = answer.data;
      return { priority, weight, port, name: nameOf(target) };
    }
    case 'TXT':
      return { entries: (answer.data as Buffer[]).map((entry) => entry.toString('latin1')) };
    case 'NAPTR': {
      const { order, preference, flags, services, regexp, replacement } = answer.data;
      return { order, preference, flags, service: services, regexp, replacement: nameOf(replacement) };
    }
    case 'SOA': {
      const { mname, rname, minimum, ...numbers } = answer.data;
      return { nsname: nameOf(mname), hostmaster: nameOf(rname), ...numbers, minttl: minimum };
    }
    case 'TLSA': {
      const { usage, selector, matchingType, certificate } = answer.data;
      return { certUsage: usage, selector, match: matchingType, data: new Uint8Array(certificate).buffer };
    }
    case 'CAA':
      return { critical: answer.data.flags, [answer.data.tag]: answer.data.value };
    default:
      return undefined;
  }
}
