/** How workloads record what their clients do. */
import type { Answer } from '../check/index.ts';

/** An operation that a client asks for. */
export interface Invocation {
  /** The function, as the model names it: `get`, `put`, `cas` and so on. */
  readonly f: string;
  /** Operations on different keys are checked independently. */
  readonly key?: string;
  /** The argument, such as the value to write. */
  readonly value?: unknown;
  /** What reports show in place of all that: `POST /bookings {"seat":"1A"}`. */
  readonly title?: string;
  /** Identifies what is really sent. The log of a server may have some of these fields. */
  readonly request?: Readonly<Record<string, string>>;
  /** It repeats an operation whose answer never arrived, so its client must not learn anything from the answer. */
  readonly isUnanswered?: boolean;
  /** It shows what the system does when nothing goes wrong, so its client must not provoke anything, such as by hanging up early. */
  readonly isUndisturbed?: boolean;
}

/** The answer, as the model expects it: the value read, or whether a conditional operation took effect. */
export interface Reply {
  readonly value?: unknown;
  readonly ok?: boolean;
  /** What the answer means, if that is more than a success: the system may have answered by turning the operation down. */
  readonly answer?: Answer;
}

/**
 * Records the operations of one client in the history that checks judge. It lasts until the client's machine restarts, and performs
 * one operation at a time.
 *
 * @example
 * import type { Session } from 'skerry';
 *
 * const read = (session: Session, get: (key: string) => Promise<unknown>) =>
 *   session.operate({ f: 'get', key: 'x' }, async () => ({ value: await get('x') }));
 */
export interface Session {
  /**
   * Performs an operation and records it: `ok` with the reply, `fail` if it was refused, `info` (outcome unknown) for any
   * other error. The `answer` of an error is recorded like that of a reply. Never rejects.
   * Resolves with undefined unless the operation was ok, and not at all if the client is killed.
   */
  operate(invocation: Invocation, run: () => Promise<Reply>): Promise<Reply | undefined>;
}
