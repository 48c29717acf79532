/** Finds the software that a command needs on the real machine. It only reads files, and asks version managers. */
import { spawnSync } from 'node:child_process';
import { existsSync, lstatSync, readlinkSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, delimiter, dirname, join, resolve } from 'node:path';
import { headOf, isElf, isFile, isFolder, isReadable, textIn } from '../../commands/files.ts';

/** Every machine can read these, and has the second list as its PATH. */
export const systemFolders = [
  '/bin',
  '/etc',
  '/lib',
  '/lib32',
  '/lib64',
  '/libx32',
  '/nix',
  '/opt',
  '/sbin',
  '/usr',
];
export const systemPath = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/sbin', '/bin'];

/** What a shell does by itself, and the words of its syntax. */
export const shellWords =
  /^([:.[}]|\[\[|cd|do|done|echo|elif|else|esac|eval|exec|exit|export|false|fi|for|if|in|kill|local|printf|pwd|read|set|shift|test|then|trap|true|ulimit|umask|unset|wait|while)$/;
const scriptsNestedMax = 3;

export const isExecutable = (file: string): boolean => isFile(file) && (statSync(file).mode & 0o111) !== 0;
const isShellScript = (file: string): boolean =>
  file.endsWith('.sh') || /^#!.*\b(ba|da|z|k)?sh\b/.test(headOf(file));
export const isInside = (path: string, folder: string): boolean =>
  `${path}/`.startsWith(folder === '/' ? folder : `${folder}/`);

/** The file that the user's shell would run for a name. Many users lack /usr/sbin in their PATH, where servers are. */
export function findCommand(name: string, folder: string): string | undefined {
  const folders = [
    ...(process.env.PATH ?? '').split(delimiter).filter((each) => each.startsWith('/')),
    ...systemPath,
  ];
  for (const file of folders.map((each) => join(each, name)).filter(isExecutable)) {
    const found = basename(dirname(file)) === 'shims' ? behindShim(file, folder) : file;
    if (found !== undefined) return found;
  }
  return undefined;
}

/** pyenv, rbenv, asdf and mise put scripts into a folder `shims`, and say with `which` what each stands for. */
function behindShim(shim: string, folder: string): string | undefined {
  const home = dirname(dirname(shim));
  const manager = basename(home).replace(/^\./, '');
  const file = [join(home, 'bin', manager), manager].find((path) => path === manager || isExecutable(path))!;
  const found = spawnSync(file, ['which', basename(shim)], { cwd: folder, encoding: 'utf8' }).stdout?.trim();
  return found && isExecutable(found) ? found : undefined;
}

/** What a command mentions, itself or in its scripts. All paths are real and absolute. */
export class Mentions {
  /** The executables and scripts that it may run. */
  readonly programs = new Set<string>();
  /** The other files that exist. */
  readonly files = new Set<string>();
  /** The folders outside the system's, in which the user's PATH has found a program. */
  readonly pathFolders = new Set<string>();
  /** The text of the command and of its scripts, without comments. */
  readonly texts: string[] = [];
  readonly #folder: string;

  /** @param values arguments and variables, which may name files too */
  constructor(command: string, folder: string, values: readonly string[] = []) {
    this.#folder = folder;
    this.#scan(command, 0);
    this.texts.push(...values.filter((value) => value.includes('../')));
    for (const path of values.flatMap((value) => value.split(/[=:]/)))
      if (path.includes('/') && isFile(resolve(folder, path))) this.#add(resolve(folder, path), 0);
  }

  #scan(text: string, depth: number): void {
    const code = text.replace(/(^|\s)#(?!!).*/g, '$1');
    this.texts.push(code);
    for (const word of new Set(code.match(/(?<![\w$./{+-])[\w./][\w./+-]*/g))) {
      const local = resolve(this.#folder, word);
      const command =
        word.includes('/') || shellWords.test(word) || /^\.|^\d+$/.test(word)
          ? undefined
          : findCommand(word, this.#folder);
      if (command !== undefined && !systemPath.includes(dirname(command)))
        this.pathFolders.add(dirname(command));
      for (const file of [command, isFile(local) ? local : undefined])
        if (file !== undefined) this.#add(file, depth);
    }
  }

  #add(file: string, depth: number): void {
    if (
      this.programs.has(file) ||
      this.files.has(file) ||
      /^\/(proc|sys|dev)\//.test(file) ||
      !isReadable(file)
    )
      return;
    const isScript = isShellScript(file);
    if (isScript || isExecutable(file)) this.programs.add(file);
    else this.files.add(file);
    const isOfSystem = systemPath.includes(dirname(file));
    if (depth < scriptsNestedMax && !isElf(file) && this.programs.has(file))
      this.#scan(isScript && !isOfSystem ? textIn(file) : (/^#!.*/.exec(headOf(file))?.[0] ?? ''), depth + 1);
  }
}

/** The folder in which a program was installed: the one above `bin`, unless that holds much else. */
function prefixOf(file: string): string {
  const folder = dirname(file);
  const prefix = /^s?bin$/.test(basename(folder)) ? dirname(folder) : folder;
  const holdsMuchElse = (path: string) =>
    isInside(homedir(), path) || ['/tmp', '/var', '/var/tmp'].includes(path);
  return [prefix, folder].find((path) => !holdsMuchElse(path)) ?? file;
}

/** The installations that a program belongs to, following its symbolic links. */
export function installationsOf(file: string): string[] {
  const target = lstatSync(file).isSymbolicLink() ? resolve(dirname(file), readlinkSync(file)) : undefined;
  return [prefixOf(file), ...(target !== undefined && existsSync(target) ? installationsOf(target) : [])];
}

/** The existing files and folders that variables such as JAVA_HOME, CLASSPATH and LD_LIBRARY_PATH name. */
export const softwareIn = (env: Readonly<Record<string, string>>): string[] =>
  Object.entries(env)
    .flatMap(([name, value]) =>
      /(_HOME|^(|CLASS|PYTHON|\w*LIBRARY_)PATH)$/.test(name) ? value.replaceAll('/*', '').split(':') : [],
    )
    .filter((path) => path.startsWith('/') && path !== '/' && (isFile(path) || isFolder(path)))
    .map((path) => resolve(path));
