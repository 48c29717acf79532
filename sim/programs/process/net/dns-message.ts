/** Questions to DNS servers and their answers (RFC 1035 §4), with records in the shapes that `dns.resolveAny` gives them. */
import { canonical } from './system.ts';

/** The numbers of the types of records, in the order in which `dns.resolveAny` lists them. */
export const recordTypes = {
  A: 1,
  CNAME: 5,
  AAAA: 28,
  MX: 15,
  NS: 2,
  TXT: 16,
  SRV: 33,
  NAPTR: 35,
  PTR: 12,
  SOA: 6,
  TLSA: 52,
  CAA: 257,
  ANY: 255,
} as const;

export type RecordType = keyof typeof recordTypes;

export interface DnsRecord {
  readonly type: RecordType;
  readonly [field: string]: unknown;
}

/** The records, or the code of the error that Node reports. */
export type DnsAnswer = readonly DnsRecord[] | string;

const headerBytes = 12;
const errors = [undefined, 'EFORMERR', 'ESERVFAIL', 'ENOTFOUND', 'ENOTIMP', 'EREFUSED'];

/** Undefined if the name is malformed. */
export function encodeQuestion(id: number, name: string, type: RecordType): Buffer | undefined {
  const plain = name.replace(/\.$/, '');
  const labels = plain === '' ? [] : plain.split('.').map((label) => Buffer.from(label));
  if (labels.some(({ length }) => length === 0 || length > 63)) return undefined;
  const words = (...values: number[]) => Buffer.from(values.flatMap((value) => [value >> 8, value & 255]));
  const wantsRecursion = 0x100;
  return Buffer.concat([
    words(id, wantsRecursion, 1, 0, 0, 0),
    ...labels.flatMap((label) => [Buffer.of(label.length), label]),
    Buffer.of(0),
    words(recordTypes[type], 1),
  ]);
}

/** Undefined if the message is no answer to the question with this id. */
export function decodeAnswer(id: number, message: Buffer): DnsAnswer | undefined {
  if (message.length < headerBytes || message.readUInt16BE(0) !== id) return undefined;
  const code = message[3]! & 15;
  if (code !== 0) return errors[code] ?? 'EBADRESP';
  const reader = new Reader(message, headerBytes);
  try {
    for (let left = message.readUInt16BE(4); left > 0; left -= 1) {
      reader.name();
      reader.bytes(4);
    }
    return Array.from({ length: message.readUInt16BE(6) }, () => readRecord(reader)).flat();
  } catch (error) {
    if (error instanceof RangeError) return 'EBADRESP';
    throw error;
  }
}

/** Reads the parts of a DNS message in order. The methods throw a RangeError if the message is too short. */
class Reader {
  at: number;
  readonly #message: Buffer;

  constructor(message: Buffer, at: number) {
    this.#message = message;
    this.at = at;
  }

  bytes(count: number): Buffer {
    this.at += count;
    if (count < 0 || this.at > this.#message.length) throw new RangeError('the message is too short');
    return this.#message.subarray(this.at - count, this.at);
  }

  number(bytes: number): number {
    return this.bytes(bytes).readUIntBE(0, bytes);
  }

  text(): string {
    return this.bytes(this.number(1)).toString('latin1');
  }

  /** The end of a name may be a pointer to an earlier one. */
  name(): string {
    const start = this.at;
    const length = this.number(1);
    if (length === 0) return '';
    if (length < 0xc0) return `${this.bytes(length)}.${this.name()}`.replace(/\.$/, '');
    const target = ((length & 0x3f) << 8) | this.number(1);
    if (target >= start) throw new RangeError('a pointer does not lead back');
    return new Reader(this.#message.subarray(0, start), target).name();
  }
}

/** By type of record, the function that reads its data, which ends at `end`. */
const fieldsOf: Record<Exclude<RecordType, 'ANY'>, (data: Reader, end: number, ttl: number) => object> = {
  A: (data, _, ttl) => ({ address: data.bytes(4).join('.'), ttl }),
  AAAA: (data, _, ttl) => ({
    address: canonical(
      data
        .bytes(16)
        .toString('hex')
        .replace(/(.{4})(?!$)/g, '$1:'),
      6,
    ),
    ttl,
  }),
  CNAME: (data) => ({ value: data.name() }),
  NS: (data) => ({ value: data.name() }),
  PTR: (data) => ({ value: data.name() }),
  MX: (data) => ({ priority: data.number(2), exchange: data.name() }),
  SRV: (data) => ({
    priority: data.number(2),
    weight: data.number(2),
    port: data.number(2),
    name: data.name(),
  }),
  TXT(data, end) {
    const entries: string[] = [];
    while (data.at < end) entries.push(data.text());
    return { entries };
  },
  NAPTR: (data) => ({
    order: data.number(2),
    preference: data.number(2),
    flags: data.text(),
    service: data.text(),
    regexp: data.text(),
    replacement: data.name(),
  }),
  SOA: (data) => ({
    nsname: data.name(),
    hostmaster: data.name(),
    serial: data.number(4),
    refresh: data.number(4),
    retry: data.number(4),
    expire: data.number(4),
    minttl: data.number(4),
  }),
  TLSA: (data, end) => ({
    certUsage: data.number(1),
    selector: data.number(1),
    match: data.number(1),
    data: new Uint8Array(data.bytes(end - data.at)).buffer,
  }),
  CAA: (data, end) => ({ critical: data.number(1), [data.text()]: data.bytes(end - data.at).toString() }),
};

/** Skips a record of an unknown type. */
function readRecord(reader: Reader): DnsRecord[] {
  reader.name();
  const [number, , ttl, length] = [2, 2, 4, 2].map((bytes) => reader.number(bytes));
  const end = reader.at + length!;
  const type = (Object.keys(fieldsOf) as (keyof typeof fieldsOf)[]).find(
    (name) => recordTypes[name] === number,
  );
  const records = type === undefined ? [] : [{ ...fieldsOf[type](reader, end, ttl!), type }];
  reader.bytes(end - reader.at);
  return records;
}
