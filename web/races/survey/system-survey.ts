/**
 * Gets to know a system before any experiment is planned. The result depends only on the scenario and the programs. It is plain data, so a
 * sweep takes the survey once, as a part of the system's profile, and hands it to all of its workers.
 */

import type { Outcome } from '../../../sim/engine/run/outcome.ts';
import { burstSizes } from '../kinds/burst.ts';
import { mayBreakSteps } from '../kinds/recovery.ts';
import { KnownPrograms, type ProgramFacts } from '../lab/known-programs.ts';
import { type Concern, Lab } from '../lab/lab.ts';
import { forever } from '../lab/retention.ts';
import { Moves } from '../moves.ts';
import { allowedIn, type PermittedFaults, permittedIn } from '../permitted-faults.ts';
import { steadyScenario, type TestedSystem } from '../system.ts';
import type { Meeting } from './pairs.ts';
import { ProfiledSystem, type RequestFacts } from './profiled-system.ts';
import { Profiler } from './profiler.ts';
import { SampledLogs } from './sampled-logs.ts';
import { shapesIn } from './shapes.ts';
import { slowDownRequests } from './slow-requests.ts';
import { surveyedSystem } from './surroundings.ts';
import { RequestSurvey } from './survey.ts';
import { targetedMeeting } from './targeted.ts';
import { watchClients, watchedMeetings } from './watched.ts';

export interface SystemSurvey {
  readonly requests: RequestFacts;
  readonly programs: ProgramFacts;
  readonly permitted: PermittedFaults;
  /** Set if a test names the requests, or the clients choose them. Otherwise the meetings follow from the profiles. */
  readonly meetings: readonly Meeting[] | undefined;
  /** The log tables that record only a sample of the requests. */
  readonly sampled: readonly string[];
  /** The shapes (statuses, field names and types) of all responses; see `shapes.ts`. */
  readonly shapes: ReadonlySet<string>;
  /** The entries of `ignore` that match nothing when requests run one at a time. */
  readonly unusedIgnores: readonly string[];
  readonly concerns: readonly Concern[];
  /** Those of its worlds. */
  readonly outcomes: readonly Outcome[];
}

/** @throws WorldEnded the system cannot be simulated */
export async function surveyOf(given: TestedSystem): Promise<SystemSurvey> {
  const logs = new SampledLogs();
  const shapes = new Set<string>();
  let permitted: PermittedFaults = new Map();
  const system = surveyedSystem(
    {
      ...given,
      onStarted({ world }) {
        if (permitted.size === 0) permitted = permittedIn(given.scenario, world);
      },
      onObserved(seen) {
        for (const trait of shapesIn(seen)) shapes.add(trait);
        given.onObserved?.(seen);
      },
    },
    logs,
  );
  const { targeted } = system;
  const { requests } = system.support;
  const moves = new Moves(requests, system.scenario.workload.clients);
  const outcomes: Outcome[] = [];
  const histories = requests.some(({ isChosen }) => isChosen)
    ? undefined
    : await watchClients(system, outcomes);
  const lab = new Lab(system, '1');
  const profiler = new Profiler(system, lab);
  let meetings: Meeting[] | undefined;
  await lab.during(async () => {
    system.announce('starting the system');
    await profiler.watchIdle();
    if (targeted !== undefined) meetings = [(await targetedMeeting(targeted, profiler, moves)) ?? []].flat();
    else if (histories !== undefined) meetings = await watchedMeetings(histories, profiler, moves);
    else if (requests.some(({ isSelected }) => isSelected)) {
      const survey = new RequestSurvey(profiler, moves);
      await survey.introduce(isFocused(system));
      if (isFocused(system)) await survey.focus();
      if (system.lacksModel) return profiler.findSlowWork(true);
      await survey.deepen();
      await survey.findOccupants(burstSizes.large);
    }
    await profiler.repeatReads();
    await slowDownRequests(profiler, logs);
    if (targeted === undefined) await profiler.findSlowWork(mayBreakSteps(allowedIn(system, permitted), lab));
  });
  // Without a fresh start, a counter in memory would differ between repetitions, and so be taken for noise.
  for (const [f, { countsInMemory }] of profiler.profiles) if (countsInMemory) lab.noteRetention(f, forever);
  return {
    requests: profiler.facts,
    programs: lab.facts,
    permitted,
    meetings,
    sampled: logs.tables,
    shapes,
    unusedIgnores: lab.unusedIgnores,
    concerns: lab.concerns,
    outcomes: [...outcomes, ...lab.outcomes],
  };
}

/** What a survey has learnt, ready to be asked about the system. */
export function profiledBy(
  { requests, programs, sampled }: SystemSurvey,
  given: TestedSystem,
): ProfiledSystem {
  const system = {
    ...given,
    scenario: steadyScenario(given.scenario),
    ignore: [...given.ignore, ...sampled],
  };
  return new ProfiledSystem(system, new KnownPrograms(system.scenario.machines, programs), requests);
}

/** Whether the scenario limits the search to some of its requests. */
export const isFocused = ({ support }: TestedSystem): boolean =>
  support.requests.some(({ isSelected }) => !isSelected);
