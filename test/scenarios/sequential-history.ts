import type { Operation } from '../../sim/check/index.ts';
import type { Verdict } from '../../sim/check/verdict.ts';

export type Entry = Pick<Operation, 'f'> & Partial<Operation>;

/** Operations of one client, one after another, each with a second of time. */
export const historyOf = (entries: readonly Entry[]): Operation[] =>
  entries.map((entry, index) => ({
    process: 0,
    client: 'c1',
    type: 'ok',
    call: 2 * index,
    return: 2 * index + 1,
    callUs: index * 1_000_000,
    returnUs: index * 1_000_000 + 1000,
    ...entry,
  }));

/** The name of a verdict, or `late` for a failure that a run would wait out. */
export const standingOf = (verdict: Verdict): string =>
  verdict.verdict === 'failed' && !verdict.isFinal ? 'late' : verdict.verdict;
