/** Summarises what the survey, which tries each request by itself, has learnt about a system. Judging an experiment needs this context. */

import { distinctBy } from '../../../sim/check/collections.ts';
import {
  inheritedBy,
  kindOfData,
  queriedIn,
  writtenBy,
} from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { OtherRequests } from '../judge/difference.ts';
import { steadyScenario, type TestedSystem } from '../system.ts';
import type { ProfiledSystem } from './profiled-system.ts';
import type { Situation } from './profiles.ts';
import { Routine } from './routine.ts';
import type { SampledLogs } from './sampled-logs.ts';

/** A copy of the system for the survey: it has no faults, and passes every observation to `logs`. */
export function surveyedSystem(given: TestedSystem, logs: SampledLogs): TestedSystem {
  // It also ignores the tables that log only a sample of the requests. A stray row there would look as if a state had not been restored.
  // All calls share this list, so that a table which is recognised later is left out of the earlier ones, too.
  const ignore = [...given.ignore];
  return {
    ...given,
    scenario: steadyScenario(given.scenario),
    ignore,
    onObserved(seen) {
      logs.note(seen);
      ignore.splice(given.ignore.length, Infinity, ...logs.tables);
      given.onObserved?.(seen);
    },
  };
}

export const situationsIn = ({ profiles }: ProfiledSystem): Situation[] =>
  [...profiles.values()].flatMap(({ situations }) => situations);

/** The tables, keys and files that change while the system is idle, and that no request or webhook writes to. */
export function ambientIn(profiled: ProfiledSystem): string[] {
  const written = situationsIn(profiled).flatMap((each) => [
    ...writtenBy(each.call.readWriteSet),
    ...profiled.writtenByWebhooks(each),
  ]);
  // Match such keys by their prefix where possible, since a heartbeat's key may contain the random name of its process.
  const widened = (place: string) =>
    place.startsWith(`${kindOfData(place)}:`) && !written.map(kindOfData).includes(kindOfData(place))
      ? `${kindOfData(place)}:*`
      : place;
  const places = profiled.ambient.filter((place) => place.includes('/') && !written.includes(place));
  return distinctBy(places.map(widened));
}

export function othersIn(profiled: ProfiledSystem): OtherRequests {
  const readWriteSets = situationsIn(profiled).map(({ call }) => call.readWriteSet);
  return {
    read: distinctBy(readWriteSets.flatMap(queriedIn)),
    inherited: distinctBy(readWriteSets.flatMap((readWriteSet) => [...inheritedBy(readWriteSet).keys()])),
    shown: [...profiled.profiles.values()].flatMap(({ readAfterwards = [] }) => readAfterwards),
    routine: Routine.forLeftovers(profiled.reads),
  };
}
