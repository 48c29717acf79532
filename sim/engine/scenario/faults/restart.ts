import type { FaultOf } from '../../world/spec.ts';
import { whenValid } from '../notation/issues.ts';
import { distribution, map, nameOf, targets, whole } from '../notation/values.ts';
import { writeDistribution } from '../notation/write-values.ts';
import { notation, writeTargets } from './notation.ts';

export const restart = notation({
  kind: 'restart',
  about: 'rolling restarts and crash loops',
  text:
    'Stops the targets one after another, and starts each again after `down`. The next one follows `gap` later. With ' +
    '`how: stop` (the default) a program has until the end of `down` to shut down cleanly, and its disk keeps ' +
    'everything. An ordinary program gets `SIGTERM`, and is started again only when it has exited or its `grace` ' +
    'period has expired. With `how: crash` the power fails, as with `kill`. To simulate a crash loop, use one target ' +
    'and many `cycles`.',
  examples: [
    '{ at: 2s, restart: { targets: all, down: 200ms, gap: 1s } }',
    '{ at: 2s, for: 3s, restart: { targets: one, how: crash, down: 50ms, gap: 100ms, cycles: 20 } }',
  ],
  schema: map({
    targets,
    how: nameOf('way to stop', ['stop', 'crash']).prefault('stop'),
    down: distribution.prefault('200ms').describe('How long each machine is down.'),
    gap: distribution
      .prefault('1s')
      .describe('The delay between starting one machine and stopping the next.'),
    cycles: whole(1, 1_000).prefault(1).describe('How many times each machine is restarted.'),
  })
    .transform(whenValid((value): FaultOf<'restart'> => ({ kind: 'restart', ...value })))
    .describe('Restarts the targets one after another.'),
  write: ({ targets, how, down, gap, cycles }) => ({
    targets: writeTargets(targets),
    how,
    down: writeDistribution(down),
    gap: writeDistribution(gap),
    cycles,
  }),
});
