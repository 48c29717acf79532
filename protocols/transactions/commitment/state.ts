import type { Shape } from '../../building-blocks/shape.ts';
import type { Host, Message } from '../../host.ts';

/**
 * Defines a participant's data and the changes that transactions can make to it. See `createTwoPhaseCommit` for an example.
 *
 * It must be a deterministic state machine, with no access to a clock, randomness or the host, because its calls are replayed
 * from the log after a crash. All methods take effect immediately, and the participant makes their effects durable.
 */
export interface ParticipantState<Request = unknown, Saved = unknown> {
  /** The shape of a valid request. Requests that do not match are refused. */
  readonly request: Shape<Request>;
  /**
   * Reserves what the request needs, so that neither `commit` nor `abort` can fail.
   *
   * @throws Refused to vote no, with the error's message as the reason. The state must remain unchanged.
   */
  prepare(request: Request, transaction: string): void;
  /** Completes a prepared request. */
  commit(request: Request, transaction: string): void;
  /** Undoes a prepared request. */
  abort(request: Request, transaction: string): void;
  /**
   * Returns the data under a key for a client that reads outside a transaction. It must not change the state. If you omit this
   * method, reads are refused.
   *
   * @throws Refused if the data cannot be read now.
   */
  read?(key: string): Message;
  /** Returns the complete state as plain JSON data, including prepared requests. */
  save(): Saved;
  /** Restores a state that `save` returned. Called on a new instance only, before anything else. */
  load(saved: Saved): void;
  /** Returns the state to expose to invariants, reports and operators. */
  view?(): object;
  /** Reports further facts of a contract. Called at each boot, once the state has been recovered. */
  report?(host: Pick<Host, 'report'>): void;
}
