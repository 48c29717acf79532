/**
 * Sorts the failed runs of a sweep into *findings*, one for each bug, and decides which of them fail the sweep.
 *
 * Runs are first grouped by their *symptom*, which says what went wrong. One symptom may have several bugs behind it, such as a write that
 * is lost in a crash and one that is lost in a partition. Only shrinking shows which faults a run needs, and that is slow. So we *examine*
 * (repeat and shrink) one run of each group, and then a few that may show another bug. The rest count towards the findings that fit them.
 *
 * A finding is *accepted* if the project's `skerry-accepted.yaml` lists it as known. It is still reported, but is not saved and does not fail the sweep.
 */

import { resolve } from 'node:path';
import { byImportance, isNew, type ReportedFinding } from '../../../reports/index.ts';
import { addTo } from '../../check/collections.ts';
import {
  bySeverity,
  type Cause,
  type Finding,
  mayShow,
  type Outcome,
  type Scenario,
} from '../../engine/index.ts';
import { causeOf, focusedOn } from '../../engine/run/judging/causes.ts';
import { incidentOf } from '../../engine/run/settings/incidents.ts';
import { shellWord } from '../../platform/shell.ts';
import { near } from '../../sandbox/modules/module-error.ts';
import type { AcceptedFindings } from './accepted-findings.ts';
import {
  distinctIn,
  firstCauseOf,
  type Identified,
  identify,
  isSameFinding,
  isSettled,
  isUnexpected,
} from './identity.ts';
import { findingsPluginsOf, symptomOf } from './plugin.ts';
import type { FindingSubject } from './subject.ts';

export interface TriageOptions {
  readonly acceptedFindings?: AcceptedFindings | undefined;
  /** Whether to search for further findings as hard as if all those found so far had been accepted. */
  readonly isThorough?: boolean;
  /** Leaves out the failures that the scenario expects. */
  readonly skipsExpected?: boolean;
}

/** Performs the runs and writes the files that triage asks for. */
export interface Examiner {
  isWorthShrinking(outcome: Outcome): boolean;
  /**
   * Repeats a failed run, and explains its first violation.
   * @param knownCauses shrinking may stop at any of these, because the run then adds nothing to an earlier finding
   * @param passedSeeds the shrunk run is compared with these
   */
  examine(
    outcome: Outcome,
    shrinks: boolean,
    knownCauses?: readonly Cause[],
    passedSeeds?: readonly string[],
  ): Promise<Finding>;
  /** Writes the failure file and its page, and returns the command that repeats the run. */
  save(finding: Finding): Promise<Pick<ReportedFinding, 'replay' | 'file' | 'page' | 'sources' | 'guide'>>;
  /** The command that runs a seed which was not saved. */
  commandFor(seed: string): string;
  /** False after an interrupt, or when the time is up. */
  mayGoOn(): boolean;
}

/** At most this many findings of one scenario are shrunk. */
const shrunkMax = 12;
/** At most this many findings are shown for a scenario that expects to fail. */
const expectedMax = 3;
/** How many more runs with the same symptom are examined: usually, and if accepted findings may be hiding a new one. */
const furtherRunsMax = { usually: 2, behindAccepted: 8 };

/** What all steps of one triage share. */
interface Triage extends TriageOptions {
  readonly subject: FindingSubject;
  readonly examiner: Examiner;
  readonly passedSeeds: readonly string[];
}

/** The failed runs that have one symptom. */
interface Group {
  readonly runs: readonly Outcome[];
  /** False once enough findings have been shrunk. */
  readonly mayShrink: boolean;
  /** Whether at most half of the sweep's runs are in the group. A bug that fails most runs needs no incident, so incidents then tell nothing. */
  readonly isRare: boolean;
  /** The findings of earlier groups that fail the sweep. Shrinking may turn one anomaly into another, and so lead to one of these. */
  readonly earlier: readonly Identified[];
}

/**
 * The findings of a sweep, the worst first. A failed run counts towards one finding for each of its symptoms. New findings are repeated,
 * shrunk and saved; after an interrupt they are only saved.
 */
export async function triage(
  subject: FindingSubject,
  outcomes: readonly Outcome[],
  examiner: Examiner,
  options: TriageOptions = {},
): Promise<ReportedFinding[]> {
  const passedSeeds = outcomes.flatMap(({ verdict, seed }) => (verdict === 'passed' ? seed : []));
  const context: Triage = { ...options, subject, examiner, passedSeeds };
  const expectsFailure = subject.scenario.expect.verdict === 'failed';
  const findings: ReportedFinding[] = [];
  for (const runs of groupsOf(outcomes, context)) {
    const mayShrink = findings.filter(({ shrunk }) => shrunk).length < (expectsFailure ? 1 : shrunkMax);
    const earlierCount = findings.length;
    const earlier = findings.filter(({ accepted, shrunk }) => shrunk && !accepted);
    const isRare = 2 * runs.length <= outcomes.length;
    for (const finding of await findingsIn({ runs, mayShrink, isRare, earlier }, context)) {
      // Shrinking may have led to a bug that is already known.
      const at = findings.findIndex((other) => isSameFinding(subject, other, finding));
      if (at >= 0)
        findings[at] = withSeedsOf(findings[at]!, {
          ...finding,
          seeds: Math.max(0, finding.seeds! - (at < earlierCount ? countedBefore(runs) : 0)),
        });
      else if (finding.accepted)
        findings.push({ ...finding, replay: examiner.commandFor(finding.outcome.seed) });
      else findings.push({ ...finding, ...(await examiner.save(finding)) });
    }
  }
  const reported = expectsFailure
    ? findings
    : withRenames(subject, findings.sort(byImportance), options.acceptedFindings);

  // An aborted run has no violation, but the user needs a way to repeat it.
  const aborted = outcomes.find(({ isAborted, verdict }) => isAborted && verdict === 'inconclusive');
  if (aborted === undefined || options.skipsExpected) return reported;
  return [...reported, { outcome: aborted, ...(await examiner.save({ outcome: aborted })) }];
}

/** How many of these runs have another anomaly of their check too. They have been counted if both turn out to be one bug. */
const countedBefore = (runs: readonly Outcome[]): number =>
  runs.filter(({ violations: [first] }) => first!.keepsAnomaly).length;

/**
 * Groups the failed runs by symptom, the most severe first. A run with several symptoms joins several groups, each time with that violation
 * first. A scenario that expects to fail only gets the first few groups, in the order of their seeds.
 */
function groupsOf(outcomes: readonly Outcome[], { subject, skipsExpected }: Triage): Outcome[][] {
  const bySymptom = new Map<string, Outcome[]>();
  for (const outcome of outcomes) {
    if (skipsExpected && !isUnexpected(subject.scenario, outcome)) continue;
    for (const violation of distinctIn(subject, outcome))
      addTo(bySymptom, symptomOf(subject.catalogue, causeOf(violation)), focusedOn(outcome, violation));
  }
  const groups = [...bySymptom.values()];
  if (subject.scenario.expect.verdict === 'failed') return groups.slice(0, expectedMax);
  return groups.sort(([left], [right]) => bySeverity(firstCauseOf(left!), firstCauseOf(right!)));
}

/** The bugs behind one symptom, each with the number of runs that count towards it. */
async function findingsIn(group: Group, context: Triage): Promise<Identified[]> {
  const { subject, examiner, acceptedFindings, isThorough } = context;
  const first = bestExampleAmong(group.runs, subject);
  const shrinks = group.mayShrink && examiner.isWorthShrinking(first);
  const examine = async (outcome: Outcome, knownCauses?: readonly Cause[]): Promise<Identified> => {
    const finding = await examiner.examine(outcome, shrinks, knownCauses, context.passedSeeds);
    return { ...finding, ...identify(subject, finding, acceptedFindings) };
  };

  // A cause without a list of faults, such as a race of two requests, already names its bug. An expected failure needs only one example.
  if (firstCauseOf(group.runs[0]!).faults === undefined || subject.scenario.expect.verdict === 'failed') {
    const asFound = { outcome: first, ...identify(subject, { outcome: first }, acceptedFindings) };
    return [{ ...(asFound.accepted ? asFound : await examine(first)), seeds: group.runs.length }];
  }

  const earlierCauses = group.earlier.map(({ cause }) => cause!);
  const found = [await examine(first, earlierCauses)];
  // An earlier group has had its guesses about this bug.
  const isKnown = group.earlier.some((other) => isSameFinding(subject, other, found[0]!));
  let waiting = group.runs.filter((run) => run !== first);
  /** The runs that were examined, but not shrunk far enough to differ from a finding. */
  const resembling: Outcome[] = [];
  for (;;) {
    // A new bug that was mistaken for an accepted one would let the sweep pass, so we then look harder.
    const looksHarder = isThorough || found.every(({ accepted }) => accepted);
    const limit = furtherRunsMax[looksHarder ? 'behindAccepted' : 'usually'];
    const mayGuess = found.length + resembling.length <= limit && examiner.mayGoOn();
    if (!mayGuess && !looksHarder) break;

    // A run that no finding explains comes first, and when we look harder, even beyond the limit. Any other choice is a guess.
    const unexplained = waiting.find((run) => !found.some((finding) => explains(finding, run)));
    let next = unexplained;
    if (next === undefined && isKnown && !looksHarder) break;
    if (mayGuess && group.isRare) next ??= withOtherIncident(waiting, found);
    if (mayGuess && shrinks) next ??= looksHarder ? waiting[0] : withFurtherFaults(waiting, found);
    if (next === undefined) break;
    waiting = waiting.filter((run) => run !== next);

    // A guess is only shrunk until it looks like a known bug. It is a finding if it is *settled*: we then know which faults it needs.
    const mayStopEarly = shrinks && !looksHarder && next !== unexplained;
    const finding = await examine(next, mayStopEarly ? found.map(({ cause }) => cause!) : undefined);
    if (mayStopEarly && !isSettled(finding.shrunk)) resembling.push(next);
    else found.push(finding);
  }
  return withRunsCounted(found, [...waiting, ...resembling]);
}

/** A search method may give some runs a short script of the guilty requests. Prefers such a run, and among those one that leaves damaged data. */
function bestExampleAmong(runs: readonly Outcome[], { catalogue }: FindingSubject): Outcome {
  const scripted = runs.filter((run) => run.methodResults?.scripts?.[firstCauseOf(run).name] !== undefined);
  const leavesDamage = ({ violations }: Outcome) =>
    !findingsPluginsOf(catalogue).some((plugin) => plugin.isHarmless(violations[0]!));
  return scripted.find(leavesDamage) ?? scripted[0] ?? runs[0]!;
}

/** Whether a run may show a finding's bug: it has the same symptom, and every kind of fault that the bug needs. */
const explains = ({ cause }: Identified, run: Outcome): boolean => mayShow(firstCauseOf(run), cause!);

/** A run whose *incident*, the lasting trouble that its seed has drawn for one machine, differs from those of all findings. */
function withOtherIncident(runs: readonly Outcome[], found: readonly Identified[]): Outcome | undefined {
  const known = found.map(({ outcome }) => incidentOf(outcome));
  return runs.find((run) => incidentOf(run) !== undefined && !known.includes(incidentOf(run)));
}

/**
 * A run that may show a bug of its own, since it has a kind of fault that no finding needs. A bug that needs few faults explains every
 * run, and would otherwise hide all others. A run with other kinds of fault than those examined so far comes first.
 */
function withFurtherFaults(runs: readonly Outcome[], found: readonly Identified[]): Outcome | undefined {
  const needed = found.flatMap(({ cause }) => cause?.faults ?? []);
  const suspects = runs.filter((run) => firstCauseOf(run).faults?.some((fault) => !needed.includes(fault)));
  const kindsIn = (outcome: Outcome) => firstCauseOf(outcome).faults?.join();
  return (
    suspects.find((run) => found.every(({ outcome }) => kindsIn(outcome) !== kindsIn(run))) ?? suspects[0]
  );
}

/** Counts each of the `others` towards the first finding that explains it, or else towards the first of all. That is a guess, so they are `unexamined`. */
function withRunsCounted(found: readonly Identified[], others: readonly Outcome[]): Identified[] {
  const owners = others.map((run) => found.find((finding) => explains(finding, run)) ?? found[0]);
  return found.map((finding) => {
    const count = owners.filter((owner) => owner === finding).length;
    // An accepted run that was only shrunk in part may need more faults than its entry has, so it is a guess, too.
    const unexamined = count + (finding.accepted && finding.shrunk?.isCutShort ? 1 : 0);
    return { ...finding, seeds: 1 + count, ...(unexamined > 0 && { unexamined }) };
  });
}

/** Adds the runs of `other`, which has turned out to be the same bug, to the counts of a finding. */
export function withSeedsOf(finding: ReportedFinding, other: Identified): ReportedFinding {
  const unexamined = (finding.unexamined ?? 0) + (other.unexamined ?? 0);
  return {
    ...finding,
    seeds: (finding.seeds ?? 1) + (other.seeds ?? 1),
    ...(unexamined > 0 && { unexamined }),
  };
}

/** Marks the new findings that are probably accepted under an older name, and adds the command that updates each entry. */
export function withRenames(
  subject: FindingSubject,
  findings: readonly ReportedFinding[],
  acceptedFindings: AcceptedFindings | undefined,
): ReportedFinding[] {
  const identified = findings.filter(({ cause }) => cause !== undefined);
  const causes = identified.map(({ cause }) => cause!);
  const entries = acceptedFindings?.renamed(subject, causes) ?? [];
  return findings.map((finding) => {
    const entry = entries[identified.indexOf(finding)];
    if (entry === undefined) return finding;
    // A search method that writes scripts finds the same bugs in every sweep, so the command can name the scenario. Other findings need their failure file.
    const isScripted = finding.outcome.methodResults?.scripts !== undefined;
    const target = (!isScripted && finding.file) || near(resolve(subject.file));
    return { ...finding, renamed: { entry, command: `skerry keep ${shellWord(target)} --accept renamed` } };
  });
}

/**
 * What its findings mean for the verdict of a sweep. Accepted findings do not fail it. Nor do *open* ones, which the user has yet to review.
 */
export const standingOf = (scenario: Scenario, findings: readonly ReportedFinding[]) => ({
  areTolerated:
    findings.some(({ accepted, isOpen }) => accepted ?? isOpen) &&
    !findings.some((finding) => isNew(scenario, finding)),
  openFindings: findings.filter(({ isOpen }) => isOpen).length,
});
