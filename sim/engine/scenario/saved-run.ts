/** The section `saved`: what worked when a regression test was made. A later run only counts as a pass if it gets as far. */
import * as z from 'zod';
import { whenValid } from './notation/issues.ts';
import { formatDuration } from './notation/units.ts';
import { duration, map, text } from './notation/values.ts';

export interface SavedRun {
  /** When the first write succeeded in a run without faults, in microseconds. Absent if the system never worked. */
  readonly readyUs?: number;
  /** The kinds of operation that succeeded in the failure, and also without its faults. */
  readonly succeeded: readonly string[];
}

export const savedRun = map({
  ready: duration.optional().describe('When the first write succeeded.'),
  succeeded: z.array(text(1000)).default([]).describe('Operations that must succeed without faults.'),
})
  .transform(
    whenValid(
      ({ ready, succeeded }): SavedRun => ({ ...(ready !== undefined && { readyUs: ready }), succeeded }),
    ),
  )
  .describe('Written by `skerry keep`.');

export const writeSavedRun = ({ readyUs, succeeded }: SavedRun): z.input<typeof savedRun> => ({
  ...(readyUs !== undefined && { ready: formatDuration(readyUs) }),
  succeeded: [...succeeded],
});
