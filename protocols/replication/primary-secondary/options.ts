/** Options of a primary and its secondaries. */
import { type Consistency, consistencyOption } from '../../building-blocks/consistency.ts';
import { logOptions } from '../../building-blocks/log/options.ts';
import { duration, integer, type OptionsOf, type OptionTable, settled } from '../../options.ts';
import { compressionOptions } from '../compression.ts';

/** The levels that the store offers. */
const offered = ['strong', 'causal', 'eventual', 'one'] as const;

export const primarySecondaryOptions = {
  consistency: consistencyOption(offered, ['mode', 'reads']),
  mode: {
    type: 'choice',
    default: 'semi-synchronous',
    of: ['synchronous', 'in-sync', 'semi-synchronous', 'asynchronous'],
    about: 'Which secondaries must store a write before it is acknowledged. Must be the same on all servers.',
    meanings: {
      synchronous: 'All of them, so writes wait while any server is out of reach.',
      'in-sync':
        'All that reply within the failover timeout and have caught up, like the in-sync replicas of Kafka.',
      'semi-synchronous': 'As many as the option acknowledgements says.',
      asynchronous: 'None, so a failover may lose acknowledged writes.',
    },
  },
  acknowledgements: integer(
    0,
    'The number of secondaries in semi-synchronous mode; 0 for as many as form a majority with the primary. Must be the ' +
      'same on all servers.',
  ),
  reads: {
    type: 'choice',
    default: 'confirmed',
    of: ['confirmed', 'leased', 'any'],
    about:
      'Who answers reads: the primary after other servers have confirmed it, the primary during its lease, or any server ' +
      'that has seen as much as the session.',
  },
  heartbeatInterval: duration(
    50,
    'A primary sends a message to each secondary at least this often. Should be well below the failover timeout.',
  ),
  failoverTimeout: duration(
    200,
    'A secondary that hears nothing for a random time between one and two times this value starts a failover. It ' +
      'waits longer after failed attempts. Must be the same on all servers.',
  ),
  failover: {
    type: 'choice',
    default: 'automatic',
    of: ['automatic', 'manual'],
    about:
      'Who replaces a primary: the servers, or only an operator, with promote(server). Must be the same on all servers.',
    meanings: {
      automatic: 'The servers replace a primary when they lose contact with it.',
      manual:
        'Writes wait until the primary is back or an operator promotes another server. The servers still choose the first primary and ' +
        'the successor of one that was removed, and a primary that restarts resumes its role.',
    },
  },
  driftPpm: integer(
    1000,
    'The maximum drift of a monotonic clock, fast or slow, in parts per million. Leased reads rely on it.',
    { min: 0, max: 500_000 },
  ),
  ...compressionOptions,
  ...logOptions,
} as const satisfies OptionTable;

export type PrimarySecondaryOptions = OptionsOf<typeof primarySecondaryOptions>;

/**
 * The options with which servers and clients work.
 *
 * @throws TypeError a choice is not among its values
 */
export function effective(given: PrimarySecondaryOptions): PrimarySecondaryOptions {
  const options = settled(given, primarySecondaryOptions);
  return options.consistency === 'one' ? { ...options, mode: 'asynchronous' } : options;
}

/** Operations that choose no level are carried out like those with this one. */
export const usualLevel = ({ consistency, reads }: PrimarySecondaryOptions): Consistency => {
  if (consistency !== 'custom') return consistency as Consistency;
  return reads === 'any' ? 'causal' : 'strong';
};

/**
 * The levels that an operation may choose. How many servers acknowledge a write is a decision for the whole store, because
 * failovers depend on it.
 */
export const offeredTo = ({ mode }: PrimarySecondaryOptions): readonly Consistency[] =>
  mode === 'asynchronous' ? ['one'] : ['strong', 'causal', 'eventual'];
