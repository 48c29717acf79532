/** Runs the compilers with which a command begins on the real machine, as in `javac Server.java && java Server`. */
import { spawnSync } from 'node:child_process';
import { existsSync, statSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { cacheFolder, digest, writeAtomically } from '../../../platform/user-cache.ts';
import { filesNamed, foldersBelow, isFile, jsonIn } from '../../commands/files.ts';
import { CommandError } from '../../commands/shell.ts';
import { commandsIn, joinLine, splitLine } from '../../process/children/shell.ts';
import { findCommand } from './search.ts';

export const compiler = /^(\S*\/)?(javac|(cc|gcc|clang|c\+\+|g\+\+|clang\+\+)(-\d+)?)$/;
const sourceFile = /\.(java|jar|[ch](c|h|pp|xx)?|a|so)$/;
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
  const count = steps.findIndex(
    ({ words: [name = ''] }, at) => !compiler.test(name) || steps[at + 1]?.after !== '&&',
  );
  if (count === 0) return command;
  const build = joinLine(steps.slice(0, count));
  const record = join(cacheFolder(), `compiled-${digest(folder, build)}.json`);
  const { inputs, outputs = [] } = jsonIn(record);
  if (inputs !== stateOf(build, folder) || !outputs.every(existsSync)) {
    compile(build, folder);
    const compiled = { inputs: stateOf(build, folder), outputs: classesOf(build, folder) };
    writeAtomically(record, (path) => writeFileSync(path, JSON.stringify(compiled)));
  }
  return joinLine(steps.slice(count));
}

/** Changes with the sources of the project, and with the files that the steps name, among which is the executable that they make. */
function stateOf(build: string, folder: string): string {
  const named = commandsIn(build).flatMap(({ words }) => words.map((word) => resolve(folder, word)));
  const files = [...filesNamed(sourceFile, foldersBelow(folder, folderDepthMax)), ...named].filter(isFile);
  return digest(...files.map((file) => `${file} ${statSync(file).size} ${statSync(file).mtimeMs}`));
}

/** The class files that steps of javac may have made. */
function classesOf(build: string, folder: string): string[] {
  return commandsIn(build)
    .filter(({ words: [name = ''] }) => basename(name) === 'javac')
    .map(({ words }) => resolve(folder, words.includes('-d') ? words[words.indexOf('-d') + 1]! : '.'))
    .filter(existsSync)
    .flatMap((target) => filesNamed(/\.class$/, foldersBelow(target, folderDepthMax)));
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
