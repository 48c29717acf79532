/** Keys distributed over servers by hashing. */
import { rendezvousPlacement, ringPlacement } from '../../protocols/placement/index.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import { knownBad } from './known-bad.ts';

export const protocols: readonly Protocol[] = [ringPlacement, rendezvousPlacement, ...knownBad];

export { placementChecks as checks } from './invariants.ts';
