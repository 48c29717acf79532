/** Finds the line of a program that has sent a statement. Only recorded runs do this. */
import { unguarded } from '../guards/guards.ts';
import { framesOf, stackHere, whereIn } from '../guards/nondeterminism.ts';
import type { StreamSocket } from '../world/sockets/api.ts';
import type { Statement } from './dialect.ts';

/** @returns `file:line`; undefined if it knows no better than the stack */
export type FindLine = (client: string, statement: Statement) => string | undefined;

/** Remembers the stack of each write to a connection, until its bytes arrive. */
export class Origins {
  /** By the position of their first byte in the stream. */
  readonly #writes: { readonly offset: number; readonly where: string | undefined }[] = [];
  #offset = 0;
  #where: string | undefined;

  constructor(socket: StreamSocket) {
    socket.onPeerWrite = (offset) => void this.#writes.push({ offset, where: unguarded(lineOnStack) });
  }

  /** The next bytes of the stream, cut where their origin changes. */
  *split(bytes: Uint8Array): Generator<readonly [Uint8Array, string | undefined]> {
    for (let done = 0; done < bytes.length; ) {
      while (this.#writes[0] !== undefined && this.#writes[0].offset <= this.#offset) this.#where = this.#writes.shift()!.where;
      const size = Math.min(bytes.length - done, (this.#writes[0]?.offset ?? Number.POSITIVE_INFINITY) - this.#offset);
      yield [bytes.subarray(done, done + size), this.#where];
      done += size;
      this.#offset += size;
    }
  }
}

/** The innermost line of the user's own code, including the functions that await the running one. */
const lineOnStack = (): string | undefined =>
  whereIn(framesOf(stackHere()).filter((frame) => !frame.includes('node_modules/')))?.replace(/:\d+$/, '');
