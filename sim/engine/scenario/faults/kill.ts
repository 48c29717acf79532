import * as z from 'zod';
import type { FaultOf } from '../../world/spec.ts';
import { whenValid } from '../notation/issues.ts';
import { hostId, hostList, map, storage, targets, whole } from '../notation/values.ts';
import { notation, writeTargets } from './notation.ts';

export const kill = notation({
  kind: 'kill',
  about: 'machines that crash and restart',
  text:
    'The machines lose everything in memory, and `storage` controls what happens to their disks. With `keep`, only ' +
    'the process crashes: its connections are closed, and the disk keeps everything. The other values simulate a ' +
    'power failure, so peers are not notified. With `lose-unsynced` (the default), a random prefix of the unsynced ' +
    'writes to each file survives. With `lose-all`, no unsynced write survives. With `torn`, each 4 KiB sector of an ' +
    'unsynced write is kept or lost independently, as is each creation, rename or removal of a file. With `wipe`, ' +
    'the disk is erased; a nemesis needs `damage: any` to do this. The machines restart after `restartAfter` or ' +
    '`for`, or when the recovery phase begins.',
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
            'How many more effects (such as sends and writes) each listed target completes before it crashes. Default: none.',
          ),
        interrupts: hostId
          .optional()
          .describe(
            'A target that crashes when it attempts its next effect, rather than immediately, even if it has no more effects to complete.',
          ),
        unsentTo: hostList
          .optional()
          .describe("Machines that miss the targets' last messages in a power failure."),
      }),
    ])
    .transform(
      whenValid((value): FaultOf<'kill'> => {
        if (typeof value === 'object' && 'storage' in value) return { kind: 'kill', ...value };
        return { kind: 'kill', targets: value, storage: 'lose-unsynced' };
      }),
    )
    .describe('Crashes the targets. `storage` controls what happens to their disks.'),
  write: ({ targets, storage, afterEffects, interrupts, unsentTo }) => ({
    targets: writeTargets(targets),
    storage,
    ...(afterEffects && { afterEffects: [...afterEffects] }),
    ...(interrupts && { interrupts }),
    ...(unsentTo && { unsentTo: [...unsentTo] }),
  }),
});
