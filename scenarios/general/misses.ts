/** Lets a check of a key-value store also judge a cache, in which any read may find nothing. */
import type { Option } from '../../protocols/options.ts';
import type { Operation } from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';

export type HistoryCheck = Extract<Check, { judge: unknown }>;

export const missesOption: Option = {
  type: 'flag',
  default: false,
  about: 'Any read may find no value, as in a cache, but some read must find one.',
};

const isMiss = ({ f, type, output = null }: Operation): boolean =>
  f === 'get' && type === 'ok' && output === null;

/** Adds the option `misses`, with which the check sees a history without the reads that found nothing. */
export const allowingMisses = (check: HistoryCheck): HistoryCheck => ({
  ...check,
  options: { ...check.options, misses: missesOption },
  judge: (run, { misses, ...options }) =>
    check.judge(
      misses ? { ...run, history: run.history.filter((operation) => !isMiss(operation)) } : run,
      options,
    ),
});
