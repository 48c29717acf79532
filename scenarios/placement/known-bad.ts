/** Placement with one bug each. */
import { hashText } from '../../protocols/placement/hash.ts';
import { ringPlacementWith } from '../../protocols/placement/index.ts';
import type { PlacementScheme } from '../../protocols/placement/view.ts';
import { variant } from '../general/variant.ts';

const modulo: PlacementScheme = (members) => ({
  owners: (key, n) => members.slice(0, n).map((_, at) => members[(hashText(key) + at) % members.length]!.id),
});

export const knownBad = [
  variant(
    'zoo/placement-modulo',
    'Placement by the hash modulo the number of servers: nearly all keys move when a server joins.',
    ringPlacementWith({ scheme: modulo }),
  ),
  variant(
    'zoo/placement-unasked',
    'Placement whose servers do not ask the previous owner for a key, which may not know that it has moved.',
    ringPlacementWith({ term: (views, key, version) => ({ ...views.term(key, version), previous: null }) }),
  ),
];
