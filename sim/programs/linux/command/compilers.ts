/** Runs the compilers with which a command begins on the real machine, as in `javac Server.java && java Server`. */
import { spawnSync } from 'node:child_process';
import { statSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { cacheFolder, digest, writeAtomically } from '../../../platform/user-cache.ts';
import { filesNamed, foldersBelow, isFile, isFolder, jsonIn } from '../../commands/files.ts';
import { CommandError } from '../../commands/shell.ts';
import { commandsIn, joinLine, type SimpleCommand, splitLine } from '../../process/children/shell.ts';
import { findCommand, isInside } from './search.ts';

export const compiler = /^(\S*\/)?(javac|(cc|gcc|clang|c\+\+|g\+\+|clang\+\+)(-\d+)?)$/;
const sourceFile = /\.(java|class|jar|[ch](c|h|pp|xx)?|inc|[it]pp|a|so)$/;
/** The packages of Java make deep folders. */
const folderDepthMax = 12;
const errorLinesMax = 12;

/**
 * Returns the command without its leading steps that compile. Those are skipped while the project's sources stay the same, so that
 * workers do not replace a program that another one is running.
 * @throws CommandError a compiler is missing, or the program does not compile
 */
export function compileLeadingSteps(command: string, folder: string): string {
  const steps = splitLine(command);
  const count = steps.findIndex((step, at) => !onlyCompiles(step, folder) || steps[at + 1]?.after !== '&&');
  if (count === 0) return command;
  const build = joinLine(steps.slice(0, count));
  const record = join(cacheFolder(), `compiled-${digest(folder, build)}.json`);
  if (jsonIn(record).state !== stateOf(build, folder)) {
    compile(build, folder);
    writeAtomically(record, (path) => writeFileSync(path, JSON.stringify({ state: stateOf(build, folder) })));
  }
  return joinLine(steps.slice(count));
}

/** Anything else, such as a substituted command or a script of the project, has to stay in the simulation. */
function onlyCompiles({ words, redirections }: SimpleCommand, folder: string): boolean {
  const [name = ''] = words;
  const isOfProject = name.includes('/') && isInside(resolve(folder, name), folder);
  return compiler.test(name) && !isOfProject && redirections.length === 0 && !/\$\(|`/.test(words.join(' '));
}

/** Changes with the sources of the project, and with the files and folders that the steps name, among which is what they make. */
function stateOf(build: string, folder: string): string {
  const named = commandsIn(build)
    .flatMap(({ words }) => [...words, 'a.out'])
    .flatMap((word) => word.replace(/^-[IL]/, '').split(':'))
    .map((path) => resolve(folder, path.replace(/[^/]*\*.*/, '')));
  const folders = [...new Set([folder, ...named.filter(isFolder)])];
  const sources = folders.flatMap((each) => filesNamed(sourceFile, foldersBelow(each, folderDepthMax)));
  const files = [...sources, ...named].filter(isFile);
  return digest(...files.map((file) => `${file} ${statSync(file).size} ${statSync(file).mtimeMs}`));
}

function compile(build: string, folder: string): void {
  const missing = commandsIn(build)
    .map(({ words: [name = ''] }) => name)
    .find((name) => !name.includes('/') && findCommand(name, folder) === undefined);
  if (missing !== undefined)
    throw new CommandError(
      `this program has to be compiled, and there is no ${missing} in PATH`,
      missing === 'javac' ? 'install a JDK' : 'install that compiler, or name another one',
    );
  const { status, stderr } = spawnSync('sh', ['-c', build], {
    cwd: folder,
    encoding: 'utf8',
    stdio: ['ignore', 'ignore', 'pipe'],
    maxBuffer: Number.POSITIVE_INFINITY,
  });
  if (status === 0) return;
  const lines = stderr.trimEnd().split('\n');
  const first = Math.max(
    0,
    lines.findIndex((line) => /\berror:|undefined reference/.test(line)),
  );
  throw new CommandError([`${build} has failed:`, ...lines.slice(first, first + errorLinesMax)].join('\n'));
}
