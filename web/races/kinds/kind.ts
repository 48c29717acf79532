/** What a kind of experiment must provide. Each kind has a file in this folder, and an entry in `index.ts`. */

import type { z } from 'zod';
import type { Cause } from '../../../sim/check/cause.ts';
import type { Violation } from '../../../sim/check/verdict.ts';
import type { EndStateTable } from '../../end-states.ts';
import type { Experiment, Round } from '../experiment.ts';
import { sequenceOf, unscheduled } from '../experiment.ts';
import type { SerialReferences, SharedMeans } from '../judge/references.ts';
import type { Staging } from '../lab/bench.ts';
import type { Concern, Lab } from '../lab/lab.ts';
import { unlessAbandoned } from '../lab/lab.ts';
import type { Moves } from '../moves.ts';
import type { Notes } from '../notes.ts';
import type { Observed } from '../observation.ts';
import { behaviourOf } from '../observation.ts';
import type { AllowedFaults } from '../permitted-faults.ts';
import type { CoverageShare, ExemptionName, Omission } from '../results.ts';
import type { Meeting } from '../survey/pairs.ts';
import { titleOfRound } from '../survey/pairs.ts';
import type { ProfiledSystem } from '../survey/profiled-system.ts';
import type { TestedSystem } from '../system.ts';

export interface ExperimentKind<E extends Experiment = Experiment, Seen extends Observed = Observed>
  extends Staging<E, Seen> {
  readonly name: E['kind'];
  /** What this kind of experiment looks for. The sentence is printed in the reference of scenario files. */
  readonly about: string;
  /** The extra fields that this kind has in a scenario file, beyond those common to all experiments. */
  readonly fields?: Readonly<Record<string, z.ZodType>>;
  /** The minimum and maximum number of requests in the experiment's round (the requests that are sent together). */
  readonly roundSize: readonly [least: number, most: number];
  /** Whether the run that confirms a bug sends all of the scenario's reads afterwards. If so, they are not stored with the experiment. */
  readonly readsEverything: boolean;
  /** Set if a plain script cannot reproduce this kind, so that a regression test for another check must keep the experiment. */
  readonly exceedsScripts?: true;
  /** Set if all moves of its round are copies of one request. */
  readonly sendsCopies?: true;
  /** The opt-in rules from `judge/exemptions.ts` that apply to this kind. Each rule allows some harmless difference from a serial run. */
  readonly exemptions?: readonly ExemptionName[];
  /** Why an experiment that a user has written cannot be run, if it cannot. */
  problemWith?(experiment: E, system: TestedSystem): string | undefined;
  /** Returns the items that this kind adds to the agenda. Guesses are allowed here, because they only choose what is tried. */
  propose(survey: SurveyResult): Proposal[];
  /**
   * Returns items that try all other schedules of an experiment. One schedule is not enough to test a fix, since code changes shift timing.
   */
  itemsLike(experiment: E): AgendaItem[];
  /** All requests sent after the starting state is built and before the final reads, if this kind sends more than `experiment.round`. */
  roundsOf?(experiment: E): Round[];
  /**
   * Finds the violations in an observed run, performing further runs as needed. Confirming a bug always calls this method; the search may
   * call its helpers directly.
   */
  judge(experiment: E, seen: Seen, context: JudgingContext): Promise<ExperimentJudgement>;
}

/** What is known about a system once its requests have been sent one at a time. */
export interface SurveyResult {
  readonly profiled: ProfiledSystem;
  readonly moves: Moves;
  /** The requests that may get in each other's way, and each write by itself. */
  readonly meetings: readonly Meeting[];
  /** The faults that the scenario allows. */
  readonly allowed: AllowedFaults;
}

/** Some experiments that belong together, such as all schedules of two requests. */
export interface AgendaItem {
  /** `book × cancel`, or the name of a single request. */
  readonly name: string;
  /** What a list of tried and untried items calls it, such as `bursts of book`. Default: its name. */
  readonly title?: string;
  /** The item's state and requests, without a schedule. */
  readonly subject: Experiment;
  /** @throws WorldEnded the system cannot be simulated */
  search(context: SearchContext): Promise<TriedItem>;
}

/** An item with what decides its place in the agenda. */
export interface Proposal {
  readonly item: AgendaItem;
  /** The item's place in the agenda, lowest first: a value of `ranks` in `survey/pairs.ts`, plus a small amount to order similar items. */
  readonly rank: number;
  /** The estimated cost of searching the item, counted in accesses. */
  readonly work: number;
}

/** What the parts of an experiment cost, in accesses. */
export const workOf = { experiment: 6, freshStart: 60, request: 2 };

export interface JudgingContext {
  readonly system: TestedSystem;
  readonly lab: Lab;
  readonly references: SerialReferences;
  readonly notes: Notes;
}

export interface SearchContext extends SharedMeans {
  readonly notes: Notes;
  readonly allowed: AllowedFaults;
  /** Whether to try all schedules, whatever the earlier ones have shown. */
  readonly isExhaustive: boolean;
  /** Whether the sweep ends at the first confirmed bug that damages data. */
  readonly stopsAtDamage?: boolean;
  /** Whether the sweep has a confirmed failure at which it ends, so that the item need not go on. */
  hasFoundEnough?(): boolean;
  /** Set if the searches for end states have a budget: how many of them share it. */
  readonly budgetShares?: number | undefined;
  /** Whether every pair of requests also gets the schedules that switch between the two several times. */
  readonly isThorough?: boolean;
  /** Whether a search for end states pauses after its first few faults. */
  readonly isOpening?: boolean;
  /** Called before each attempt at an item with the object that will collect its results, so that they survive if the search is stopped. */
  onAttempt?(tried: TriedItem): void;
  /** Confirms the item's suspects so far, so that a long search loses none if it is stopped. This may end the lab's present world. */
  confirmSoFar?(): Promise<void>;
}

/** An experiment that has gone wrong during the search. It only counts once a fresh start has confirmed it. */
export interface Suspect {
  readonly experiment: Experiment;
  /** Names the bug. Similar suspects of one item share the cause of the first, so that the bug is only confirmed once. */
  readonly cause: Cause;
  /** What the search has seen. It decides which suspect of a bug does the most harm. */
  readonly evidence?: Violation['evidence'];
  /** The name of the request that is to blame, if one is. */
  readonly culprit?: string | undefined;
  /** Whether the damage may disappear by itself, because it only affects expiring keys or a program's memory. */
  readonly mayFade: boolean;
  /**
   * Entries to add to `ignore` when replaying the experiment. They cover differences that other requests showed to be harmless, which a
   * replay cannot find out by itself.
   */
  readonly routine: readonly string[];
  /** Set if the bug makes the service keep refusing requests, so that further schedules would only find it again. */
  readonly closesService?: boolean;
  /** Set to confirm this suspect without the scenario's invariants, so that a failing invariant is not reported in its place. */
  readonly skipsInvariants?: boolean;
}

export interface ExperimentJudgement {
  /** The violations, each with an experiment that shows it. That may be simpler than the one that was judged. */
  readonly suspects: readonly (Suspect & { readonly violation: Violation })[];
  readonly omissions: readonly Omission[];
}

export const nothingWrong: ExperimentJudgement = { suspects: [], omissions: [] };

/** The judgement for a violation that rests on no comparison of data. */
export const judgementOf = (experiment: Experiment, violation: Violation | undefined): ExperimentJudgement =>
  violation === undefined
    ? nothingWrong
    : {
        suspects: [{ experiment, violation, cause: violation.cause!, mayFade: true, routine: [] }],
        omissions: [],
      };

/** What the search of an item has done. */
export class TriedItem {
  readonly suspects: Suspect[] = [];
  readonly omissions: Omission[] = [];
  /** The item's contributions to the coverage report. */
  readonly coverage: Partial<CoverageShare>[] = [];
  /** The items that it has discovered. They are tried next. */
  readonly next: AgendaItem[] = [];
  /** The number of its experiments, without their serial runs. */
  experiments = 0;
  /** The tables of end states that it has filled. */
  readonly endStates: EndStateTable[] = [];
  /** Whether schedules were left out because of the suspects so far. */
  isCutShort = false;
  /** The violation of another check that ended the simulation, and with it this item's search. */
  endedBy: Concern | undefined;

  /** Notes that a violation of another check has ended the item. */
  abandoned(name: string, { concerns }: Lab): this {
    this.omissions.push({ reason: 'abandoned', path: [name] });
    this.endedBy = concerns.at(-1);
    return this;
  }
}

/** An item whose search begins again whenever `attempt` resolves with false, which means that an undo has not restored the state. */
export const itemTriedBy = (
  { name, subject }: Omit<AgendaItem, 'search'>,
  activity: string,
  attempt: (tried: TriedItem, context: SearchContext) => Promise<boolean>,
): AgendaItem => ({
  name,
  subject,
  async search(context) {
    const { system, lab, onAttempt } = context;
    const { round } = subject;
    system.announce(activity + (lab.alwaysStartsFresh(round) ? ', each time from a fresh start' : ''));
    let tried!: TriedItem;
    const finished = lab.untilRestored(round, () => {
      tried = new TriedItem();
      onAttempt?.(tried);
      return attempt(tried, context);
    });
    return (await unlessAbandoned(finished.then(() => true))) ? tried : tried.abandoned(name, lab);
  },
});

/** Wraps an item so that its search assumes that the requests leave state in a program's memory, even though none was observed. */
export const assumingMemory = (item: AgendaItem): AgendaItem => ({
  ...item,
  search: (context) => context.lab.assumingMemoryOf(item.subject.round, () => item.search(context)),
});

/** An experiment in which a move is known to behave in a certain way. If it no longer does, the state was not restored. */
export interface KnownBehaviour {
  readonly experiment: Experiment;
  readonly behaviour: string;
}

export const stillHolds = async ({ experiment, behaviour }: KnownBehaviour, lab: Lab): Promise<boolean> =>
  behaviourOf((await lab.observe(experiment, { order: [0] })).calls[0]!) === behaviour;

/** Some requests and the state from which they are sent. */
export interface ItemSubject extends Omit<AgendaItem, 'search'> {
  /** How each move of the round behaved during the survey. Empty if there was no survey, as for an experiment from a file. */
  readonly known: readonly KnownBehaviour[];
}

export function subjectOf(meeting: Meeting, profiled: ProfiledSystem): ItemSubject {
  const { state, round, probes, situations } = meeting;
  const known = situations.map(({ walk, call }) => ({
    experiment: profiled.experimentOfLast(walk),
    behaviour: behaviourOf(call),
  }));
  return { name: titleOfRound(round), subject: profiled.experimentOf(state, round, probes), known };
}

/** The requests of an experiment, without their schedule. */
export const subjectLike = ({ state, round, probes, settleUs }: Experiment): ItemSubject => ({
  name: round.map(({ f }) => f).join(' × '),
  subject: sequenceOf([...state, round.map(unscheduled)], settleUs, probes),
  known: [],
});
