import type { FaultOf } from '../../world/spec.ts';
import { whenValid } from '../notation/issues.ts';
import { map, targets, text } from '../notation/values.ts';
import { notation, writeTargets } from './notation.ts';

export const chore = notation({
  kind: 'chore',
  about: 'snapshots and other chores of an operator',
  text: 'The operator of a cluster of programs does one of the chores that the scenario names under `operator`.',
  examples: ['{ at: 2s, chore: { name: snapshot, targets: leader } }'],
  schema: map({ name: text(100).optional().describe('The chore. Default: a random one.'), targets })
    .transform(
      whenValid(({ name, targets }): FaultOf<'chore'> => ({ kind: 'chore', ...(name && { name }), targets })),
    )
    .describe('Has the operator do a chore on each of the targets.'),
  write: ({ name, targets }) => ({ ...(name && { name }), targets: writeTargets(targets) }),
});
