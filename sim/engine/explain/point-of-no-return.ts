/**
 * Finds the point of no return of a failure: the run is kept up to some time, and everything later is drawn afresh, again and
 * again. Where the share of runs that fail jumps, something happened that mattered.
 */

import { branchSeed } from '../search/seed.ts';
import type { TraceEvent } from '../world/events.ts';

/** Runs that are equal up to `atUs`. */
export interface RedrawnRuns {
  readonly atUs: number;
  readonly runs: number;
  /** How many of these runs violated the same check. */
  readonly failures: number;
}

/** When a run became bound to fail. Times are virtual, in microseconds. */
export interface PointOfNoReturn {
  /** In the order of time. */
  readonly samples: readonly RedrawnRuns[];
  /** Two samples at most a millisecond apart between which the share of failures rises by a third or more. Absent if none do. */
  readonly jump?: { readonly before: RedrawnRuns; readonly after: RedrawnRuns };
  /** What happened between the two samples of `jump`, the most important event first. */
  readonly events: readonly TraceEvent[];
}

/** The first samples divide the run into this many equal intervals. */
const intervals = 8;
/** The number of runs for each sample while searching for the jump. */
const few = 6;
/** The number of runs for each sample when the jump is measured. */
const many = 15;
const resolutionUs = 1000;
/** The smallest rise of the share of failures that counts as a jump. A smaller one may be chance. */
const riseMin = 1 / 3;

/** The number of runs, at most, for a run that fails after `endUs`. */
export const redrawnRunsMax = (endUs: number): number =>
  few * (intervals + 1 + Math.ceil(Math.log2(Math.max(2, endUs / intervals / resolutionUs)))) + 2 * many;

/**
 * @param seed of the run that failed
 * @param endUs when the violation was visible
 * @param trace of the run
 * @param failuresOf says for each seed whether its run violated the same check; undefined ends the search
 * @returns undefined if all runs fail, so that nothing was left to chance, or if the search was ended
 */
export async function pointOfNoReturn(
  seed: string,
  endUs: number,
  trace: readonly TraceEvent[],
  failuresOf: (seeds: readonly string[]) => Promise<readonly boolean[] | undefined>,
): Promise<PointOfNoReturn | undefined> {
  const samples = new Map<number, RedrawnRuns>();
  const sample = async (times: readonly number[], count: number): Promise<boolean> => {
    const seeds = times.flatMap((atUs) => {
      const from = samples.get(atUs)?.runs ?? 0;
      return Array.from({ length: count }, (_, index) => branchSeed(seed, atUs, from + index + 1));
    });
    const failures = await failuresOf(seeds);
    if (failures === undefined) return false;
    for (const [index, atUs] of times.entries()) {
      const known = samples.get(atUs) ?? { atUs, runs: 0, failures: 0 };
      const failed = failures.slice(index * count, (index + 1) * count).filter(Boolean).length;
      samples.set(atUs, { atUs, runs: known.runs + count, failures: known.failures + failed });
    }
    return true;
  };
  const share = (atUs: number): number => {
    const { runs, failures } = samples.get(atUs)!;
    return failures / runs;
  };
  const grid = Array.from({ length: intervals + 1 }, (_, index) => Math.round((endUs * index) / intervals));
  if (!(await sample(grid, few)) || grid.every((atUs) => share(atUs) === 1)) return undefined;
  const rises = grid.slice(1).map((atUs, index) => share(atUs) - share(grid[index]!));
  const steepest = rises.indexOf(Math.max(...rises));
  let [beforeUs, afterUs] = [grid[steepest]!, grid[steepest + 1]!];
  while (afterUs - beforeUs > resolutionUs) {
    const middleUs = Math.floor((beforeUs + afterUs) / 2);
    if (!(await sample([middleUs], few))) return undefined;
    if (2 * share(middleUs) > share(beforeUs) + share(afterUs)) afterUs = middleUs;
    else beforeUs = middleUs;
  }
  if (!(await sample([beforeUs, afterUs], many))) return undefined;
  const inOrder = [...samples.values()].sort((left, right) => left.atUs - right.atUs);
  if (share(afterUs) - share(beforeUs) < riseMin) return { samples: inOrder, events: [] };
  return {
    samples: inOrder,
    jump: { before: samples.get(beforeUs)!, after: samples.get(afterUs)! },
    events: trace
      .filter(({ atUs }) => atUs >= beforeUs && atUs < afterUs)
      .sort((left, right) => weights.indexOf(right.type) - weights.indexOf(left.type) || left.seq - right.seq)
      .slice(0, eventsMax),
  };
}

const eventsMax = 5;
/** Types of events, from the least to the most important. All other types are less important still. */
const weights: readonly TraceEvent['type'][] = [
  ...(['deliver', 'operation', 'lost', 'log', 'boot', 'resume', 'heal'] as const),
  ...(['pause', 'fault', 'halt', 'kill'] as const),
];
