/** Messages between the clients and servers of a leaderless store. */

import { type ChangeWire, changeShapes } from '../../building-blocks/log/changes.ts';
import {
  count,
  integer,
  list,
  nothing,
  object,
  oneOf,
  optional,
  type Shape,
  text,
  tuple,
} from '../../building-blocks/shape.ts';
import type { StatusWire } from '../../building-blocks/status.ts';
import type { HostId, ReplyOf, RequestOf, Shapes, Wire } from '../../host.ts';
import type { Found, Resolution, Seen, Stamp, State } from '../conflicts/resolution.ts';
import type { Configuration, Membership } from './configuration.ts';
import { type LeaderlessLevel, offered } from './level.ts';
import { depth, type Subtree } from './merkle.ts';
import type { NodeStatus } from './view.ts';

/** What a replica knows about a key, all of it durable. */
export interface Known {
  readonly state: State | null;
  /** The latest time of all tombstones that the replica has forgotten. */
  readonly floor: number;
}

export interface Versioned {
  readonly key: string;
  readonly state: State;
}

/** A subtree of the hash tree of one range. */
export type RangeSubtree = readonly [range: number, ...subtree: Subtree];

/** What a client asks of a coordinator about one key. */
interface Ask {
  readonly key: string;
  /** By default, the options decide. */
  readonly consistency?: LeaderlessLevel;
}

/** Ballots are ordered by their round, and then by the server that started them. */
export type Ballot = readonly [round: number, node: HostId];

export interface Acceptance {
  readonly ballot: Ballot;
  readonly configuration: Configuration;
}

export interface Vote {
  readonly granted: boolean;
  /** The latest ballot in which the member takes part. */
  readonly promised: Ballot;
  readonly accepted: Acceptance | null;
}

/** Requests between servers. */
export type PeerWire = {
  // From a coordinator to any server.

  read(ask: { readonly key: string }): Known;
  /** Answered once the state is durable. */
  store(ask: Versioned): null;
  /** Stores a state on behalf of a replica that does not answer. */
  hint(ask: Versioned & { readonly target: HostId }): null;

  // Between replicas.

  /** Returns the hashes of these subtrees. */
  compare(ask: { readonly subtrees: readonly RangeSubtree[] }): { readonly hashes: readonly number[] };
  /** Sends everything under leaves that differ, and returns what the other replica has there. */
  exchange(ask: { readonly leaves: readonly RangeSubtree[]; readonly entries: readonly Versioned[] }): {
    readonly entries: readonly Versioned[];
  };
  /** Whether the server knows nothing about the key except this tombstone. */
  mayForget(ask: Versioned): { readonly yes: boolean };
  forget(ask: Versioned): null;

  // While the members change.

  /** The two phases in which the members agree on their successors. */
  prepare(ask: { readonly ballot: Ballot }): Vote;
  accept(ask: Acceptance): Vote;
  /** The latest time of all tombstones that the server has forgotten. */
  floor(ask: object): { readonly time: number };
  /** Whether the server has all data of the ranges that it is going to store. */
  isReady(ask: object): { readonly yes: boolean };
};

/** The reply of a server that knows another membership than the sender, who cannot rely on any effect of the request. */
export interface Outdated {
  readonly outdated: Membership;
}

/** Servers only serve requests that rely on the membership that they know. */
type Staged<W extends Wire> = {
  [K in keyof W]: (ask: RequestOf<W, K> & { readonly stage: number }) => ReplyOf<W, K> | Outdated;
};

export type LeaderlessWire = ChangeWire &
  StatusWire<NodeStatus> &
  Staged<PeerWire> & {
    // From a client to any server, which becomes the coordinator. All of them may be repeated, at any server.

    get(ask: Ask & { readonly atLeast?: Seen }): Found;
    /** Identifies a write. Its time is later than that of every write that the replicas asked for it have. */
    stamp(ask: Ask): Stamp;
    write(ask: Ask & Versioned): null;

    /** Returns what the server knows of the members. */
    membership(ask: null): Membership;
  };

const configuration: Shape<Configuration> = object({
  number: count,
  nodes: list(text),
  ranges: list(list(text)),
  since: list(list(count)),
});
const ballot = tuple(count, text);

const ask = { key: text, consistency: optional(oneOf(...offered)) };
const subtree = tuple(count, integer(0, depth), count);

export function leaderlessShapes({ state, seen }: Resolution): Shapes<LeaderlessWire> {
  const staged = { stage: count };
  const versioned = { ...staged, key: text, state };
  return {
    get: object({ ...ask, atLeast: optional(seen) }),
    stamp: object(ask),
    write: object({ ...ask, state }),
    read: object({ ...staged, key: text }),
    store: object(versioned),
    hint: object({ ...versioned, target: text }),
    compare: object({ ...staged, subtrees: list(subtree) }),
    exchange: object({ ...staged, leaves: list(subtree), entries: list(object({ key: text, state })) }),
    mayForget: object(versioned),
    forget: object(versioned),
    membership: nothing,
    status: nothing,
    prepare: object({ ...staged, ballot }),
    accept: object({ ...staged, ballot, configuration }),
    floor: object(staged),
    isReady: object(staged),
    ...changeShapes,
  };
}
