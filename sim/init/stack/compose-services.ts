/** The services of a Compose file, with their images. */
import { posix } from 'node:path';
import { joinPath } from '../../platform/paths.ts';
import { textIn } from '../../programs/commands/files.ts';
import type { Untyped } from '../../sandbox/modules/node-internals.ts';
import { containerOf, filledIn, initFolder, interpolated, mountsOf } from '../reading/compose.ts';
import { composeFileIn, listOf, readComposeFile } from '../reading/compose-file.ts';
import type { EnvironmentVariables } from '../reading/scripts.ts';
import { builtImage, type ContainerImage, originIn, publishedImage, shellLine } from './dockerfile.ts';
import type { Addressee } from './member.ts';
import { variablesInFile, variablesInFolder } from './variables.ts';

/** A service in a Compose file. The properties from `ContainerImage` have the Compose file's overrides applied. */
export interface ComposeService extends Addressee, ContainerImage {
  /** The folder of its Dockerfile, and its build context. Empty if it is not built. */
  readonly buildFolders: readonly string[];
  readonly envFiles: readonly string[];
  readonly initScripts: readonly string[];
  readonly dependencies: readonly string[];
  /** Whether another service waits for it to exit. */
  readonly isAwaited: boolean;
  /** How many containers it starts. */
  readonly replicas: number;
  /** Whether it is only started on request. */
  readonly hasProfile: boolean;
}

/**
 * @param standIn the file that is read in place of an env file
 * @throws UsageError the file is no YAML
 */
export function readComposeServices(
  file = composeFileIn('.'),
  standIn = (envFile: string) => envFile,
): ComposeService[] {
  if (file === undefined) return [];
  const all = readComposeFile(file);
  const folder = posix.dirname(file);
  const known = { ...variablesInFile(standIn(joinPath(folder, '.env'))), ...variablesInFolder(folder) };
  return Object.entries(all).map(([name, written]) => ({
    ...serviceOf(name, written, known, standIn),
    isAwaited: Object.values(all).some(
      (other) => other.depends_on[name]?.condition === 'service_completed_successfully',
    ),
  }));
}

function serviceOf(
  name: string,
  written: Untyped,
  known: EnvironmentVariables,
  standIn: (envFile: string) => string,
): Omit<ComposeService, 'isAwaited'> {
  const filled = (value: unknown) => filledIn(String(value), { PWD: '.', ...known });
  const lineOf = (command: unknown) =>
    shellLine(Array.isArray(command) ? command.map(filled) : filled(command));
  const { build, entrypoint, command, depends_on: awaited } = written;
  const context = filled(build?.context ?? build?.defaultContext ?? '.');
  const dockerfile = joinPath(context, filled(build?.dockerfile ?? 'Dockerfile'));
  const image = build
    ? builtImage(build.dockerfile_inline ?? textIn(dockerfile), {
        context,
        target: build.target && filled(build.target),
        args: interpolated(Object.entries(build.args), known),
      })
    : publishedImage(filled(written.image ?? ''));
  // Reverse the mounts, since a later one hides what earlier ones have at its target.
  const mounts = mountsOf(written, known).toReversed();
  const envFiles = listOf(written.env_file).map((file) => standIn(joinPath(filled(file))));
  const ofFiles = envFiles.flatMap((file) => [`${file}.example`, file]).map(variablesInFile);
  const { env, initScripts } = containerOf(name, written, known);
  const aliases = Object.values<Untyped>(written.networks ?? {}).flatMap((network) =>
    listOf(network?.aliases),
  );
  const ports = listOf(written.ports)
    .map((port) => filled(port).split(':'))
    .map((parts) => parts.map((part) => Number.parseInt(part, 10)));
  return {
    ...{ name, envFiles },
    initScripts: [...image.originsOf(initFolder).sort(), ...initScripts],
    hosts: listOf([name, written.container_name, written.hostname, ...aliases]).map(filled),
    ports: new Map(ports.map((parts) => [parts.at(-2) || 0, parts.at(-1)!])),
    base: image.base,
    workdir: posix.resolve(image.workdir, filled(written.working_dir ?? '.')),
    entrypoint: entrypoint ? lineOf(entrypoint) : image.entrypoint,
    command: command ? lineOf(command) : entrypoint ? '' : image.command,
    env: Object.assign({}, image.env, ...ofFiles, env),
    originsOf: (path) => [
      ...mounts.flatMap(({ source, target }) => originIn(source, target, path)),
      ...image.originsOf(path),
    ],
    buildFolders: build ? [posix.dirname(dockerfile), joinPath(context, '.')] : [],
    dependencies: Object.keys(awaited),
    replicas: Number(filled(written.deploy?.replicas ?? written.scale ?? 1)) || 1,
    hasProfile: listOf(written.profiles).length > 0,
  };
}
