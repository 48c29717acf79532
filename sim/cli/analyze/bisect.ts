/** `skerry analyze bisect`: finds the commit that introduced a failure, in a worktree of its own. */

import { execFile, spawn } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { readFailure } from '../../findings/failure-file.ts';
import { type Programs, programsOf } from '../../index.ts';
import { loadCatalogue } from '../../load/catalogue.ts';
import { readDraft } from '../../load/drafts.ts';
import { relativePath } from '../../paths.ts';
import { pathsOf } from '../../scenario/machines/section.ts';
import { hasQuorum, protocolsOf } from '../../scenario/machines/spec.ts';
import { fileTrouble, UsageError } from '../../usage-error.ts';
import { quoted } from '../arguments.ts';
import type { Command, CommandContext, ParsedArgs } from '../command.ts';
import { type ExitCode, exitCodes } from '../exit.ts';
import { asUsageError } from '../replay/failure.ts';

const seedsDefault = '20';

export const bisect: Command = {
  name: 'analyze bisect',
  takes: '<failure.json | regression.yaml>',
  options: {
    good: { value: 'COMMIT', about: 'A commit without the bug', example: 'v1' },
    bad: { value: 'COMMIT', about: 'A commit with the bug. Default: HEAD', example: 'HEAD' },
    seeds: {
      value: 'N',
      about: `Extra seeds to try, because the bug may need a different seed in another commit. Default: ${seedsDefault}`,
      example: '200',
    },
  },
  examples: [
    ['skerry analyze bisect regressions/lost-vote.yaml --good v1', 'which commit since v1 lost the vote?'],
  ],
  details: `Replays the failure on commits between --good and --bad, like git bisect. It uses a temporary worktree, so your files stay as they \
are. Every commit uses your current node_modules. Commits that cannot run the failure are skipped.
Exit codes: 0 found, 1 not found, 64 bad arguments, 130 interrupted.`,
  run: bisectCommand,
};

async function bisectCommand(given: ParsedArgs, { terminal, signal }: CommandContext): Promise<ExitCode> {
  given.atMost(1);
  const [file] = given.positional;
  const good = given.text('good');
  if (file === undefined || good === undefined) {
    const what =
      file === undefined
        ? 'no failure file was specified'
        : '--good is missing: specify a commit without the bug';
    throw new UsageError(what, 'For example: skerry analyze bisect regressions/lost-vote.yaml --good v1');
  }
  const isFailureFile = /\.json$/i.test(file);
  const { machines } = await programsIn(file, isFailureFile);
  if (machines !== undefined && hasQuorum(machines) && pathsOf(machines).length === 0) {
    throw new UsageError(
      `${protocolsOf(machines)[0]} is built into skerry, so none of your commits has changed it`,
    );
  }
  const top = await git('.', 'rev-parse', '--show-toplevel').catch(() => {
    throw new UsageError('this folder is not in a git repository');
  });
  const [from, to] = [
    await resolveCommit(good, 'good'),
    await resolveCommit(given.text('bad') ?? 'HEAD', 'bad'),
  ];
  const worktree = join(mkdtempSync(join(tmpdir(), 'skerry-bisect-')), 'worktree');
  await git('.', 'worktree', 'add', '--detach', '--quiet', worktree, to);
  try {
    const place = join(worktree, relativePath(top, resolve('.')));
    share(top, worktree);
    if (place !== worktree) share(resolve('.'), place);
    const seeds = given.text('seeds') ?? seedsDefault;
    const test = isFailureFile
      ? [copyFailure(worktree, file)]
      : [copyScenario(worktree, top, file), '--set', 'expect=passed'];
    const options = ['--seeds', seeds, '--bail', '--no-shrink'];
    const command = [process.execPath, process.argv[1]!, 'run', ...test, ...options];
    await mustBe(1, to, place, command, signal);
    await git(worktree, 'checkout', '--quiet', from);
    await mustBe(0, from, place, command, signal);
    await git(worktree, 'bisect', 'start', to, from);
    // The exit code 125 makes git skip a commit that cannot run the failure. On Windows, git brings this shell along.
    const step = [
      'sh',
      '-c',
      'cd "$0" && "$@" >/dev/null 2>&1; code=$?; [ $code -le 1 ] || code=125; exit $code',
    ];
    const code = await ended(worktree, ['git', 'bisect', 'run', ...step, place, ...command], signal);
    if (signal.aborted) return exitCodes.interrupted;
    if (code !== 0) {
      terminal.print(
        `the commit was not found: the commits between ${good} and ${to.slice(0, 12)} cannot run the failure`,
      );
      return exitCodes.violation;
    }
    const found = await git(worktree, 'rev-parse', 'refs/bisect/bad');
    terminal.printText(await git(worktree, 'show', '--stat', '--format=%h  %an, %as%n  %s', found));
    return exitCodes.ok;
  } finally {
    await git('.', 'worktree', 'remove', '--force', worktree).catch(() => {});
    rmSync(resolve(worktree, '..'), { recursive: true, force: true });
  }
}

/** The programs that a file names. None of them is loaded, because the working tree may be in the middle of a change. */
async function programsIn(file: string, isFailureFile: boolean): Promise<Programs> {
  if (isFailureFile) return (await readFailure(file).catch(asUsageError)).scenario.value;
  return programsOf(
    await readDraft(file).catch((error) => {
      throw new UsageError(`${file} cannot be read: ${fileTrouble(error)}`);
    }),
    (await loadCatalogue({})).catalogue,
  );
}

/**
 * Copies a failure file into the worktree, because in its own place it would run the program of the working tree.
 * Returns the path of the copy.
 */
function copyFailure(worktree: string, file: string): string {
  const copy = join(worktree, 'skerry-bisect.json');
  cpSync(file, copy);
  return copy;
}

/**
 * Copies a scenario into the worktree: it names its program by a relative path, and older commits do not contain it.
 * Returns the path of the copy.
 */
function copyScenario(worktree: string, top: string, file: string): string {
  const folder = relativePath(top, dirname(realpathSync(file)));
  if (folder.startsWith('..')) throw new UsageError(`${file} is not in this repository`);
  const copy = join(worktree, folder, 'skerry-bisect.yaml');
  cpSync(file, copy);
  return copy;
}

const git = async (folder: string, ...words: readonly string[]): Promise<string> =>
  (await promisify(execFile)('git', ['-C', folder, ...words])).stdout.trimEnd();

const resolveCommit = (name: string, option: string): Promise<string> =>
  git('.', 'rev-parse', '--verify', '--quiet', `${name}^{commit}`).catch(() => {
    throw new UsageError(`--${option} ${quoted(name)} is not a commit of this repository`);
  });

/** Shares the installed packages with the worktree, since they are not in the repository. */
function share(from: string, to: string): void {
  const [packages, link] = [join(from, 'node_modules'), join(to, 'node_modules')];
  if (existsSync(packages) && !existsSync(link)) symlinkSync(packages, link, 'junction');
}

/** @throws UsageError the failure does not behave like this at a commit where it must */
async function mustBe(
  expected: 0 | 1,
  commit: string,
  place: string,
  command: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const code = existsSync(place) ? await ended(place, command, signal) : exitCodes.usage;
  if (code === expected || signal.aborted) return;
  const what = code === 0 ? 'does not occur at' : code === 1 ? 'already occurs at' : 'cannot be run at';
  const hint =
    code === 0
      ? 'Try more --seeds. The protocol must be committed as it was when the failure was found.'
      : 'Choose an earlier or a later commit.';
  throw new UsageError(`the failure ${what} ${commit.slice(0, 12)}`, hint);
}

/** The exit code of a command whose output does not matter. */
function ended(
  cwd: string,
  [program, ...words]: readonly string[],
  signal: AbortSignal,
): Promise<number | null> {
  return new Promise((resolve, reject) => {
    const child = spawn(program!, words, { cwd, stdio: 'ignore', signal });
    child.on('close', resolve);
    child.on('error', (error) => (signal.aborted ? resolve(null) : reject(error)));
  });
}
