/**
 * Records what was destroyed on the disks of a run, and decides what disk faults may damage. TigerBeetle's
 * `ClusterFaultAtlas` (`src/testing/storage.zig`) has the second task, too.
 *
 * With the budget `recoverable`
 * 1. synced data is damaged only where a careful program can detect it: before the data that the last sync of the same
 *    file wrote (see `StoredFile.detectableBefore`). Lying syncs and wiped disks are ruled out, because they lose the
 *    newest data without a trace.
 * 2. only a minority of the servers is damaged, the same one throughout the run, and no client.
 *
 * So an undamaged server has everything that a majority made durable, and a damaged server can find out that it is.
 * Losing data that was not synced is not damage: the contract of `Disk` allows it.
 */
import type { HostId } from '../../../../protocols/host.ts';
import type { Choices } from '../../kernel/choices.ts';
import type { DamageBudget } from '../spec.ts';
import type { FileLoss } from './power-loss.ts';

export interface DamageTotals {
  /** Unsynced changes that a power loss destroyed. */
  readonly unsyncedChangesLost: number;
  /** Bytes that were lost although a sync had reported success: the sync lied, or the disk was wiped. */
  readonly syncedBytesLost: number;
  /** Stored bytes that became corrupt. */
  readonly bytesRotted: number;
  /** Bytes that were written to the wrong place. */
  readonly bytesMisdirected: number;
}

export class DamageAccount {
  /** The machines whose synced data was damaged. They may be unable to boot. */
  readonly damaged: ReadonlySet<HostId>;
  readonly #damaged = new Set<HostId>();
  readonly #totals = { unsyncedChangesLost: 0, syncedBytesLost: 0, bytesRotted: 0, bytesMisdirected: 0 };
  readonly #servers: readonly HostId[];
  readonly #choices: Choices;
  /** The servers that may be damaged under the budget `recoverable`; chosen when first needed. */
  #minority: ReadonlySet<HostId> | undefined;

  constructor(servers: readonly HostId[], choices: Choices) {
    this.#servers = servers;
    this.#choices = choices;
    this.damaged = this.#damaged;
  }

  /** Whether a fault with this budget may damage synced data of a machine. */
  allows(host: HostId, budget: DamageBudget): boolean {
    if (budget !== 'recoverable') return budget === 'any';
    this.#minority ??= new Set(
      this.#choices
        .stream('damaged servers')
        .shuffled(this.#servers)
        .slice(0, Math.floor((this.#servers.length - 1) / 2)),
    );
    return this.#minority.has(host);
  }

  lost(host: HostId, { unsyncedChanges, syncedBytes }: FileLoss): void {
    this.#totals.unsyncedChangesLost += unsyncedChanges;
    this.#totals.syncedBytesLost += syncedBytes;
    if (syncedBytes > 0) this.#damaged.add(host);
  }

  rotted(host: HostId, bytes: number): void {
    this.#totals.bytesRotted += bytes;
    this.#damaged.add(host);
  }

  misdirected(host: HostId, bytes: number): void {
    this.#totals.bytesMisdirected += bytes;
    this.#damaged.add(host);
  }

  /** The damage of all files together. */
  totals(): DamageTotals {
    return { ...this.#totals };
  }
}
