/** How many single faults a sweep has tried. That is all it says: a system may fail under one of them with another timing, or other data. */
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
  const { tried, total, rest } = progress;
  const count = `tried ${grouped(tried)} of ${grouped(total)}`;
  const isPart = origin?.asked.some(({ shard, seeds }) => shard !== undefined || seeds.kind === 'one');
  if (tried === total || (isPart && rest !== undefined)) return count;
  if (rest === undefined) return `${count}; the others could not be started at their steps`;
  const command = ['skerry run', sweep.file, origin?.overrides ?? [], `--seeds ${rest.from}..${rest.to}`];
  return `${count}; for the rest: ${command.flat().join(' ')}`;
}
