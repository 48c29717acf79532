/** The errors of its disk for which an ordinary program may end in any deliberate way, without printing why. */
import type { DiskError } from '../../../../protocols/host.ts';
import type { MachineContext } from './context.ts';

/** How long a program may take to shut down once its syncs work again. */
const shuttingDownUs = 10_000_000;

/** Belongs to one life of a program. */
export class DiskTrouble {
  /** See `ProcessHost.failuresToStore`. */
  count = 0;
  readonly #machine: MachineContext;
  #failedSync: { readonly error: DiskError; untilUs: number } | undefined;
  #shortWrite: { readonly error: DiskError; readonly atUs: number } | undefined;

  constructor(machine: MachineContext) {
    this.#machine = machine;
  }

  /** The error of the latest failed sync, until shortly after the faults that make syncs fail have ended. */
  get failedSync(): DiskError | undefined {
    const failed = this.#failedSync;
    return failed && this.#machine.world.loop.nowUs < failed.untilUs ? failed.error : undefined;
  }

  syncFailed(error: DiskError): void {
    this.count += 1;
    this.#failedSync = { error, untilUs: Number.POSITIVE_INFINITY };
    this.reviewFaults();
  }

  /** Notes that a full disk has cut a write short. */
  writeWasCut(error: DiskError): void {
    this.count += 1;
    this.#shortWrite = { error, atUs: this.#machine.world.loop.nowUs };
  }

  /** Must be called when a fault of the disk has ended. */
  reviewFaults(): void {
    const { diskFaults, world } = this.#machine;
    const failed = this.#failedSync;
    if (failed === undefined || diskFaults.some((fault) => fault.fails ?? fault.failsToWriteBack)) return;
    failed.untilUs = Math.min(failed.untilUs, world.loop.nowUs + shuttingDownUs);
  }

  /** See `ProcessHost.reasonToGiveUp`. */
  reasonToGiveUp(withinMs: number): DiskError | undefined {
    const cut = this.#shortWrite;
    const isRecent = cut !== undefined && this.#machine.world.loop.nowUs < cut.atUs + 1000 * withinMs;
    return this.failedSync ?? (isRecent ? cut.error : undefined);
  }
}
