/** What the store guarantees with each of its strategies. */
import {
  asDuration,
  type Guarantees,
  limitations,
  type OptionConflict,
  type RoleCounts,
} from '../../guarantees.ts';
import type { Assumptions } from '../../protocol.ts';
import { convergenceGuarantees } from '../conflicts/guarantees.ts';
import { type CapOptions, capOptions } from './options.ts';

export function capGuarantees({ strategy, tooFew, conflict, heartbeatInterval }: CapOptions): Guarantees {
  if (strategy === 'ap') return convergenceGuarantees(conflict, asDuration(60 * heartbeatInterval));
  if (tooFew === 'read-only' || tooFew === 'stale')
    return { checks: ['fresh-at-rest', 'progress'], notGuaranteed: limitations.staleReads };
  return { checks: ['linearizable', 'progress'], notGuaranteed: limitations.outages };
}

export const capAssumptions = ({ strategy, availableMin }: CapOptions): Assumptions => ({
  allServers: strategy !== 'cp' || availableMin > 0,
  // The primary of `ca` answers reads during a lease.
  ...(strategy === 'ca' && { steadyClocks: true }),
});

export function capConflict(
  { strategy, conflict, availableMin }: CapOptions,
  { node = 0 }: RoleCounts,
): OptionConflict | undefined {
  if (availableMin > node)
    return {
      options: ['availableMin'],
      message: `no server can reach ${availableMin} servers if there are only ${node}`,
      hint: `lower availableMin, or write nodes: ${availableMin}`,
    };
  if (strategy === 'ap' || conflict === capOptions.conflict.default) return undefined;
  return {
    options: ['conflict'],
    message: `writes never conflict with the strategy ${strategy}`,
    hint: 'remove it, or write strategy: ap',
  };
}
