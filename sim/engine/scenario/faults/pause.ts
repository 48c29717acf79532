import * as z from 'zod';
import type { FaultOf } from '../../world/spec.ts';
import { whenValid } from '../notation/issues.ts';
import { map, targets } from '../notation/values.ts';
import { notation, writeTargets } from './notation.ts';

export const pause = notation({
  kind: 'pause',
  about: 'machines that freeze and then continue',
  text:
    'The targets stop handling packets and timers, but their clocks keep running. When the fault ends, they work ' +
    'through the backlog, as they would after a long garbage collection pause or when a suspended virtual machine ' +
    'resumes.',
  examples: ['{ at: 2s, for: 3s, pause: { targets: one-client } }'],
  schema: z
    .union([targets, map({ targets })])
    .transform(
      whenValid((value): FaultOf<'pause'> => {
        if (typeof value === 'object' && 'targets' in value) return { kind: 'pause', targets: value.targets };
        return { kind: 'pause', targets: value };
      }),
    )
    .describe('Freezes the targets while their clocks advance.'),
  write: ({ targets }) => ({ targets: writeTargets(targets) }),
});
