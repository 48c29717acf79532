/** A short story of faults and operations, which is known to break many systems of some family. */

import type { FaultKind } from '../../../world/spec.ts';
import type { Attacker } from '../../nemesis/attacker.ts';
import type { Script } from '../../nemesis/script.ts';
export interface Attack {
  /** As a report lists it. */
  readonly name: string;
  /** The kinds of faults without which it is pointless. */
  readonly needs: readonly FaultKind[];
  suits(attacker: Attacker): boolean;
  /**
   * Plays one round, which begins right after a write has succeeded without faults. The faults that it leaves are ended for it.
   * @returns whether it took effect, so that the system has been through what its name says
   */
  play(attacker: Attacker): Script<boolean>;
}
