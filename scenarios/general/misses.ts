/** Lets a check of a key-value store also judge a cache, in which any read may find nothing. */
import type { Option } from '../../protocols/options.ts';
import type { Operation } from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { omitted } from '../../sim/engine/verdict/exemptions.ts';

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
  judge(run, { misses, ...options }) {
    if (!misses) return check.judge(run, options);
    const history = run.history.filter((operation) => !isMiss(operation));
    const verdict = check.judge({ ...run, history }, options);
    if (verdict.verdict !== 'passed') return verdict;
    const { unjudged } = omitted({ misses: run.history.length - history.length });
    return { ...verdict, unjudged: { ...verdict.unjudged, ...unjudged } };
  },
});
