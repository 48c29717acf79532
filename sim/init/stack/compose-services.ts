/** The services of a Compose file, with their images. */
import { posix } from 'node:path';
import { joinPath } from '../../platform/paths.ts';
import { textIn } from '../../programs/commands/files.ts';
import type { Untyped } from '../../sandbox/modules/node-internals.ts';
import { containerOf, initFolder, mountsOf, thatAreSet } from '../reading/compose.ts';
import { composeFileIn, listOf, readComposeFile } from '../reading/compose-file.ts';
import { asCompose, asRaw } from '../reading/env-file.ts';
import type { EnvironmentVariables } from '../reading/scripts.ts';
import { builtImage, type ContainerImage, originIn, publishedImage, shellLine } from './dockerfile.ts';
import type { Addressee } from './member.ts';
import { composeVariablesIn, variablesInFile } from './variables.ts';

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
 * @throws UsageError the file is invalid
 */
export function readComposeServices(
  file = composeFileIn('.'),
  standIn = (envFile: string) => envFile,
): ComposeService[] {
  if (file === undefined) return [];
  const variablesIn = (envFile: string) => composeVariablesIn(envFile, standIn(envFile));
  const all = readComposeFile(file, variablesIn);
  const known = variablesIn(joinPath(posix.dirname(file), '.env')).values;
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
  const { build, entrypoint, command, depends_on: awaited } = written;
  const context = String(build?.context ?? build?.defaultContext ?? '.');
  const dockerfile = joinPath(context, String(build?.dockerfile ?? 'Dockerfile'));
  const image = build
    ? builtImage(build.dockerfile_inline ?? textIn(dockerfile), {
        context,
        target: build.target && String(build.target),
        args: thatAreSet(build.args),
      })
    : publishedImage(String(written.image ?? ''));
  // Reverse the mounts, since a later one hides what earlier ones have at its target.
  const mounts = mountsOf(written).toReversed();
  const sources = listOf(written.env_file).map(({ path, format }) => ({
    file: standIn(joinPath(path)),
    parse: format === 'raw' ? asRaw : asCompose(known),
  }));
  const envFiles = sources.map(({ file }) => file);
  const ofFiles = sources.flatMap(({ file, parse }) =>
    [`${file}.example`, file].map((path) => variablesInFile(path, parse)),
  );
  const { env, initScripts } = containerOf(name, written);
  const aliases = Object.values<Untyped>(written.networks).flatMap((network) => listOf(network?.aliases));
  const ports = listOf(written.ports)
    .map((port) => String(port).split(':'))
    .map((parts) => parts.map((part) => Number.parseInt(part, 10)));
  return {
    ...{ name, envFiles },
    initScripts: [...image.originsOf(initFolder).sort(), ...initScripts],
    hosts: listOf([name, written.container_name, written.hostname, ...aliases]).map(String),
    ports: new Map(ports.map((parts) => [parts.at(-2) || 0, parts.at(-1)!])),
    base: image.base,
    workdir: posix.resolve(image.workdir, String(written.working_dir ?? '.')),
    entrypoint: entrypoint ? shellLine(entrypoint) : image.entrypoint,
    command: command ? shellLine(command) : entrypoint ? '' : image.command,
    env: Object.assign({}, image.env, ...ofFiles, env),
    originsOf: (path) => [
      ...mounts.flatMap(({ source, target }) => originIn(source, target, path)),
      ...image.originsOf(path),
    ],
    buildFolders: build ? [posix.dirname(dockerfile), joinPath(context, '.')] : [],
    dependencies: Object.keys(awaited),
    replicas: Number(written.deploy?.replicas ?? written.scale ?? 1) || 1,
    hasProfile: listOf(written.profiles).length > 0,
  };
}
