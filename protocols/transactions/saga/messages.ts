/** Messages between the orchestrator, services and clients of a saga. */

import {
  anything,
  count,
  flag,
  integer,
  list,
  nothing,
  object,
  oneOf,
  optional,
  record,
  type Shape,
  text,
} from '../../building-blocks/shape.ts';
import type { HostId, Message, Shapes } from '../../host.ts';
import { type Horizon, horizonShape } from '../ids.ts';
import { type ReadWire, readShape } from '../read.ts';

/**
 * `compensatable` steps can be undone; the default. A `query` changes nothing and needs no compensation. A
 * `retriable` step cannot be undone, so it comes after all steps that may fail and is retried until it succeeds
 * (Mehrotra et al., *A Transaction Model for Multidatabase Systems*, ICDCS 1992).
 */
export type StepKind = 'compensatable' | 'query' | 'retriable';

/** One local transaction of a saga: a request to a service, and how the orchestrator retries it. */
export interface Step {
  readonly service: HostId;
  /** The request to send. Its format depends on the service. */
  readonly request: Message;
  /** The name under which later steps and the client receive this step's result. It also appears in failure messages. */
  readonly name?: string;
  readonly kind?: StepKind;
  /** Whether the step starts together with the one before it, instead of after it. */
  readonly isParallel?: boolean;
  /**
   * Overrides the orchestrator's `stepTimeout` option for this step. Likewise, `attempts` and `backoffMs` override its `attempts`
   * and `backoff` options.
   */
  readonly timeoutMs?: number;
  readonly attempts?: number;
  readonly backoffMs?: number;
}

/** The results of the completed steps, keyed by step name. */
export type Results = Readonly<Record<string, Message>>;

/** What a service answers: the result of a step, or why it cannot be executed. */
export type StepAnswer =
  | { readonly status: 'done'; readonly result: Message }
  | { readonly status: 'refused'; readonly reason: string };

/** `parked`: a compensation failed too often, and is only retried on an operator's request. */
export type SagaOutcome = 'done' | 'compensated' | 'parked';

/** How a saga ended. */
export interface Ending {
  readonly outcome: SagaOutcome;
  /** Unless it is done: which step failed, and why. */
  readonly reason?: string;
  /** If it is done. */
  readonly results?: Results;
}

/** Steps are numbered from 1. */
export type SagaWire = ReadWire & {
  /**
   * To the orchestrator: assigns the id of a new saga. An id that is never submitted has no effect.
   * `parallel` lists the steps that start together with the one before.
   */
  begin(ask: null): { saga: string };
  /**
   * To the orchestrator: executes the saga, or returns its outcome if it was submitted before. Null if the outcome
   * has been forgotten.
   */
  submit(ask: { saga: string; steps: readonly Step[] }): Ending | { outcome: null };
  /** To a service: executes a step. */
  act(ask: { saga: string; step: number; request: Message; results: Results; horizon: Horizon }): StepAnswer;
  /** To a service: answers a question, and changes nothing. */
  query(ask: { saga: string; request: Message; results: Results }): StepAnswer;
  /** To a service: undoes a step, or prevents it if it has not been executed yet. */
  compensate(ask: { saga: string; step: number; horizon: Horizon }): null;
  /** From an operator to the orchestrator: returns the parked sagas. */
  parked(ask: null): { sagas: readonly string[] };
  /** From an operator to the orchestrator: resumes a parked saga where it stopped. */
  unpark(ask: { saga: string }): Ending;
};

const step = object({
  service: text,
  request: anything,
  name: optional(text),
  kind: optional(oneOf('compensatable', 'query', 'retriable')),
  isParallel: optional(flag),
  timeoutMs: optional(integer(1)),
  attempts: optional(integer(1)),
  backoffMs: optional(count),
});

export const orchestratorShapes: Shapes<SagaWire> = {
  begin: nothing,
  submit: object({ saga: text, steps: list(step) }),
  parked: nothing,
  unpark: object({ saga: text }),
};

/** @param request what the service can be asked to do */
export function serviceShapes(request: Shape<Message>): Shapes<SagaWire> {
  const known = { saga: text, step: integer(1), horizon: horizonShape };
  const results = record(anything);
  return {
    act: object({ ...known, request, results }),
    query: object({ saga: text, request, results }),
    read: readShape,
    compensate: object(known),
  };
}
