/** Keys distributed over servers by hashing. */
import { rendezvousPlacement, ringPlacement } from '../../protocols/placement/main.ts';
import { knownBad } from './known-bad.ts';

export const protocols = [ringPlacement, rendezvousPlacement, ...knownBad];

export { placementChecks as checks } from './invariants.ts';
