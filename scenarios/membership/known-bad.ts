/** SWIM with one bug each. */
import { swimWith } from '../../protocols/membership/index.ts';
import { overrides } from '../../protocols/membership/state.ts';
import { variant } from '../general/variant.ts';

export const knownBad = [
  variant(
    'zoo/swim-resurrects',
    'SWIM in which an outdated *alive* overrides a *dead*.',
    swimWith({
      overrides: (update, known) =>
        (update.status === 'alive' && known.status === 'dead') || overrides(update, known),
    }),
  ),
  variant(
    'zoo/swim-returns-as-it-left',
    'SWIM in which a member that left joins again with its old incarnation.',
    swimWith({ joiningIncarnation: (last) => last }),
  ),
  variant(
    'zoo/swim-probes-the-same-few',
    'SWIM whose members always probe the same two others (§4.3), and depend on them for all other failures.',
    swimWith({ probingRound: (members) => members.slice(0, 2) }),
    {
      options: { period: 100, pingTimeout: 30, suspicion: 400 },
      checks: [{ 'deaths-found': { within: '2500ms' } }],
    },
  ),
];
