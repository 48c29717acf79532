/** What Raft's replicated map guarantees. */

import { mapGuarantees } from '../building-blocks/log/guarantees.ts';
import { asDuration, type Guarantees, type OptionConflict } from '../guarantees.ts';
import type { OptionsOf } from '../options.ts';
import type { Assumptions } from '../protocol.ts';
import type { raftMapOptions } from './options.ts';

type MapOptions = OptionsOf<typeof raftMapOptions>;

const boundsAge = ({ consistency, maxAge }: MapOptions): boolean => consistency !== 'strong' && maxAge > 0;

export const raftGuarantees = (options: MapOptions): Guarantees =>
  mapGuarantees(options.consistency, [
    ...(boundsAge(options) ? [{ 'bounded-staleness': { within: asDuration(options.maxAge + 1) } }] : []),
    ...(options.reads === 'leased' ? ['lease-exclusive'] : []),
  ]);

/** A server measures the age of its data, and a leader its lease, by its own clock. */
export function raftAssumptions(options: MapOptions): Assumptions | undefined {
  if (boundsAge(options)) return { steadyClocks: true };
  return options.reads === 'leased' ? { maxDrift: `${options.driftPpm}ppm` } : undefined;
}

export function raftConflict({ consistency, maxAge }: MapOptions): OptionConflict | undefined {
  if (consistency !== 'strong' || maxAge === 0) return undefined;
  return {
    options: ['maxAge'],
    message: 'maxAge allows stale reads, but the consistency strong does not',
    hint: 'remove it, or add consistency: eventual',
  };
}
