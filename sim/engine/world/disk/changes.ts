/**
 * Reads and undoes the changes on a disk, for searches that try many requests from one state without starting the programs again. `Store`
 * documents the methods. A file keeps its identity, so a program can go on using it while it is open, and undoing never fails.
 */
import { hashText } from '../../kernel/choices.ts';
import type { Change, Store } from '../programs/store.ts';
import type { StoredFiles } from './disk.ts';
import type { StoredFile } from './stored-file.ts';

interface SavedFile {
  readonly file: StoredFile;
  readonly copy: StoredFile;
}

/** These are created when a program first uses its disk, which may be after the state was saved. */
const systemFolders = ['/', '/tmp/'];

export class DiskStore implements Store {
  readonly #name: string;
  readonly #files: StoredFiles;
  readonly #databasePaths: () => string[];
  #saved = new Map<string, SavedFile>();
  #first: Map<string, SavedFile> | undefined;

  /** @param databasePaths the files that belong to other stores */
  constructor(name: string, files: StoredFiles, databasePaths: () => string[]) {
    this.#name = name;
    this.#files = files;
    this.#databasePaths = databasePaths;
    files.onInstall = (path, file) => {
      for (const state of [this.#saved, this.#first]) state?.set(path, { file, copy: file.copy() });
    };
  }

  /** Folders are not listed. */
  changes(): Change[] {
    return this.#touched().flatMap((path): Change[] => {
      const [before, after] = [this.#saved.get(path)?.copy, this.#files.file(path)].map(
        (file) => file && contentOf(file),
      );
      if (path.endsWith('/') || JSON.stringify(before) === JSON.stringify(after)) return [];
      return [
        { store: 'file', place: this.#name + path, ...(before && { before }), ...(after && { after }) },
      ];
    });
  }

  undo(): boolean {
    for (const path of this.#touched()) {
      const saved = this.#saved.get(path);
      saved?.file.restore(saved.copy);
      if (this.#files.file(path) !== saved?.file) this.#files.restoreName(path, saved?.file);
    }
    return true;
  }

  save(): void {
    for (const path of this.#touched()) {
      const file = this.#files.file(path);
      if (file === undefined) this.#saved.delete(path);
      else this.#saved.set(path, { file, copy: file.copy() });
    }
    this.#first ??= new Map(this.#saved);
  }

  reset(): boolean {
    this.#saved = new Map(this.#first);
    return this.undo();
  }

  /** The sorted names that may differ from the saved state. */
  #touched(): string[] {
    const kept = [...systemFolders, ...this.#databasePaths()];
    const isKept = (path: string) =>
      kept.some((other) => (path.endsWith('/') ? other.startsWith(path) : other === path));
    const isSame = (path: string) => {
      const [saved, file] = [this.#saved.get(path), this.#files.file(path)];
      return saved?.file === file && saved?.copy.version === file?.version;
    };
    return [...new Set([...this.#saved.keys(), ...this.#files.list('')])]
      .filter((path) => !isSame(path) && !isKept(path))
      .sort();
  }
}

function contentOf({ current }: StoredFile): object {
  const bytes = current.read(0, current.length);
  const text = new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
  if (!text.includes('\0') && !text.includes('\ufffd')) return { text };
  return {
    bytes: bytes.length,
    hash: (hashText(new TextDecoder('latin1').decode(bytes)) >>> 0).toString(16),
  };
}
