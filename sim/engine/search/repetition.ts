/** Notices when further seeds would only show a known failure again. */

import { causeOf } from '../run/judging/causes.ts';
import type { Outcome } from '../run/outcome.ts';

/** So many of the latest runs are looked at, and so many of those must have wrong data. */
const latest = { runs: 40, wrongMin: 30 };

const causesIn = (outcomes: readonly Outcome[]) =>
  outcomes.flatMap(({ violations }) => violations.map(causeOf));

/**
 * Whether nearly all of the latest runs had wrong data, and none had a new cause. Such a bug must be fixed before others can be told from it.
 * Errors and stalls do not count, however often they occur, because wrong data may still turn up in the same runs.
 */
export function onlyRepeatsWrongData(outcomes: readonly Outcome[]): boolean {
  const recent = outcomes.slice(-latest.runs);
  const wrong = recent.filter((outcome) => causesIn([outcome]).some(({ severity }) => severity === 'data'));
  if (wrong.length < latest.wrongMin) return false;
  const known = new Set(causesIn(outcomes.slice(0, -latest.runs)).map(({ name }) => name));
  return causesIn(recent).every(({ name }) => known.has(name));
}
