/**
 * A *recovery* follows work through other services, workers, retries and compensations until it comes to rest, and breaks some of its steps
 * on the way. The state in which it ends is compared with the one that it reaches without a fault. `../recovery/` has the parts.
 */

import * as z from 'zod';
import { distinctBy } from '../../../sim/check/collections.ts';
import type { Interruption } from '../../../sim/engine/scenario/interruption.ts';
import { map, nameOf, text, whole } from '../../../sim/engine/scenario/notation/values.ts';
import { replicatedMachinesOf } from '../../../sim/engine/scenario/replicas/replicas.ts';
import type { StepFault } from '../../end-states.ts';
import { endVerdicts, passes, stepFaultKinds, stepFaultMoments } from '../../end-states.ts';
import { serialEquivalenceCheck } from '../../evidence.ts';
import type { ClientMove } from '../experiment.ts';
import type { KnownPrograms } from '../lab/known-programs.ts';
import { Abandoned, unlessAbandoned } from '../lab/lab.ts';
import { clientMove, microseconds } from '../move-notation.ts';
import { duplicateOf, Moves, quorumLabel, withValues } from '../moves.ts';
import type { WorkEnding } from '../recovery/findings.ts';
import { causeOf, violationOf } from '../recovery/findings.ts';
import { mayUseQuorums } from '../recovery/quorums.ts';
import { referenceRunsOf } from '../recovery/reference-runs.ts';
import { awaitTime } from '../recovery/rest.ts';
import { timelineOf } from '../recovery/timeline.ts';
import { variantNameOf } from '../recovery/variants.ts';
import type { FollowedWork, RecoveryExperiment } from '../recovery/work.ts';
import { followWork, lullUs, restUsOf, secondMoments } from '../recovery/work.ts';
import type { Meeting } from '../survey/pairs.ts';
import { courseOf } from '../survey/profiles.ts';
import { Routine } from '../survey/routine.ts';
import type {
  AgendaItem,
  ExperimentJudgement,
  ExperimentKind,
  JudgingContext,
  Proposal,
  SearchContext,
  SurveyResult,
} from './kind.ts';
import { judgementOf, nothingWrong, subjectOf, TriedItem, workOf } from './kind.ts';
import { RecoverySearch } from './recovery-search.ts';

const stepFault = map({
  by: nameOf('fault', stepFaultKinds).describe(
    'What goes wrong. `loss` is a lost reply, and `error` and `timeout` are faults of a mock.',
  ),
  when: nameOf('moment', stepFaultMoments).describe(
    'Before the step is carried out, after it, or before the work begins.',
  ),
  caller: text(100).describe('The program that takes the step.'),
  callee: text(100).describe('The machine that carries it out.'),
  step: text(200).describe('The statement or call without its values, `connect`, `respond` or `start`.'),
  nth: whole(1, 100_000).describe('Which of those steps it hits, counted since the fault before.'),
  isRead: z
    .boolean()
    .optional()
    .describe('Whether the steps that change nothing count, instead of those that do.'),
  commits: z
    .array(text(200))
    .optional()
    .describe('For a commit: the tables that it changes, as reports name them.'),
  label: text(1000).optional().describe('What reports call the step.'),
});

/** About as many runs as this are needed for one request. */
const usualRuns = 100;

export const recovery: ExperimentKind<RecoveryExperiment, FollowedWork> = {
  name: 'recovery',
  about:
    'Faults hit the steps of one request or two, and of the work that follows. The state in which that comes to rest is judged.',
  fields: {
    faults: z.array(stepFault).describe('the faults, each of which waits for the one before it.'),
    second: nameOf('moment', secondMoments).optional().describe('when the second request is sent.'),
    variant: text(2000).optional().describe('how its request differs from the first one of the route.'),
    reads: z.array(clientMove).optional().describe('the reads that show what programs keep in their memory.'),
    shownUs: microseconds
      .optional()
      .describe('for how many microseconds after the faults a report shows the work.'),
    found: map({
      verdict: nameOf('verdict', endVerdicts).describe('What was wrong with it.'),
      details: z.array(text(1000)).describe('How it differs from the usual state.'),
    })
      .optional()
      .describe('the end state that a regression test looks for.'),
  },
  roundSize: [0, 2],
  readsEverything: false,
  exceedsScripts: true,
  propose,
  play(experiment, bench) {
    const { round, shownUs = lullUs } = experiment;
    // Allow twice the quiet period after which work counts as finished, since a recovery may only begin near the end of that period.
    const timeoutUs = 2 * restUsOf(bench.system, round[0]);
    return followWork(experiment, bench, { wait: (work) => awaitTime(work, shownUs, timeoutUs) });
  },
  serialOf: (experiment) => experiment,
  itemsLike,
  judge,
};

/** Selects the surveyed cases with a single request whose work continues after the response, passes through other programs, or is replicated. */
export const worksIn = (survey: SurveyResult): Meeting[] =>
  survey.meetings
    .filter(({ round }) => round.length === 1 && survey.profiled.system.targeted === undefined)
    .filter((each) =>
      survey.profiled.startsWork(each.situations[0]!, quorumReadsOf(each, survey).length > 0),
    );

/** Whether a scenario has any fault for a step. Webhooks that come late or twice do not count. */
export const mayBreakSteps = (allowed: SurveyResult['allowed'], { entries }: KnownPrograms): boolean =>
  [...entries.keys()].flatMap(allowed).some((by) => by !== 'late' && by !== 'twice');

function propose(survey: SurveyResult): Proposal[] {
  const { profiled, moves, allowed } = survey;
  if (!mayBreakSteps(allowed, profiled.programs)) return [];
  const works = distinctBy(worksIn(survey), ({ round, situations }) => [
    moves.signatureOf(round[0]!),
    courseOf({ call: situations[0]!.call, appended: [] }),
  ]);
  return [...Map.groupBy(works, ({ round }) => round[0]!.f).values()].flatMap((alike) => {
    const [first, ...others] = alike as [Meeting, ...Meeting[]];
    const variants = moves.withOtherValues(first.round[0]!);
    const isVariant = ({ state, round }: Meeting) =>
      variants.some((move) => JSON.stringify([first.state, [move]]) === JSON.stringify([state, round]));
    return [first, ...others.filter((meeting) => !isVariant(meeting))].map((meeting) => ({
      item: recoveryOf(meeting, survey, meeting === first ? variants : []),
      rank: meeting.rank,
      work: usualRuns * workOf.freshStart,
    }));
  });
}

/**
 * The item that follows the work of a single request.
 * @param variants the same request with other values. Those whose work goes another way are followed next
 */
export function recoveryOf(
  meeting: Meeting,
  survey: SurveyResult,
  variants: readonly ClientMove[] = [],
): AgendaItem {
  const { profiled, moves } = survey;
  const variant = variantNameOf([...meeting.state, ...meeting.round], profiled.profiles, moves);
  const { state, round, probes } = subjectOf(meeting, profiled).subject;
  // Keep only reads that show the request's effect without using a store. The stores are inspected directly, so other reads add nothing.
  const reads = probes.filter(
    ({ f }) =>
      profiled.profiles.get(f)?.situations[0]?.call.readWriteSet.every(({ store }) => store === 'call') &&
      profiled.profiles.get(round[0]!.f)!.shownBy.includes(f),
  );
  const experiment: RecoveryExperiment = {
    kind: 'recovery',
    state,
    round,
    probes: quorumReadsOf(meeting, survey),
    settleUs: 0,
    faults: [],
    ...(variant && { variant }),
    ...(reads.length > 0 && { reads }),
  };
  return recoveryItem(
    experiment,
    ({ verdict }, { system }) => !system.lacksModel || verdict === 'endless' || verdict === 'closed',
    new Map(variants.map((move) => [move, recoveryOf({ ...meeting, round: [move] }, survey)])),
  );
}

/** The reads that follow a write to what may be a quorum store, also with the ids that it returns. Empty for any other request. */
export function quorumReadsOf({ state, round, situations }: Meeting, { profiled, moves }: SurveyResult) {
  const sets = replicatedMachinesOf(profiled.system.scenario);
  const reads = sets.length > 0 ? moves.probes([...state, ...round], round, true) : [];
  const calls = reads.flatMap(({ f }) => profiled.profiles.get(f)?.situations ?? []).map(({ call }) => call);
  if (!mayUseQuorums(situations[0]!.call, calls, sets)) return [];
  return reads.map((read, at) => withValues(read, { label: `${quorumLabel}${at + 1}` }));
}

export const findsEndStates = ({ subject }: AgendaItem): boolean => subject.kind === recovery.name;

/**
 * The *opening* of an agenda: an item that tries the first few faults of its first search for end states. A whole search can take hours, and
 * so can the collisions before it, so this gives both a share of a budget. Empty if no such search has to wait.
 */
export function openingOf(items: readonly AgendaItem[]): AgendaItem[] {
  const item = items.find(findsEndStates);
  if (item === undefined || item === items[0]) return [];
  return [{ ...item, search: (context) => item.search({ ...context, isOpening: true }) }];
}

/** The searches that have paused after their opening. */
class PausedSearches extends Map<RecoveryExperiment, RecoverySearch> {}

function recoveryItem(
  experiment: RecoveryExperiment,
  isWanted: (ending: WorkEnding, context: SearchContext) => boolean,
  variants: ReadonlyMap<ClientMove, AgendaItem> = new Map(),
): AgendaItem {
  const [move] = experiment.round as [ClientMove];
  const name = move.f;
  async function search(context: SearchContext): Promise<TriedItem> {
    const { system, lab, others } = context;
    const tried = new TriedItem();
    context.onAttempt?.(tried);
    system.announce(`following ${name} until it is at rest`);
    const reference = await unlessAbandoned(referenceRunsOf(experiment, system, lab, others));
    if (reference === undefined) return tried.abandoned(name, lab);
    const moves = new Moves(system.support.requests, system.scenario.workload.clients);
    const second = moves.requestOf(move)
      ? moves.placed([...experiment.state.flat(), move], move)
      : duplicateOf(move);
    const task = {
      name,
      both: { ...reference.plain, round: [move, second] },
      isWanted: (ending: WorkEnding) => isWanted(ending, context),
    };
    const paused = context.notes.of(PausedSearches);
    const states = paused.get(experiment) ?? new RecoverySearch(task, reference, context);
    paused.delete(experiment);
    await states.run(context, tried);
    if (context.isOpening && !tried.isCutShort) paused.set(experiment, states);
    const further = context.isOpening ? [] : await reference.variantsAmong([...variants.keys()], lab);
    // Hours of simulated time have passed, which cannot be undone, so this world must not be reused.
    lab.noteLastingEffects();
    tried.next.push(...further.map((other) => variants.get(other)!));
    return tried;
  }
  return { name, subject: experiment, search };
}

const permissionsFor: Readonly<Record<StepFault['by'], readonly Interruption['by'][]>> = {
  'caller-crash': ['kill'],
  'callee-crash': ['kill'],
  reset: ['disconnect'],
  delay: ['delay'],
  loss: ['disconnect', 'delay'],
  error: ['error'],
  timeout: ['timeout'],
};

/**
 * A search that tries an experiment's kinds of faults, on the same machines, at every step of the work. For a regression test, it only
 * reports the kind of end state that the test was saved for.
 */
function itemsLike(experiment: RecoveryExperiment): AgendaItem[] {
  const { faults, found, round } = experiment;
  if (round.length === 0) return [];
  const item = recoveryItem(
    experiment,
    (ending, { isThorough }) => found !== undefined && (isThorough === true || isFound(ending, experiment)),
  );
  const victimOf = ({ by, caller, callee }: StepFault) =>
    ['caller-crash', 'reset', 'delay', 'loss'].includes(by) ? caller : callee;
  const search = (context: SearchContext) => {
    const allowed = (host: string) =>
      faults.flatMap((fault): readonly string[] =>
        fault.step !== 'start' && victimOf(fault) === context.lab.entries.get(host)
          ? (permissionsFor[fault.by] ?? [fault.by])
          : [],
      );
    return item.search({ ...context, allowed });
  };
  return [{ ...item, search }];
}

const isFound = (ending: WorkEnding, { found }: RecoveryExperiment): boolean =>
  ending.verdict === 'open' ? hasDetailsOf(found, ending) : ending.verdict === found?.verdict;

/**
 * Gives an ending with leftover intermediate files the verdict that was saved with the experiment, if it is the same state. A replayed
 * experiment has not surveyed the other requests, so it cannot tell whether any read shows those files.
 */
const asFound = (
  ending: WorkEnding | undefined,
  found: RecoveryExperiment['found'],
): WorkEnding | undefined =>
  ending?.hasDrafts && hasDetailsOf(found, ending) ? { ...ending, verdict: found!.verdict } : ending;

/**
 * Judges the state in which the work ends.
 * @param shown the run for the report, which only lasted a fixed time. Unless its state is known to be final, the work is run again until
 * it is at rest
 */
async function judge(
  experiment: RecoveryExperiment,
  shown: FollowedWork,
  { system, lab }: JudgingContext,
): Promise<ExperimentJudgement> {
  const { round, faults, found } = experiment;
  if (round.length === 0 || (system.scenario.regression ?? serialEquivalenceCheck) !== serialEquivalenceCheck)
    return nothingWrong;
  const reference = await referenceRunsOf(experiment, system, lab, { read: [], routine: new Routine() });
  if (round.length > 1 && (await reference.pairUp(experiment, lab)) === undefined) throw new Abandoned();
  const isAtRest = reference.isFinal(shown) && hasDetailsOf(found, reference.endingOf(shown));
  const follow = () =>
    found?.verdict === 'endless'
      ? reference.followPatiently(experiment, lab)
      : reference.follow(experiment, lab, true);
  const work = isAtRest ? shown : await follow();
  const ending = asFound(reference.endingOf(work), found);
  const { omissions } = reference.lens;
  if (ending === undefined || passes(ending.verdict)) return { suspects: [], omissions };
  // A fix may lead to a state that only the owner can judge, or give up on endless work. A sweep of the whole scenario judges those.
  if (
    found !== undefined &&
    (ending.verdict === 'open' || found.verdict === 'endless') &&
    !isFound(ending, experiment)
  )
    return {
      suspects: [],
      omissions: [...omissions, { reason: 'other-state', path: [causeOf(ending)!.name] }],
    };
  const violation = violationOf(
    ending,
    faults.slice(0, work.injections.length),
    {
      operations: shown.calls.map(({ operation }) => operation),
      steps: timelineOf(ending, shown, reference),
    },
    reference.restUs,
  );
  return { ...judgementOf(experiment, violation), omissions };
}

const hasDetailsOf = (found: RecoveryExperiment['found'], ending: WorkEnding | undefined): boolean =>
  found !== undefined &&
  ending !== undefined &&
  `${causeOf(ending)?.identity?.details}` === `${found.details}`;
