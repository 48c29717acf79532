/** What the disks of all machines have in common. */
import type { HostId } from '../../../../protocols/host.ts';
import type { Choices } from '../../kernel/choices.ts';
import { createSampler } from '../distribution.ts';
import type { DiskSpec } from '../spec.ts';
import { DamageAccount } from './damage-account.ts';
import type { DiskTraits } from './disk.ts';
import type { DiskOperation } from './disk-faults.ts';

export const createLatencies = ({ read, write, sync }: DiskSpec) => ({
  read: createSampler(read),
  write: createSampler(write),
  sync: createSampler(sync),
});

/** An operation of a disk that took `slowUsMin` or longer. Times are in virtual microseconds. */
export interface SlowDiskOperation {
  readonly host: HostId;
  readonly operation: DiskOperation;
  /** Absent if the operation concerns all files, or if its file is not known. */
  readonly file?: string;
  /** The number of the loop's event in which it began. */
  readonly event: number;
  readonly atUs: number;
  /** Its whole length, even if the run or its program ended before it did. */
  readonly tookUs: number;
  /** What it would have taken without faults. */
  readonly drawnUs: number;
  /** The median length of such operations, without faults. */
  readonly usualUs: number;
}

export const slowUsMin = 10_000;

/** The label of the random choices that decide how long the operations of a disk take. */
export const diskLabel = (host: HostId, operation: DiskOperation): string => `${host} disk ${operation}`;

export class Disks {
  /** Only noted while random choices are recorded or replayed. */
  readonly slowOperations: SlowDiskOperation[] = [];
  /** How long each kind of file operation takes. */
  latencies: ReturnType<typeof createLatencies>;
  readonly traits: DiskTraits;
  readonly damageAccount: DamageAccount;
  /** See `DiskSpec.afterFailedSync`. */
  readonly rebootsAfterFailedSync: boolean;
  /** The machines on which ordinary programs have synced changes to a file. */
  readonly syncingHosts = new Set<HostId>();
  /** How often programs have forced data to disk. */
  syncs = 0;

  constructor(spec: DiskSpec, servers: readonly HostId[], choices: Choices) {
    const { capacityBytes = Number.POSITIVE_INFINITY, renames } = spec;
    this.latencies = createLatencies(spec);
    this.rebootsAfterFailedSync = spec.afterFailedSync !== 'restart';
    this.traits = { capacityBytes, atomicRenames: renames !== 'torn' };
    this.damageAccount = new DamageAccount(servers, choices);
  }
}
