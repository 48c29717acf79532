/** All kinds of faults as scenario files write them, in the order in which help lists them. */

import type { FaultKind } from '../../world/spec.ts';
import { nameOf } from '../notation/values.ts';
import { bandwidth } from './bandwidth.ts';
import { byzantine } from './byzantine.ts';
import { chore } from './chore.ts';
import { client } from './client.ts';
import { clock } from './clock.ts';
import { disk } from './disk.ts';
import { dns } from './dns.ts';
import { hold } from './hold.ts';
import { kill } from './kill.ts';
import { members } from './members.ts';
import type { FaultNotation } from './notation.ts';
import { packet } from './packet.ts';
import { partition } from './partition.ts';
import { pause } from './pause.ts';
import { restart } from './restart.ts';
import { slow } from './slow.ts';

export const faultNotations = {
  partition,
  packet,
  hold,
  bandwidth,
  kill,
  restart,
  disk,
  pause,
  slow,
  clock,
  byzantine,
  members,
  chore,
  client,
  dns,
} as const satisfies {
  readonly [K in FaultKind]: { readonly kind: K };
};

export const faultKinds = Object.keys(faultNotations) as FaultKind[];

/** The name of a kind of fault. */
export const faultKind = nameOf('fault kind', faultKinds).meta({
  id: 'FaultKind',
  description: 'A kind of fault, such as `partition`.',
});

/** The notation of any kind. TypeScript cannot express that its functions take only faults of that kind. */
export const notationOf = (kind: FaultKind): FaultNotation =>
  faultNotations[kind] as unknown as FaultNotation;

/** The documentation of a kind of fault. */
export interface FaultPage {
  readonly about: string;
  readonly text: string;
  readonly examples: readonly string[];
}

export const faultPages: ReadonlyMap<FaultKind, FaultPage> = new Map(
  faultKinds.map((kind) => [kind, notationOf(kind)]),
);
