/** All kinds of faults. */

import type { FaultKind } from '../spec.ts';
import { bandwidth } from './bandwidth.ts';
import { byzantine } from './byzantine.ts';
import { chore } from './chore.ts';
import { client } from './client.ts';
import { clock } from './clock.ts';
import { disk } from './disk.ts';
import { dns } from './dns.ts';
import { hold } from './hold.ts';
import type { FaultInjector } from './injector.ts';
import { kill } from './kill.ts';
import { members } from './members.ts';
import { packet } from './packet.ts';
import { partition } from './partition.ts';
import { pause } from './pause.ts';
import { restart } from './restart.ts';
import { slow } from './slow.ts';

export const faultInjectors: { readonly [K in FaultKind]: FaultInjector<K> } = {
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
};

/** The injector for a kind that is not known at compile time. */
export function injectorOf(kind: FaultKind): FaultInjector {
  return faultInjectors[kind] as FaultInjector;
}
