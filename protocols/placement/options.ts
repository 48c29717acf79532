import { retryOptions } from '../building-blocks/calls.ts';
import { compactionOptions } from '../building-blocks/compacted-journal.ts';
import type { HostId } from '../host.ts';
import { duration, integer, type OptionsOf, type OptionTable } from '../options.ts';

export const serverPrefix = 'n';
export const directoryPrefix = 'd';

export const isServer = (id: HostId): boolean => id.startsWith(serverPrefix);
export const isDirectory = (id: HostId): boolean => id.startsWith(directoryPrefix);

/** Shared with the caching protocol. */
export const shareOptions = {
  shares: {
    type: 'choice',
    default: 'equal',
    of: ['equal', 'numbered'],
    about:
      'Whether servers get equal shares of the keys, or shares proportional to their numbers: n2 twice as many as n1.',
  },
} as const satisfies OptionTable;

/** All machines must have the same options. */
export const placementOptions = {
  ...shareOptions,
  viewInterval: duration(200, 'How often a server looks for new views, and offers keys to their new owners.'),
  callTimeout: duration(200, 'How long a server waits for another one or for the directory.'),
  ...retryOptions,
  attemptTimeout: { ...retryOptions.attemptTimeout, default: 300 },
  ...compactionOptions,
} as const satisfies OptionTable;

export const ringOptions = {
  points: integer(
    128,
    'The number of points (virtual nodes) that each server has on the ring. More points make the shares more even.',
    {
      max: 4096,
    },
  ),
  ...placementOptions,
} as const satisfies OptionTable;

export type PlacementOptions = OptionsOf<typeof placementOptions>;
export type RingOptions = OptionsOf<typeof ringOptions>;
