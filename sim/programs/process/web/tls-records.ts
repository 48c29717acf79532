/**
 * TLS records on a simulated network. OpenSSL takes its randomness from the real machine, so its records differ from run to run, and
 * some even in length. They therefore stay out of the network: it carries a placeholder for each, which depends only on the seed,
 * and the receiver exchanges that for the record.
 */

const headerBytes = 5;
/** The types of records (RFC 8446 §5.1). */
const [changeCipherSpec, handshake, applicationData] = [20, 22, 23];
const marker = Buffer.from('skerry');

/**
 * TLS 1.3 disguises its handshake and its session tickets as data. Such records are among the first `earlyRecords`, and
 * shorter than `earlyBytesMax`.
 */
const [earlyRecords, earlyBytesMax] = [12, 4096];
/** The length of the placeholders for those early records. */
const fixedBytes = 128;

/** The records of one run that are under way. */
class Depot {
  readonly records = new Map<number, Buffer>();
  count = 0;
}

const depots = new WeakMap<object, Depot>();

/** Both directions of one end of a connection. */
export class RecordExchange {
  readonly #depot: Depot;
  #outgoing: Buffer = Buffer.alloc(0);
  #incoming: Buffer = Buffer.alloc(0);
  #sent = 0;

  /** @param run the same for all machines of a run */
  constructor(run: object) {
    if (!depots.has(run)) depots.set(run, new Depot());
    this.#depot = depots.get(run)!;
  }

  /** Returns the placeholders for the records that these bytes complete. */
  send(parts: readonly Buffer[]): Buffer {
    this.#outgoing = Buffer.concat([this.#outgoing, ...parts]);
    const placeholders: Buffer[] = [];
    for (let bytes = firstRecord(this.#outgoing); bytes !== undefined; bytes = firstRecord(this.#outgoing)) {
      this.#outgoing = this.#outgoing.subarray(bytes.length);
      placeholders.push(this.#deposit(bytes));
    }
    return Buffer.concat(placeholders);
  }

  /** Returns the records that these bytes complete. Anything but a placeholder is returned as it is, for OpenSSL to judge. */
  receive(part: Buffer): Buffer[] {
    this.#incoming = Buffer.concat([this.#incoming, part]);
    const records: Buffer[] = [];
    while (this.#incoming.length > 0) {
      const bytes = isRecord(this.#incoming) ? firstRecord(this.#incoming) : this.#incoming;
      if (bytes === undefined) break;
      this.#incoming = this.#incoming.subarray(bytes.length);
      records.push(this.#withdraw(bytes) ?? bytes);
    }
    return records;
  }

  #deposit(bytes: Buffer): Buffer {
    this.#sent += 1;
    const mayVary = bytes[0] === handshake || (this.#sent <= earlyRecords && bytes.length < earlyBytesMax);
    const placeholder = Buffer.alloc(mayVary ? fixedBytes : Math.max(bytes.length, numberAt + 4));
    bytes.copy(placeholder, 0, 0, 3);
    placeholder.writeUInt16BE(placeholder.length - headerBytes, 3);
    marker.copy(placeholder, headerBytes);
    this.#depot.count += 1;
    placeholder.writeUInt32BE(this.#depot.count, numberAt);
    this.#depot.records.set(this.#depot.count, bytes);
    return placeholder;
  }

  #withdraw(placeholder: Buffer): Buffer | undefined {
    if (!isPlaceholder(placeholder)) return undefined;
    const number = placeholder.readUInt32BE(numberAt);
    const record = this.#depot.records.get(number);
    this.#depot.records.delete(number);
    return record;
  }
}

const numberAt = headerBytes + marker.length;

const isRecord = ([type = 0, major = 3]: Buffer): boolean =>
  type >= changeCipherSpec && type <= applicationData && major === 3;

/** Whether some bytes begin with the placeholder for a record. */
export const isPlaceholder = (bytes: Buffer): boolean =>
  bytes.length >= numberAt + 4 && isRecord(bytes) && marker.compare(bytes, headerBytes, numberAt) === 0;

/** The first record in some bytes; undefined if it is not complete yet. */
function firstRecord(bytes: Buffer): Buffer | undefined {
  if (bytes.length < headerBytes) return undefined;
  const length = headerBytes + bytes.readUInt16BE(3);
  return bytes.length < length ? undefined : bytes.subarray(0, length);
}
