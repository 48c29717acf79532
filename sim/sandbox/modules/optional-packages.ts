/**
 * Packages that only one command needs, and that the user installs. A program under test may use an older BullMQ or ioredis, so their
 * ranges as peers are wide, and the command that needs them checks their versions.
 */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { installCommand } from './package-manager.ts';

export interface OptionalPackage {
  readonly name: string;
  /** The oldest major version that works. It is the one that skerry suggests. */
  readonly major: number;
}

/** An optional package is not installed, is too old, or does not load. */
export class MissingPackageError extends Error {
  override readonly name = 'MissingPackageError';
  /** The command that installs what is missing. */
  readonly command: string;
  constructor(
    message: string,
    packages: readonly { readonly name: string; readonly major: number | string }[],
  ) {
    super(message);
    this.command = installCommand(
      packages.map(({ name, major }) => `${name}@${major}`),
      '.',
    );
  }
}

/**
 * @param feature what needs the packages, as the subject of a sentence
 * @param load imports them
 * @throws MissingPackageError
 */
export async function importOptional<T>(
  feature: string,
  packages: readonly OptionalPackage[],
  load: () => Promise<T>,
): Promise<T> {
  const found = packages.map((needed) => ({ ...needed, version: installedVersion(needed.name) }));
  const unusable = found.filter(({ version, major }) => !(Number.parseInt(version ?? '', 10) >= major));
  if (unusable.length > 0) {
    const needs = unusable.map(
      ({ name, major, version }) =>
        `${name} ${major} or later (${version === undefined ? 'not' : `${version} is`} installed)`,
    );
    throw new MissingPackageError(`${feature} needs ${needs.join(' and ')}`, unusable);
  }
  try {
    return await load();
  } catch (error) {
    const names = found.map(({ name, version }) => `${name} ${version}`).join(' and ');
    const [reason] = String(error).split('\n');
    throw new MissingPackageError(
      `${feature} cannot load ${names} on Node ${process.version}: ${reason}`,
      packages,
    );
  }
}

/**
 * Finds a package of which only one release works, in a project or else next to skerry.
 * @param from a folder of the project
 * @param subpath of the module that is wanted: `/core`
 * @returns the absolute path of that module for `require`, and the version of the package
 * @throws MissingPackageError
 */
export function findOptional(
  feature: string,
  { name, release }: { readonly name: string; readonly release: string },
  from: string,
  subpath = '',
): { readonly entry: string; readonly version: string } {
  const found = [join(from, 'package.json'), import.meta.url]
    .map((importer) => ({ importer, version: installedVersion(name, importer) }))
    .filter(({ version }) => version !== undefined);
  const usable = found.find(({ version }) => version!.startsWith(`${release}.`));
  if (usable !== undefined)
    return { entry: createRequire(usable.importer).resolve(name + subpath), version: usable.version! };
  const state = found.length === 0 ? 'not' : `${found[0]!.version} is`;
  throw new MissingPackageError(`${feature} needs ${name} ${release} (${state} installed)`, [
    { name, major: release },
  ]);
}

/** Searches the folders that an import would. `require` cannot be used, since a package's `exports` may hide its package.json. */
export function installedVersion(name: string, importer = import.meta.url): string | undefined {
  const folders = createRequire(importer).resolve.paths(name) ?? [];
  const manifest = folders.map((folder) => join(folder, name, 'package.json')).find(existsSync);
  return manifest && JSON.parse(readFileSync(manifest, 'utf8')).version;
}
