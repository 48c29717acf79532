import type { Log } from '../building-blocks/log/log.ts';
import { viewKind } from '../building-blocks/view-kind.ts';
import type { PbftStatus } from './messages.ts';

/** The exposed state of a replica. */
export interface PbftView {
  readonly role: 'primary' | 'backup';
  readonly view: number;
  /** Whether the replica is taking part in the view. This is `false` while it waits for the view's primary. */
  readonly isActive: boolean;
  /** The sequence number of the last request that the replica executed. */
  readonly executed: number;
  /** The last checkpoint that a quorum has. */
  readonly stable: number;
  readonly stateHash: number;
  readonly statistics: PbftStatus['statistics'];
  /** The executed requests. */
  readonly log: Pick<Log, 'firstIndex' | 'lastIndex' | 'termAt' | 'prefixHashAt'>;
}

export const pbftView = viewKind<PbftView>('pbft');
