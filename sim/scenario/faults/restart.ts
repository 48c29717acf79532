import type { FaultOf } from '../../world/spec.ts';
import { whenValid } from '../issues.ts';
import { distribution, map, nameOf, targets, whole } from '../values.ts';
import { writeDistribution } from '../write-values.ts';
import { notation, writeTargets } from './notation.ts';

export const restart = notation({
  kind: 'restart',
  about: 'rolling restarts and crash loops',
  text: 'Stops the targets one after another, and starts each again after `down`. The next one follows `gap` later. With `how: stop` (the default) a program has the time `down` to shut down cleanly, and its disk keeps everything. An ordinary program gets `SIGTERM`, and is started again only when it has exited or its `grace` is over. With `how: crash` the power fails, as with `kill`. One target and many `rounds` make a crash loop.',
  examples: [
    '{ at: 2s, restart: { targets: all, down: 200ms, gap: 1s } }',
    '{ at: 2s, for: 3s, restart: { targets: one, how: crash, down: 50ms, gap: 100ms, rounds: 20 } }',
  ],
  schema: map({
    targets,
    how: nameOf('way to stop', ['stop', 'crash']).prefault('stop'),
    down: distribution.prefault('200ms').describe('How long each machine is down.'),
    gap: distribution
      .prefault('1s')
      .describe('The time between the start of a machine and the stop of the next.'),
    rounds: whole(1, 1_000).prefault(1).describe('How often each machine is restarted.'),
  })
    .transform(whenValid((value): FaultOf<'restart'> => ({ kind: 'restart', ...value })))
    .describe('Restarts the targets one after another.'),
  write: ({ targets, how, down, gap, rounds }) => ({
    targets: writeTargets(targets),
    how,
    down: writeDistribution(down),
    gap: writeDistribution(gap),
    rounds,
  }),
});
