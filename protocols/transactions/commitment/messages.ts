/** Messages between the coordinator, participants and clients of a commit protocol. */

import {
  anything,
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

export type Decision = 'commit' | 'abort';

/** Maps each participant in a transaction to its request. The request's format depends on the participant. */
export type Requests = Readonly<Record<HostId, Message>>;

/** `reason`: why the participant cannot do what was requested. */
export type Vote = { readonly vote: 'yes' } | { readonly vote: 'no'; readonly reason: string };

/**
 * `reason`: which participant caused the abort, and why. `failure`: which participants have not executed their part of a
 * commit, and why; only if reservations expire.
 */
export type Outcome =
  | { readonly decision: 'commit'; readonly failure?: string }
  | { readonly decision: 'abort'; readonly reason: string };

/**
 * Where a machine is with a transaction that it has not decided. `uncertain` participants have voted yes; `announced` ones also
 * know that all others have. `coordinating`: the coordinator is at work. `recovering`: the machine has restarted since, and
 * only learns the decision from others.
 */
export type Stage = 'coordinating' | 'recovering' | 'uncertain' | 'announced';

/** What a machine knows about a transaction: its decision, or its stage if there is none. */
export type Knowledge = { readonly decision: Decision } | { readonly decision: null; readonly stage: Stage };

export type CommitWire = ReadWire & {
  /** To the coordinator: assigns the id of a new transaction. An id that is never submitted has no effect. */
  begin(ask: null): { transaction: string };
  /**
   * To the coordinator: executes the transaction, or returns its outcome if it was submitted before. Null if the
   * outcome has been forgotten.
   */
  submit(ask: { transaction: string; requests: Requests }): { outcome: Outcome | null };
  /** To a participant: requests its vote. After a yes it must be able to commit, even after a crash. */
  prepare(ask: {
    transaction: string;
    participants: readonly HostId[];
    request: Message;
    horizon: Horizon;
  }): Vote;
  /** To a participant: all participants have voted yes. Only three-phase commit says so before it decides. */
  announce(ask: { transaction: string }): null;
  /**
   * To a participant, which acknowledges a commit once it is durable. If reservations expire, the request comes with it, and the
   * participant may fail to execute it.
   */
  decide(ask: {
    transaction: string;
    decision: Decision;
    horizon: Horizon;
    request?: Message;
  }): { readonly failure: string } | null;
  /** From a participant in doubt, or a coordinator that has restarted, to any other machine. */
  inquire(ask: { transaction: string }): Knowledge;
};

const transaction = text;

export const coordinatorShapes: Shapes<CommitWire> = {
  begin: nothing,
  submit: object({ transaction, requests: record(anything) }),
  inquire: object({ transaction }),
};

/** @param request what the participant can be asked to do */
export const participantShapes = (request: Shape<Message>): Shapes<CommitWire> => ({
  prepare: object({ transaction, participants: list(text), request, horizon: horizonShape }),
  read: readShape,
  announce: object({ transaction }),
  decide: object({
    transaction,
    decision: oneOf('commit', 'abort'),
    horizon: horizonShape,
    request: optional(request),
  }),
  inquire: object({ transaction }),
});
