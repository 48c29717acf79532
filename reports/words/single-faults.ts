/** How many single faults a sweep has tried. That is all it says: a system may fail under one of them with another timing, or other data. */
import type { Outcome } from '../../sim/engine/index.ts';
import { isOfSingleFaults } from '../../sim/engine/search/seed.ts';
import { singleFaultProgress } from '../../sim/engine/search/single-fault-phase.ts';
import { grouped } from '../numbers.ts';
import type { Result } from '../result.ts';

/** Empty if the sweep has had no such phase. */
export function singleFaultsText({ sweep, origin }: Pick<Result, 'sweep' | 'origin'>): string {
  const progress = singleFaultProgress(sweep.outcomes);
  if (progress === undefined)
    return sweep.outcomes.some(({ seed }) => isOfSingleFaults(seed))
      ? 'none were tried, because skerry could not direct a client to write in a calm run'
      : '';
  const { total, tried, missed, skipped, rest } = progress;
  const isPart = origin?.asked.some(({ shard, seeds }) => shard !== undefined || seeds.kind === 'one');
  const command = ['skerry run', sweep.file, origin?.overrides ?? []].flat().join(' ');
  return [
    `tried ${grouped(tried)} of ${grouped(total)}`,
    missed > 0 && `${grouped(missed)} missed their moment or had no effect`,
    skipped > 0 && `${grouped(skipped)} were skipped because the system was too slow to recover`,
    rest !== undefined &&
      !isPart &&
      (rest === 'earlier'
        ? 'lower seeds try the rest'
        : `for the rest: ${command} --seeds ${rest.from}..${rest.to}`),
  ]
    .filter(Boolean)
    .join('; ');
}

/** Empty unless clients could not be made to cancel their calls. */
export const uncancelledText = (outcomes: readonly Pick<Outcome, 'singleFaults'>[]): string =>
  outcomes.some(({ singleFaults }) => singleFaults?.cannotCancel)
    ? 'no call was cancelled: give your functions a parameter called signal, or let your client program take the call "cancel"'
    : '';
