/**
 * File operations that take effect at once, with the disk faults of their machine. `SimulatedDisk` adds the time that they take;
 * the `fs` module of ordinary programs, which also has synchronous functions, is built on them directly.
 */

import { DiskError } from '../../../../protocols/host.ts';
import type { Incarnation } from '../machines/incarnation.ts';
import type { StoredFiles } from './disk.ts';
import type { DiskOperation } from './disk-faults.ts';
import type { ByteRange, StoredFile } from './stored-file.ts';

/** What an open file remembers, so that it reports each failed sync of its file once, whoever has asked for that sync. */
export interface SyncErrorCursor {
  /** The value of `StoredFile.syncFailures` when the file was opened, or last synced. */
  syncFailuresSeen: number;
}

export class ImmediateDisk {
  readonly #incarnation: Incarnation;

  constructor(incarnation: Incarnation) {
    this.#incarnation = incarnation;
  }

  /** Direct access to the files, which no fault affects. */
  get files(): StoredFiles {
    return this.#incarnation.machine.files;
  }

  get #faults() {
    return this.#incarnation.machine.diskFaults;
  }

  /**
   * Must be called before each operation of an ordinary program.
   * @throws DiskError `io`
   * @throws Error the program was killed
   */
  attempt(operation: DiskOperation, method: string, name: string): void {
    if (operation !== 'read' && !this.#incarnation.effect(method)) throw new Error('this process was killed');
    if (operation === 'write') this.beforeChange();
    // A failed sync also affects the stored data, so `sync` decides by itself whether it fails.
    const error = operation === 'sync' ? undefined : this.failure(operation, method, name);
    if (error !== undefined) throw error;
  }

  /** Must precede a change to the files, so that it is written back in due time. `attempt` includes this. */
  beforeChange(): void {
    this.files.writeBack.beforeChange(this.#incarnation.machine.world.loop.nowUs);
  }

  read(name: string, offset: number, length: number): Uint8Array {
    const bytes = this.files.read(name, offset, length);
    for (const fault of this.#faults) fault.corruptRead?.(name, offset, bytes);
    return bytes;
  }

  /** Like `read`, but the result is only valid as `FileContent.view` says. */
  view(name: string, offset: number, length: number): Uint8Array {
    const file = this.#faults.length === 0 ? this.files.file(name) : undefined;
    return file?.current.view(offset, length) ?? this.read(name, offset, length);
  }

  /** @throws DiskError `full`, after writing as much as fits */
  write(name: string, offset: number, bytes: Uint8Array): void {
    if (this.writeSome(name, offset, bytes) < bytes.length) throw diskFull('write', name);
  }

  /**
   * Writes as much as fits, and returns how many bytes that is, like write(2).
   * @throws DiskError `full`: nothing fits
   */
  writeSome(name: string, offset: number, bytes: Uint8Array): number {
    const { world } = this.#incarnation.machine;
    world.fingerprint.addBytes(bytes);
    const room = this.#lengthMax(name, offset + bytes.length) - offset;
    if (room < bytes.length) {
      const error = diskFull('write', name);
      if (room <= 0) throw error;
      this.files.write(name, offset, bytes.subarray(0, room));
      this.#incarnation.diskTrouble.writeWasCut(error);
      return room;
    }
    if (!this.#faults.some((fault) => fault.misdirect?.(name, offset, bytes))) {
      this.files.write(name, offset, bytes);
    }
    return bytes.length;
  }

  /** @throws DiskError `full` */
  truncate(name: string, length: number): void {
    if (this.#lengthMax(name, length) < length) throw diskFull('truncate', name);
    this.files.truncate(name, length);
  }

  /**
   * Makes a file durable, and all names: in practice journaling file systems such as ext4 commit them together.
   * @throws DiskError `io`
   */
  sync(name: string): void {
    this.beginSync(name)();
  }

  /**
   * Like `sync`, which the returned function ends. What is written in between does not become durable.
   * @param range the part of the file that must become durable. Default: all of it
   * @param cursor that of the open file through which the program syncs
   */
  beginSync(name: string, range?: ByteRange, cursor?: SyncErrorCursor): () => void {
    const { files } = this;
    if (files.isInMemory(name)) return () => {};
    const { machine } = this.#incarnation;
    const { disks } = machine.world;
    const hasChanges = files.isDirty(name);
    const isDirty = hasChanges || !files.namesAreDurable;
    disks.syncs += 1;
    if (hasChanges && !machine.sharesDisk) disks.syncingHosts.add(machine.id);
    const file = files.file(name);
    if (file !== undefined) file.hasPageCache = true;
    const ends = [files.beginSync(name, range), files.beginSyncNames()];
    return () => {
      const error =
        (hasChanges ? this.failureToWriteBack(name) : undefined) ?? this.failure('sync', 'sync', name);
      const lies = error === undefined && this.#faults.some((fault) => fault.lies?.(isDirty));
      for (const end of ends) end(error !== undefined ? 'fails' : lies ? 'lies' : 'honest');
      const hasMissedFailure = file !== undefined && cursor !== undefined && catchUp(cursor, file);
      if (error === undefined) for (const fault of this.#faults) fault.afterSync?.();
      const reported = error ?? (hasMissedFailure ? this.#ioError('sync', name) : undefined);
      if (reported === undefined) return;
      this.#incarnation.diskTrouble.syncFailed(reported);
      throw reported;
    };
  }

  /** The error of a sync that has changes to write, if the fault `failed-sync` makes it fail. */
  failureToWriteBack(name: string): DiskError | undefined {
    return this.#faults.some((fault) => fault.failsToWriteBack?.()) ? this.#ioError('sync', name) : undefined;
  }

  /** The error of an operation that a fault makes fail. */
  failure(operation: DiskOperation, method: string, name: string): DiskError | undefined {
    const fails = this.#faults.some((fault) => !this.files.isInMemory(name) && fault.fails?.(operation));
    return fails ? this.#ioError(method, name) : undefined;
  }

  #ioError(method: string, name: string): DiskError {
    const { machine } = this.#incarnation;
    machine.world.observers.trace('disk error', machine.index, () => ({ operation: method, file: name }));
    return new DiskError('io', `${method}('${name}'): input/output error`);
  }

  /** Limits the new length of a file to what fits on the disk. */
  #lengthMax(name: string, length: number): number {
    const { files } = this;
    const faults = this.#faults;
    const { capacityBytes } = files.traits;
    if (faults.length === 0 && capacityBytes === Number.POSITIVE_INFINITY) return length;
    const size = files.size(name);
    if (length <= size || files.isInMemory(name)) return length;
    if (faults.some((fault) => fault.isFull?.())) return size;
    return Math.min(length, size + Math.max(0, capacityBytes - files.usedBytes()));
  }
}

/** Returns whether a sync of the file has failed since the cursor last moved. */
function catchUp(cursor: SyncErrorCursor, { syncFailures }: StoredFile): boolean {
  const isBehind = cursor.syncFailuresSeen < syncFailures;
  cursor.syncFailuresSeen = syncFailures;
  return isBehind;
}

const diskFull = (method: string, name: string) =>
  new DiskError('full', `${method}('${name}'): no space left on the disk`);
