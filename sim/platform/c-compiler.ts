/** The C compiler, which builds skerry's native parts once for each user. */
import { spawnSync } from 'node:child_process';

/** C23, with the inline assembly and the statement expressions of GNU C. */
export const standardFlag = '-std=gnu23';

/** What to do about any problem of `compileC`. */
export const compilerHint =
  'install GCC 16 and the headers of the C library; if the compiler is not called cc, name it in the variable CC';

/** Runs the compiler. Returns what has gone wrong, as the end of a sentence: `cc was not found`. Undefined if nothing has. */
export function compileC(args: readonly string[]): string | undefined {
  const compiler = process.env.CC || 'cc';
  const { error, status, stderr } = spawnSync(compiler, args, { encoding: 'utf8' });
  if (status === 0) return undefined;
  if (error !== undefined) return `${compiler} was not found`;
  return `${compiler} failed: ${stderr.split('\n').find((line) => line.includes('error')) ?? stderr.trim()}`;
}
