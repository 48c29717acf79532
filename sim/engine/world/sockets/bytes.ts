/** The buffers of sockets. */
import { invariant } from '../../kernel/invariant.ts';

/** Bytes in the order in which they were added, without the boundaries between them. */
export class ByteQueue {
  length = 0;
  #chunks: Uint8Array[] = [];
  /** The index of the first chunk that has not been taken. */
  #first = 0;

  add(bytes: Uint8Array): void {
    this.#chunks.push(bytes);
    this.length += bytes.length;
  }

  /** Removes `count` bytes, which must be there. */
  take(count: number): Uint8Array[] {
    invariant(count >= 0 && count <= this.length, 'only buffered bytes are taken from a socket');
    const taken: Uint8Array[] = [];
    for (let left = count; left > 0; left -= taken.at(-1)!.length) {
      const chunk = this.#chunks[this.#first]!;
      if (chunk.length <= left) this.#first += 1;
      else this.#chunks[this.#first] = chunk.subarray(left);
      taken.push(chunk.length <= left ? chunk : chunk.subarray(0, left));
    }
    this.length -= count;
    if (2 * this.#first >= this.#chunks.length) {
      this.#chunks = this.#chunks.slice(this.#first);
      this.#first = 0;
    }
    return taken;
  }
}

const lengthOf = (chunks: readonly Uint8Array[]): number =>
  chunks.reduce((sum, { length }) => sum + length, 0);

/** A copy of the chunks in one piece. */
export function joined(chunks: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(lengthOf(chunks));
  let at = 0;
  for (const chunk of chunks) {
    whole.set(chunk, at);
    at += chunk.length;
  }
  return whole;
}

/** FNV-1a, for the fingerprint of a run. */
export function hashOf(bytes: Uint8Array): number {
  let hash = 0x811c9dc5 | 0;
  for (let at = 0; at < bytes.length; at += 1) hash = Math.imul(hash ^ bytes[at]!, 0x01000193);
  return hash;
}

/** Makes sense of what programs write to their sockets. */
export interface MessageReader {
  /** A name for the kind of a message, such as `appendEntries`. Undefined if it has none. */
  kindOf(bytes: Uint8Array): string | undefined;
  /** The message without its framing, and as text if possible. */
  readable(bytes: Uint8Array): Uint8Array;
  /**
   * What a counterexample says about a message.
   * @param kind as in the trace: `udp/vote`
   * @param content what `readable` has returned, with one character for each byte. It may be cut short.
   * @param bytes its whole length
   */
  read(kind: string, content: string, bytes: number): ReadMessage;
  /**
   * For a connection that carries many calls at once, as those of gRPC do. Undefined for any other.
   * @param opening the content of the first segment that its client has sent
   */
  readerOf(opening: string): ConnectionReader | undefined;
}

/** Gets the segments of a connection in order, and returns what each adds to a call. Undefined if it only manages the connection. */
export type ConnectionReader = (content: string, isFromClient: boolean) => StreamMessage | undefined;

/** A request or a response, as far as it has arrived. */
export interface StreamMessage extends ReadMessage {
  /** Is the same for a request and its response. */
  readonly stream: number;
}

export interface ReadMessage {
  /** `vote`, `POST /votes`. */
  readonly name: string;
  /** Its fields, or else a text. */
  readonly body: unknown;
  /** Set if its protocol says that it is a request or a response. `refusal` and `reset` are responses that blame the request, or the server. */
  readonly role?: 'call' | 'reply' | 'refusal' | 'reset';
  /** With `role`: whether all of it is there. */
  readonly isLast?: boolean;
  /** With `role`: whether it is sent in chunks, which may go on for as long as its connection. */
  readonly isChunked?: boolean;
}

/** How much of the data in a packet the trace contains. */
const contentBytesMax = 2048;

/** What the trace says about the data in a packet. */
export function describeData(
  chunks: readonly Uint8Array[],
  reader: MessageReader | undefined,
): { bytes: number; content: string } {
  const bytes = joined(chunks);
  const shown = reader?.readable(bytes) ?? bytes;
  return { bytes: bytes.length, content: String.fromCharCode(...shown.subarray(0, contentBytesMax)) };
}
