/**
 * The project of a program: the folder of its package.json, from which `npm start` would run it. The program sees this folder as
 * `/`, with its files, and all its packages in `/node_modules`. What the program changes is changed on the simulated disk only.
 */

import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, posix, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { getOrCreate } from '../../check/collections.ts';
import { hashOfContent, noteRead } from '../../platform/files-read.ts';
import { packageRoot, resolveOwn } from '../../platform/installation.ts';
import { isOwnOutput, withoutOwnOutput } from '../../platform/own-output.ts';
import { relativePath } from '../../platform/paths.ts';
import { unguarded } from '../../sandbox/guards/guards.ts';
import { ModuleGraph } from '../../sandbox/modules/graph.ts';
import { foldersFrom } from '../../sandbox/modules/resolver.ts';
import { SourceFiles } from '../../sandbox/modules/sources.ts';
import type { CommandOutput } from './children/commands.ts';
import { isTypeScriptHook } from './realm/compilers.ts';

/** The content of a file, or the names in a folder. */
export type ProjectContent = Uint8Array | readonly string[];

/** Where a program sees modules that are outside its project: `/.up2/shared/log.js` is `../../shared/log.js`. */
const above = /^\/\.up(\d+)(?=\/|$)/;

let ofNodeHost: string | undefined;

/** The file of `skerry/node`. A process may get a simulated module in its place. */
export function nodeHostFile(): string {
  ofNodeHost ??= unguarded(() => realpathSync(resolveOwn('skerry/node')!));
  return ofNodeHost;
}

const hasManifest = (folder: string): boolean => existsSync(join(folder, 'package.json'));

/**
 * The project that has installed a program, from which `npx` would run it: in a workspace, the package around `from`. skerry's examples
 * are projects of their own.
 */
function installerOf(program: string, from: string): string | undefined {
  const at = program.indexOf(`${sep}node_modules${sep}`);
  if (at < 0) return undefined;
  const [skerryRoot, folder] = [fileURLToPath(packageRoot), program.slice(0, at)];
  const isExample = program.startsWith(skerryRoot) && folder.length < skerryRoot.length - 1;
  if (isExample || !hasManifest(folder)) return undefined;
  return (
    foldersFrom(from).find((ancestor) => ancestor.startsWith(folder + sep) && hasManifest(ancestor)) ?? folder
  );
}

export class Project {
  readonly sources = new SourceFiles();
  readonly graph = new ModuleGraph(this.sources, (file) => file === nodeHostFile() || isTypeScriptHook(file));
  /** The outputs that the scenario gives to commands. */
  readonly commands: Record<string, CommandOutput> = {};
  /** The imports that have turned out to fail if an addon looks absent. See `Addons`. */
  readonly neededAddons = new Set<string>();
  readonly #root: string;
  /** The folder of the package that the program belongs to. */
  readonly #package: string;
  readonly #known = new Map<string, ProjectContent | undefined>();
  readonly #nearestPlaces = new Map<string, string>();
  readonly #paths = new Map<string, string>();
  readonly #files = new Map<string, string>();

  /**
   * @param program a real absolute path
   * @param from the folder of the scenario
   * @param root the folder that the program sees as `/`, if a command decides that
   */
  constructor(program: string, from: string = sep, root?: string) {
    this.#package = foldersFrom(dirname(program)).find(hasManifest) ?? dirname(program);
    this.#root = root ?? installerOf(program, from) ?? this.#package;
  }

  /** The path by which the program knows a real file. It does not depend on where the project is. */
  pathOf(file: string): string {
    let path = this.#paths.get(file);
    if (path === undefined) {
      path = unguarded(() => this.#pathOf(file));
      this.#paths.set(file, path);
      this.#files.set(path, file);
    }
    return path;
  }

  /** Like `pathOf`, but only for the files of modules; any other name stays as it is. */
  knownPathOf(name: string): string {
    return this.#paths.get(name) ?? name;
  }

  /**
   * The text of a stack trace names real files, which reports and debuggers need. This leads from such a path, or from one that a library
   * has derived from it, to the same file on the simulated disk. Any other path stays as it is.
   */
  pathFromStack(path: string): string {
    if (!path.startsWith(this.#root + sep)) return this.knownPathOf(path);
    const simulated = posix.resolve('/', path.slice(this.#root.length).replaceAll(sep, '/'));
    // If the project is in /app, the program may have or create a folder of that name, which must stay its own.
    return this.find(simulated) instanceof Uint8Array && this.find(path) === undefined ? simulated : path;
  }

  /** The module that the program means by a path. `/../shared` is `/shared`, so it may be further up. */
  fileOf(path: string): string {
    let file = this.#files.get(path);
    if (file === undefined) {
      const outer = foldersFrom(this.#root).map((folder) => join(folder, path));
      const isThere = (candidate: string) =>
        typeof this.sources.resolver.resolve(candidate, this.#root, 'require') === 'string';
      const places = this.#placesOf(path);
      file =
        unguarded(() => [...places, ...outer].find((place) => existsSync(place) || isThere(place))) ??
        places[0]!;
      this.#files.set(path, file);
    }
    return file;
  }

  /** What is at a path. It stays as it was when a run first asked for it, so that all runs see the same. */
  find(path: string): ProjectContent | undefined {
    if (!this.#known.has(path))
      this.#known.set(
        path,
        unguarded(() => this.#read(path)),
      );
    const content = this.#known.get(path);
    if (this.isCoveredByHash(path)) return content;
    const kind = content === undefined ? 'nothing' : Array.isArray(content) ? 'folder' : 'file';
    unguarded(() => noteRead('lookups', this.#nearestPlaceOf(path), 'project', () => kind));
    // The root lists this folder, even if it lies further up.
    if (path === '/') this.find('/node_modules');
    return content;
  }

  /** To be called when a program opens a file that `find` has supplied, or lists such a folder. */
  noteRead(path: string): void {
    if (this.isCoveredByHash(path)) return;
    const content = this.find(path);
    if (content === undefined) return;
    const place = this.#nearestPlaceOf(path);
    const isFile = content instanceof Uint8Array;
    // A folder is listed anew, because the `content` of the root also has the packages of the folders above it.
    const hash = () => hashOfContent(isFile ? content : (read(place) ?? []));
    unguarded(() => noteRead(isFile ? 'contents' : 'listings', place, 'project', hash));
  }

  /** Whether the hash of the program stands for a path, so that reading it need not be noted. */
  protected isCoveredByHash(_path: string): boolean {
    return false;
  }

  /** The real files and folders that runs have looked at so far, without those that the hash of the program covers. */
  filesUsed(): string[] {
    return [...this.#known.keys(), ...this.#files.keys()]
      .filter((path) => !this.isCoveredByHash(path))
      .flatMap((path) => this.#placesOf(path));
  }

  /** Whether the program says that it can do without a package. */
  isOptional(name: string): boolean {
    const enclosing = unguarded(() => this.sources.resolver.packageAround(this.#package));
    return name in (enclosing?.manifest.optionalDependencies ?? {});
  }

  #pathOf(file: string): string {
    const parts = relativePath(this.#root, file).split('/');
    const steps = parts.filter((part) => part === '..').length;
    if (steps === 0) return `/${parts.join('/')}`;
    const candidates = parts.flatMap((part, at) =>
      part === 'node_modules' ? `/${parts.slice(at).join('/')}` : [],
    );
    const leadsThere = (path: string) =>
      realpathSync(this.#placesOf(path).find((place) => existsSync(place)) ?? '/') === file;
    return candidates.find(leadsThere) ?? `/.up${steps}/${parts.slice(steps).join('/')}`;
  }

  /** The real places of a path, the nearest first. */
  #placesOf(path: string): string[] {
    const steps = above.exec(path)?.[1];
    if (steps !== undefined) return [join(this.#root, '../'.repeat(Number(steps)), path.replace(above, '.'))];
    const folders = /^\/node_modules(\/|$)/.test(path) ? foldersFrom(this.#root) : [this.#root];
    // The nearest version of a package hides all files of the others.
    const name = /^\/node_modules\/(@[^/]+\/)?[^@./][^/]*/.exec(path)?.[0];
    const nearest = name && unguarded(() => folders.find((folder) => existsSync(join(folder, name))));
    return (nearest ? [nearest] : folders).map((folder) => join(folder, path));
  }

  #nearestPlaceOf(path: string): string {
    return getOrCreate(this.#nearestPlaces, path, () => {
      const places = this.#placesOf(path);
      return places.find((place) => existsSync(place)) ?? places[0]!;
    });
  }

  #read(path: string): ProjectContent | undefined {
    const isHidden = path !== '/' && !this.isCoveredByHash(path) && isOwnOutput(this.#nearestPlaceOf(path));
    return isHidden ? undefined : this.#readNearest(path);
  }

  #readNearest(path: string): ProjectContent | undefined {
    const found = this.#placesOf(path).flatMap((place) =>
      [read(place)].filter((content) => content !== undefined),
    );
    const [nearest] = found;
    if (!Array.isArray(nearest)) return nearest;
    // The lists of packages in several `node_modules` are joined, but the files of different versions of a package are
    // not.
    const lists = /^\/node_modules(\/@[^/]+)?\/?$/.test(path) ? found.filter(Array.isArray) : [nearest];
    const packages = path === '/' && this.find('/node_modules') !== undefined ? ['node_modules'] : [];
    return [...new Set([...lists.flat(), ...packages])].sort();
  }
}

/** The hash of a Node program includes the versions of its packages, which stand for their files. */
export class NodeProject extends Project {
  protected override isCoveredByHash(path: string): boolean {
    return path.includes('/node_modules');
  }
}

function read(place: string): ProjectContent | undefined {
  if (!existsSync(place)) return undefined;
  const stats = statSync(place);
  if (stats.isDirectory()) return withoutOwnOutput(place, readdirSync(place));
  return stats.isFile() ? readFileSync(place) : undefined;
}

/** Changes when one of these files does, or the visible names in one of these folders. */
export function hashOfFiles(files: readonly string[]): string {
  const hash = createHash('sha256');
  for (const content of files.map(read))
    hash.update(
      content instanceof Uint8Array ? content : String(content?.filter((name) => !name.startsWith('.'))),
    );
  return hash.digest('hex');
}
