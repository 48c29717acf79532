/** Makes packages compile that know nothing of WebAssembly. */
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { relativePath } from '../../../platform/paths.ts';
import { type Overlay, ownFile } from './overlay.ts';
import type { GoPackage, Toolchain } from './toolchain.ts';

/** A package gets one of our files, or is built from the files that it has for Linux. */
type Shim = { readonly adds: string } | 'as on Linux';

/**
 * By import path. Any other package that does not compile is tried as on Linux, too. A row for it only saves that second build, or
 * replaces stubs that compile but do not work.
 */
const shims: readonly (readonly [RegExp, Shim])[] = [
  [/(^|\/)golang\.org\/x\/sys\/unix$/, { adds: 'unix.go' }],
  [
    /(^|\/)(go\.etcd\.io\/bbolt|github\.com\/(boltdb\/bolt|coreos\/bbolt))(\/internal\/common)?$/,
    'as on Linux',
  ],
  [/(^|\/)github\.com\/hashicorp\/go-sockaddr$/, 'as on Linux'],
  [/(^|\/)github\.com\/dgraph-io\/ristretto(\/v\d+)?\/z$/, 'as on Linux'],
];

/** Is added to the name of a file for Linux, which would otherwise exclude it. */
export const linuxSuffix = '_skerry';
/** Where modules from the cache appear, beside the user's `go.mod`. */
const movedFolder = '_skerry';

/** Most packages with assembly for the first of these have plain Go for the second. */
const architectures = ['amd64', 'riscv64'];

export class Shims {
  readonly #go: Toolchain;
  readonly #overlay: Overlay;
  readonly #flags: readonly string[];
  readonly #tried = new Set<string>();
  /** By the path of a module: the folder to which it has moved. */
  readonly #moved = new Map<string, string>();

  /** @param flags those of the build */
  constructor(go: Toolchain, overlay: Overlay, flags: readonly string[]) {
    this.#go = go;
    this.#overlay = overlay;
    this.#flags = flags;
  }

  /**
   * Applies the rows of the table that are not yet in use, and tries the packages that fail as on Linux.
   * @returns whether anything has changed
   */
  async apply(packages: readonly GoPackage[], fails: (found: GoPackage) => boolean): Promise<boolean> {
    let hasChanged = false;
    for (const found of packages) {
      const { ImportPath: path, Standard, Dir } = found;
      const [, shim = fails(found) ? 'as on Linux' : undefined] =
        shims.find(([pattern]) => pattern.test(path)) ?? [];
      if (shim === undefined || Standard || Dir === undefined || this.#tried.has(path)) continue;
      this.#tried.add(path);
      if (shim !== 'as on Linux')
        this.#overlay.write(
          join(await this.#folderOf(found), shim.adds.replace('.go', `${linuxSuffix}.go`)),
          ownFile(shim.adds),
        );
      hasChanged = shim !== 'as on Linux' || (await this.#useLinuxFiles(found)) || hasChanged;
    }
    return hasChanged;
  }

  async #useLinuxFiles(found: GoPackage): Promise<boolean> {
    const overlay = this.#overlay;
    if (found.IgnoredGoFiles === undefined) return false;
    for (const GOARCH of architectures) {
      const [linux] = await this.#go.list([...this.#flags, overlay.flag(), found.ImportPath], {
        GOOS: 'linux',
        GOARCH,
      });
      const [wanted = [], used = []] = [linux?.GoFiles, found.GoFiles];
      const needsAssembly = linux?.SFiles?.some((name) => !found.SFiles?.includes(name));
      if (needsAssembly || wanted.length === 0 || wanted.join() === used.join()) continue;
      const folder = await this.#folderOf(found);
      for (const name of used.filter((file) => !wanted.includes(file))) overlay.hide(join(folder, name));
      for (const name of wanted.filter((file) => !used.includes(file))) {
        const text = overlay.read(join(folder, name)).replace(/^\/\/(go:| \+)build .*$/gm, '');
        overlay.write(join(folder, name.replace(/\.go$/, `${linuxSuffix}.go`)), text);
      }
      return true;
    }
    return false;
  }

  /**
   * The folder in which the files of a package can be changed. Go refuses overlays in its module cache, so a module from there is
   * replaced by a folder that only exists in the overlay. Its path is relative, because it ends up in the binary.
   */
  async #folderOf({ Dir, Module }: GoPackage): Promise<string> {
    const [go, overlay] = [this.#go, this.#overlay];
    if (!go.isInModuleCache(Dir!)) return Dir!;
    if (Module?.Dir === undefined || go.manifest === undefined) return Dir!;
    if (!this.#moved.has(Module.Path)) {
      const folder = join(dirname(go.manifest), movedFolder, Module.Path);
      this.#moved.set(Module.Path, folder);
      for (const entry of readdirSync(Module.Dir, { recursive: true, withFileTypes: true })) {
        const file = join(entry.parentPath, entry.name);
        // The assembler cannot run in such a folder. Packages only have files without code for the sake of Go before 1.12.
        const isPlaceholder =
          entry.isFile() && file.endsWith('.s') && !/\b(TEXT|DATA)\b/.test(overlay.read(file));
        if (entry.isFile() && !isPlaceholder)
          overlay.link(join(folder, relativePath(Module.Dir, file)), file);
      }
      if (!existsSync(join(Module.Dir, 'go.mod')))
        overlay.write(join(folder, 'go.mod'), `module ${Module.Path}\n`);
      const copy = overlay.write(go.manifest, overlay.read(go.manifest));
      const replacement = `-replace=${Module.Path}=./${movedFolder}/${Module.Path}`;
      await go.output([go.manifest.endsWith('.work') ? 'work' : 'mod', 'edit', replacement, copy]);
    }
    return join(this.#moved.get(Module.Path)!, relativePath(Module.Dir, Dir!));
  }
}
