/** Notices saved failures whose test has been renamed or deleted. They would never run again. */
import { existsSync } from 'node:fs';
import { readTextSync } from '../platform/text.ts';
import type { CurrentTest } from './current-test.ts';
import { warnOnce } from './exits.ts';
import { ScenarioError } from './input.ts';
import type { SavedFailures } from './saved-failures.ts';
import { namesCalledIn, withoutSeed } from './test-names.ts';

/** With one of these flags, `node:test` does not call the other tests. */
const filters = /^--test-(only|name-pattern|skip-pattern|rerun-failures)/;

const isInCi = (): boolean => !['', '0', 'false'].includes(process.env.CI ?? '');

/** The test files that will be looked at when this process ends. */
const awaited = new Set<string>();

/**
 * Warns of the entries of a file that belong to none of its tests. Vitest and jest know those beforehand, and `node:test` only when all have run.
 * @throws ScenarioError instead, in CI
 */
export function reportOrphans(test: CurrentTest, saved: SavedFailures<unknown>): void {
  const { file, siblings } = test;
  const problemsWith = (names: readonly string[], isMentioned?: (title: string) => boolean) =>
    saved.orphans([...names.map(withoutSeed), ...namesCalledIn(file)], isMentioned).map(
      (name) =>
        ({
          file: saved.file,
          code: 'invalid-file',
          message: `${file} has no test "${name}", so its saved failures no longer run`,
          hint: 'give that entry the new name of the test, or delete it',
        }) as const,
    );
  const warnOf = (problems: ReturnType<typeof problemsWith>) => {
    for (const { message, hint } of problems) warnOnce(`${message}; in ${saved.file}, ${hint}`);
  };
  if (typeof siblings === 'function') {
    const problems = problemsWith(siblings());
    if (problems.length > 0 && isInCi()) throw new ScenarioError(problems);
    warnOf(problems);
  } else if (
    siblings === 'at exit' &&
    !awaited.has(file) &&
    !process.execArgv.some((flag) => filters.test(flag))
  ) {
    awaited.add(file);
    process.once('exit', () => {
      // A test that was skipped has not told its name, but its title is in the source.
      const source = existsSync(file) ? readTextSync(file) : '';
      const problems = problemsWith([], (title) =>
        ["'", '"', '`'].some((quote) => source.includes(quote + title + quote)),
      );
      warnOf(problems);
      // If it makes up its titles, a skipped one may be among them.
      const isCertain = !/\b(skip|todo)\b/.test(source) || !source.includes('${');
      if (problems.length > 0 && isCertain && isInCi()) process.exitCode = 1;
    });
  }
}
