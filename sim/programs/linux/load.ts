/** Prepares a command of Linux executables to run on simulated machines. */

import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { relativePath } from '../../platform/paths.ts';
import { sha256 } from '../../platform/program-hash.ts';
import type { Builds } from '../../sandbox/modules/modules.ts';
import { isElf } from '../commands/files.ts';
import { CommandError } from '../commands/shell.ts';
import { commandsIn, splitLine } from '../process/children/shell.ts';
import type { LoadedProgram } from '../process/process.ts';
import { buildWithCargo } from './command/cargo.ts';
import { type CompilerOutputs, compileLeadingSteps } from './command/compilers.ts';
import { imageFor } from './command/image.ts';
import { type LinuxLaunch, requireLinux } from './command/launch.ts';
import { programNameIn } from './command/names.ts';
import { isInside, Mentions, shellWords } from './command/search.ts';
import { machineFacts } from './files/system-files.ts';
import { Zygote } from './managed/zygote.ts';
import { startLinuxProgram } from './program.ts';

/** Nothing of the user's environment reaches a program. Python must not write caches that a power failure could tear, or hold back its output. */
const fixedEnvironment = {
  HOME: machineFacts.home,
  USER: 'user',
  LANG: 'C.UTF-8',
  TZ: 'UTC',
  PYTHONDONTWRITEBYTECODE: '1',
  PYTHONUNBUFFERED: '1',
};

/** Whether this computer can run executables on the simulated Linux. */
export function isLinuxAvailable(): boolean {
  try {
    requireLinux('');
    Zygote.ofThread();
    return true;
  } catch (error) {
    if (error instanceof CommandError) return false;
    throw error;
  }
}

/**
 * Builds and prepares a command, without running it.
 * @param given the variables and arguments that the scenario adds
 * @throws CommandError this computer cannot run executables, or the program does not compile
 */
export async function loadLinuxProgram(
  launch: LinuxLaunch,
  given: { readonly env: Readonly<Record<string, string>>; readonly args: readonly string[] },
  compilerOutputs?: CompilerOutputs,
): Promise<LoadedProgram> {
  const { folder } = launch;
  const { processor } = Zygote.ofThread();
  const { command, binaries } = await buildWithCargo({
    ...launch,
    command: compileLeadingSteps(launch.command, folder, compilerOutputs),
  });
  const mentions = new Mentions(command, folder, [...given.args, ...Object.values(given.env)]);
  if (mentions.texts.some((text) => /(^|[\s;&|(])cargo (\+\S+ )?(run|build)\b/m.test(text)))
    throw new CommandError(
      `a script of "${launch.command}" calls Cargo, which would compile on the simulated machine`,
      'write "cargo build && ./start.sh", and let the script start the binary in target/',
    );
  const { project, searchPath, copiedFiles, ...image } = imageFor({
    folder,
    mentions,
    env: given.env,
    binaries,
  });
  const program = {
    ...image,
    name: nameOf(command),
    script: scriptOf(command, given.args),
    env: { PATH: searchPath, PWD: image.cwd, ...fixedEnvironment },
  };
  const executables = [...mentions.programs, ...binaries.map(({ realPath }) => realPath)].filter(isElf);
  const builds = {
    ...Object.fromEntries(copiedFiles.map((file) => [file, { hash: hashOf(file) }])),
    ...hashesOf(executables, processor.isSimulated ? processor.features.join(' ') : 'its real features'),
  };
  const ownFiles = [...mentions.programs, ...mentions.files]
    .filter((file) => isInside(file, folder) && !isElf(file))
    .sort();
  return {
    start: (host, options) => startLinuxProgram(program, host, options),
    filesUsed: () => project.filesUsed(),
    module: {
      file: join(folder, 'main'),
      sources: () => [],
      hash: sha256(JSON.stringify([command, builds, ownFiles.map(hashOf)])),
      modules: ownFiles.map((file) => relativePath(folder, file)),
      mutants: [],
      builds,
    },
  };
}

/** The last program of a command. */
const nameOf = (command: string): string =>
  programNameIn(
    commandsIn(command)
      .at(-1)
      ?.words.filter((word) => word !== 'exec') ?? [command],
  );

/**
 * A single program takes the place of the shell, so that it gets signals itself. The arguments of the scenario go to the last program.
 * @throws CommandError there are arguments, and the command does not end with a program
 */
function scriptOf(command: string, args: readonly string[]): string {
  const commands = splitLine(command);
  const [first = ''] = commands[0]!.words;
  const isSingle = commands.length === 1 && /^[\w./'"-]+$/.test(first) && !shellWords.test(first);
  const endsWithProgram =
    !/^(done|fi|esac|wait|[})]|)$/.test(commands.at(-1)!.words[0] ?? '') &&
    !/(^|[^$])\([^()]*\)$|\s#[^'"\n]*$/.test(command);
  if (args.length > 0 && !endsWithProgram)
    throw new CommandError(
      `"${command}" does not end with a program, which would get the "args"`,
      'write the arguments in the command',
    );
  return `${isSingle ? 'exec ' : ''}${command}${args.length > 0 ? ' "$@"' : ''}`;
}

const hashOf = (file: string): string => sha256(readFileSync(file));

/** Their libraries are among the files that runs read. Asking the real dynamic linker for them would run code outside the simulation. */
function hashesOf(executables: readonly string[], processor: string): Builds {
  const hashes = executables.map((file) => [basename(file), { hash: hashOf(file), processor }] as const);
  return Object.fromEntries(hashes.sort(([left], [right]) => (left < right ? -1 : 1)));
}
