import { z } from 'zod';
import type { FaultOf } from '../../world/spec.ts';
import { whenValid } from '../issues.ts';
import { hostId, map, storage, targets, whole } from '../values.ts';
import { notation, writeTargets } from './notation.ts';

export const kill = notation({
  kind: 'kill',
  about: 'machines that crash and restart',
  text: 'The machines lose their memory. `storage` says what happens to their disks. With `keep` only the process crashes, its connections are closed, and the disk keeps everything. The others are power failures, of which no peer is told: with `lose-unsynced` (the default) a random prefix of the unsynced writes to each file survives; with `lose-all` no unsynced write survives; with `torn` each 4 KiB sector of an unsynced write survives or not by itself, and so does each new, renamed or removed name; with `wipe` the disk is empty afterwards, for which a nemesis needs `damage: any`. The machines restart after `restartAfter` or `for`, or at the recovery phase.',
  examples: [
    '{ at: 2s, kill: { targets: leader, storage: lose-unsynced }, restartAfter: 500ms }',
    '{ at: 2s, kill: { targets: one, storage: keep }, restartAfter: 500ms }',
    '{ at: 2s, for: 1s, kill: { targets: all, storage: lose-all } }',
    '{ at: 2s, for: 1s, kill: { targets: all, storage: torn } }',
    '{ at: 2s, for: 1s, kill: { targets: [n1], storage: wipe } }',
    '{ at: 2s, for: 1s, kill: { targets: [n1], afterEffects: [3] } }',
  ],
  schema: z
    .union([
      targets,
      map({
        targets,
        storage: storage.prefault('lose-unsynced'),
        afterEffects: z
          .array(whole(0, 1_000_000))
          .optional()
          .describe(
            'For each listed target: how many more effects (sends, writes …) it completes before it dies. Default: none.',
          ),
        interrupts: hostId
          .optional()
          .describe(
            'A target that does not die at once even if it completes no more effects, but when it attempts the next one.',
          ),
      }),
    ])
    .transform(
      whenValid((value): FaultOf<'kill'> => {
        if (typeof value === 'object' && 'storage' in value) return { kind: 'kill', ...value };
        return { kind: 'kill', targets: value, storage: 'lose-unsynced' };
      }),
    )
    .describe('Crashes the targets. `storage` says what happens to their disks.'),
  write: ({ targets, storage, afterEffects, interrupts }) => ({
    targets: writeTargets(targets),
    storage,
    ...(afterEffects && { afterEffects: [...afterEffects] }),
    ...(interrupts && { interrupts }),
  }),
});
