/**
 * The names of a machine's files. A new name, a rename and a removal are durable only after a sync. Until then they are
 * kept in order, because file systems differ in what a power loss leaves of them (Pillai et al., *All File Systems Are
 * Not Created Equal*, OSDI 2014, §3).
 */
import { DiskError } from '../../../../protocols/host.ts';
import { StoredFile, type SyncOutcome } from './stored-file.ts';

/** Returns a random whole number from 0 to `limit - 1`. 0 is the harmless choice: nothing is lost. */
export type Draw = (limit: number, label: string) => number;

type NameChange =
  | { readonly kind: 'create'; readonly name: string; readonly file: StoredFile }
  | { readonly kind: 'remove'; readonly name: string; readonly file: StoredFile }
  | { readonly kind: 'rename'; readonly from: string; readonly to: string; readonly file: StoredFile };

/** A change of a name that a power loss has undone. `to` is the new name of a rename. */
export interface LostName {
  readonly kind: NameChange['kind'];
  readonly name: string;
  readonly to?: string;
}

/** What a power loss can leave of a rename that is not atomic. The first is the harmless one. */
const tornRenames = ['done', 'both names', 'no target', 'empty target'] as const;

/** What a power loss leaves of a change. */
type Remainder = (typeof tornRenames)[number] | 'nothing';

const noNames: ReadonlyMap<string, StoredFile> = new Map();

/** Copies a map, several times as fast as `new Map(names)` does. */
function copyOf(names: ReadonlyMap<string, StoredFile>): Map<string, StoredFile> {
  const copy = new Map<string, StoredFile>();
  for (const [name, file] of names) copy.set(name, file);
  return copy;
}

export class Directory {
  /** The names as readers see them, whether or not they are durable. */
  #current = new Map<string, StoredFile>();
  #durable = new Map<string, StoredFile>();
  #unsynced: NameChange[] = [];
  /** The names that a lying sync has reported as durable since the last honest sync. */
  #claimed = noNames;
  #lost: readonly NameChange[] = [];
  /** How many syncs have started, and the numbers of the latest ones that have succeeded and lied. */
  #syncsStarted = 0;
  #syncDone = 0;
  #syncClaimed = 0;

  get(name: string): StoredFile | undefined {
    return this.#current.get(name);
  }

  /** @param file an existing file, to create a hard link */
  create(name: string, file = new StoredFile()): StoredFile {
    this.#current.set(name, file);
    this.#unsynced.push({ kind: 'create', name, file });
    return file;
  }

  /** Adds a file that was there before the run. */
  install(name: string): StoredFile {
    const file = new StoredFile();
    this.#current.set(name, file);
    this.#durable.set(name, file);
    return file;
  }

  /** @throws DiskError `missing`: there is no file `from` */
  rename(from: string, to: string): void {
    const file = this.#current.get(from);
    if (file === undefined) throw new DiskError('missing', `cannot rename '${from}': there is no such file`);
    if (from === to) return;
    this.#current.delete(from);
    this.#current.set(to, file);
    file.noteRename(from, to);
    this.#unsynced.push({ kind: 'rename', from, to, file });
  }

  remove(name: string): void {
    const file = this.#current.get(name);
    if (file === undefined) return;
    this.#current.delete(name);
    this.#unsynced.push({ kind: 'remove', name, file });
  }

  /** Durably gives a name to a file, or to none. */
  restoreName(name: string, file: StoredFile | undefined): void {
    for (const names of [this.#current, this.#durable]) {
      if (file === undefined) names.delete(name);
      else names.set(name, file);
    }
    this.#unsynced = this.#unsynced.filter((change) =>
      change.kind === 'rename' ? change.from !== name && change.to !== name : change.name !== name,
    );
  }

  /** All names, sorted. */
  list(): string[] {
    return [...this.#current.keys()].sort();
  }

  listWritten(): string[] {
    const names: string[] = [];
    for (const [name, file] of this.#current) if (file.installedAs !== name) names.push(name);
    return names.sort();
  }

  namesOf(file: StoredFile): string[] {
    const names: string[] = [];
    for (const [name, candidate] of this.#current) if (candidate === file) names.push(name);
    return names;
  }

  /** All files, sorted by name. */
  files(): [name: string, file: StoredFile][] {
    return this.list().map((name) => [name, this.#current.get(name)!]);
  }

  /** The files with changes that are not durable. */
  unsyncedFiles(): StoredFile[] {
    return [...this.#current.values()].filter(({ unsynced }) => unsynced.length > 0);
  }

  /** Starts a sync of the current names. The returned function ends it. A sync that fails changes nothing. */
  beginSync(): (outcome: SyncOutcome) => void {
    const last = this.#unsynced.at(-1);
    this.#syncsStarted += 1;
    const sync = this.#syncsStarted;
    return (outcome) => {
      // A sync that started later may have overtaken this one.
      if (outcome === 'fails' || sync < this.#syncDone) return;
      const count = last === undefined ? 0 : this.#unsynced.indexOf(last) + 1;
      const names = this.#namesAfter(count);
      if (outcome === 'lies') {
        [this.#claimed, this.#syncClaimed] = [names, sync];
        return;
      }
      this.#syncDone = sync;
      this.#durable = names;
      if (sync > this.#syncClaimed) this.#claimed = noNames;
      this.#unsynced.splice(0, count);
    };
  }

  /** The durable names with the oldest unsynced changes. */
  #namesAfter(count: number): Map<string, StoredFile> {
    if (count === this.#unsynced.length) return copyOf(this.#current);
    const names = copyOf(this.#durable);
    for (const change of this.#unsynced.slice(0, count)) redo(change, 'done', names);
    return names;
  }

  /** The names that a lying sync has claimed, and their files. */
  get claimed(): ReadonlyMap<string, StoredFile> {
    return this.#claimed;
  }

  get isDurable(): boolean {
    if (this.#current.size !== this.#durable.size) return false;
    for (const [name, file] of this.#current) if (this.#durable.get(name) !== file) return false;
    return true;
  }

  get hasUnsyncedContent(): boolean {
    for (const file of this.#current.values()) if (file.unsynced.length > 0) return true;
    return false;
  }

  // The methods below are what a power loss can do to the names. Afterwards the remaining names are durable.

  /** What the last power loss has undone, oldest first. */
  get lost(): LostName[] {
    return this.#lost.map((change) =>
      change.kind === 'rename'
        ? { kind: change.kind, name: change.from, to: change.to }
        : { kind: change.kind, name: change.name },
    );
  }

  loseNothing(): void {
    this.#restore(this.#current);
  }

  loseUnsynced(): void {
    this.#restore(copyOf(this.#durable), this.#unsynced);
  }

  loseAll(): void {
    this.#restore(new Map());
  }

  /** Each unsynced change survives or is lost on its own. Returns how many did not survive whole. */
  loseSome(draw: Draw, atomicRenames: boolean): number {
    return this.#replay((change) => {
      if (draw(2, 'unsynced name lost') === 1) return 'nothing';
      return change.kind === 'rename' && !atomicRenames ? tornRename(draw) : 'done';
    });
  }

  /** Every unsynced change survives, but renames may be torn. Returns how many are. */
  tearRenames(draw: Draw): number {
    return this.#replay((change) => (change.kind === 'rename' ? tornRename(draw) : 'done'));
  }

  #replay(remainderOf: (change: NameChange) => Remainder): number {
    const names = copyOf(this.#durable);
    const damaged: NameChange[] = [];
    for (const change of this.#unsynced) {
      const remainder = remainderOf(change);
      if (remainder !== 'done') damaged.push(change);
      if (remainder !== 'nothing') redo(change, remainder, names);
    }
    this.#restore(names, damaged);
    return damaged.length;
  }

  #restore(names: Map<string, StoredFile>, lost: readonly NameChange[] = []): void {
    this.#lost = lost;
    this.#current = names;
    this.#durable = copyOf(names);
    this.#unsynced = [];
    this.#claimed = noNames;
  }
}

const tornRename = (draw: Draw): Remainder => tornRenames[draw(tornRenames.length, 'rename torn')]!;

/** Applies what is left of a change to the names before it. */
function redo(change: NameChange, remainder: Remainder, names: Map<string, StoredFile>): void {
  const { file } = change;
  if (change.kind === 'create') {
    names.set(change.name, file);
    return;
  }
  const old = change.kind === 'rename' ? change.from : change.name;
  if (remainder === 'done') {
    // Another file may have this name by now, if an earlier change was lost.
    if (names.get(old) === file) names.delete(old);
    if (change.kind === 'rename') names.set(change.to, file);
    return;
  }
  if (change.kind !== 'rename') return;
  names.set(change.from, file);
  if (remainder === 'no target') names.delete(change.to);
  else names.set(change.to, remainder === 'both names' ? file.copy() : new StoredFile());
}
