/** A failed run with everything that it takes to explain it: what every reporter, test runner and command starts from. */

import type { Moment } from '../run/observing/tap.ts';
import type { Outcome } from '../run/outcome.ts';
import { type ChosenSetting, hasSetting, isAboutPhases } from '../run/settings/chosen.ts';
import type { Assumptions } from '../scenario/assumptions.ts';
import type { Catalogue } from '../scenario/catalogue/catalogue.ts';
import { isBuiltIn } from '../scenario/catalogue/catalogue.ts';
import { type Reliance, relianceOn } from '../scenario/catalogue/facts.ts';
import type { Scenario } from '../scenario/index.ts';
import { systemKindOf } from '../scenario/kind.ts';
import { entriesOf } from '../scenario/machines/spec.ts';
import { type Decision, decisionsOf } from '../search/shrink/decisions.ts';
import type { Shrunk } from '../search/shrink/shrunk.ts';
import type { TraceEvent } from '../world/events.ts';
import { buildCounterexample, type Counterexample } from './counterexample.ts';
import { exclusionsOfLastingFaults, neededExclusions } from './exclusions.ts';
import { explainerOf } from './plugin.ts';

/** A run that did not pass, together with the results of analysing it, such as the shrunk run and its counterexample. */
export interface Finding {
  /** The outcome of the original run, without its record. */
  readonly outcome: Outcome;
  /**
   * The smallest known run that violates the same check, including its record. This is the shrunk run if there is one, and the
   * original run otherwise. Absent if the run could not be reproduced.
   */
  readonly run?: RecordedRun;
  /** The result of shrinking. Absent if shrinking failed or was not attempted. */
  readonly shrunk?: Shrunk;
  /** The values that `run` used for settings that vary between seeds. Only values that differ from the scenario are listed. */
  readonly settings?: readonly ChosenSetting[];
  /** The entries of `assumes` that would rule out a fault which the shrunk run needs. Their bounds are examples. */
  readonly excludedBy?: Assumptions;
  /** Present if the verdict rests on facts that a user's code has reported. */
  readonly reliance?: Reliance;
  /** Everything in the shrunk run that would not happen in a fault-free run. */
  readonly decisions?: readonly Decision[];
  /** The steps that explain the failure in `run`. Absent if no check was violated. */
  readonly counterexample?: Counterexample;
  /**
   * The fingerprint of the repeated run, if it differed from the original. This means that the program depends on something other
   * than its seed.
   */
  readonly repeatedAs?: string;
}

/** Everything that is needed to repeat a run, and what happened in it, with `outcome.record`. */
interface RecordedRun {
  readonly scenario: Scenario;
  readonly seed: string;
  readonly outcome: Outcome;
}

/** @param outcome recorded in full */
export function buildFinding(
  scenario: Scenario,
  outcome: Outcome,
  catalogue: Catalogue,
  shrunk?: Shrunk,
): Finding {
  const run = shrunk ?? { scenario, seed: outcome.seed, outcome };
  const check = catalogue.checks.get(run.outcome.violations[0]?.check ?? '');
  const counterexample = buildCounterexample(
    run.outcome,
    {
      ...shrunk,
      ...(shrunk && { scriptedOperations: shrunk.after.operations }),
      isClusterOfPrograms: systemKindOf(scenario).isClusterOfPrograms,
      sharesDisk: entriesOf(scenario.machines, 'program').some(([, { disk }]) => disk !== 'own'),
      messageReader: catalogue.messageReader,
      ...(check !== undefined && {
        guarantee: check.about,
        isMissing: check.kind === 'eventually',
        isOfEnd: check.kind === 'finally',
      }),
    },
    explainerOf(catalogue),
  );
  const settings = (outcome.record?.settings ?? [])
    .filter((setting) => (shrunk ? hasSetting(shrunk.scenario, setting) : !isShownAnyway(setting)))
    .filter((setting) => hasBearing(setting, run));
  const excludedBy =
    shrunk === undefined ? exclusionsOfLastingFaults(scenario, outcome) : neededExclusions(scenario, shrunk);
  const facts = isBuiltIn(scenario, catalogue) ? undefined : check?.facts;
  return {
    outcome: withoutRecord(outcome),
    ...(Object.keys(excludedBy).length > 0 && { excludedBy }),
    ...(facts !== undefined && { reliance: relianceOn(facts, outcome.reportedFacts ?? []) }),
    ...(settings.length > 0 && { settings }),
    run: { scenario: run.scenario, seed: run.seed, outcome: run.outcome },
    ...(shrunk !== undefined && { shrunk, decisions: decisionsOf(shrunk) }),
    ...(counterexample !== undefined && { counterexample }),
  };
}

/** Whether a counterexample shows a setting anyway, through its faults and their times. */
const isShownAnyway = (setting: ChosenSetting): boolean =>
  isAboutPhases(setting) || setting.path.startsWith('nemesis.') || setting.path === 'workload.stopAfter';

/** A script says itself which clients act, and the speed of disks means nothing to programs that use none. */
export function hasBearing(
  { path }: Pick<ChosenSetting, 'path'>,
  { scenario, outcome: { record } }: Pick<RecordedRun, 'scenario' | 'outcome'>,
): boolean {
  if (path === 'workload.clients') return scenario.workload.script === undefined;
  if (!path.startsWith('disk.') || record === undefined) return true;
  return (
    record.states.some(({ files = {} }) => Object.values(files).some((file) => file?.bytes)) ||
    record.trace.some((event) => event.type === 'statement' && event.connection !== undefined)
  );
}

export function withoutRecord({ record: _, ...outcome }: Outcome): Outcome {
  return outcome;
}

/**
 * Why a failure was not shrunk: the seed violates nothing, its script behaves differently, the small run varies, runs hang or
 * run out of memory, the program is a child process, the budget of the command is spent, or a few runs would take longer than shrinking may.
 */
export type NotShrunkReason =
  'passes' | 'script-differs' | 'not-deterministic' | 'lost' | 'real-time' | 'no-time' | 'too-slow';

/** How two runs of one seed differed. */
export interface Difference {
  readonly fingerprints: readonly [first: string, second: string];
  /** The first event that differed, in either run; absent if the runs were not recorded, or only contents differed. */
  readonly events?: readonly [first: TraceEvent | undefined, second: TraceEvent | undefined];
  /** Where the program first behaved differently: at that event, or at one that led to it. */
  readonly cause?: Moment & {
    /** The program's own stack frames, innermost first: `at send (store.ts:12:7)`. */
    readonly stack: readonly string[];
  };
}

/** A seed whose runs differed. */
export interface Nondeterminism extends Difference {
  readonly seed: string;
}
