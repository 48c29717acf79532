/** What the disks of all machines have in common. */
import type { HostId } from '../../../../protocols/host.ts';
import type { Choices } from '../../kernel/choices.ts';
import { createSampler } from '../distribution.ts';
import type { DiskSpec } from '../spec.ts';
import { DamageAccount } from './damage-account.ts';
import type { DiskTraits } from './disk.ts';

export const createLatencies = ({ read, write, sync }: DiskSpec) => ({
  read: createSampler(read),
  write: createSampler(write),
  sync: createSampler(sync),
});

export class Disks {
  /** How long each kind of file operation takes. */
  latencies: ReturnType<typeof createLatencies>;
  readonly traits: DiskTraits;
  readonly damageAccount: DamageAccount;
  /** How often programs have forced data to disk. */
  syncs = 0;

  constructor(spec: DiskSpec, servers: readonly HostId[], choices: Choices) {
    const { capacityBytes = Number.POSITIVE_INFINITY, renames } = spec;
    this.latencies = createLatencies(spec);
    this.traits = { capacityBytes, atomicRenames: renames !== 'torn' };
    this.damageAccount = new DamageAccount(servers, choices);
  }
}
