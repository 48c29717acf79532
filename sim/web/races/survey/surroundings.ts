/** What a judge needs to know about the rest of a system, as far as its requests have been surveyed. */

import { kindOfData, readBy, writtenBy } from '../../../engine/world/programs/footprints.ts';
import type { OtherRequests } from '../judge/difference.ts';
import { steadyScenario, type TestedSystem } from '../system.ts';
import type { Profiler, Situation } from './profiles.ts';
import { Routine } from './routine.ts';
import type { SampledLogs } from './sampled-logs.ts';

/** The system without faults. It tells `logs` of all that it does. */
export const surveyedSystem = (given: TestedSystem, logs: SampledLogs): TestedSystem => ({
  ...given,
  scenario: steadyScenario(given.scenario),
  onObserved(seen) {
    logs.note(seen);
    given.onObserved?.(seen);
  },
  // A sampled row would otherwise be taken for a sign that a state was not restored.
  get ignore() {
    return [...given.ignore, ...logs.tables];
  },
});

export const situationsIn = ({ profiles }: Profiler): Situation[] =>
  [...profiles.values()].flatMap(({ situations }) => situations);

/** What changes without any request, and is never written by one. */
export function ambientIn(profiler: Profiler): string[] {
  const written = situationsIn(profiler).flatMap((each) => [
    ...writtenBy(each.call.footprint),
    ...profiler.writtenByWebhooks(each),
  ]);
  // The key of a heartbeat may contain the random name of its process.
  const widened = (place: string) =>
    place.startsWith(`${kindOfData(place)}:`) && !written.map(kindOfData).includes(kindOfData(place))
      ? `${kindOfData(place)}:*`
      : place;
  return [
    ...new Set(
      profiler.ambient.filter((place) => place.includes('/') && !written.includes(place)).map(widened),
    ),
  ];
}

export function othersIn(profiler: Profiler): OtherRequests {
  const footprint = situationsIn(profiler).flatMap(({ call }) => call.footprint);
  return {
    read: readBy(footprint.filter((access) => access.writes.length === 0)),
    shown: [...profiler.profiles.values()].flatMap(({ readAfterwards = [] }) => readAfterwards),
    routine: Routine.forLeftovers(profiler.reads),
  };
}
