/** What shrinking, counterexamples and diagrams need to know about each kind of fault. The compiler asks for a row for every new kind. */

import type { FaultKind } from './spec.ts';

interface FaultTraits {
  /** Whether it acts on the links between machines, rather than on the machines themselves. */
  readonly isOfLinks: boolean;
  /** Whether it can make a message arrive late. */
  readonly slowsLinks: boolean;
  /** Whether shrinking may move and lengthen it. That is safe for faults that only stop or delay things. */
  readonly isMovable: boolean;
}

export const faultTraits: Readonly<Record<FaultKind, FaultTraits>> = {
  partition: { isOfLinks: true, slowsLinks: false, isMovable: true },
  packet: { isOfLinks: true, slowsLinks: true, isMovable: true },
  hold: { isOfLinks: true, slowsLinks: true, isMovable: true },
  bandwidth: { isOfLinks: true, slowsLinks: true, isMovable: false },
  kill: { isOfLinks: false, slowsLinks: false, isMovable: true },
  pause: { isOfLinks: false, slowsLinks: false, isMovable: true },
  slow: { isOfLinks: false, slowsLinks: false, isMovable: true },
  dns: { isOfLinks: false, slowsLinks: false, isMovable: true },
  disk: { isOfLinks: false, slowsLinks: false, isMovable: false },
  restart: { isOfLinks: false, slowsLinks: false, isMovable: false },
  clock: { isOfLinks: false, slowsLinks: false, isMovable: false },
  byzantine: { isOfLinks: false, slowsLinks: false, isMovable: false },
  members: { isOfLinks: false, slowsLinks: false, isMovable: false },
  chore: { isOfLinks: false, slowsLinks: false, isMovable: false },
  client: { isOfLinks: false, slowsLinks: false, isMovable: false },
};

/** Whether faults of this kind only ask the operator or a client to do something. They break nothing, and have no end. */
export const isRequest = (kind: FaultKind): boolean =>
  kind === 'members' || kind === 'chore' || kind === 'client';
