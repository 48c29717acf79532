/** Finds the lines with which the requests and responses of HTTP/1 begin (RFC 9112, §3 and §4), however the bytes are cut. */

import { asBuffer } from '../abi/structs.ts';

export interface RequestStart {
  readonly method: string;
  readonly url: string;
}

const lineBytesMax = 8192;
const requestLine = /([A-Z]{3,16}) (\S+) HTTP\/1\.[01]\r?\n/;
const partOfRequestLine = /^([A-Z]{0,16}|[A-Z]{3,16} [!-~]*( [HTP/.01]*\r?)?)$/;
/** Interim responses, such as `100 Continue`, answer nothing. 101 ends HTTP on its connection. */
const finalStatusLine = /^HTTP\/1\.[01] (101|[2-5]\d\d)/m;

const textOf = (bytes: Uint8Array): string => asBuffer(bytes).toString('latin1');

/** Follows one connection, on which requests and responses take turns. It skips headers and bodies without decoding them. */
export class StartLines {
  /** `other` once it is clear that the connection does not carry HTTP/1, or no longer does. */
  #awaited: 'first request' | 'request' | 'response' | 'other' = 'first request';
  /** The end of the earlier bytes, in which the awaited line may have begun. */
  #rest = '';

  get isOtherProtocol(): boolean {
    return this.#awaited === 'other';
  }

  /** Returns the request that these bytes begin, if any. */
  fromClient(bytes: Uint8Array): RequestStart | undefined {
    if (this.#awaited === 'response' || this.#awaited === 'other') return undefined;
    const text = this.#continuedBy(bytes);
    const match = requestLine.exec(text);
    if (this.#awaited === 'first request' && match?.index !== 0) {
      if (!partOfRequestLine.test(text)) this.#awaited = 'other';
      return undefined;
    }
    if (match === null) return undefined;
    [this.#awaited, this.#rest] = ['response', ''];
    return { method: match[1]!, url: match[2]! };
  }

  /** Returns the status of the response that these bytes begin, if any. */
  fromServer(bytes: Uint8Array): number | undefined {
    // A server may send an error to a client that has said nothing.
    if (this.#awaited === 'first request')
      this.#awaited = textOf(bytes).startsWith('HTTP/') ? 'request' : 'other';
    if (this.#awaited !== 'response') return undefined;
    const status = finalStatusLine.exec(this.#continuedBy(bytes))?.[1];
    if (status === undefined) return undefined;
    [this.#awaited, this.#rest] = [status === '101' ? 'other' : 'request', ''];
    return Number(status);
  }

  #continuedBy(bytes: Uint8Array): string {
    const text = this.#rest + textOf(bytes);
    this.#rest = text.slice(text.lastIndexOf('\n') + 1).slice(-lineBytesMax);
    return text;
  }
}
