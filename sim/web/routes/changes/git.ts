/** What has changed in a working tree since a git revision. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../../platform/usage-error.ts';

export interface ChangedFile {
  /** The real absolute path. */
  readonly file: string;
  readonly isTracked: boolean;
  /** Each is empty if the file does not exist at that time. */
  before(): string;
  after(): string;
  edits(): Edit[];
}

/** The text that has taken the place of `removed`, by its offsets in the file as it is now. */
export interface Edit {
  readonly from: number;
  readonly to: number;
  readonly removed: string;
}

export const git = (folder: string, ...args: string[]): string =>
  execFileSync('git', args, { cwd: folder, encoding: 'utf8', stdio: 'pipe', maxBuffer: 1 << 30 });

export function unlessFailed(run: () => string): string | undefined {
  try {
    return run();
  } catch {
    return undefined;
  }
}

/**
 * The files that differ from the last common ancestor of a revision and `HEAD`, including uncommitted and untracked ones.
 * @throws UsageError there is no repository, or no such revision in it
 */
export function changedSince(revision: string, folder: string): ChangedFile[] {
  const root = unlessFailed(() => git(folder, 'rev-parse', '--show-toplevel'))?.trim();
  if (root === undefined)
    throw new UsageError(
      '--changed needs git, and a scenario that is in a repository',
      'To name routes yourself, use --route.',
    );
  const base = unlessFailed(() => git(root, 'merge-base', '--end-of-options', revision, 'HEAD'))?.trim();
  if (base === undefined)
    throw new UsageError(
      `git does not know the revision "${revision}", or finds no common ancestor with HEAD`,
      'Name a branch or a commit, such as origin/main. In CI, fetch the whole history (with actions/checkout, fetch-depth: 0).',
    );
  const diff = ['diff', '--no-renames', '--no-ext-diff', '--no-color', '--no-relative'];
  const pathsIn = (...args: string[]) =>
    git(root, ...args)
      .split('\0')
      .filter(Boolean);
  const fileOf = (path: string, isTracked: boolean): ChangedFile => {
    const file = join(root, path);
    const after = () => (existsSync(file) && statSync(file).isFile() ? readFileSync(file, 'utf8') : '');
    return {
      file,
      isTracked,
      before: () => unlessFailed(() => git(root, 'show', `${base}:${path}`)) ?? '',
      after,
      edits: () =>
        isTracked
          ? editsIn(
              git(
                root,
                '--literal-pathspecs',
                ...diff,
                '--text',
                '-U0',
                '--inter-hunk-context=0',
                base,
                '--',
                path,
              ),
              after(),
            )
          : [{ from: 0, to: after().length, removed: '' }],
    };
  };
  return [
    ...pathsIn(...diff, '--name-only', '-z', base).map((path) => fileOf(path, true)),
    ...pathsIn('ls-files', '--others', '--exclude-standard', '-z').map((path) => fileOf(path, false)),
  ];
}

/** The offset at which each line of a text begins, and then that of its end. */
export const lineStartsIn = (text: string): number[] => [
  0,
  ...[...text.matchAll(/\n/g)].map(({ index }) => index + 1),
  text.length,
];

/**
 * The hunks of a unified diff without context. What a replaced text shares with its replacement at either end is left out.
 * @param text the file after the change
 */
export function editsIn(diff: string, text: string): Edit[] {
  const starts = lineStartsIn(text);
  return diff
    .split(/^(?=@@ )/m)
    .slice(1)
    .map((hunk) => {
      const [first = 0, count = 1] = /\+(\d+)(?:,(\d+))?/.exec(hunk)!.slice(1).filter(Boolean).map(Number);
      // A hunk that adds nothing names the line before it.
      const line = count === 0 ? first : first - 1;
      let [from, to] = [starts[line] ?? text.length, starts[line + count] ?? text.length];
      let removed = hunk.match(/(?<=\n-).*\r?\n/g)?.join('') ?? '';
      for (; from < to && removed[0] === text[from]; from += 1) removed = removed.slice(1);
      for (; from < to && removed.at(-1) === text[to - 1]; to -= 1) removed = removed.slice(0, -1);
      return { from, to, removed };
    });
}
