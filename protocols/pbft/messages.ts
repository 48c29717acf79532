/** The messages of PBFT. Replicas know who sent each of them, so that none needs a signature. */

import type { Operation, Query } from '../building-blocks/log/entry.ts';
import type { Snapshot } from '../building-blocks/log/snapshot.ts';
import type { StateMachine, Written } from '../building-blocks/log/state.ts';
import { shapesOf } from '../building-blocks/log/state.ts';
import {
  count,
  flag,
  list,
  nullable,
  object,
  type Shape,
  text,
  tuple,
  variants,
} from '../building-blocks/shape.ts';
import type { HostId, Message } from '../host.ts';

export type Command =
  | { readonly kind: 'register' }
  | {
      readonly kind: 'write';
      readonly session: string;
      /** Counts the operations of a session from 1. */
      readonly seq: number;
      readonly operation: Operation;
    }
  | { readonly kind: 'read'; readonly query: Query };

export type Answer =
  | Written
  | { readonly status: 'registered'; readonly session: string }
  | { readonly status: 'read'; readonly value: Message };

/** A vote for a request to be the one with this number. An empty request does nothing. */
export interface Vote {
  readonly view: number;
  readonly sequence: number;
  /** The text of the request instead of a digest, so that a replica never has to fetch it. */
  readonly request: string;
}

/** What a replica reports when it leaves a view (Castro & Liskov, 2002, §4.5.1). */
export interface ViewChange {
  /** The view that it enters. */
  readonly view: number;
  /** Its last stable checkpoint. */
  readonly stable: number;
  /** All checkpoints that it has. */
  readonly checkpoints: readonly number[];
  /** The set P: for each number the request that it prepared last, with the view. */
  readonly prepared: readonly Vote[];
  /** The set Q: for each number every request that it accepted from a primary, with the latest view. */
  readonly accepted: readonly Vote[];
}

/** View changes by the replicas that made them. */
export type ViewChanges = readonly (readonly [author: HostId, change: ViewChange])[];

export interface Status {
  readonly view: number;
  /** Whether the replica takes part in the view, or waits for its primary. */
  readonly isActive: boolean;
  /** Whether it wants the next view. */
  readonly isImpatient: boolean;
  /** The last number up to which it needs no more votes. */
  readonly settled: number;
  /** Its latest checkpoint. */
  readonly checkpoint: number;
}

/** A replica's response to a status request. A faulty replica can report anything. */
export interface PbftStatus {
  readonly view: number;
  readonly isActive: boolean;
  readonly executed: number;
  /** Statistics for the time since the replica booted. */
  readonly statistics: { readonly executed: number; readonly viewChanges: number };
}

export type PbftWire = {
  /** `id` tells apart equal commands of one client; a retry keeps it. */
  request(request: { readonly id: number; readonly command: Command }): Answer;
  prePrepare(vote: Vote): void;
  prepare(vote: Vote): void;
  commit(vote: Vote): void;
  /** What the sender got from the authors, and its own: it vouches for all of them. */
  viewChange(request: { readonly view: number; readonly changes: ViewChanges }): void;
  /** The view changes from which the requests of the new view follow. */
  newView(request: { readonly view: number; readonly changes: ViewChanges }): void;
  /** From a replica, which needs no reply, or without a status from a client. */
  status(status: Status | null): PbftStatus;
  /** The checkpoint with this number; null if the replica does not have it. */
  fetch(request: { readonly sequence: number }): Snapshot | null;
};

const vote: Shape<Vote> = object({ view: count, sequence: count, request: text });
const changes = object({
  view: count,
  changes: list(
    tuple(
      text,
      object({
        view: count,
        stable: count,
        checkpoints: list(count),
        prepared: list(vote),
        accepted: list(vote),
      }),
    ),
  ),
});

export function shapesFor(machine: StateMachine) {
  const { operation, query } = shapesOf(machine);
  const command = variants('kind', {
    register: object({}),
    write: object({ session: text, seq: count, operation }),
    read: object({ query }),
  });
  return {
    request: object({ id: count, command }),
    prePrepare: vote,
    prepare: vote,
    commit: vote,
    viewChange: changes,
    newView: changes,
    status: nullable(
      object({ view: count, isActive: flag, isImpatient: flag, settled: count, checkpoint: count }),
    ),
    fetch: object({ sequence: count }),
  };
}
