import { z } from 'zod';
import type { FaultOf } from '../../world/spec.ts';
import { whenValid } from '../issues.ts';
import { map, targets } from '../values.ts';
import { notation, writeTargets } from './notation.ts';

export const pause = notation({
  kind: 'pause',
  about: 'machines that freeze and then continue',
  text: 'Packets and timers of the targets wait while their clocks advance. When the fault ends, the machines process everything late, as after a long garbage collection or the suspension of a virtual machine.',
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
