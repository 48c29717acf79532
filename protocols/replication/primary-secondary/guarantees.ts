/** What a primary and its secondaries guarantee. */

import { leadershipChecks, mapGuarantees } from '../../building-blocks/log/guarantees.ts';
import {
  asDuration,
  exceeding,
  type Guarantees,
  limitations,
  type OptionConflict,
  type RoleCounts,
} from '../../guarantees.ts';
import type { Assumptions } from '../../protocol.ts';
import { effective, type PrimarySecondaryOptions, usualLevel } from './options.ts';

const fencedEpochs = { 'never-decreases': 'follows' };

export function primaryGuarantees(given: PrimarySecondaryOptions): Guarantees {
  const options = effective(given);
  return options.mode === 'asynchronous'
    ? {
        checks: [
          { 'followers-catch-up': { within: asDuration(10 * options.failoverTimeout) } },
          ...leadershipChecks,
          fencedEpochs,
          'replicated-stays',
          'progress',
        ],
        notGuaranteed: {
          'keeping acknowledged writes through a failover': 'checks: [writes-kept]',
          ...limitations.staleReads,
        },
      }
    : mapGuarantees(usualLevel(options), [fencedEpochs]);
}

export function primaryAssumptions(given: PrimarySecondaryOptions): Assumptions | undefined {
  const { mode, reads, driftPpm, acknowledgements, failover } = effective(given);
  // With few acknowledgements, a failover needs more than a majority. With many, a write does.
  const allServers = mode === 'synchronous' || acknowledgements > 0 || failover === 'manual';
  if (reads === 'leased') return { allServers, maxDrift: `${driftPpm}ppm` };
  return allServers ? { allServers } : undefined;
}

export function primaryConflict(
  given: PrimarySecondaryOptions,
  { node = 0 }: RoleCounts,
): OptionConflict | undefined {
  const { mode, acknowledgements } = effective(given);
  const options = ['acknowledgements'];
  if (acknowledgements > 0 && mode !== 'semi-synchronous')
    return {
      options,
      message: `acknowledgements has no effect in ${mode} mode`,
      hint: 'remove it, or use the mode semi-synchronous',
    };
  if (acknowledgements >= node)
    return {
      options,
      message: `a write cannot wait for ${acknowledgements} secondaries if there are only ${node - 1}`,
      hint: `lower acknowledgements, or write nodes: ${acknowledgements + 1}`,
    };
  return exceeding(given, 'heartbeatInterval', 'failoverTimeout', 'no primary could stay in office');
}
