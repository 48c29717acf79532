import type { Message } from '../../host.ts';
import type { MachineTime } from '../../log/state.ts';
import type { Shape } from '../../shape.ts';
import type { Results } from './messages.ts';

/** The step that a service executes or compensates. */
export interface StepContext {
  readonly saga: string;
  /** From 1. */
  readonly step: number;
  /** Of earlier steps, by their names. */
  readonly results: Results;
}

/**
 * The data of a service, and what the steps of sagas can do to it. It is a deterministic state machine: it has no clock,
 * no randomness and no machine, because after a crash the same calls are repeated from the log. All methods take effect at
 * once; the service makes them durable.
 * `createSaga` has an example.
 */
export interface ServiceState<Request = unknown, Result = unknown, Saved = unknown> {
  /** What requests look like. Others are refused. */
  readonly request: Shape<Request>;
  /**
   * Executes a step. Later steps and the client get its result, which is plain JSON data.
   *
   * @throws Refused it cannot be executed, for this reason. Nothing has changed.
   */
  act(request: Request, context: StepContext): Result;
  /** Undoes a step that was executed. It must not fail. */
  compensate(request: Request, context: StepContext): void;
  /**
   * Answers a step of the kind `query`, and changes nothing. Without it, queries are refused.
   *
   * @throws Refused the saga must not continue, for this reason
   */
  query?(request: Request, results: Results): Result;
  /**
   * Answers a client that asks for the data under a key, outside of any saga, and changes nothing. Without it, reads are refused.
   *
   * @throws Refused the data cannot be read now
   */
  read?(key: string): Message;
  /** The complete state as plain JSON data. */
  save(): Saved;
  /** Restores a state that `save` returned. Called on a new instance only, before anything else. */
  load(saved: Saved): void;
  /** What invariants, reports and operators may see, besides `StepsView`. */
  view?(): object;
  /**
   * Called when the service starts to make everything so far durable. The function that it returns is called when that is
   * done; what has been stored may then be published.
   */
  onSync?(): () => void;
  /**
   * Present if the state has reservations or anything else that expires. `pass` is called before each step and when something
   * is due. The time is in milliseconds, never goes back, and stands still while the service is down.
   */
  readonly time?: MachineTime;
}
