/** What has changed in a working tree since a git revision. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { unlessFailed } from '../../../check/plain.ts';
import { UsageError } from '../../../platform/usage-error.ts';

export interface ChangedFile {
  /** The real absolute path. */
  readonly file: string;
  readonly isTracked: boolean;
  /** The file's contents before and after the change. Empty if the file does not exist in that version. */
  before(): string;
  after(): string;
}

export const git = (folder: string, ...args: string[]): string =>
  execFileSync('git', args, { cwd: folder, encoding: 'utf8', stdio: 'pipe', maxBuffer: 1 << 30 });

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
  const diff = ['diff', '--no-renames', '--no-relative', '--name-only', '-z', base];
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
    };
  };
  return [
    ...pathsIn(...diff).map((path) => fileOf(path, true)),
    ...pathsIn('ls-files', '--others', '--exclude-standard', '-z').map((path) => fileOf(path, false)),
  ];
}
