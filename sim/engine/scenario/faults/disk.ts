import * as z from 'zod';
import { type DiskFault, diskFactorMax, type FaultOf } from '../../world/spec.ts';
import { reject, whenValid } from '../notation/issues.ts';
import { formatOdds } from '../notation/units.ts';
import { distribution, map, nameOf, odds, targets, whole } from '../notation/values.ts';
import { writeDistribution } from '../notation/write-values.ts';
import { exactlyOne, notation, oneOf, writeTargets } from './notation.ts';

const shapes = ['slow', 'io-error', 'failed-sync', 'full', 'corrupt', 'misdirect', 'lie'] as const;
const operations = ['read', 'write', 'sync', 'all'] as const;
const rots = ['transient', 'stored'] as const;

const positiveOdds = odds.transform(
  whenValid((value, context) => {
    if (value[0] > 0) return value;
    return reject(context, { code: 'no-effect', message: 'a probability of 0 has no effect' });
  }),
);

const slow = z
  .union([
    distribution,
    map({
      factor: whole(1, diskFactorMax).prefault(1).describe('Multiplies the duration of each operation.'),
      delay: distribution.prefault('0s').describe('Added to the duration of each operation.'),
    }),
  ])
  .transform(
    whenValid((value, context): DiskFault => {
      const { delay, factor } = 'dist' in value ? { delay: value, factor: 1 } : value;
      if (factor > 1 || delay.dist !== 'constant' || delay.valueUs > 0)
        return { shape: 'slow', delay, factor };
      const hint = 'add a factor or a delay';
      return reject(context, { code: 'no-effect', message: 'this disk fault has no effect', hint });
    }),
  )
  .describe('A delay for every operation, or a factor, or both.');

const ioError = z
  .union([
    positiveOdds,
    map({
      odds: positiveOdds,
      on: nameOf('operation', operations).prefault('all').describe('The operations that can fail.'),
    }),
  ])
  .transform(
    whenValid((value): DiskFault => {
      if ('on' in value) return { shape: 'io-error', ...value };
      return { shape: 'io-error', odds: value, on: 'all' };
    }),
  )
  .describe('Probability that an operation fails.');

const corrupt = z
  .union([
    positiveOdds,
    map({
      odds: positiveOdds,
      rot: nameOf('kind of corruption', rots)
        .prefault('transient')
        .describe(
          'With `transient`, only the affected read returns the wrong byte. With `stored`, all later reads return it as well.',
        ),
    }),
  ])
  .transform(
    whenValid((value): DiskFault => {
      if ('rot' in value) return { shape: 'corrupt', ...value };
      return { shape: 'corrupt', odds: value, rot: 'transient' };
    }),
  )
  .describe('Probability that a read returns a wrong byte.');

export const disk = notation({
  kind: 'disk',
  about: 'disks that are slow, full or unreliable',
  text:
    'The writes that a failed sync should have made durable remain readable, but a power failure loses them unless ' +
    'written again, as on Linux. A program that does not catch a disk error exits, and restarts a second later. A nemesis ' +
    'damages synced data only if its budget allows it, and `lie` requires `damage: any`.',
  examples: [
    '{ at: 2s, for: 3s, disk: { targets: leader, slow: 100ms } }',
    '{ at: 2s, for: 3s, disk: { targets: one, slow: { factor: 20, delay: { dist: exponential, mean: 5ms } } } }',
    '{ at: 2s, for: 3s, disk: { targets: minority, io-error: { odds: 10%, on: sync } } }',
    '{ at: 2s, for: 3s, disk: { targets: one, failed-sync: true } }',
    '{ at: 2s, for: 3s, disk: { targets: one, full: true } }',
    '{ at: 2s, for: 3s, disk: { targets: [n1], corrupt: { odds: 5%, rot: stored } } }',
    '{ at: 2s, for: 3s, disk: { targets: [n1], misdirect: 5% } }',
    '{ at: 2s, for: 3s, disk: { targets: all, lie: true } }',
  ],
  schema: map({
    targets,
    slow: slow.optional(),
    'io-error': ioError.optional(),
    'failed-sync': z
      .literal(true)
      .optional()
      .describe('A program’s syncs fail until it exits, or until it is restarted at the end of the fault.'),
    full: z.literal(true).optional().describe('Operations that would make a file longer fail.'),
    corrupt: corrupt.optional(),
    misdirect: positiveOdds.optional().describe('Probability that a write goes to the wrong place.'),
    lie: z.literal(true).optional().describe('Syncs succeed without making anything durable.'),
  })
    .meta({ oneOf: oneOf(shapes) })
    .transform(
      whenValid((value, context): FaultOf<'disk'> => {
        const shape = exactlyOne(value, shapes, 'kind of disk fault', context);
        if (shape === undefined) return z.NEVER;
        const { targets } = value;
        if (shape === 'failed-sync' || shape === 'full' || shape === 'lie')
          return { kind: 'disk', targets, shape };
        if (shape === 'misdirect') return { kind: 'disk', targets, shape, odds: value.misdirect! };
        return { kind: 'disk', targets, ...value[shape]! };
      }),
    )
    .describe('Makes the disks of the targets misbehave in one of these ways.'),
  write: (fault) => ({ targets: writeTargets(fault.targets), ...written(fault) }),
});

function written(fault: DiskFault) {
  switch (fault.shape) {
    case 'slow':
      return { slow: { factor: fault.factor, delay: writeDistribution(fault.delay) } };
    case 'io-error':
      return { 'io-error': { odds: formatOdds(fault.odds), on: fault.on } };
    case 'failed-sync':
      return { 'failed-sync': true as const };
    case 'full':
      return { full: true as const };
    case 'corrupt':
      return { corrupt: { odds: formatOdds(fault.odds), rot: fault.rot } };
    case 'misdirect':
      return { misdirect: formatOdds(fault.odds) };
    case 'lie':
      return { lie: true as const };
  }
}
