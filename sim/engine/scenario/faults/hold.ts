import * as z from 'zod';
import type { FaultOf } from '../../world/spec.ts';
import { whenValid } from '../notation/issues.ts';
import { map, nameOf, targets } from '../notation/values.ts';
import { notation, writeTargets } from './notation.ts';

export const hold = notation({
  kind: 'hold',
  about: 'packets that are held back and then released',
  text:
    'Packets to and from the targets wait until the fault ends; none is lost. They are then delivered in the order ' +
    'in which they arrived (`release: in-order`, the default), or all at the same time in random order (`at-once`). ' +
    'If the fault lasts until the recovery phase, packets to or from machines outside the core are not released.',
  examples: [
    '{ at: 2s, for: 3s, hold: leader }',
    '{ at: 2s, for: 3s, hold: { targets: minority, release: at-once } }',
  ],
  schema: z
    .union([
      targets,
      map({ targets, release: nameOf('release order', ['in-order', 'at-once']).prefault('in-order') }),
    ])
    .transform(
      whenValid((value): FaultOf<'hold'> => {
        if (typeof value === 'object' && 'targets' in value) return { kind: 'hold', ...value };
        return { kind: 'hold', targets: value, release: 'in-order' };
      }),
    )
    .describe('Holds back packets to and from the targets until the fault ends.'),
  write: ({ targets, release }) => ({ targets: writeTargets(targets), release }),
});
