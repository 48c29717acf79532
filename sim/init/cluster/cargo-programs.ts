/** The binaries of the Cargo packages in the working directory. Their manifests are only read, so nothing is built or downloaded. */
import { readdirSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { distinctBy } from '../../check/collections.ts';
import { joinPath, relativePath } from '../../platform/paths.ts';
import { shellWord } from '../../platform/shell.ts';
import { isFile, isFolder, textIn } from '../../programs/commands/files.ts';
import { takeOption } from '../../programs/commands/shell.ts';
import { optionsOfCargoRun } from '../../programs/linux/command/cargo.ts';
import type { NodeCommand } from '../reading/scripts.ts';
import type { LinuxPrograms } from './linux-program.ts';
import { ownFiles } from './project-files.ts';
import { words } from './words.ts';

export interface CargoPackage {
  readonly name: string;
  readonly folder: string;
  readonly manifest: string;
}

interface Binary {
  readonly name: string;
  readonly kind: 'bin' | 'example';
  readonly file: string;
  readonly owner: CargoPackage;
}

/** The bodies of the tables with a name, such as `[package]` or `[[bin]]`. */
const tablesIn = (manifest: string, name: string): string[] =>
  manifest.split(/^(?=[ \t]*\[)/m).filter((table) => /^\s*\[+([\w.-]+)\]/.exec(table)?.[1] === name);

const stringIn = (table: string, key: string): string | undefined =>
  new RegExp(`^\\s*${key}\\s*=\\s*["'](.*?)["']`, 'm').exec(table)?.[1];

/** Those that the manifest declares, and those that Cargo finds by their place. */
function binariesOf(owner: CargoPackage, kind: Binary['kind']): Binary[] {
  const home = joinPath(owner.folder, kind === 'bin' ? 'src/bin' : 'examples');
  const main = joinPath(owner.folder, 'src/main.rs');
  const filesFor = (name: string) => [`${home}/${name}.rs`, `${home}/${name}/main.rs`];
  const declared = tablesIn(owner.manifest, kind).map((table) => {
    const [name = '', path] = [stringIn(table, 'name'), stringIn(table, 'path')];
    return { name, files: path === undefined ? [...filesFor(name), main] : [joinPath(owner.folder, path)] };
  });
  const placed = (isFolder(home) ? readdirSync(home) : [])
    .map((file) => basename(file, '.rs'))
    .map((name) => ({ name, files: filesFor(name) }));
  const all = [...declared, ...(kind === 'bin' ? [{ name: owner.name, files: [main] }] : []), ...placed];
  return distinctBy(
    all.flatMap(
      ({ name, files }) => files.filter(isFile).map((file) => ({ name, kind, file, owner }))[0] ?? [],
    ),
    ({ file }) => file,
  );
}

/** The options with which Cargo finds a package from a folder. */
export function optionsFor(owner: CargoPackage, folder: string): string[] {
  const path = relativePath(folder, owner.folder);
  if (path === '' || path === '.') return [];
  const [workspace = ''] = tablesIn(textIn(joinPath(folder, 'Cargo.toml')), 'workspace');
  const members = /\bmembers\s*=\s*\[[^\]]*/.exec(workspace)?.[0] ?? '';
  const isMember = [path, joinPath(dirname(path), '*')].some((member) => members.includes(`"${member}"`));
  return isMember ? ['-p', owner.name] : ['--manifest-path', `${path}/Cargo.toml`];
}

export const cargoRun = (options: readonly string[]): string =>
  ['cargo', 'run', ...options].map(shellWord).join(' ');

const namingOptions = (binary: Binary, folder: string): string[] => [
  ...optionsFor(binary.owner, folder),
  `--${binary.kind}`,
  binary.name,
];

export class CargoPrograms implements LinuxPrograms {
  readonly packages: readonly CargoPackage[];
  readonly servers: readonly string[];
  readonly #binaries: readonly Binary[];
  /** The binaries that are no examples, and whose names do not rule out a node. */
  readonly #likely: readonly Binary[];

  constructor() {
    this.packages = ownFiles(/^Cargo\.toml$/).flatMap((file) => {
      const manifest = textIn(file);
      const name = stringIn(tablesIn(manifest, 'package')[0] ?? '', 'name');
      return name === undefined || /(^|\/)(fuzz|xtask)\//.test(file)
        ? []
        : { name, folder: dirname(file), manifest };
    });
    this.#binaries = this.packages.flatMap((owner) => [
      ...binariesOf(owner, 'bin'),
      ...binariesOf(owner, 'example'),
    ]);
    const isNamedAsNode = ({ name }: Binary) => Number(words.node.test(name));
    this.#likely = this.#binaries
      .filter(({ kind, name }) => kind === 'bin' && !words.notNode.test(name))
      .sort((left, right) => isNamedAsNode(right) - isNamedAsNode(left));
    this.servers = this.#likely.map((binary) => cargoRun(namingOptions(binary, '.')));
  }

  programOf([command = '', ...rest]: readonly string[], folder: string): NodeCommand | undefined {
    const found = command === 'cargo' ? this.#runBy(rest, folder) : this.#builtAs(command, rest, folder);
    if (found === undefined) return undefined;
    const { binary, options, args } = found;
    // The only binary of a package may have any name, such as `raft-demo`.
    const isOnly = this.#binaries.filter(({ kind }) => kind === 'bin').every((other) => other === binary);
    if (words.notNode.test(binary.name) && !(isOnly && binary.kind === 'bin')) return undefined;
    return { run: cargoRun(options), entry: resolve(binary.file), args, env: {} };
  }

  /** The package of the binary whose main file this is. */
  ownerOf(entry: string | undefined): CargoPackage | undefined {
    return this.#binaries.find(({ file }) => resolve(file) === entry)?.owner;
  }

  /** A binary in `target`, or one that was installed or copied into an image. */
  #builtAs(command: string, args: readonly string[], folder: string) {
    const name = basename(command, '.exe');
    const kind = dirname(command).endsWith('examples') ? 'example' : 'bin';
    // An image may give the binary another name.
    const mayBeRenamed =
      this.#likely.length === 1 &&
      /^\.?\/([\w/-]+\/)?[\w-]+$/.test(command) &&
      !isFile(resolve(folder, command)) &&
      !words.notNode.test(command);
    const binary =
      this.#binaries.find((each) => each.name === name && each.kind === kind) ??
      (mayBeRenamed ? this.#likely[0] : undefined);
    return binary && { binary, options: namingOptions(binary, folder), args };
  }

  #runBy(line: readonly string[], folder: string) {
    const [verb, ...rest] = line.filter((word, at) => at > 0 || !word.startsWith('+'));
    if (verb !== 'run' && verb !== 'r') return undefined;
    const { options, args } = optionsOfCargoRun(rest);
    const targets = takeOption(options, /^--(bin|example)$/);
    const packages = takeOption(targets.rest, /^(-p|--package)$/);
    const manifests = takeOption(packages.rest, /^--manifest-path$/);
    const home = joinPath(folder, dirname(manifests.values[0] ?? '.'));
    const owner = this.packages.find((each) =>
      packages.values.length > 0 ? each.name === packages.values[0] : resolve(each.folder) === resolve(home),
    );
    const name = targets.values[0] ?? stringIn(owner?.manifest ?? '', 'default-run');
    const fitting = this.#binaries.filter((each) =>
      name === undefined ? each.kind === 'bin' : each.name === name,
    );
    const ofOwner = fitting.filter((each) => each.owner === owner);
    const choices = ofOwner.length > 0 || packages.values.length > 0 ? ofOwner : fitting;
    // A README is often older than the second binary, with which a plain `cargo run` no longer works.
    const binary = choices.length === 1 ? choices[0] : this.#likely.find((each) => choices.includes(each));
    return binary && { binary, options: [...manifests.rest, ...namingOptions(binary, folder)], args };
  }
}
