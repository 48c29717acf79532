/** What faults of the disk have done to the system calls of a process. Only a process that has met such a fault may give up because of it. */
export class DiskErrorsSeen {
  /** The last error that a call has returned, and when. */
  latest: { readonly error: unknown; readonly atUs: number } | undefined;
  /** Whether a sync has failed, or a write was cut short. */
  hasFailedToStore = false;

  /** Adds what another process has seen. */
  add({ latest, hasFailedToStore }: DiskErrorsSeen): void {
    if (latest !== undefined && latest.atUs >= (this.latest?.atUs ?? 0)) this.latest = latest;
    this.hasFailedToStore ||= hasFailedToStore;
  }
}
