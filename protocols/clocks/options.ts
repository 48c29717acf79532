import { retryOptions } from '../building-blocks/calls.ts';
import { duration, integer, type OptionsOf, type OptionTable } from '../options.ts';

export const lamportOptions = {
  ...retryOptions,
  reserve: integer(1000, 'How many timestamps one write to disk covers; a restart skips up to this many.', {
    min: 0,
  }),
} as const satisfies OptionTable;

export const hybridOptions = {
  ...retryOptions,
  aheadMax: duration(500, "Ignore messages that are further ahead of the receiver's wall clock than this.", {
    min: 0,
  }),
  reserve: duration(
    100,
    'How much time one write to disk covers; after a restart a clock can be up to this far ahead of the wall clock.',
    { min: 0 },
  ),
} as const satisfies OptionTable;

export type LamportOptions = OptionsOf<typeof lamportOptions>;
export type HybridClockOptions = OptionsOf<typeof hybridOptions>;
