/** Tells the instances of inotify on a machine what its programs do to the disk. */
import { posix } from 'node:path';
import type { ExistingPath, FileTree } from '../../process/files/tree.ts';
import {
  IN_ATTRIB,
  IN_CREATE,
  IN_DELETE,
  IN_DELETE_SELF,
  IN_ISDIR,
  IN_MOVE_SELF,
  IN_MOVED_FROM,
  IN_MOVED_TO,
  type Inotify,
} from '../descriptors/inotify.ts';

export class Watchers {
  readonly all = new Set<Inotify>();
  readonly #tree: FileTree;
  #moves = 0;

  constructor(tree: FileTree) {
    this.#tree = tree;
  }

  /** For the events that concern both a file and its folder. */
  changed(entry: ExistingPath, event: number): void {
    this.#tellFolder(entry, event);
    this.#tell(entry, event | (entry.inode.isFolder ? IN_ISDIR : 0));
  }

  created(entry: ExistingPath): void {
    if (entry.inode.isLinked) this.#tell(entry, IN_ATTRIB);
    this.#tellFolder(entry, IN_CREATE);
  }

  removed(entry: ExistingPath): void {
    this.#lostName(entry);
    this.#tellFolder(entry, IN_DELETE);
  }

  moved(from: ExistingPath, path: string, replaced: ExistingPath | undefined): void {
    if (from.inode === replaced?.inode) return;
    this.#moves += 1;
    this.#tellFolder(from, IN_MOVED_FROM, this.#moves);
    this.#tellFolder({ path, inode: from.inode }, IN_MOVED_TO, this.#moves);
    this.#tell(from, IN_MOVE_SELF);
    if (replaced !== undefined) this.#lostName(replaced);
  }

  #lostName(entry: ExistingPath): void {
    if (this.all.size === 0) return;
    if (!entry.inode.isFolder) this.#tell(entry, IN_ATTRIB);
    if (this.#tree.locate(entry.inode, entry.path) === undefined) this.#tell(entry, IN_DELETE_SELF);
  }

  #tell({ inode }: ExistingPath, event: number): void {
    for (const watcher of this.all) watcher.tell(inode, event);
  }

  #tellFolder(entry: ExistingPath, event: number, cookie?: number): void {
    for (const watcher of this.all) {
      const { path, inode } = entry;
      const folder = path === '' ? undefined : this.#tree.at(posix.dirname(path)).inode;
      if (folder) watcher.tell(folder, event | (inode.isFolder ? IN_ISDIR : 0), posix.basename(path), cookie);
    }
  }
}
