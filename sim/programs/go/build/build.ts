/** Builds a Go program for skerry, with the user's Go. The result is cached until one of its sources changes. */
import { channel } from 'node:diagnostics_channel';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, sep } from 'node:path';
import { type BuildProgress, buildChannel } from '../../../platform/build-progress.ts';
import { ownProgramHash, sha256 } from '../../../platform/program-hash.ts';
import { cacheFolder, digest, writeAtomically } from '../../../platform/user-cache.ts';
import { foldersFrom } from '../../../sandbox/modules/resolver.ts';
import { type GoTarget, goFilesIn, shownNameOf } from '../../commands/go.ts';
import { CommandError } from '../../commands/shell.ts';
import { errorsByPackage, explainFailure, incompleteImports, unknownVersion } from './failures.ts';
import { allOwnFiles, Overlay } from './overlay.ts';
import { Shims } from './shims.ts';
import { adaptStandardLibrary } from './standard-library.ts';
import { findGo, type GoPackage, Toolchain } from './toolchain.ts';

/** A program that has been built. */
export interface GoBinary {
  /** The file with its WebAssembly module. */
  readonly file: string;
  /** The SHA-256 of that file, in hexadecimal. It does not depend on where the sources or Go are. */
  readonly hash: string;
  /** Such as `go1.27.5`. */
  readonly version: string;
  /** The text of that version's `wasm_exec.js`, which the module needs in order to run. */
  readonly glue: string;
  /** The real folder of each package outside the standard library and the module cache, by its import path. */
  readonly folders: Readonly<Record<string, string>>;
  /** The import paths of the packages of the standard library. */
  readonly standard: readonly string[];
  /** The modules that have assembly for other processors, and were built from their portable code. */
  readonly withoutAssembly: readonly string[];
  /** The source files of the user's own module. */
  readonly ownFiles: readonly string[];
  /** The files and folders on which it depends, and their `stampOf`. */
  readonly inputs: readonly string[];
  readonly stamp: string;
}

const keptMs = 7 * 24 * 3600 * 1000;

/** Changes when one of these files does, or the Go files in one of these folders. If its path ends with a separator, all visible files count. */
const stampOf = (inputs: readonly string[]): string =>
  digest(
    ...inputs.map((path) => {
      const stats = statSync(path, { throwIfNoEntry: false });
      if (!stats?.isDirectory()) return `${stats?.mtimeMs} ${stats?.size}`;
      return String(
        path.endsWith(sep) ? readdirSync(path).filter((name) => !name.startsWith('.')) : goFilesIn(path),
      );
    }),
  );

/** @throws CommandError Go is missing, or the program does not compile */
export async function buildGo(target: GoTarget): Promise<GoBinary> {
  const variables = Object.entries(process.env).filter(([name]) => /^GO[A-Z\d]+$/.test(name));
  const stem = join(
    cacheFolder(),
    `go-${digest(JSON.stringify([{ ...target, name: '' }, findGo(), variables.sort()]))}`,
  );
  const builder = digest(await ownProgramHash(), ...allOwnFiles());
  const cached: (GoBinary & { readonly builder: string }) | undefined = existsSync(`${stem}.json`)
    ? JSON.parse(readFileSync(`${stem}.json`, 'utf8'))
    : undefined;
  if (cached?.builder === builder && existsSync(cached.file) && cached.stamp === stampOf(cached.inputs))
    return cached;

  const scratch = mkdtempSync(join(tmpdir(), 'skerry-go-'));
  const show = (progress: Omit<BuildProgress, 'name'>) =>
    channel(buildChannel).publish({ name: shownNameOf(target), ...progress });
  try {
    show({ compiled: 0, isOver: false });
    const binary = await build(target, scratch, `${stem}.wasm`, (compiled) =>
      show({ compiled, isOver: false }),
    );
    writeAtomically(`${stem}.json`, (path) => writeFileSync(path, JSON.stringify({ ...binary, builder })));
    removeOldBuilds();
    return binary;
  } finally {
    show({ compiled: 0, isOver: true });
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** A binary has tens of megabytes, and nothing else tells us that its project is gone. */
function removeOldBuilds(): void {
  for (const name of readdirSync(cacheFolder()).filter((file) => file.startsWith('go-'))) {
    const file = join(cacheFolder(), name);
    const { mtimeMs = Date.now() } = statSync(file, { throwIfNoEntry: false }) ?? {};
    if (Date.now() - mtimeMs > keptMs) rmSync(file, { force: true });
  }
}

/** @param onProgress receives the number of packages that have been compiled */
async function build(
  target: GoTarget,
  scratch: string,
  file: string,
  onProgress: (compiled: number) => void,
): Promise<GoBinary> {
  const go = await Toolchain.in(target.folder, scratch);
  const { GOROOT, GOVERSION: version, GOFLAGS } = go.settings;
  const overlay = new Overlay(scratch);
  const unexpected = adaptStandardLibrary(overlay, GOROOT);
  if (unexpected !== undefined) throw unknownVersion(version, `${unexpected} has changed`);

  // Without a go.mod, Go only builds files.
  const isLoose = target.packages[0] === '.' && go.manifest === undefined;
  const names = isLoose ? goFilesIn(target.folder) : target.packages;
  const flags = [
    `-tags=${['timetzdata', /-tags=(\S+)/.exec(GOFLAGS)?.[1] ?? [], target.tags].flat().join()}`,
    '-trimpath',
    '-buildvcs=false',
    ...target.flags,
  ];
  const shims = new Shims(go, overlay, flags);
  const output = join(scratch, 'program.wasm');
  let compiled = 0;
  const count = (line: string) => /^\S+$/.test(line) && onProgress(++compiled);

  for (;;) {
    const packages = await go.list(['-deps', ...flags, overlay.flag(), ...names]);
    if (await shims.apply(packages, ({ GoFiles }) => GoFiles === undefined)) continue;
    const fail = (failed: GoPackage, errors: readonly string[]) => {
      const usesCgo = (failed.IgnoredGoFiles ?? []).some((name) =>
        /^import "C"/m.test(overlay.read(join(failed.Dir!, name))),
      );
      return explainFailure({
        name: target.name,
        failed,
        errors: errors.map((error) => go.relocated(error)),
        packages,
        usesCgo,
        version,
      });
    };
    const broken = packages.find((found) => found.Error !== undefined);
    if (broken !== undefined)
      throw fail(broken, [[broken.Error!.Pos || [], broken.Error!.Err].flat().join(': ')]);
    if (packages.at(-1)?.Name !== 'main')
      throw new CommandError(
        `${target.name} is not a program, but package ${packages.at(-1)?.Name}`,
        'name the folder that has func main',
      );

    const described = describe(packages, go);
    const { isOk, stderr } = await go.run(
      ['build', '-v', ...flags, overlay.flag(), '-o', output, ...names],
      {},
      count,
    );
    if (isOk) {
      const bytes = readFileSync(output);
      writeAtomically(file, (path) => writeFileSync(path, bytes));
      const glue = readFileSync(join(GOROOT, 'lib', 'wasm', 'wasm_exec.js'), 'utf8');
      return { file, hash: sha256(bytes), version, glue, ...described };
    }
    const errors = errorsByPackage(stderr);
    if (await shims.apply(packages, ({ ImportPath }) => errors.has(ImportPath))) continue;
    const incomplete = incompleteImports(errors, packages, (path) => overlay.read(path));
    if (await shims.apply(packages, ({ ImportPath }) => incomplete.has(ImportPath))) continue;
    const failed = packages.find(({ ImportPath }) => errors.has(ImportPath));
    throw fail(
      failed ?? packages.at(-1)!,
      errors.get(failed?.ImportPath ?? '') ?? stderr.split('\n').filter((line) => /\s/.test(line)),
    );
  }
}

/** Go's own libraries are left out: they are in nearly every program, and their assembly is tested against their portable code. */
const lacksAssembly = ({ Standard, ImportPath, IgnoredOtherFiles = [] }: GoPackage): boolean =>
  !Standard &&
  !ImportPath.startsWith('golang.org/x/') &&
  IgnoredOtherFiles.some((name) => name.endsWith('.s'));

function describe(
  packages: readonly GoPackage[],
  go: Toolchain,
): Omit<GoBinary, 'file' | 'hash' | 'version' | 'glue'> {
  const local = packages.filter(
    ({ Standard, Dir }) => !Standard && Dir !== undefined && !go.isInModuleCache(Dir) && existsSync(Dir),
  );
  const filesOf = ({ Dir }: GoPackage, ...lists: (readonly string[] | undefined)[]) =>
    lists.flatMap((names = []) => names.map((name) => join(Dir!, name)));
  const main = packages.at(-1)!;
  const ofUser = local.filter((found) => found === main || found.Module?.Main);
  const manifests = [go.manifest, ...local.map(({ Module }) => Module?.GoMod)].flatMap((path) =>
    path === undefined ? [] : [path, join(dirname(path), 'vendor', 'modules.txt')],
  );
  const sources = local.flatMap((found) => [
    found.Dir!,
    ...filesOf(found, found.GoFiles, found.IgnoredGoFiles, found.SFiles, found.EmbedFiles),
    ...filesOf(found, found.EmbedFiles).flatMap((path) =>
      foldersFrom(dirname(path)).flatMap((folder) => (folder.startsWith(found.Dir!) ? folder + sep : [])),
    ),
  ]);
  const inputs = [
    ...new Set([
      ...go.ownFiles,
      ...foldersFrom(main.Dir!).flatMap((folder) => [join(folder, 'go.mod'), join(folder, 'go.work')]),
      ...manifests,
      ...sources,
    ]),
  ];
  return {
    folders: Object.fromEntries(local.map(({ ImportPath, Dir }) => [ImportPath, Dir!])),
    standard: packages.flatMap(({ Standard, ImportPath }) => (Standard ? ImportPath : [])),
    withoutAssembly: [
      ...new Set(packages.filter(lacksAssembly).map(({ Module, ImportPath }) => Module?.Path ?? ImportPath)),
    ],
    ownFiles: ofUser.flatMap((found) => filesOf(found, found.GoFiles)).filter((path) => existsSync(path)),
    inputs,
    stamp: stampOf(inputs),
  };
}
