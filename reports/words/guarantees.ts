/** What a verdict must not be taken for: the things that a protocol does not guarantee, and the bugs that it has by design. */
import type { Sweep } from '../../sim/engine/index.ts';
import { type Result, statusOf } from '../result.ts';

/** Each line says how to see the flaw, unless that would be a check which the sweep has just run. */
export function notGuaranteedLines({
  notGuaranteed = {},
  checks = {},
}: Partial<Pick<Sweep, 'notGuaranteed' | 'checks'>>): string[] {
  return Object.entries(notGuaranteed).map(([what, line]) =>
    Object.keys(checks).some((check) => line === `checks: [${check}]`)
      ? `not guaranteed: ${what}, although these runs showed no violation`
      : `not guaranteed: ${what}; to see why, add ${line} and run all seeds`,
  );
}

/** Empty for a replay, and for a scenario that is expected to fail, which explains its bug itself. */
export function knownBugLines({
  scenario: { expect },
  sweep: { knownBugs = [], verdict },
  findings,
  replay,
}: Result): string[] {
  if (expect.verdict !== 'passed' || replay !== undefined) return [];
  return knownBugs.map(({ protocol, about, scenario }) =>
    verdict === 'failed' || findings.length > 0
      ? `${protocol} is wrong by design: ${about}`
      : `${protocol} has a known bug that these seeds did not show: ${about}${scenario ? ` To see it: skerry run ${scenario}` : ''}`,
  );
}

/** The known bugs of a result's protocols, and for a pass also what they do not guarantee. */
export const caveatLines = (result: Result): string[] => [
  ...knownBugLines(result),
  ...(statusOf(result) === 'passed' ? notGuaranteedLines(result.sweep) : []),
];
