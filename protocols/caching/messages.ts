/** The messages between clients, caches and the store. */

import {
  count,
  nothing,
  nullable,
  number,
  object,
  optional,
  scalar,
  text,
  variants,
} from '../building-blocks/shape.ts';
import type { Value } from '../clients.ts';
import type { Shapes } from '../host.ts';
import type { OperationId } from '../placement/client-sessions.ts';
import { operationId } from '../placement/messages.ts';
import type { View } from '../placement/view.ts';
import type { EntryInfo, Statistics } from './cache.ts';

export type Operation =
  | { readonly f: 'put'; readonly value: Value; readonly ttl?: number }
  | { readonly f: 'cas'; readonly from: Value; readonly to: Value };

/** Takes effect once, even if the request is repeated. */
export type Write = OperationId & { readonly key: string; readonly operation: Operation };

export type Written = {
  /** The version that was written, or that a failed cas found. */
  readonly version: number;
  /** False if a cas failed. */
  readonly isDone: boolean;
  /** Whether the write was done by an earlier copy of the request. The key may have changed since. */
  readonly isRepeated: boolean;
  /** Present if the write has deleted a value. */
  readonly hasDeleted?: true;
};

/** `ttl` is in milliseconds, and present if the value has a time to live of its own. */
export type Versioned = { readonly value: Value; readonly version: number; readonly ttl?: number };

export type StoreWire = {
  /** Version 0 means that the key was never written. */
  read(request: { readonly key: string }): Versioned;
  write(request: Write): Written;
  /**
   * Returns the next keys that changed after version `after`, one per version, or none if it is null. The reply says
   * after which version they start.
   */
  changes(request: { readonly after: number | null }): {
    readonly after: number;
    readonly keys: readonly string[];
  };
};

/** `view` is the version of the client's latest view. */
type KeyRequest = { readonly key: string; readonly view: number };

type NotAnOwner = {
  readonly status: 'not an owner';
  /** The views that the client does not know. */
  readonly views: readonly View[];
};

export type Lookup =
  | ({ readonly status: 'found' } & Versioned)
  /** The client may load the value and fill the cache, using this token. */
  | { readonly status: 'lease'; readonly token: number }
  /** Another client is loading the value. */
  | { readonly status: 'wait' }
  /** The cache does not follow the changes of the store yet. */
  | { readonly status: 'ask the store' }
  | NotAnOwner;

export type CacheWire = StoreWire & {
  /** Ignores entries that are older than `atLeast`. */
  get(request: KeyRequest & { readonly atLeast: number }): Lookup;
  fill(request: { readonly key: string; readonly token: number } & Versioned): void;
  /** Drops the entry if it is older than `version`. */
  invalidate(request: { readonly key: string; readonly version: number }): void;
  /** Write-through. */
  set(request: KeyRequest & Write): (Written & { readonly status: 'done' }) | NotAnOwner;
  invalidateAll(request: { readonly pattern: string; readonly view: number }): {
    readonly dropped: number;
    readonly views: readonly View[];
  };
  info(request: { readonly key: string }): EntryInfo | null;
  statistics(request: null): Statistics;
};

const write = {
  ...operationId,
  key: text,
  operation: variants('f', {
    put: object({ value: scalar, ttl: optional(number) }),
    cas: object({ from: scalar, to: scalar }),
  }),
};

export const storeShapes: Shapes<StoreWire> = {
  read: object({ key: text }),
  write: object(write),
  changes: object({ after: nullable(count) }),
};

export const cacheShapes: Shapes<CacheWire> = {
  get: object({ key: text, view: count, atLeast: count }),
  fill: object({ key: text, token: count, value: scalar, version: count, ttl: optional(number) }),
  invalidate: object({ key: text, version: count }),
  set: object({ ...write, view: count }),
  invalidateAll: object({ pattern: text, view: count }),
  info: object({ key: text }),
  statistics: nothing,
};
