/** How workloads record what their clients do. */
import type { Answer } from '../../../check/index.ts';

/** An operation that a client is asked to perform. */
export interface ClientCommand<Name extends string = string> {
  /** The name of the operation, such as `get`, `put` or `cas`. */
  readonly f: Name;
  /** Operations on different keys are checked independently. */
  readonly key?: string;
  /** The argument, such as the value to write. */
  readonly value?: unknown;
}

/** Only the fields of a command, without those that are undefined. */
export function commandOf({
  f,
  key,
  value,
}: Pick<ClientCommand, 'f' | 'value'> & { readonly key?: string | undefined }): ClientCommand {
  if (key === undefined) return value === undefined ? { f } : { f, value };
  return value === undefined ? { f, key } : { f, key, value };
}

/** An operation as the history records it. */
export interface Invocation extends ClientCommand {
  /** Identifies the operation in its run, such as `c1.3`. */
  readonly id?: string | undefined;
  /** The text that reports show instead of the function, key and value, such as `POST /bookings {"seat":"1A"}`. */
  readonly title?: string;
  /** Identifies the request that is actually sent. A server's log may contain some of the same fields. */
  readonly request?: Readonly<Record<string, string>>;

  /**
   * Whether the operation is meant to show how the system behaves when nothing goes wrong. If so, the client must not disturb it,
   * for example by disconnecting early.
   */
  readonly isUndisturbed?: boolean;
  /** How many times its usual timeout the client waits. Default: 1. */
  readonly timeoutFactor?: number;
}

/**
 * An operation's result, in the form that the model expects. `value` is the value that was read, and `ok` says whether a
 * conditional operation took effect.
 */
export interface Reply {
  readonly value?: unknown;
  readonly ok?: boolean;
  /** Classifies a response that is not simply a success, such as one that declines the operation. */
  readonly answer?: Answer;
}

/**
 * Records the operations of one client in the history that checks judge. It lasts until the client's machine restarts. Checks
 * see operations that overlap as those of separate processes.
 *
 * @example
 * import type { Session } from 'skerry';
 *
 * const read = (session: Session, get: (key: string) => Promise<unknown>) =>
 *   session.operate({ f: 'get', key: 'x' }, async () => ({ value: await get('x') }));
 */
export interface Session {
  /**
   * Performs an operation and records its outcome in the history:
   *
   * - `ok`, along with the reply, if `run` resolves.
   * - `fail`, if the operation was refused.
   * - `info` (outcome unknown), for any other error.
   *
   * A programming error, such as a `TypeError` that is not the network error of `fetch`, also violates `no-uncaught-error`.
   *
   * If the error has an `answer`, it is recorded in the same way as a reply's.
   *
   * The promise resolves with the reply if the outcome is `ok`, and with `undefined` otherwise. It never rejects, and it never
   * settles if the client is killed.
   */
  operate(invocation: Invocation, run: () => Promise<Reply>): Promise<Reply | undefined>;
}
