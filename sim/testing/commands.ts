/** Commands that repeat a failing test, in the syntax of the current test runner. */

import { printableLines, traceLines } from '../../reports/index.ts';
import { locationText } from '../engine/source-location.ts';
import { shellWord, withVariable } from '../platform/shell.ts';
import { masked } from '../programs/secrets/secrets.ts';
import { framesOf, whereIn } from '../sandbox/guards/nondeterminism.ts';
import type { Loaded } from '../sweep/load/load.ts';
import { runFully } from '../sweep/runner/one-run.ts';
import { callingThread } from '../sweep/runner/perform.ts';
import { print } from './exits.ts';
import type { TestLocation } from './location.ts';
import { withoutSeed } from './test-names.ts';

/** Where vitest and jest keep their `expect`. */
const runners = globalThis as Record<PropertyKey, unknown>;
type Expect = { getState?(): { currentTestName?: string } } | undefined;

/** Identifies the running test by its full name or, if the test runner does not tell it, by the line that called skerry. */
export function identifyTest({ file = '', frames = [] }: TestLocation): string {
  const expect = (runners[Symbol.for('expect-global')] ?? runners.expect) as Expect;
  const where = whereIn(framesOf(frames[0] ?? ''));
  return withoutSeed(`${file} > ${expect?.getState?.().currentTestName ?? (where && locationText(where))}`);
}

type Environment = Readonly<Record<string, string | undefined>>;

/** The command that runs a test again. */
export function testCommand({ file }: TestLocation, environment: Environment = process.env): string {
  const path = file === undefined ? [] : [shellWord(file)];
  if (environment.VITEST !== undefined) return ['npx vitest run', ...path].join(' ');
  if (environment.JEST_WORKER_ID !== undefined) {
    // jest cannot load skerry without this flag.
    const flag = '--experimental-vm-modules';
    const options = environment.NODE_OPTIONS?.includes(flag) ? environment.NODE_OPTIONS : flag;
    return withVariable('NODE_OPTIONS', options, ['npx jest', ...path].join(' '));
  }
  if (environment.NODE_TEST_CONTEXT !== undefined) return ['node --test', ...path].join(' ');
  if (path.length > 0) return ['node', ...path].join(' ');
  return environment.npm_lifecycle_event === undefined
    ? 'npm test'
    : `npm run ${environment.npm_lifecycle_event}`;
}

/** Prints the events of a run that was selected with `SKERRY_SEED`. */
export async function showTrace(loaded: Loaded, seed: string): Promise<void> {
  const outcome = await runFully(loaded, seed, { pool: callingThread });
  print(
    printableLines([
      `${loaded.name}, seed ${outcome.seed}: ${outcome.verdict}`,
      ...traceLines(masked(outcome)),
    ]),
  );
}
