/** Goes on after a test has failed, so that a frequent bug does not hide a rare one. Only the first failure is shrunk and saved. */
import { violationText } from '../../../reports/words/anomalies/violation.ts';
import { propertiesOf } from '../../check/plain.ts';
import type { Violation } from '../../engine/index.ts';
import { testCheck } from '../../engine/verdict/results.ts';
import { masked } from '../../programs/secrets/secrets.ts';
import { foreignFrames } from '../location.ts';
import { costOf, type TestRun } from './search.ts';

/** The further seeds get so many events together. A run that is stuck has many, and the user waits for the first report. */
const eventsMax = 200_000;
const linesMax = 5;

/** Two violations are the same failure if this is the same. The message of an assertion changes with the values, but its line does not. */
export function blameOf({ outcome, thrown }: TestRun<unknown>, violation = outcome.violations[0]!): string {
  const { check, cause, message } = violation;
  const error = violation === outcome.violations[0] ? propertiesOf(thrown?.error) : {};
  const line = foreignFrames(String(error.stack)).at(0);
  return [
    check,
    error.name,
    line ?? cause?.name ?? (check === testCheck ? message.replace(/\d+/g, '') : ''),
  ].join(' ');
}

/**
 * A line for each failure that differs from the first one.
 * @param runs the run of the first failure, and then those of the remaining seeds
 * @param failuresOf the violations of a run that fail the test
 */
export async function otherFindings<Run extends TestRun<unknown>>(
  runs: AsyncIterable<Run>,
  failuresOf: (run: Run) => readonly Violation[],
): Promise<string[]> {
  const lines = new Map<string, string>();
  let events = 0;
  for await (const run of runs) {
    const { seed, isAborted } = run.outcome;
    for (const violation of failuresOf(run)) {
      const key = `${blameOf(run, violation)} ${violation.cause?.anomaly}`;
      const text = violation.check === testCheck ? violation.message : violationText(masked(violation));
      if (!lines.has(key))
        lines.set(key, `seed ${seed} fails in another way: ${masked(text).split('\n')[0]}`);
    }
    events += costOf(run);
    if (isAborted || events >= eventsMax || lines.size > linesMax) break;
  }
  return [...lines.values()].slice(1);
}
