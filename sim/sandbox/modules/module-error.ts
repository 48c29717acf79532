import type { Issue, Problem, ProblemDetails } from '../../engine/scenario/problem.ts';
import { relativePath } from '../../platform/paths.ts';

/** A user's module could not be loaded. There is at least one problem; `formatProblem` turns them into text. */
export class ModuleError extends Error {
  override readonly name = 'ModuleError';
  readonly problems: readonly Problem[];
  constructor(problems: readonly Problem[]) {
    super(problems.map(({ file, message }) => `${file}: ${message}`).join('\n'));
    this.problems = problems;
  }
}

/** A value in a scenario names something that cannot be loaded. A caller that has the scenario's text can use `issue` to find the line. */
export class EntryError extends ModuleError {
  readonly issue: Issue;
  constructor(value: string, issue: Issue) {
    const { path: _, ...details } = issue;
    super([{ file: value, ...details }]);
    this.issue = issue;
  }
}

/** Why a file or folder that a user has named cannot be read. */
export function fileProblem({ code }: NodeJS.ErrnoException): ProblemDetails {
  switch (code) {
    case 'ENOENT':
    case 'ENOTDIR':
      return { code: 'not-found', message: 'there is no such file or folder' };
    case 'EACCES':
    case 'EPERM':
      return { code: 'unreadable', message: 'permission denied' };
    default:
      return { code: 'unreadable', message: `it cannot be read (${code})` };
  }
}

/** A path for messages: relative to the working directory if it is inside. */
export function near(file: string): string {
  const path = relativePath(process.cwd(), file);
  return path === '' || path.startsWith('..') ? file : path;
}

/** A file cannot be compiled. Lines and columns count from 1. */
export class SourceError extends SyntaxError {
  readonly problem: Problem;
  constructor(message: string, file: string, line: number, column: number, hint?: string) {
    super(message);
    this.problem = { file: near(file), line, column, code: 'invalid-file', message, ...(hint && { hint }) };
    this.stack = `SyntaxError: ${message}\n    at ${file}:${line}:${column}`;
    Object.defineProperty(this, 'problem', { enumerable: false });
  }
}
