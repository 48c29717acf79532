/** Messages between lock clients, the servers that keep the locks, and the guarded resource. */
import { count, flag, integer, nullable, number, object, optional, text } from '../building-blocks/shape.ts';
import type { LockInfo } from './lock.ts';

/** Messages are type aliases, because TypeScript does not accept an interface where plain data is required. */
export type AcquireRequest = {
  readonly key: string;
  readonly owner: string;
  /** Time to live in milliseconds; null for a lock that never expires, like a Redis key without `PX`. */
  readonly ttlMs: number | null;
  /** Queues the owner if the key is locked. It keeps its place for `ttlMs` and has to ask again before then. */
  readonly fair: boolean;
  /** See `LockOptions` for these. */
  readonly shared?: boolean;
  readonly limit?: number;
  readonly metadata?: string;
};

export type OwnedKey = { readonly key: string; readonly owner: string };

export type RenewRequest = OwnedKey & { readonly ttlMs: number };

/** Null if the key is locked by another owner, or another owner is next in the queue. */
export type Grant = { readonly token: number | null } | null;

/** What clients ask of the servers that keep the locks. */
export type LockRequests = {
  /**
   * `SET key owner NX PX ttl`. Repeated by the owner, it returns the same grant; only a fair request then restarts the
   * ttl.
   */
  acquire(ask: AcquireRequest): Grant;
  /** Compare and delete: whether the owner held the key. */
  release(ask: OwnedKey): boolean;
  /** Compare and expire: whether the owner holds the key. Never shortens the remaining time. */
  renew(ask: RenewRequest): boolean;
  info(ask: { readonly key: string }): LockInfo | null;
  forceUnlock(ask: { readonly key: string }): boolean;
};

export type LockWire = LockRequests & {
  write(ask: Write): null;
};

export type Write = {
  readonly key: string;
  readonly holder: string;
  readonly token: number | null;
  readonly value: number;
};

const owned = { key: text, owner: text };

/** The shapes of `LockRequests`. */
export const lockRequests = {
  acquire: object({
    ...owned,
    ttlMs: nullable(number),
    fair: flag,
    shared: optional(flag),
    limit: optional(integer(1)),
    metadata: optional(text),
  }),
  release: object(owned),
  renew: object({ ...owned, ttlMs: number }),
  info: object({ key: text }),
  forceUnlock: object({ key: text }),
};

export const resourceWrite = object({ key: text, holder: text, token: nullable(count), value: number });
