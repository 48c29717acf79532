/**
 * The files of one machine. Content is durable only after `beginSync` and the end of that sync, names after
 * `beginSyncNames`, or when they are old enough for `WriteBack`. The disk outlives the programs on its machine.
 */
import type { Storage } from '../spec.ts';
import { Directory, type Draw, type LostName } from './directory.ts';
import { type ContentChange, FileContent } from './file-content.ts';
import { crossesSectors, type FileLoss, losePower } from './power-loss.ts';
import type { ByteRange, StoredFile, SyncOutcome } from './stored-file.ts';
import { WriteBack } from './write-back.ts';

/** The properties of a disk. `DiskSpec` explains them. */
export interface DiskTraits {
  readonly capacityBytes: number;
  readonly atomicRenames: boolean;
}

/** The names of the files that a reboot has affected. */
export interface RebootLoss {
  /** These have lost the writes that a failed sync had dropped. */
  readonly dropped: readonly string[];
  /** These are gone, because they were in a folder such as /dev/shm. */
  readonly inMemory: readonly string[];
}

const traitsDefault: DiskTraits = { capacityBytes: Number.POSITIVE_INFINITY, atomicRenames: true };

export class StoredFiles {
  readonly traits: DiskTraits;
  /** Called for each file that `install` adds. */
  onInstall: ((name: string, file: StoredFile) => void) | undefined;
  readonly writeBack = new WriteBack(() => this.#beginSyncOfAll());
  /** The folders that are in memory, as with tmpfs. Each name ends in `/`. */
  memoryFolders: readonly string[] = [];
  readonly #directory = new Directory();

  constructor(traits = traitsDefault) {
    this.traits = traits;
  }

  read(name: string, offset: number, length: number): Uint8Array {
    return this.#directory.get(name)?.current.read(offset, length) ?? new Uint8Array(0);
  }

  size(name: string): number {
    return this.#directory.get(name)?.current.length ?? 0;
  }

  write(name: string, offset: number, bytes: Uint8Array): void {
    this.#change(name, { offset, bytes: new Uint8Array(bytes) });
  }

  /** Creates an empty file. It replaces any other with this name. */
  create(name: string): StoredFile {
    return this.#directory.create(name);
  }

  /** Gives a file a second name. */
  link(name: string, second: string): void {
    this.#directory.create(second, this.#directory.get(name));
  }

  namesOf(file: StoredFile): string[] {
    return this.#directory.namesOf(file);
  }

  /** The changes of names that the last power loss has undone, oldest first. */
  get namesLost(): LostName[] {
    return this.#directory.lost;
  }

  /** Adds a file that was there before the run, and is therefore durable. The caller must not change the bytes. */
  install(name: string, bytes: Uint8Array): void {
    const file = this.#directory.install(name);
    file.current = FileContent.sharing(bytes);
    file.durable = file.current.copy();
    file.installedAs = name;
    this.onInstall?.(name, file);
  }

  /** Durably gives a name to a file, or to none. */
  restoreName(name: string, file: StoredFile | undefined): void {
    this.#directory.restoreName(name, file);
  }

  truncate(name: string, length: number): void {
    this.#change(name, { length });
  }

  /** Starts a sync of the current content of a file. The returned function ends it, honestly by default. */
  beginSync(name: string, range?: ByteRange): (outcome?: SyncOutcome) => void {
    const end = this.#directory.get(name)?.beginSync(range);
    return (outcome = 'honest') => end?.(outcome);
  }

  /** @throws DiskError `missing`: there is no file `from` */
  rename(from: string, to: string): void {
    this.#directory.rename(from, to);
  }

  remove(name: string): void {
    this.#directory.remove(name);
  }

  /** The names that start with `prefix`, without it, sorted. */
  list(prefix: string): string[] {
    const names = this.#directory.list().filter((name) => name.startsWith(prefix));
    return names.map((name) => name.slice(prefix.length));
  }

  /** The sorted names of all files, except those that have not changed since they were installed. */
  listWritten(): string[] {
    return this.#directory.listWritten();
  }

  /** Like `beginSync`, for all names. */
  beginSyncNames(): (outcome?: SyncOutcome) => void {
    const end = this.#directory.beginSync();
    return (outcome = 'honest') => end(outcome);
  }

  get namesAreDurable(): boolean {
    return this.#directory.isDurable;
  }

  /** The length of all files together. */
  usedBytes(): number {
    let used = 0;
    const onDisk = this.#directory.files().filter(([name]) => !this.isInMemory(name));
    for (const file of new Set(onDisk.map(([, file]) => file))) used += file.current.length;
    return used;
  }

  /** The file itself, for faults that damage it. */
  file(name: string): StoredFile | undefined {
    return this.#directory.get(name);
  }

  /** Whether a name is that of one of `memoryFolders`, or below one. */
  isInMemory(name: string): boolean {
    return this.memoryFolders.some((folder) => name.startsWith(folder));
  }

  /** Whether the file has changes that are not durable. */
  isDirty(name: string): boolean {
    return (this.#directory.get(name)?.unsynced.length ?? 0) > 0;
  }

  /** Whether a power loss could lose something. */
  get hasUnsynced(): boolean {
    return !this.#directory.isDurable || this.#directory.hasUnsyncedContent;
  }

  /** Whether the latest change of a file is unsynced and spans several sectors, so that a power loss could tear it. */
  get mayTear(): boolean {
    return [...this.#directory.unsyncedFiles()].some(({ unsynced }) =>
      unsynced.slice(-1).some(crossesSectors),
    );
  }

  /** Whether a file has several unsynced changes, of which one replaces durable data. A power loss may mix old and new. */
  get isOverwriting(): boolean {
    return [...this.#directory.files()].some(
      ([, { unsynced, durable }]) =>
        unsynced.length > 1 &&
        unsynced.some((change) => ('length' in change ? change.length : change.offset) < durable.length),
    );
  }

  /**
   * Applies a power loss; see `Storage`.
   *
   * @param lost called for each file that has lost something
   * @returns how many changes were lost
   */
  losePower(
    draw: Draw,
    storage: Exclude<Storage, 'keep'> = 'lose-unsynced',
    lost: (loss: FileLoss, name: string) => void = () => {},
  ): number {
    const { atomicRenames } = this.traits;
    const lostInMemory = this.#emptyMemory(lost);
    const lostOnDisk = losePower(this.#directory, { storage, draw, atomicRenames, lost });
    // The power loss may have undone a removal.
    this.#emptyMemory(() => {});
    return lostInMemory + lostOnDisk;
  }

  /** An orderly reboot writes all changes first. It only loses what is in memory, and the writes that failed syncs have dropped. */
  reboot(): RebootLoss {
    const dropped = this.#directory.files().flatMap(([name, file]) => (file.hasDroppedPages ? [name] : []));
    const inMemory: string[] = [];
    this.#emptyMemory((_, name) => inMemory.push(name));
    this.losePower(() => 0);
    return { dropped, inMemory };
  }

  /** Returns how many changes were lost. */
  #emptyMemory(lost: (loss: FileLoss, name: string) => void): number {
    let changesLost = 0;
    for (const [name, file] of this.memoryFolders.length > 0 ? this.#directory.files() : []) {
      if (!this.isInMemory(name) || this.memoryFolders.includes(name)) continue;
      this.#directory.restoreName(name, undefined);
      if (file.current.length === 0) continue;
      const unsyncedChanges = Math.max(1, file.unsynced.length);
      changesLost += unsyncedChanges;
      lost({ unsyncedChanges, syncedBytes: 0 }, name);
    }
    return changesLost;
  }

  #beginSyncOfAll(): () => void {
    const ends = [this.#directory, ...this.#directory.unsyncedFiles()].map((part) => part.beginSync());
    return () => {
      for (const end of ends) end('honest');
    };
  }

  #change(name: string, change: ContentChange): void {
    (this.#directory.get(name) ?? this.#directory.create(name)).change(change);
  }
}
