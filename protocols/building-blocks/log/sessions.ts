/**
 * Client sessions: each command takes effect once, however often it is in the log (Ongaro & Ousterhout, §8; thesis §6.3).
 * They are part of the replicated state, so every decision here depends on the log alone.
 */
import { hashText, withMember, withoutMember } from '../hash.ts';
import type { Result } from './entry.ts';

/** Whether a command must be executed, was the last one to be executed, or is older than that. */
export type Freshness = 'new' | 'repeated' | 'superseded';

export function freshness(lastSeq: number, seq: number): Freshness {
  if (seq > lastSeq) return 'new';
  return seq === lastSeq ? 'repeated' : 'superseded';
}

interface Session {
  /** The index of the entry that used it last. */
  readonly index: number;
  readonly seq: number;
  /** The result of command `seq`, for retries; undefined if it was rejected. */
  readonly result: Result | undefined;
  readonly hash: number;
}

/** A session as plain data. */
export type SavedSession = readonly [
  id: string,
  index: number,
  seq: number,
  result: Result,
  isRejected?: boolean | undefined,
];

/** At most `max` sessions; the least recently used one expires, in the order of the log. */
export class Sessions {
  readonly #max: number;
  /** The least recently used one first. */
  readonly #sessions = new Map<string, Session>();
  #hash = 0;

  constructor(max: number) {
    this.#max = max;
  }

  /** Equal for equal sessions in an equal order of use. */
  get hash(): number {
    return this.#hash;
  }

  save(): SavedSession[] {
    return [...this.#sessions].map(([id, { index, seq, result }]) =>
      result === undefined ? [id, index, seq, null, true] : [id, index, seq, result],
    );
  }

  load(saved: readonly SavedSession[]): void {
    for (const [id, index, seq, result, isRejected] of saved) {
      this.use(id, index, seq, isRejected ? undefined : result);
    }
  }

  find(id: string): Session | undefined {
    return this.#sessions.get(id);
  }

  /** Opens a session for the entry at `index`. */
  open(id: string, index: number): void {
    this.use(id, index, 0, null);
    if (this.#sessions.size <= this.#max) return;
    const [oldest] = this.#sessions.keys();
    this.#remove(oldest!);
  }

  /** Records that the entry at `index` executed command `seq` of a session. */
  use(id: string, index: number, seq: number, result: Result | undefined): void {
    this.#remove(id);
    const hash = hashText(`${id} ${index} ${seq} ${JSON.stringify(result)}`);
    this.#sessions.set(id, { index, seq, result, hash });
    this.#hash = withMember(this.#hash, hash);
  }

  #remove(id: string): void {
    const session = this.#sessions.get(id);
    if (session === undefined) return;
    this.#sessions.delete(id);
    this.#hash = withoutMember(this.#hash, session.hash);
  }
}
