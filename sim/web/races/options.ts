/** What the caller of a run can ask of the race finder. `additions.ts` adds these to the options of a run. */

import type { Outcome } from '../../engine/run/outcome.ts';
import type { Scenario } from '../../engine/scenario/scenario.ts';
import type { Agenda } from './agenda.ts';
import type { TestedSystem } from './system.ts';
import type { TargetedTest } from './targeted-test.ts';

/** The options that are plain data, and can be sent to a worker. */
export interface RaceControls {
  /** Leaves out the serial orders that a script is compared with. The verdict then says nothing about that check. */
  readonly isAlone?: boolean;
  /** Whether a seed that consists of many experiments ends at the first that damages data. */
  readonly stopsAtDamage?: boolean;
  /** Whether it tries all schedules of requests in which it has found a bug, since that bug may be an accepted one. */
  readonly isExhaustive?: boolean;
  /** Also sends the requests of a regression test one at a time if the run fails. */
  readonly findsPremise?: boolean;
}

export interface RaceHooks {
  /** Saves learning the agenda again for each seed. It must only be shared by runs of the same programs. */
  readonly agendas?: WeakMap<Scenario, Agenda>;
  /** Only sends each request once, and calls this afterwards with its name. After the start of a world or a pause, it gets no name. */
  readonly onTour?: (request: string | undefined) => void;
  readonly targeted?: TargetedTest | undefined;
  readonly openBench?: TestedSystem['openBench'];
  /** Performs the recorded run that confirms a finding, and may remember it for the report. */
  readonly remember?: (scenario: Scenario, seed: string, run: () => Promise<Outcome>) => Promise<Outcome>;
}
