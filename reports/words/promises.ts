/** What a verdict must not be taken for: the things that a protocol does not promise, and the bugs that it has by design. */
import type { Sweep } from '../../sim/engine/index.ts';

export const notPromisedLines = ({ notPromised = {} }: Pick<Sweep, 'notPromised'>): string[] =>
  Object.entries(notPromised).map(([what, line]) => `not promised: ${what}; to see why, write ${line}`);

export const knownBugLines = ({ knownBugs = [], verdict }: Sweep): string[] =>
  knownBugs.map(({ protocol, about, scenario }) =>
    verdict === 'failed'
      ? `${protocol} is wrong by design: ${about}`
      : `${protocol} has a known bug that these seeds did not show: ${about}${scenario ? ` To see it: skerry run ${scenario}` : ''}`,
  );
