/** The services of the Compose file in the working directory, with their images. */
import { posix } from 'node:path';
import { joinPath } from '../../platform/paths.ts';
import { isFile, textIn } from '../../programs/commands/files.ts';
import type { Untyped } from '../../sandbox/modules/node-internals.ts';
import {
  composeFiles,
  containerOf,
  entriesIn,
  filledIn,
  interpolated,
  readServices,
} from '../reading/compose.ts';
import type { EnvironmentVariables } from '../reading/scripts.ts';
import { builtImage, type ContainerImage, originIn, publishedImage, shellLine } from './dockerfile.ts';
import type { Addressee } from './member.ts';
import { variablesInFile, variablesInFolder } from './variables.ts';

/** The keys of its image include what the Compose file changes. */
export interface ComposeService extends Addressee, ContainerImage {
  /** The folder of its Dockerfile, and its build context. Empty if it is not built. */
  readonly buildFolders: readonly string[];
  readonly envFiles: readonly string[];
  readonly initScripts: readonly string[];
  readonly dependencies: readonly string[];
  /** Whether another service waits for it to exit. */
  readonly isAwaited: boolean;
  /** Whether it is only started on request. */
  readonly hasProfile: boolean;
}

/** @throws UsageError the file is no YAML */
export function readComposeServices(): ComposeService[] {
  const file = composeFiles.find(isFile);
  if (file === undefined) return [];
  const all: Record<string, Untyped> = {};
  for (const path of [file, file.replace('.', '.override.')].filter(isFile))
    for (const [name, written] of Object.entries(readServices(path))) all[name] = merged(all[name], written);
  const known = variablesInFolder('.');
  return Object.entries(all).map(([name, written]) => ({
    ...serviceOf(name, merged(baseOf(written, all), written), known),
    isAwaited: Object.values(all).some(
      (other) => other.depends_on?.[name]?.condition === 'service_completed_successfully',
    ),
  }));
}

function baseOf({ extends: base }: Untyped, all: Untyped): Untyped {
  const services = base?.file === undefined ? all : isFile(base.file) ? readServices(base.file) : {};
  return services[base?.service ?? base];
}

const listOf = (value: unknown): Untyped[] => [value ?? []].flat().filter(Boolean);

const buildOf = (written: Untyped) =>
  typeof written?.build === 'string' ? { context: written.build } : written?.build;

const merged = (base: Untyped, written: Untyped): Untyped => ({
  ...base,
  ...written,
  build: (base?.build ?? written?.build) && { ...buildOf(base), ...buildOf(written) },
  environment: Object.fromEntries([...entriesIn(base?.environment), ...entriesIn(written?.environment)]),
  ...Object.fromEntries(
    ['ports', 'volumes', 'env_file'].map((key) => [key, [...listOf(base?.[key]), ...listOf(written?.[key])]]),
  ),
});

function serviceOf(
  name: string,
  written: Untyped,
  known: EnvironmentVariables,
): Omit<ComposeService, 'isAwaited'> {
  // `$$` stands for a dollar sign that is meant for the container.
  const filled = (value: unknown) =>
    String(value)
      .split('$$')
      .map((part) => filledIn(part, { PWD: '.', ...known }))
      .join('$');
  const lineOf = (command: unknown) =>
    shellLine(Array.isArray(command) ? command.map(filled) : filled(command));
  const { build, entrypoint, command, depends_on: awaited } = written;
  const context = filled(build?.context ?? '.');
  const dockerfile = joinPath(context, filled(build?.dockerfile ?? 'Dockerfile'));
  const image = build
    ? builtImage(build.dockerfile_inline ?? textIn(dockerfile), {
        context,
        target: build.target && filled(build.target),
        args: interpolated(entriesIn(build.args), known),
      })
    : publishedImage(filled(written.image ?? ''));
  const mounts = listOf(written.volumes)
    .map((volume) => filled(volume.target ? `${volume.source}:${volume.target}` : volume).split(':'))
    .filter(([source, target]) => source!.startsWith('.') && target);
  const envFiles = listOf(written.env_file).map((file) => joinPath(filled(file.path ?? file)));
  const ofFiles = envFiles.flatMap((file) => [`${file}.example`, file]).map(variablesInFile);
  const { env, initScripts } = containerOf(name, written, '.', known);
  const aliases = Object.values<Untyped>(written.networks ?? {}).flatMap((network) =>
    listOf(network?.aliases),
  );
  const ports = listOf(written.ports)
    .map((port) => filled(port.target ? `${port.published}:${port.target}` : port).split(':'))
    .map((parts) => parts.map((part) => Number.parseInt(part, 10)));
  return {
    ...{ name, envFiles, initScripts },
    hosts: listOf([name, written.container_name, written.hostname, ...aliases]).map(filled),
    ports: new Map(ports.map((parts) => [parts.at(-2) || 0, parts.at(-1)!])),
    base: image.base,
    workdir: posix.resolve(image.workdir, filled(written.working_dir ?? '.')),
    entrypoint: entrypoint ? lineOf(entrypoint) : image.entrypoint,
    command: command ? lineOf(command) : entrypoint ? '' : image.command,
    env: Object.assign({}, image.env, ...ofFiles, env),
    originsOf: (path) => [
      ...mounts.flatMap(([source, target]) => originIn(source!, target!, path)),
      ...image.originsOf(path),
    ],
    buildFolders: build ? [posix.dirname(dockerfile), joinPath(context, '.')] : [],
    dependencies: Array.isArray(awaited) ? awaited : Object.keys(awaited ?? {}),
    hasProfile: listOf(written.profiles).length > 0,
  };
}
