/** A user error: it is explained, without a stack trace. */
import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { type Problem, problemLines } from '../engine/scenario/problem.ts';

export class UsageError extends Error {
  override readonly name = 'UsageError';
  /** What to do next, one line per hint. */
  readonly hints: readonly string[];
  /** `message` says what happened, where, and what was expected. */
  constructor(message: string, ...hints: readonly (string | undefined)[]) {
    super(message);
    this.hints = hints.filter((hint) => hint !== undefined);
  }
}

/** Invalid scenario files, with all their problems. */
export function badScenarios(problems: readonly Problem[]): UsageError {
  const files = new Set(problems.map(({ file }) => file));
  const count = problems.length === 1 ? 'a problem' : `${problems.length} problems`;
  const where = files.size === 1 ? `in ${problems[0]!.file}` : `in ${files.size} files`;
  return new UsageError(`${count} ${where}; nothing was run`, ...problems.flatMap(problemLines));
}

/** For `catch`: explains why a file could not be written. `what` names its contents, such as `the report`. */
export const unwritable =
  (path: string, what?: string) =>
  (error: unknown): never => {
    const failure =
      what === undefined ? `${path} could not be written` : `${what} could not be written to ${path}`;
    throw new UsageError(`${failure}: ${fileTrouble(error)}`);
  };

/** Why a file or folder could not be used. */
export function fileTrouble(error: unknown): string {
  const { code, syscall, path = '' } = (error ?? {}) as Partial<NodeJS.ErrnoException>;
  // `mkdir` reports EEXIST if a file is where a folder should be.
  switch (code === 'EEXIST' && syscall === 'mkdir' ? 'ENOTDIR' : code) {
    case 'ENOENT':
      return existsSync(dirname(path)) ? 'it does not exist' : 'its folder does not exist';
    case 'EACCES':
    case 'EPERM':
      return 'permission denied';
    case 'EISDIR':
      return 'it is a folder';
    case 'ENOTDIR':
      return 'a part of its path is not a folder';
    case 'ENOSPC':
      return 'the disk is full';
    case 'EDQUOT':
      return 'the disk quota is used up';
    case 'EEXIST':
      return 'it already exists';
    default:
      return code ?? String(error);
  }
}
