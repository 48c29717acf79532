/** Tells who has asked for each statement on a connection, from what the program has noted about its writes. */
import type { AccessOrigin, Claim, NotedWrite } from '../../engine/world/programs/accesses.ts';

export class Origins {
  /** The writes that have not arrived yet. */
  readonly #writes: NotedWrite[];
  /** The statements that a client library has announced, and that have not arrived yet. */
  readonly #claims: Claim[] = [];
  #offset = 0;
  #writer: AccessOrigin;

  constructor(writes: NotedWrite[], unknown: AccessOrigin) {
    this.#writes = writes;
    this.#writer = unknown;
  }

  /** The next bytes of the stream, cut where their origin changes. */
  *split(bytes: Uint8Array): Generator<Uint8Array> {
    const nextOffset = () => this.#writes[0]?.offset ?? Number.POSITIVE_INFINITY;
    for (let done = 0; done < bytes.length;) {
      while (nextOffset() <= this.#offset) {
        const { origin, claims = [] } = this.#writes.shift()!;
        this.#writer = origin;
        for (const claim of claims) this.#claims.push(claim);
      }
      const size = Math.min(bytes.length - done, nextOffset() - this.#offset);
      yield bytes.subarray(done, done + size);
      done += size;
      this.#offset += size;
    }
  }

  /** In a recorded run, the writes of which nothing has arrived. Empty if one has arrived in part, because they could not be decoded. */
  missing(): Uint8Array[] {
    return this.#writes[0]?.offset === this.#offset ? this.#writes.flatMap(({ bytes }) => bytes ?? []) : [];
  }

  /** The origin of a statement in the current piece. Claims that it has overtaken are for statements that were never sent. */
  take(key?: string): AccessOrigin {
    const at = key === undefined ? -1 : this.#claims.findIndex((claim) => claim.key() === key);
    return this.#claims.splice(0, at + 1).at(-1)?.origin ?? this.#writer;
  }
}
