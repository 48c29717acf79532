import { retryOptions } from '../building-blocks/calls.ts';
import type { OptionConflict, RoleCounts } from '../guarantees.ts';
import { duration, integer, type OptionsOf, type OptionTable } from '../options.ts';

/** The layout must not change while old ids are in use. */
export const idOptions = {
  workerBits: integer(10, 'The number of bits in an id that identify the worker.', { max: 20 }),
  sequenceBits: integer(
    12,
    'The number of bits in an id for the sequence number. 12 bits allow 4,096 ids per worker per millisecond.',
    { max: 22 },
  ),
  reserve: integer(
    1000,
    'How many milliseconds of ids one write to disk covers; a restart skips up to this many.',
    { min: 0 },
  ),
  ...retryOptions,
} as const satisfies OptionTable;

/** Like the layout, `lease` must not change while ids are generated. */
export const leasedIdOptions = {
  ...idOptions,
  // Longer than a lease, so that a worker rarely needs more between two renewals.
  reserve: { ...idOptions.reserve, default: 5000 },
  lease: duration(
    3000,
    'How long a worker keeps its number without renewing it. It renews three times within this period.',
    { min: 10 },
  ),
  driftPpm: integer(
    10_000,
    'How much faster one clock may run than another, in parts per million. Workers subtract it from their lease.',
    { min: 0, max: 500_000 },
  ),
  callTimeout: duration(
    500,
    'How long a worker waits for the allocator before it asks again. Set this well below the lease.',
  ),
} as const satisfies OptionTable;

export type IdOptions = OptionsOf<typeof idOptions>;
export type LeasedIdOptions = OptionsOf<typeof leasedIdOptions>;

export function layoutConflict(
  { workerBits }: IdOptions,
  { node = 0 }: RoleCounts,
): OptionConflict | undefined {
  const numbers = 1 << workerBits;
  if (node <= numbers) return undefined;
  return {
    options: ['workerBits'],
    message: `workerBits leaves room for ${numbers} workers, not ${node}`,
    hint: `raise workerBits, or write nodes: ${numbers}`,
  };
}
