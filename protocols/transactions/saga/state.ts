import type { MachineTime } from '../../building-blocks/log/state.ts';
import type { Shape } from '../../building-blocks/shape.ts';
import type { Message } from '../../host.ts';
import type { Results } from './messages.ts';

/** The step that a service executes or compensates. */
export interface StepContext {
  readonly saga: string;
  /** The step's number, starting at 1. */
  readonly step: number;
  /** The results of earlier steps, keyed by step name. */
  readonly results: Results;
}

/**
 * Defines a service's data and the changes that saga steps can make to it. See `createSaga` for an example.
 *
 * It must be a deterministic state machine, with no access to a clock, randomness or the host, because its calls are replayed
 * from the log after a crash. All methods take effect immediately, and the service makes their effects durable.
 */
export interface ServiceState<Request = unknown, Result = unknown, Saved = unknown> {
  /** The shape of a valid request. Requests that do not match are refused. */
  readonly request: Shape<Request>;
  /**
   * Executes a step. Later steps and the client get its result, which is plain JSON data.
   *
   * @throws Refused if the step cannot be executed, with the error's message as the reason. The state must remain unchanged.
   */
  act(request: Request, context: StepContext): Result;
  /** Undoes a step that was executed. It must not fail. */
  compensate(request: Request, context: StepContext): void;
  /**
   * Handles a step of the kind `query`. It must not change the state. If you omit this method, queries are refused.
   *
   * @throws Refused to stop the saga, with the error's message as the reason.
   */
  query?(request: Request, results: Results): Result;
  /**
   * Returns the data under a key for a client that reads outside a saga. It must not change the state. If you omit this method,
   * reads are refused.
   *
   * @throws Refused if the data cannot be read now.
   */
  read?(key: string): Message;
  /** Returns the complete state as plain JSON data. */
  save(): Saved;
  /** Restores a state that `save` returned. Called on a new instance only, before anything else. */
  load(saved: Saved): void;
  /** Returns the state to expose to invariants, reports and operators, in addition to `StepsView`. */
  view?(): object;
  /**
   * Called when the service starts syncing its changes to disk. Return a callback to run once they are durable, at which point it
   * is safe to publish them.
   */
  onSync?(): () => void;
  /**
   * Provide this if the state contains anything that expires, such as reservations. Its `pass` method is called before each step
   * and whenever something is due. The time is in milliseconds, never goes backwards, and does not advance while the service is
   * down.
   */
  readonly time?: MachineTime;
}
