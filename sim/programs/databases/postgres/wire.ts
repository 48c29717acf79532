/** Messages of Postgres' frontend/backend protocol, version 3 (PostgreSQL manual, "Message Formats"). */

/** Reads the fields of one message in order. Past its end, they are zero or empty. */
export class FieldReader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  take(size: number): Buffer {
    this.#at += size;
    return this.#bytes.subarray(this.#at - size, this.#at);
  }

  rest(): Buffer {
    return this.take(Math.max(0, this.#bytes.length - this.#at));
  }

  integer(size: 2 | 4): number {
    const bytes = this.take(size);
    return bytes.length === size ? bytes.readIntBE(0, size) : 0;
  }

  text(): string {
    const end = this.#bytes.indexOf(0, this.#at);
    return this.take(end < 0 ? 0 : end + 1 - this.#at)
      .toString('utf8')
      .slice(0, -1);
  }

  /** A count, followed by that many elements. */
  list<T>(element: () => T): T[] {
    return Array.from({ length: this.integer(2) & 0xffff }, element);
  }

  /** The values of a row, or the parameters of a statement. */
  values(): (Buffer | null)[] {
    return this.list(() => {
      const size = this.integer(4);
      return size < 0 ? null : this.take(size);
    });
  }

  /** Reads the columns of a RowDescription message. */
  columns(): { readonly name: string; readonly type: number }[] {
    return this.list(() => {
      const name = this.text();
      this.take(6);
      const type = this.integer(4);
      this.take(8);
      return { name, type };
    });
  }

  /** Reads the fields of an ErrorResponse message. */
  error(): { readonly severity: string; readonly code: string; readonly message: string } {
    const fields = new Map<string, string>();
    for (let field = this.text(); field !== ''; field = this.text()) fields.set(field[0]!, field.slice(1));
    return {
      severity: fields.get('V') ?? 'ERROR',
      code: fields.get('C') ?? '',
      message: fields.get('M') ?? '',
    };
  }
}

/** Cuts a stream into messages. */
export class Framer {
  /** How many bytes of the stream have been taken. */
  offset = 0;
  #unread: Buffer = Buffer.alloc(0);

  add(bytes: Uint8Array): void {
    this.#unread = Buffer.concat([this.#unread, bytes]);
  }

  /** Drops the one-byte refusal of a request for encryption. Returns false if it has not arrived. */
  skipByte(): boolean {
    const hasByte = this.#unread.length > 0;
    this.#unread = this.#unread.subarray(1);
    this.offset += Number(hasByte);
    return hasByte;
  }

  /** @param hasType false for the first messages of a client */
  next(hasType = true): { readonly type: string; readonly fields: FieldReader } | undefined {
    const unread = this.#unread;
    const start = hasType ? 1 : 0;
    if (unread.length < start + 4) return undefined;
    const end = start + Math.max(4, unread.readUInt32BE(start));
    if (unread.length < end) return undefined;
    this.#unread = unread.subarray(end);
    this.offset += end;
    return {
      type: unread.toString('latin1', 0, start),
      fields: new FieldReader(unread.subarray(start + 4, end)),
    };
  }
}

export function integer(value: number, size: 2 | 4): Buffer {
  const bytes = Buffer.alloc(size);
  bytes.writeIntBE(value, 0, size);
  return bytes;
}

/** @param fields texts get a terminating zero */
export function message(type: string, ...fields: readonly (string | Buffer)[]): Buffer {
  const body = Buffer.concat(
    fields.map((field) => (typeof field === 'string' ? Buffer.from(`${field}\0`) : field)),
  );
  return Buffer.concat([Buffer.from(type), integer(body.length + 4, 4), body]);
}

export const protocolVersion = 3 << 16;
