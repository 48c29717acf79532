/** How disk faults change the file operations of a machine. */

export type DiskOperation = 'read' | 'write' | 'sync';

/** One disk fault. Its hooks are called only while it is in force. */
export interface DiskFaultHooks {
  /** Returns how long an operation takes that would take `delayUs` without the fault. */
  delay?(delayUs: number): number;
  /** Whether an operation fails. */
  fails?(operation: DiskOperation): boolean;
  /** Whether a sync of an ordinary program fails. Only asked if its file has changes to write. */
  failsToWriteBack?(): boolean;
  /**
   * Whether a sync succeeds without making anything durable.
   *
   * @param isDirty whether there is something to make durable
   */
  lies?(isDirty: boolean): boolean;
  /** Called when a file would grow; returns whether the disk is full. */
  isFull?(): boolean;
  /** May corrupt the bytes that a read returns. */
  corruptRead?(name: string, offset: number, bytes: Uint8Array): void;
  /** Returns true if it has carried out a write itself, in the wrong place or so that it can go there later. */
  misdirect?(name: string, offset: number, bytes: Uint8Array): boolean;
  /** Called after a sync. */
  afterSync?(): void;
}
