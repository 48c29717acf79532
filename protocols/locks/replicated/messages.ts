/** Messages between the replicated servers, their sentinel, and clients. */

import {
  count,
  list,
  nothing,
  nullable,
  number,
  object,
  text,
  variants,
} from '../../building-blocks/shape.ts';
import type { ReplyOf, RequestOf, Shapes } from '../../host.ts';
import { type LockRequests, type LockWire, lockRequests } from '../messages.ts';
import type { TableState } from '../table.ts';
import type { Position } from './failover.ts';

export type Status = Position & {
  /** Whether the server is the primary of the epoch that it has promised. */
  readonly isPrimary: boolean;
  /** The latest epoch that the server knows. It accepts nothing from earlier ones. */
  readonly promised: number;
};

/** The whole state of a primary at one position. */
export type Copy = Position & { readonly table: TableState };

/** A client's request that a replica forwards to the primary. */
export type Relayed = {
  [K in keyof LockRequests]: { readonly kind: K; readonly ask: RequestOf<LockRequests, K> };
}[keyof LockRequests];

export type ReplicatedWire = LockWire & {
  status(ask: null): Status;
  /** Promises to accept nothing from primaries of earlier epochs. */
  stop(ask: { readonly epoch: number }): Status;
  /** Makes the server the primary for this epoch. Returns `false` if it has promised a later epoch or has already led this one. */
  lead(ask: { readonly epoch: number }): boolean;
  /**
   * Stores a copy sent by the primary. Returns `true` once the copy is durable, or `false` if the server has promised a later
   * epoch.
   */
  copy(ask: Copy): boolean;
  /**
   * Forwards a request from a client that cannot reach the primary. The request is refused if this server does not know the
   * primary or the primary refuses it.
   */
  relay(ask: Relayed): ReplyOf<LockRequests, keyof LockRequests>;
};

const untilMs = nullable(number);
const held = {
  token: nullable(count),
  acquiredAt: number,
  ticket: nullable(count),
  ttlMs: nullable(number),
  untilMs,
  renewals: count,
};
const table = object({
  lastToken: count,
  lastTicket: count,
  locked: list(object({ key: text, owner: text, ...held })),
  waiting: list(object({ key: text, owner: text, ticket: count, untilMs })),
});
const epoch = object({ epoch: count });
const { acquire, release, renew, info, forceUnlock } = lockRequests;

export const replicatedShapes: Shapes<ReplicatedWire> = {
  status: nothing,
  stop: epoch,
  lead: epoch,
  copy: object({ epoch: count, offset: count, table }),
  relay: variants('kind', {
    acquire: object({ ask: acquire }),
    release: object({ ask: release }),
    renew: object({ ask: renew }),
    info: object({ ask: info }),
    forceUnlock: object({ ask: forceUnlock }),
  }),
};
