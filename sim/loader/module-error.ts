import { relative } from 'node:path';
import type { Problem } from '../scenario/problem.ts';

/** A user's module could not be loaded. There is at least one problem; `formatProblem` turns them into text. */
export class ModuleError extends Error {
  override readonly name = 'ModuleError';
  readonly problems: readonly Problem[];
  constructor(problems: readonly Problem[]) {
    super(problems.map(({ file, message }) => `${file}: ${message}`).join('\n'));
    this.problems = problems;
  }
}

/** A path for messages: relative to the working directory if it is inside. */
export function near(file: string): string {
  const path = relative(process.cwd(), file);
  return path === '' || path.startsWith('..') ? file : path;
}
