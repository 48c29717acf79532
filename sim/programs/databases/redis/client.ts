/** A Redis client for `init` and for direct queries. A result is a text, a number, null, or a list of results. */
import type { DatabaseSpec } from '../../../engine/scenario/machines/spec.ts';
import { type Client, type DatabaseRequest, type Done, QueryError } from '../dialect.ts';
import { encodeCommand, Parser, type Value, wordsOf } from './wire.ts';

export class RedisClient implements Client {
  readonly #send: (bytes: Uint8Array) => void;
  readonly #parser = new Parser();
  readonly #waiting: Done[] = [];
  /** The password, until it has been sent. */
  #password: string | undefined;
  #isClosed = false;

  constructor({ password }: DatabaseSpec, send: (bytes: Uint8Array) => void) {
    this.#send = send;
    this.#password = password;
  }

  request({ text, parameters = [] }: DatabaseRequest, done: Done): void {
    const password = this.#password;
    this.#password = undefined;
    if (password !== undefined) this.request({ text: 'AUTH', parameters: [password] }, () => {});
    const words = [...wordsOf(text), ...parameters];
    // Redis does not answer an empty command.
    if (words.length === 0) words.push('');
    this.#waiting.push(done);
    if (this.#isClosed) this.closed();
    else this.#send(encodeCommand(words));
  }

  received(bytes: Buffer): void {
    for (const { value } of this.#parser.add(bytes)) this.#waiting.shift()?.(plain(value));
  }

  closed(): void {
    this.#isClosed = true;
    for (const done of this.#waiting.splice(0)) done(new QueryError('CLOSED', 'the connection was closed'));
  }
}

const plain = (value: Value): unknown =>
  Array.isArray(value) ? value.map(plain) : Buffer.isBuffer(value) ? value.toString() : value;
