/** The messages between clients and the servers that share the keys. */

import { count, list, object, scalar, text, variants } from '../building-blocks/shape.ts';
import type { Value } from '../clients.ts';
import type { Shapes } from '../host.ts';
import type { OperationId } from './client-sessions.ts';
import type { View } from './view.ts';

export type Operation =
  | { readonly f: 'get'; readonly key: string }
  | { readonly f: 'put'; readonly key: string; readonly value: Value }
  | { readonly f: 'cas'; readonly key: string; readonly from: Value; readonly to: Value };

/** The value of a get, whether a cas succeeded, or null for a put. */
export type Result = Value | boolean;

export type OperationRequest = OperationId & {
  readonly operation: Operation;
  /** The version of the client's latest view. */
  readonly version: number;
};

/** `views` are those that the client does not know. */
export type OperationReply =
  | { readonly status: 'done'; readonly result: Result; readonly views: readonly View[] }
  /** The operation had no effect. */
  | { readonly status: 'not the owner'; readonly views: readonly View[] };

/** The last write of a session to a key, and its result. */
export type Completed = readonly [session: string, sequence: number, result: Result];

/** What one owner of a key hands over to the next. */
export type Handover = { readonly value: Value; readonly completed: readonly Completed[] };

export type PlacementWire = {
  operate(request: OperationRequest): OperationReply;
  /** The owner of a key from view `since` on asks the previous one, which stops serving the key before it answers. */
  handOver(request: { readonly key: string; readonly since: number }): Handover;
  /** Confirms that a handover is durable, so the previous owner can delete the value. */
  received(request: { readonly key: string; readonly since: number }): void;
  /** Lists keys that belong to the receiver as of view `version`, and that it should ask for. */
  offer(request: { readonly keys: readonly string[]; readonly version: number }): void;
};

/** The shape of an `OperationId`. */
export const operationId = { session: text, sequence: count };
const term = object({ key: text, since: count });

export const placementShapes: Shapes<PlacementWire> = {
  operate: object({
    ...operationId,
    operation: variants('f', {
      get: object({ key: text }),
      put: object({ key: text, value: scalar }),
      cas: object({ key: text, from: scalar, to: scalar }),
    }),
    version: count,
  }),
  handOver: term,
  received: term,
  offer: object({ keys: list(text), version: count }),
};
