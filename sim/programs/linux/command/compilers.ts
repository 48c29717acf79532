/** Runs the compilers with which a command begins on the real machine, as in `javac Server.java && java Server`. */
import { spawnSync } from 'node:child_process';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { sha256 } from '../../../platform/program-hash.ts';
import { cacheFolder, digest, writeAtomically } from '../../../platform/user-cache.ts';
import { filesNamed, foldersBelow, isFile, isFolder, jsonIn } from '../../commands/files.ts';
import { CommandError } from '../../commands/shell.ts';
import { commandsIn, joinLine, type SimpleCommand, splitLine } from '../../process/children/shell.ts';
import { findCommand, isInside } from './search.ts';

export const compiler = /^(\S*\/)?(javac|(cc|gcc|clang|c\+\+|g\+\+|clang\+\+)(-\d+)?)$/;
const sourceFile = /\.(java|class|jar|[ch](c|h|pp|xx)?|inc|[it]pp|a|so)$/;
const compiledFile = /\.(class|a|so)$/;
/** The packages of Java make deep folders. */
const folderDepthMax = 12;
const errorLinesMax = 12;

/** For each real file that the compilers of a scenario write, the step that writes it. */
export type CompilerOutputs = Map<string, string>;

/** For each file, a text that changes when the file does. */
type Stamps = Record<string, string>;

/**
 * Returns the command without its leading steps that compile. Those are skipped while the project's sources stay the same, so that
 * workers do not replace a program that another one is running.
 * @param outputs those of the scenario's other commands, to which this command's are added
 * @throws CommandError a compiler is missing, the program does not compile, or another step writes the same file
 */
export function compileLeadingSteps(
  command: string,
  folder: string,
  outputs: CompilerOutputs = new Map(),
): string {
  const steps = splitLine(command);
  const count = steps.findIndex((step, at) => !onlyCompiles(step, folder) || steps[at + 1]?.after !== '&&');
  if (count === 0) return command;
  const build = joinLine(steps.slice(0, count));
  claimOutputs(build, folder, outputs);
  const record = join(cacheFolder(), `compiled-${digest(folder, build)}.json`);
  if (!isCurrent(jsonIn(record).stamps as Stamps | undefined, stampsOf(build, folder))) {
    compile(build, folder);
    const stamps = stampsOf(build, folder);
    writeAtomically(record, (path) => writeFileSync(path, JSON.stringify({ stamps })));
  }
  return joinLine(steps.slice(count));
}

/** All machines share one real folder, so they would all run whichever program was compiled last. */
function claimOutputs(build: string, folder: string, outputs: CompilerOutputs): void {
  for (const { words } of commandsIn(build)) {
    const isUnnamed = words[0]!.endsWith('javac') || words.includes('-c');
    const name = words.includes('-o') ? words[words.indexOf('-o') + 1] : isUnnamed ? undefined : 'a.out';
    if (name === undefined) continue;
    const [path, step] = [resolve(folder, name), words.join(' ')];
    const earlier = outputs.get(path) ?? step;
    if (earlier !== step)
      throw new CommandError(
        `"${earlier}" and "${step}" both write ${name}, and all machines share what is compiled`,
        'give each program a file of its own, as in -o server-{machine} && ./server-{machine}',
      );
    outputs.set(path, step);
  }
}

/** Anything else, such as a substituted command or a script of the project, has to stay in the simulation. */
function onlyCompiles({ words, redirections }: SimpleCommand, folder: string): boolean {
  const [name = ''] = words;
  const isOfProject = name.includes('/') && isInside(resolve(folder, name), folder);
  return compiler.test(name) && !isOfProject && redirections.length === 0 && !/\$\(|`/.test(words.join(' '));
}

/** A class that has appeared since the steps ran is the work of another command, such as that of a client. */
const isCurrent = (recorded: Stamps | undefined, now: Stamps): boolean =>
  recorded !== undefined &&
  Object.entries(recorded).every(([file, stamp]) => now[file] === stamp) &&
  Object.keys(now).every((file) => file in recorded || file.endsWith('.class'));

/** Covers the sources of the project, and the files and folders that the steps name, among which is what they make. */
function stampsOf(build: string, folder: string): Stamps {
  const named = commandsIn(build)
    .flatMap(({ words }) => [...words, 'a.out'])
    .flatMap((word) => word.replace(/^-[IL]/, '').split(':'))
    .map((path) => resolve(folder, path.replace(/[^/]*\*.*/, '')));
  const folders = [...new Set([folder, ...named.filter(isFolder)])];
  const sources = folders.flatMap((each) => filesNamed(sourceFile, foldersBelow(each, folderDepthMax)));
  return Object.fromEntries([...sources, ...named].filter(isFile).map((file) => [file, stampOf(file)]));
}

/** Another command may write the same class or library again, so only its content counts. */
function stampOf(file: string): string {
  if (compiledFile.test(file)) return sha256(readFileSync(file));
  const { size, mtimeMs } = statSync(file);
  return `${size} ${mtimeMs}`;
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
