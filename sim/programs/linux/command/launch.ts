/** Decides whether `run` names Linux executables, and from which folder they start. It only reads files. */
import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, extname, join, resolve } from 'node:path';
import { quote } from 'shell-quote';
import { isCommand } from '../../../engine/scenario/machines/command.ts';
import { relativePath } from '../../../platform/paths.ts';
import { foldersFrom } from '../../../sandbox/modules/resolver.ts';
import { headOf, isFile, isFolder, isLinuxFile } from '../../commands/files.ts';
import { CommandError } from '../../commands/shell.ts';
import { commandsIn } from '../../process/children/shell.ts';
import { findCommand, isExecutable, Mentions } from './search.ts';

/** A command line for `sh`, and the real folder in which it starts. */
export interface LinuxLaunch {
  readonly command: string;
  readonly folder: string;
}

const projectSigns = [
  'skerry.yaml',
  'Cargo.toml',
  'go.mod',
  'pyproject.toml',
  'pom.xml',
  'package.json',
  '.git',
];
/** What runs a file that is not executable by itself. */
const runners: Readonly<Record<string, string>> = { '.py': 'python3', '.jar': 'java -jar', '.sh': 'sh' };
/** The commands that skerry simulates in another way. */
const otherKinds =
  /(^|[\s;&|(])(node|npm|npx|pnpm|yarn|tsx|ts-node|bunx?|deno|go (run|build))(\s|$)|node_modules\/\.bin\/|\w\.[cm]?[jt]s(\s|$)/m;
/** Shells have these built in, or they are words of their syntax. */
const builtIn = /^([:.[({!]|cd|case|exec|export|for|if|set|trap|ulimit|umask|until|while)/;

/** @throws CommandError executables cannot run on such a computer */
export function requireLinux(
  run: string,
  { platform, arch }: Pick<NodeJS.Process, 'platform' | 'arch'> = process,
): void {
  if (platform === 'linux' && arch === 'x64') return;
  throw new CommandError(
    `"${run}" runs executables, which needs Linux on x86-64, and this is ${platform} on ${arch}`,
    'run skerry on such a computer or in CI, or on Windows in WSL 2; programs in JavaScript and Go run anywhere',
  );
}

/**
 * Undefined if it starts Node or Go, or a program that does not exist. The result does not depend on where the scenario is, so a saved or
 * extended one runs the same.
 * @param from the folder of the scenario
 */
export function linuxLaunchOf(run: string, from: string): LinuxLaunch | undefined {
  const launch = isCommand(run) ? afterChangeOfFolder(run, from) : inProjectOf(run, from);
  if (launch === undefined) return undefined;
  const [name] = commandsIn(launch.command)[0]?.words ?? [];
  const exists =
    name !== undefined &&
    (builtIn.test(name) ||
      (name.includes('/') ? isFile(resolve(launch.folder, name)) : findCommand(name, launch.folder)));
  // A missing Cargo gets a message of its own.
  if (!exists && name !== 'cargo') return undefined;
  const { texts } = new Mentions(launch.command, launch.folder);
  return isLinuxFile(resolve(launch.folder, name)) || !texts.some((text) => otherKinds.test(text))
    ? launch
    : undefined;
}

function afterChangeOfFolder(run: string, from: string): LinuxLaunch | undefined {
  const [, quoted, plain, command = run] = /^cd (?:"([^"]+)"|([\w./+-]+)) && (.*)$/s.exec(run) ?? [];
  const folder = resolve(from, quoted ?? plain ?? '.');
  return isFolder(folder) ? { command, folder: realpathSync(folder) } : undefined;
}

/** A path, which arguments may follow, starts in the folder of its project. A single word may also be an installed command. */
function inProjectOf(run: string, from: string): LinuxLaunch | undefined {
  const [, path = run, rest = ''] = isFile(resolve(from, run)) ? [] : (/^(\S+)(.*)$/s.exec(run) ?? []);
  const given = resolve(from, path);
  if (!isFolder(dirname(given))) return undefined;
  const file = join(realpathSync(dirname(given)), basename(given));
  if (!existsSync(file))
    return rest === '' && !/^\.\/[^/]+$/.test(path)
      ? { command: basename(file), folder: dirname(file) }
      : undefined;
  if (!isFile(file)) return undefined;
  const [, interpreter = runners[extname(file)]] = /^#! *(.*)/.exec(headOf(file)) ?? [];
  const runner =
    interpreter === undefined || (isExecutable(file) && headOf(file).startsWith('#!'))
      ? undefined
      : interpreter;
  // Software that is named by an absolute path is no part of the project.
  const folder =
    path.startsWith('/') && !file.startsWith(`${realpathSync(from)}/`)
      ? realpathSync(from)
      : projectAround(file);
  const word = file.startsWith(`${folder}/`) ? `./${relativePath(folder, file)}` : file;
  return { command: `${runner === undefined ? '' : `${runner} `}${quote([word])}${rest}`, folder };
}

const projectAround = (file: string): string =>
  foldersFrom(dirname(file)).find((folder) => projectSigns.some((name) => existsSync(join(folder, name)))) ??
  dirname(file);
