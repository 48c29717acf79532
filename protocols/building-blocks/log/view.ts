/** What invariants, reports and operators may see of a replica. */
import type { Sketch } from '../../host.ts';
import type { Log } from './log.ts';
import type { Replica } from './replica.ts';
import { sketchOf } from './sketch.ts';

export interface ReplicaView {
  readonly commitIndex: number;
  /** The last index that counts as durable on this server. */
  readonly savedTo: number;
  readonly lastApplied: number;
  /** A hash of the state after the entries up to `lastApplied`. */
  readonly stateHash: number;
  readonly log: Pick<Log, 'firstIndex' | 'lastIndex' | 'termAt' | 'prefixHashAt'>;
  /** Counts the snapshots that the server has taken itself or received from another server since it booted. */
  readonly snapshots: Replica['snapshots'];
  readonly sketch?: () => Sketch;
}

/** A view that is updated in place after every event. */
export type Live<T> = { -readonly [K in keyof T]: T[K] };
type LiveReplicaView = Live<ReplicaView> & { readonly log: Live<ReplicaView['log']> };

export const replicaView = (
  replica: Replica,
  timer?: () => Sketch['timer'],
  votes?: () => Sketch['votes'],
): LiveReplicaView => ({
  commitIndex: 0,
  savedTo: 0,
  lastApplied: 0,
  stateHash: 0,
  log: {
    firstIndex: replica.log.firstIndex,
    lastIndex: replica.log.lastIndex,
    termAt: (index) => replica.log.termAt(index),
    prefixHashAt: (index) => replica.log.prefixHashAt(index),
  },
  snapshots: replica.snapshots,
  sketch: () => ({ votes: votes?.(), ...sketchOf(replica, timer?.()) }),
});

export function updateReplicaView(view: LiveReplicaView, replica: Replica): void {
  const { log } = replica;
  view.commitIndex = replica.commitIndex;
  view.savedTo = replica.savedTo;
  view.lastApplied = replica.lastApplied;
  view.stateHash = replica.state.hash;
  view.log.firstIndex = log.firstIndex;
  view.log.lastIndex = log.lastIndex;
}
