/** Decides whether `run` names Linux executables, and from which folder they start. It only reads files. */
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, extname, join, resolve } from 'node:path';
import { quote } from 'shell-quote';
import { isCommand } from '../../../engine/scenario/machines/command.ts';
import { relativePath } from '../../../platform/paths.ts';
import { foldersFrom } from '../../../sandbox/modules/resolver.ts';
import { headOf, isFile, isFolder } from '../../commands/files.ts';
import { CommandError } from '../../commands/shell.ts';
import { commandsIn } from '../../process/children/shell.ts';
import type { SoftwareMount } from '../files/installed.ts';
import { compiler } from './compilers.ts';
import { findCommand, isExecutable, Mentions, shellWords } from './search.ts';

/** A command line for `sh`, and the real folder in which it starts. */
export interface LinuxLaunch {
  readonly command: string;
  readonly folder: string;
  /** What has been built for it already. */
  readonly binaries?: readonly SoftwareMount[];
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
/** The starts of the commands that skerry simulates in another way. */
const otherKinds =
  /^((\S*\/)?(node|npm|npx|pnpm|yarn|tsx|ts-node|bunx?|deno|go (run|build))|\S*node_modules\/\.bin\/\S+|\S+\.[cm]?[jt]s)( |$)/;
/** The words that may precede the name of a command. */
const prefix = /^(!|\{|do|elif|else|env|exec|if|nohup|then|time|until|while|\w+=.*)$/;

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
  const line = run.replaceAll('\\\n', ' ').trim();
  const launch = isCommand(line) ? afterChangeOfFolder(line, from) : inProjectOf(line, from);
  if (launch === undefined || !namesWhatExists(launch)) return undefined;
  const { texts } = new Mentions(launch.command, launch.folder);
  const startsOtherKind = (text: string) =>
    /^#!.*\b(node|tsx)\b/.test(text) || startsIn(text).some((words) => otherKinds.test(words.join(' ')));
  return texts.some(startsOtherKind) ? undefined : launch;
}

/** The words of each simple command, from its name on. */
const startsIn = (text: string): string[][] =>
  commandsIn(text).map(({ words }) =>
    words.slice(
      Math.max(
        0,
        words.findIndex((word) => !prefix.test(word)),
      ),
    ),
  );

/** Whether the programs and scripts exist that a command names, as far as that is known before it runs. */
function namesWhatExists({ command, folder }: LinuxLaunch): boolean {
  const starts = startsIn(command);
  // After these, it is not known where a path leads, or what is there. A missing compiler gets a message of its own.
  const end = starts.findIndex(
    ([name = '']) => /^(cd|cargo|case|for|cp)$|[()]/.test(name) || compiler.test(name),
  );
  const exists = (path: string) => /[$`*]/.test(path) || isFile(resolve(folder, path));
  const isKnown = ([name = '', script = '']: readonly string[]) =>
    (name.includes('/') || /[$`]/.test(name)
      ? exists(name)
      : shellWords.test(name) || findCommand(name, folder) !== undefined) &&
    (!/^((ba)?sh|python3?)$/.test(basename(name)) || !/\.(sh|py)$/.test(script) || exists(script));
  return starts.length > 0 && starts.slice(0, end < 0 ? undefined : end).every(isKnown);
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
  if (!existsSync(file)) {
    // A scenario that extends another gets the path of that one's folder before such a word.
    const isWord =
      rest === '' &&
      !/^\.\/[^/]+$/.test(path) &&
      (!path.includes('/') || readdirSync(dirname(file)).some((name) => /\.ya?ml$/.test(name)));
    return isWord ? { command: basename(file), folder: dirname(file) } : undefined;
  }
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
