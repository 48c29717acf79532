import type { FaultOf } from '../../world/spec.ts';
import { whenValid } from '../notation/issues.ts';
import { formatOdds } from '../notation/units.ts';
import { map, odds, targets } from '../notation/values.ts';
import { notation, writeTargets } from './notation.ts';

export const dns = notation({
  kind: 'dns',
  about: 'names that cannot be resolved',
  text: 'Programs on the targets get the error `EAI_AGAIN` when they look up the name of a machine, as when no DNS server answers. Open connections are not affected. Only ordinary programs resolve names; protocols do not.',
  examples: ['{ at: 2s, for: 3s, dns: { targets: one, odds: 50% } }'],
  schema: map({
    targets,
    odds: odds.prefault('100%').describe('Probability that a lookup fails.'),
  })
    .transform(whenValid((value): FaultOf<'dns'> => ({ kind: 'dns', ...value })))
    .describe('Makes DNS lookups fail on the targets.'),
  write: ({ targets, odds }) => ({ targets: writeTargets(targets), odds: formatOdds(odds) }),
});
