/** A Postgres client for `init` and for direct queries. A result is the rows of the last statement, as objects. */
import type { DatabaseSpec } from '../../../engine/scenario/machines/spec.ts';
import { type Client, type DatabaseRequest, type Done, QueryError } from '../dialect.ts';
import { type FieldReader, Framer, integer, message, protocolVersion } from './wire.ts';

const bigint = (text: string) => (Number.isSafeInteger(Number(text)) ? Number(text) : text);

/** The parsers of values, by the oid of their type. Values of other types stay text. */
const parsers: Readonly<Record<number, (text: string) => unknown>> = {
  16: (text) => text === 't',
  20: bigint,
  21: Number,
  23: Number,
  114: JSON.parse,
  700: Number,
  701: Number,
  3802: JSON.parse,
};

export class PostgresClient implements Client {
  readonly #send: (bytes: Uint8Array) => void;
  readonly #startup: Buffer;
  readonly #framer = new Framer();
  /** The requests that have no result yet. The first one has been sent, unless the session is still starting. */
  readonly #queue: { readonly request: DatabaseRequest; readonly done: Done }[] = [];
  #state: 'new' | 'starting' | 'open' | 'closed' = 'new';
  #columns: ReturnType<FieldReader['columns']> = [];
  #rows: object[] = [];
  #result: object[] | QueryError = [];

  constructor({ user = 'postgres', database = 'postgres' }: DatabaseSpec, send: (bytes: Uint8Array) => void) {
    this.#send = send;
    this.#startup = message('', integer(protocolVersion, 4), 'user', user, 'database', database, '');
  }

  request(request: DatabaseRequest, done: Done): void {
    this.#queue.push({ request, done });
    if (this.#state === 'closed') this.closed();
    else if (this.#state === 'new') {
      this.#state = 'starting';
      this.#send(this.#startup);
    } else if (this.#state === 'open' && this.#queue.length === 1) this.#send(encode(request));
  }

  received(bytes: Buffer): void {
    this.#framer.add(bytes);
    for (let next = this.#framer.next(); next !== undefined; next = this.#framer.next()) {
      this.#handle(next.type, next.fields);
    }
  }

  closed(): void {
    this.#state = 'closed';
    const error =
      this.#result instanceof QueryError
        ? this.#result
        : new QueryError('08006', 'the connection was closed');
    for (const { done } of this.#queue.splice(0)) done(error);
  }

  #handle(type: string, fields: FieldReader): void {
    if (type === 'T') this.#columns = fields.columns();
    else if (type === 'D') this.#rows.push(this.#rowOf(fields.values()));
    else if (type === 'C') this.#result = this.#rows.splice(0);
    else if (type === 'G') {
      const input = Buffer.from(this.#queue[0]?.request.input ?? '');
      this.#send(Buffer.concat([message('d', input), message('c')]));
    } else if (type === 'E') {
      const error = fields.error();
      this.#result = new QueryError(error.code, error.message);
    } else if (type === 'Z') this.#ready();
  }

  #rowOf(values: readonly (Buffer | null)[]): object {
    return Object.fromEntries(
      this.#columns.map(({ name, type }, index) => {
        const value = values[index];
        return [name, value ? (parsers[type] ?? String)(value.toString()) : null];
      }),
    );
  }

  #ready(): void {
    const answered = this.#state === 'open' ? this.#queue.shift() : undefined;
    const [next] = this.#queue;
    const result = this.#result;
    this.#state = 'open';
    this.#result = [];
    this.#rows = [];
    answered?.done(result);
    if (next !== undefined) this.#send(encode(next.request));
  }
}

function encode({ text, parameters = [] }: DatabaseRequest): Buffer {
  if (parameters.length === 0) return message('Q', text);
  const none = integer(0, 2);
  return Buffer.concat([
    message('P', '', text, none),
    message('B', '', '', none, integer(parameters.length, 2), ...parameters.map(encodeValue), none),
    message('D', 'P'),
    message('E', '', integer(0, 4)),
    message('S'),
  ]);
}

function encodeValue(value: unknown): Buffer {
  if (value === null || value === undefined) return integer(-1, 4);
  const json =
    typeof value === 'object'
      ? value instanceof Date
        ? value.toISOString()
        : JSON.stringify(value)
      : undefined;
  const bytes = Buffer.from(json ?? String(value));
  return Buffer.concat([integer(bytes.length, 4), bytes]);
}
