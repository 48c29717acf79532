import type { Message } from '../../host.ts';
import type { Shape } from '../../shape.ts';

/**
 * The data of a participant, and what transactions can do to it. It is a deterministic state machine: it has no clock, no
 * randomness and no machine, because after a crash the same calls are repeated from the log. All methods take effect at
 * once; the participant makes them durable.
 * `createTwoPhaseCommit` has an example.
 */
export interface ParticipantState<Request = unknown, Saved = unknown> {
  /** What requests look like. Others are refused. */
  readonly request: Shape<Request>;
  /**
   * Reserves what the request needs, so that neither `commit` nor `abort` can fail.
   *
   * @throws Refused the participant votes no, for this reason. Nothing has changed.
   */
  prepare(request: Request, transaction: string): void;
  /** Completes a prepared request. */
  commit(request: Request, transaction: string): void;
  /** Undoes a prepared request. */
  abort(request: Request, transaction: string): void;
  /**
   * Answers a client that asks for the data under a key, outside of any transaction, and changes nothing. Without it, reads are refused.
   *
   * @throws Refused the data cannot be read now
   */
  read?(key: string): Message;
  /** The complete state as plain JSON data, including prepared requests. */
  save(): Saved;
  /** Restores a state that `save` returned. Called on a new instance only, before anything else. */
  load(saved: Saved): void;
  /** What invariants, reports and operators may see. */
  view?(): object;
}
