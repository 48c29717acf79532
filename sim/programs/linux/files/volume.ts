/** The simulated disk of a machine, with the same names, inodes and faults that Node and Go programs see. */

import { statSync } from 'node:fs';
import { posix } from 'node:path';
import { getOrCreate } from '../../../check/collections.ts';
import type { DiskOperation } from '../../../engine/world/disk/disk-faults.ts';
import type { SimulatedDisk } from '../../../engine/world/disk/host-disk.ts';
import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import { Descriptors } from '../../process/files/descriptors.ts';
import type { Inode } from '../../process/files/inodes.ts';
import { type ExistingPath, FileTree } from '../../process/files/tree.ts';
import type { ProjectContent } from '../../process/project.ts';
import { userId } from '../abi/flags.ts';
import { IN_MODIFY } from '../descriptors/inotify.ts';
import type { Zygote } from '../managed/zygote.ts';
import type { KernelTimer } from '../scheduling/clock.ts';
import type { Scheduler } from '../scheduling/scheduler.ts';
import { type CallWait, WaitQueue } from '../scheduling/wait.ts';
import type { StepFollower } from '../tasks/follower.ts';
import { PageCache } from './page-cache.ts';
import { Watchers } from './watchers.ts';

/** What is on a disk before a program has changed it. */
export interface InitialFiles {
  find(path: string): ProjectContent | undefined;
  /** See `Project.noteRead`. */
  noteRead(path: string): void;
  /** The real file that `find` reads. */
  realPathOf(path: string): string;
}

/** These are in memory, as with tmpfs, so a power failure empties them. */
export const memoryFolders = ['/dev/shm', '/run'];

/** How often the changes in mapped pages are collected, so that they too are written back in time. */
const collectionNs = 5e9;

export class Volume {
  readonly tree: FileTree;
  readonly descriptors: Descriptors;
  readonly watchers: Watchers;
  /** Whether other machines use it too. */
  readonly isShared: boolean;
  readonly follower: StepFollower | undefined;
  readonly #host: ProcessHost;
  readonly #disk: SimulatedDisk;
  readonly #initial: InitialFiles;
  readonly #scheduler: Scheduler;
  readonly #zygote: Zygote;
  readonly #caches = new Map<Inode, PageCache>();
  readonly #collection: KernelTimer = { dueNs: 0, fire: () => this.#collectRegularly() };
  /** The files of the project whose permissions have been looked up. */
  static readonly #adopted = new WeakSet<Inode>();

  constructor(
    host: ProcessHost,
    initial: InitialFiles,
    scheduler: Scheduler,
    zygote: Zygote,
    follower: StepFollower | undefined,
  ) {
    this.follower = follower;
    this.#host = host;
    this.#disk = host.disk as SimulatedDisk;
    this.#initial = initial;
    this.#scheduler = scheduler;
    this.#zygote = zygote;
    this.isShared = host.diskName !== host.id;
    const { files } = this.#disk.immediate;
    files.memoryFolders = memoryFolders.map((path) => `${path}/`);
    const caller = {
      nowMs: () => host.clock.now(),
      startMs: host.run.startUs / 1000,
      cwd: () => '/',
      umask: () => 0,
      owner: () => ({ uid: userId, gid: userId }),
      log: ({ syscall, ...paths }: { readonly syscall: string }) => host.log(syscall, paths),
    };
    this.tree = new FileTree(files, initial, caller);
    this.watchers = new Watchers(this.tree);
    this.descriptors = new Descriptors(
      this.tree,
      this.#disk.immediate,
      { '/dev/stdin': {}, '/dev/stdout': {}, '/dev/stderr': {} },
      caller,
    );
  }

  /** @param path its folder must exist */
  entryAt(path: string): ExistingPath | undefined {
    const { inode } = this.tree.at(path);
    if (inode === undefined) return undefined;
    const realPath = Volume.#adopted.has(inode) ? undefined : this.originalOf(inode);
    Volume.#adopted.add(inode);
    if (realPath !== undefined && (statSync(realPath, { throwIfNoEntry: false })?.mode ?? 0) & 0o100)
      inode.mode |= 0o111;
    return { path, inode };
  }

  /** Counts a file as modified, although its content stays the same. */
  touch(entry: ExistingPath): void {
    this.tree.update(entry, { modifiedMs: this.#host.clock.now() });
    this.watchers.changed(entry, IN_MODIFY);
  }

  namesIn(folder: ExistingPath): string[] {
    return this.tree.list(folder).map(({ path }) => posix.basename(path));
  }

  /** @param sorted the names in a folder */
  inDirectoryOrder(sorted: string[]): string[] {
    return this.#host.run.linux.inDirectoryOrder(this.#host.diskName, sorted, String);
  }

  /** The real file of the project that still has the same content, if there is one. */
  originalOf({ file, isFolder }: Inode): string | undefined {
    return file.installedAs === undefined || isFolder
      ? undefined
      : this.#initial.realPathOf(file.installedAs);
  }

  /**
   * Must precede each operation, and gives faults their chance. It also reports the step, except for `open`, whose flags matter.
   * @throws DiskError
   */
  attempt(operation: DiskOperation, call: string, path: string): void {
    if (operation !== 'sync' && call !== 'open')
      this.follower?.usesFile({ operation, syscall: call, paths: [path] });
    this.#disk.immediate.attempt(operation, call, path);
  }

  /**
   * Only syncs take time. Other threads run meanwhile, and the power may fail.
   * @param begin starts the sync, and returns the function that ends it and gives the result
   */
  sync(path: string, begin: () => () => number): CallWait {
    this.attempt('sync', 'fsync', path);
    const [end, queue] = [begin(), new WaitQueue()];
    let isDone = false;
    this.afterSync(() => {
      isDone = true;
      queue.notify();
    });
    return { attempt: () => (isDone ? end() : undefined), on: [queue], onSignal: 'later' };
  }

  /** Runs a task when the disk has had the time for a sync. */
  afterSync(task: () => void): void {
    this.#host.afterWork(this.#disk.durationUs('sync') / 1000, () => this.#scheduler.enter(task));
  }

  /** What `sync` and `syncfs` do. */
  syncAll(): CallWait {
    const { immediate } = this.#disk;
    this.collectAll();
    return this.sync('/', () => {
      const ends = [
        '/',
        ...immediate.files.listWritten().filter((name) => immediate.files.isDirty(name)),
      ].map((name) => immediate.beginSync(name));
      return () => {
        for (const end of ends) end();
        return 0;
      };
    });
  }

  /** Undefined unless the file has been mapped. */
  cacheOf(inode: Inode): PageCache | undefined {
    return this.#caches.get(inode);
  }

  cache(inode: Inode, isWritable: boolean): PageCache {
    const cache = getOrCreate(this.#caches, inode, () => new PageCache(this.#zygote, inode.file.current));
    cache.isWritable ||= isWritable;
    if (isWritable && !this.#scheduler.clock.timers.has(this.#collection)) this.#collectRegularly();
    return cache;
  }

  /** Turns what programs have stored in the mapped pages of a file into unsynced writes. */
  collect(inode: Inode, from?: number, to?: number): void {
    for (const change of this.#caches.get(inode)?.takeChanges(from, to) ?? []) {
      this.#disk.immediate.beforeChange();
      this.#host.addToFingerprint(change.bytes);
      inode.file.change(change);
    }
  }

  collectAll(): void {
    for (const inode of this.#caches.keys()) this.collect(inode);
  }

  close(): void {
    for (const cache of this.#caches.values()) cache.close();
    this.#caches.clear();
  }

  #collectRegularly(): void {
    const { clock } = this.#scheduler;
    this.collectAll();
    this.#collection.dueNs = clock.nowNs + collectionNs;
    clock.timers.add(this.#collection);
  }
}
