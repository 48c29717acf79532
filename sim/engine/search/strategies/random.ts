import type { Strategy } from '../../run/strategy.ts';

/** The strategy of a seed that names none. */
export const random: Strategy = {
  name: 'random',
  about: 'Faults start at random times.',
  appliesTo: () => true,
  allowsIncidents: true,
  install: ({ nemesis }) => nemesis?.start(),
};
