import * as z from 'zod';
import type { FaultOf } from '../../world/spec.ts';
import { reject, whenValid } from '../notation/issues.ts';
import { formatDuration, formatPpm } from '../notation/units.ts';
import { duration, map, nameOf, ppm, signedDuration, targets } from '../notation/values.ts';
import { exactlyOne, notation, writeTargets } from './notation.ts';

const ways = ['offset', 'drift', 'freeze', 'skip'] as const;

/** Limits for the clock faults of a nemesis. */
export const clockLimits = {
  offset: duration
    .optional()
    .describe(
      'For `clock`: the largest jump, forward or back. Default `1m`, and hours in the seeds of `step-back`.',
    ),
  drift: ppm.optional().describe('For `clock`: the largest drift, fast or slow. Default `200000ppm`.'),
};

export const clock = notation({
  kind: 'clock',
  about: 'clocks that jump, drift or stop',
  text:
    'With `offset`, the wall clock of the targets jumps, and jumps back when the fault ends (unless the scenario has ' +
    'a time service, which corrects it). With `drift`, the wall clock, the monotonic clock and therefore all timers ' +
    'run faster or slower. With `freeze`, the wall clock stops, and jumps to the correct time when the fault ends. ' +
    'With `skip`, the monotonic clock skips ahead, so pending timers fire early; this is how the playground fires a ' +
    'timer by hand, and a nemesis never does it. The monotonic clock never goes back. The interval clock widens its ' +
    'bounds so that they still contain the true time; with `bound: broken` it does not. To test a protocol that ' +
    'relies on roughly synchronized clocks, limit what a nemesis may do: `{ kind: clock, offset: 2s, drift: 500ppm ' +
    '}`. The nemesis then never applies two clock faults to a machine at the same time. These limits do not apply to ' +
    '`freeze`, because a frozen clock falls behind for as long as the fault lasts.',
  examples: [
    '{ at: 2s, for: 3s, clock: { targets: one, offset: -30s } }',
    '{ at: 2s, clock: { targets: one, offset: -3h, outlastsRecovery: true } }',
    '{ at: 2s, for: 3s, clock: { targets: leader, drift: 200000ppm } }',
    '{ at: 2s, clock: { targets: one, drift: 500ppm, monotonicOnly: true } }',
    '{ at: 2s, for: 3s, clock: { targets: [n1], freeze: true } }',
    '{ at: 2s, clock: { targets: [n1], skip: 300ms } }',
    '{ at: 2s, for: 3s, clock: { targets: one, offset: 5s, bound: broken } }',
  ],
  schema: map({
    targets,
    offset: signedDuration.optional().describe('How far the wall clock jumps.'),
    outlastsRecovery: z
      .literal(true)
      .optional()
      .describe(
        'For `offset`: unless `for` ends the fault earlier, the clock stays wrong in the recovery phase, so clients must be served in spite of it.',
      ),
    drift: ppm.optional().describe('How much faster or slower the clocks run.'),
    monotonicOnly: z
      .literal(true)
      .optional()
      .describe('For `drift`: spares the wall clock, as a nemesis does under `assumes.maxSkew`.'),
    freeze: z.literal(true).optional().describe('Stops the wall clock.'),
    skip: duration.optional().describe('How much earlier the pending timers fire.'),
    bound: nameOf('value', ['kept', 'broken'])
      .prefault('kept')
      .describe(
        'With `broken`, the interval clock does not account for the fault: its bounds may exclude the true time.',
      ),
  })
    .transform(
      whenValid((value, context): FaultOf<'clock'> => {
        const way = exactlyOne(value, ways, 'clock error', context);
        const { targets, offset, drift, skip, bound, outlastsRecovery, monotonicOnly } = value;
        const common = { kind: 'clock', targets, ...(bound === 'broken' && { bound }) } as const;
        if (way === undefined) return z.NEVER;
        if (outlastsRecovery && way !== 'offset') {
          return reject(context, { code: 'no-effect', message: 'this only applies to an offset' }, [
            'outlastsRecovery',
          ]);
        }
        if (monotonicOnly && way !== 'drift')
          return reject(context, { code: 'no-effect', message: 'this only applies to a drift' }, [
            'monotonicOnly',
          ]);
        if (way === 'freeze') return { ...common, freeze: true };
        if (value[way] === 0) {
          return reject(context, { code: 'no-effect', message: 'this clock fault has no effect' }, [way]);
        }
        if (way === 'skip') return { ...common, skipUs: skip! };
        return way === 'offset'
          ? { ...common, offsetUs: offset!, ...(outlastsRecovery && { outlastsRecovery }) }
          : { ...common, driftPpm: drift!, ...(monotonicOnly && { monotonicOnly }) };
      }),
    )
    .describe('Makes the clocks of the targets wrong until the fault ends.'),
  write(fault) {
    const common = {
      targets: writeTargets(fault.targets),
      ...(fault.bound === 'broken' && { bound: fault.bound }),
    };
    if ('offsetUs' in fault)
      return {
        ...common,
        offset: formatDuration(fault.offsetUs),
        ...(fault.outlastsRecovery && { outlastsRecovery: true as const }),
      };
    if ('skipUs' in fault) return { ...common, skip: formatDuration(fault.skipUs) };
    return 'driftPpm' in fault
      ? {
          ...common,
          drift: formatPpm(fault.driftPpm),
          ...(fault.monotonicOnly && { monotonicOnly: true as const }),
        }
      : { ...common, freeze: true as const };
  },
});
