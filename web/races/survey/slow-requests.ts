/**
 * Racing requests slows them down, and a service may log slow requests. This slows some requests down on their own, so that such log
 * entries are not mistaken for the effects of a race.
 */

import { distinctBy, maxBy } from '../../../sim/check/collections.ts';
import { isSql } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { ClientMove } from '../experiment.ts';
import { unlessAbandoned } from '../lab/lab.ts';
import type { Profiler } from './profiler.ts';
import { type Situation, stateOf } from './profiles.ts';
import type { SampledLogs } from './sampled-logs.ts';
import { situationsIn } from './surroundings.ts';

/** Lets `logs` see one slow read, and then a slow copy of each write that adds to a table which seems to be sampled. */
export async function slowDownRequests(profiler: Profiler, logs: SampledLogs): Promise<void> {
  const situations = situationsIn(profiler);
  // Pick the read with the most accesses, since the shortest ones, such as a health check, may bypass the log.
  const reads = situations.filter((situation) => situation.call.isRead && lastQueryOf(situation) > 0);
  const read = maxBy(reads, lastQueryOf);
  if (read === undefined || !situations.some(({ call }) => call.readWriteSet.some(isSql))) return;
  const hold = (situation: Situation, point: { readonly after: number; readonly on?: string }) => {
    const held: ClientMove = { ...situation.walk.at(-1)!, interrupt: { by: 'others', ...point } };
    return unlessAbandoned(profiler.lab.observe(profiler.experimentOf(stateOf(situation), [held])));
  };
  await hold(read, { after: lastQueryOf(read) });
  for (const table of logs.tables) {
    const writers = situations.filter(
      ({ call }) => !call.isRead && call.readWriteSet.some(({ writes }) => writes.includes(table)),
    );
    for (const writer of distinctBy(writers, ({ call }) => call.operation.f))
      await hold(writer, { after: 1, on: table });
  }
}

/** The number of the last access that only reads, from 1. Zero if there is none. */
const lastQueryOf = ({ call }: Situation): number =>
  call.readWriteSet.findLastIndex(({ writes }) => writes.length === 0) + 1;
