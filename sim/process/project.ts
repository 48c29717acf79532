/**
 * The project of a program: the folder of its package.json, from which `npm start` would run it. The program sees this folder as
 * `/`, with its files. What the program changes is changed on the simulated disk only.
 */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { unguarded } from '../guards/guards.ts';

/** The content of a file, or the names in a folder. */
export type Found = Uint8Array | readonly string[];

export class Project {
  readonly #root: string;
  readonly #known = new Map<string, Found | undefined>();

  /** @param program an absolute path */
  constructor(program: string) {
    let root = dirname(program);
    while (!existsSync(join(root, 'package.json')) && dirname(root) !== root) root = dirname(root);
    this.#root = existsSync(join(root, 'package.json')) ? root : dirname(program);
  }

  /** The path by which the program knows a file. Packages may be in a folder further up. */
  pathOf(file: string): string {
    const path = relative(this.#root, file).split(sep);
    return `/${path.filter((part) => part !== '..').join('/')}`;
  }

  /** The file or folder that the program knows by a path. */
  fileOf(path: string): string {
    let root = this.#root;
    while (!existsSync(join(root, path)) && dirname(root) !== root) root = dirname(root);
    return join(existsSync(join(root, path)) ? root : this.#root, path);
  }

  /** What is at a path. It stays as it was when a run first asked for it, so that all runs see the same. */
  find(path: string): Found | undefined {
    if (!this.#known.has(path))
      this.#known.set(
        path,
        unguarded(() => read(join(this.#root, path))),
      );
    return this.#known.get(path);
  }
}

function read(path: string): Found | undefined {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats?.isDirectory()) return readdirSync(path).sort();
  return stats?.isFile() ? readFileSync(path) : undefined;
}
