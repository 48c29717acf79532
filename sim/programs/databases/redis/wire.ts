/** The Redis serialization protocol, versions 2 and 3. */
import { QueryError } from '../dialect.ts';

/** Maps and sets are arrays, as in version 2. */
export type Value = Buffer | number | null | QueryError | readonly Value[];

export interface ParsedReply {
  /** The first byte of the reply. It is `>` for a message that answers no command. */
  readonly type: string;
  readonly value: Value;
}

/** Cuts a stream into values. A line without a type is an inline command. */
export class Parser {
  /** Where the value that was yielded last begins in the stream. */
  offset = 0;
  #unread: Buffer = Buffer.alloc(0);
  #at = 0;

  /** Where that value ends. */
  get end(): number {
    return this.offset + this.#at;
  }

  *add(bytes: Uint8Array): Generator<ParsedReply> {
    this.#unread = Buffer.concat([this.#unread, bytes]);
    for (;;) {
      this.#at = 0;
      const value = this.#value();
      if (value === undefined) return;
      const type = this.#unread.toString('latin1', 0, 1);
      this.#unread = this.#unread.subarray(this.#at);
      yield { type, value };
      this.offset += this.#at;
    }
  }

  /** Parses the next value; undefined if it is not complete yet. */
  #value(): Value | undefined {
    const end = this.#unread.indexOf('\n', this.#at);
    if (end < 0) return undefined;
    const line = this.#unread.toString('utf8', this.#at, end).replace(/\r$/, '');
    this.#at = end + 1;
    const [type, rest] = [line.charAt(0) || ' ', line.slice(1)];
    if (type === '_' || ('$*'.includes(type) && rest === '-1')) return null;
    if ('+,('.includes(type)) return Buffer.from(rest);
    if (':#'.includes(type)) return type === ':' ? Number(rest) : Number(rest === 't');
    if (type === '-') return new QueryError(rest.split(' ')[0]!, rest);
    if ('$=!'.includes(type))
      return this.#bulk(Math.max(0, Number(rest) || 0))?.subarray(type === '=' ? 4 : 0);
    if ('*~>%'.includes(type)) return this.#list(Number(rest) * (type === '%' ? 2 : 1));
    return wordsOf(line).map((word) => Buffer.from(word));
  }

  #bulk(size: number): Buffer | undefined {
    const start = this.#at;
    this.#at += size + 2;
    return this.#at > this.#unread.length ? undefined : this.#unread.subarray(start, start + size);
  }

  #list(count: number): Value[] | undefined {
    const values: Value[] = [];
    while (values.length < count) {
      const value = this.#value();
      if (value === undefined) return undefined;
      values.push(value);
    }
    return values;
  }
}

const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };

/** The words of a command as one types it into redis-cli, with single or double quotes. */
export const wordsOf = (line: string): string[] =>
  Array.from(
    line.matchAll(/"((?:[^"\\]|\\.)*)"|'([^']*)'|\S+/g),
    ([word, double, single]) =>
      double?.replace(/\\(.)/g, (_, letter) => escapes[letter] ?? letter) ?? single ?? word,
  );

export const encodeCommand = (words: readonly unknown[]): Buffer =>
  Buffer.concat([
    Buffer.from(`*${words.length}\r\n`),
    ...words.flatMap((word) => {
      const bytes = word instanceof Uint8Array ? word : Buffer.from(String(word));
      return [Buffer.from(`$${bytes.length}\r\n`), bytes, Buffer.from('\r\n')];
    }),
  ]);

/** Asks the server to announce every key that is written. */
export const trackingCommand = ['CLIENT', 'TRACKING', 'ON', 'BCAST'];
