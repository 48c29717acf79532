/** Sorts the failed runs of a sweep into findings, one for each bug, and decides which of them fail the sweep. */
import { byImportance, isNew, type ReportedFinding } from '../../reports/index.ts';
import { addTo } from '../check/collections.ts';
import {
  bySeverity,
  type Cause,
  type Finding,
  isSameCause,
  mayShow,
  type Outcome,
  type Violation,
} from '../index.ts';
import type { Loaded } from '../load/load.ts';
import { causeOf, focusedOn } from '../run/judging/causes.ts';
import { incidentOf } from '../run/settings/incidents.ts';
import {
  type ExamineOptions,
  examine,
  isUnexpected,
  isWorthShrinking,
  save,
  seedCommand,
} from '../runner/examine.ts';
import { isWarning } from '../search/sweep.ts';
import type { Baseline } from './baseline.ts';

export interface TriageOptions extends ExamineOptions {
  readonly baseline?: Baseline | undefined;
  /** Looks as hard for further findings as if all those so far had been accepted. */
  readonly isThorough?: boolean;
  /** Leaves out the failures that the scenario expects. */
  readonly skipsExpected?: boolean;
}

type Source = Pick<Loaded, 'file' | 'scenario' | 'module'>;
type Triaged = Finding & Pick<ReportedFinding, 'cause' | 'seeds' | 'accepted' | 'unexamined'>;

/** At most so many findings of a scenario are shrunk, and so many are shown if it expects to fail. */
const [shrunkMax, expectedMax] = [12, 3];
/** How many further runs with the same symptom are shrunk: if they differ in their faults, and behind an accepted finding. */
const furtherRunsMax = { differing: 2, behindAccepted: 8 };

const firstCauseOf = ({ violations }: Outcome): Cause => causeOf(violations[0]!);

/** The cause of a failure, and the entry that accepts it. Faults are only part of a cause if the failure needs them. */
export function identify(
  source: Source,
  { outcome, shrunk }: Pick<Finding, 'outcome' | 'shrunk'>,
  baseline?: Baseline,
): Pick<ReportedFinding, 'cause' | 'accepted'> {
  const [violation] = (shrunk?.outcome ?? outcome).violations;
  if (violation === undefined) return {};
  const { regression, nemesis, expect } = source.scenario;
  const { faults: _, ...symptom } = causeOf(violation);
  const isSmall = shrunk !== undefined || (regression !== undefined && nemesis === undefined);
  const accepted =
    expect.verdict === 'passed' && baseline?.find(source, causeOf(violation), isSmall && !shrunk?.isCutShort);
  if (accepted)
    return { cause: { ...symptom, ...(accepted.faults && { faults: accepted.faults }) }, accepted };
  return { cause: isSmall ? causeOf(violation) : symptom };
}

const mayBeTolerated = (source: Source, violation: Violation, baseline: Baseline | undefined): boolean =>
  isWarning(source.scenario, violation) ||
  (source.scenario.expect.verdict === 'passed' &&
    baseline?.find(source, causeOf(violation), false) !== undefined);

/**
 * The violations of a run that count as bugs of their own. One bug often violates several checks, as a hang also stops progress, so a
 * later violation only counts if it is worse, or has a more telling cause than its check.
 */
function distinctIn({ scenario }: Source, { violations }: Outcome): Violation[] {
  if (scenario.expect.verdict === 'failed') return violations.slice(0, 1);
  return violations.filter((violation, at) => {
    const [{ check, evidence }, cause, earlier] = [
      violation,
      causeOf(violation),
      violations.slice(0, at).map(causeOf),
    ];
    const followsLeak = evidence?.type === 'hang' && earlier.some(({ kind }) => kind === 'connection leak');
    if (followsLeak || earlier.some(({ name }) => name === cause.name)) return false;
    return cause.name !== check || earlier.every((other) => bySeverity(cause, other) < 0);
  });
}

/** Whether a failed run shows nothing but warnings and accepted findings, as far as one can tell without shrinking it. */
export const looksTolerated = (source: Source, outcome: Outcome, baseline: Baseline | undefined): boolean =>
  distinctIn(source, outcome).every((violation) => mayBeTolerated(source, violation, baseline));

/**
 * The findings of a sweep, the worst first. Every failed run counts towards one of them. New ones are repeated, shrunk and saved;
 * after an interrupt they are only saved.
 */
export async function triage(
  loaded: Loaded,
  outcomes: readonly Outcome[],
  options: TriageOptions,
): Promise<ReportedFinding[]> {
  const { scenario } = loaded;
  const bySymptom = new Map<string, Outcome[]>();
  for (const outcome of outcomes.filter((each) => !options.skipsExpected || isUnexpected(scenario, each))) {
    for (const violation of distinctIn(loaded, outcome))
      addTo(bySymptom, causeOf(violation).name, focusedOn(outcome, violation));
  }
  const isExpected = scenario.expect.verdict === 'failed';
  const groups = [...bySymptom.values()];
  if (!isExpected) groups.sort(([left], [right]) => bySeverity(firstCauseOf(left!), firstCauseOf(right!)));

  const findings: ReportedFinding[] = [];
  for (const runs of isExpected ? groups.slice(0, expectedMax) : groups) {
    const mayShrink = findings.filter(({ shrunk }) => shrunk).length < (isExpected ? 1 : shrunkMax);
    for (const finding of await findingsIn(
      loaded,
      runs,
      { mayShrink, isRare: 2 * runs.length <= outcomes.length },
      options,
    )) {
      const at = findings.findIndex((other) => isSameFinding(other, finding));
      const known = findings[at];
      if (known !== undefined) findings[at] = withSeedsOf(known, finding);
      else if (finding.accepted)
        findings.push({ ...finding, replay: seedCommand(loaded, finding.outcome.seed) });
      else findings.push({ ...finding, ...(await save(loaded, finding, options)) });
    }
  }
  const aborted = outcomes.find(({ isAborted, verdict }) => isAborted && verdict === 'inconclusive');
  return [
    ...(isExpected ? findings : findings.sort(byImportance)),
    ...(aborted === undefined || options.skipsExpected
      ? []
      : [{ outcome: aborted, ...(await save(loaded, { outcome: aborted }, options)) }]),
  ];
}

/** Whether a sweep would have failed without its baseline, and does not with it. */
export const areAllAccepted = (scenario: Source['scenario'], findings: readonly ReportedFinding[]): boolean =>
  findings.some(({ accepted }) => accepted) && !findings.some((finding) => isNew(scenario, finding));

export function withSeedsOf(finding: ReportedFinding, other: Triaged): ReportedFinding {
  const unexamined = (finding.unexamined ?? 0) + (other.unexamined ?? 0);
  return {
    ...finding,
    seeds: (finding.seeds ?? 1) + (other.seeds ?? 1),
    ...(unexamined > 0 && { unexamined }),
  };
}

/** Without shrinking, only their incidents show that two runs may violate a guarantee for different reasons. */
export function isSameFinding(left: Triaged, right: Triaged): boolean {
  if (left.cause === undefined || right.cause === undefined) return left.cause === right.cause;
  const isVague = left.cause.faults === undefined && firstCauseOf(left.outcome).faults !== undefined;
  return (
    isSameCause(left.cause, right.cause) &&
    (left.accepted === undefined) === (right.accepted === undefined) &&
    (!isVague || incidentOf(left.outcome) === incidentOf(right.outcome))
  );
}

/** @param runs failed runs with the same symptom */
async function findingsIn(
  loaded: Loaded,
  runs: readonly Outcome[],
  { mayShrink, isRare }: { readonly mayShrink: boolean; readonly isRare: boolean },
  options: TriageOptions,
): Promise<Triaged[]> {
  const { baseline, isThorough, signal, deadline } = options;
  const { name, faults } = firstCauseOf(runs[0]!);
  const first = runs.find(({ cutOuts }) => cutOuts?.[name] !== undefined) ?? runs[0]!;
  const shrinks = mayShrink && isWorthShrinking(loaded, first, options.shrink);
  const examined = async (outcome: Outcome): Promise<Triaged> => {
    const finding = await examine(loaded, outcome, shrinks, options);
    return { ...finding, ...identify(loaded, finding, baseline) };
  };
  if (faults === undefined || loaded.scenario.expect.verdict === 'failed') {
    const asFound = { outcome: first, ...identify(loaded, { outcome: first }, baseline) };
    // The name of a race is only certain if it has failed by itself.
    const unexamined = runs.filter(
      ({ violations, cutOuts }) => violations[0]!.evidence?.type === 'serial' && !cutOuts?.[name],
    ).length;
    return [
      {
        ...(asFound.accepted ? asFound : await examined(first)),
        seeds: runs.length,
        ...(unexamined > 0 && { unexamined }),
      },
    ];
  }

  const found = [await examined(first)];
  const explains = ({ cause }: Triaged, outcome: Outcome) => mayShow(firstCauseOf(outcome), cause!);
  let rest = runs.filter((outcome) => outcome !== first);
  for (;;) {
    const areAccepted = isThorough || found.every(({ accepted }) => accepted);
    const mayGoOn =
      found.length <= furtherRunsMax[areAccepted ? 'behindAccepted' : 'differing'] &&
      !signal?.aborted &&
      deadline?.leftMs !== 0;
    const unexplained = rest.find((outcome) => !found.some((finding) => explains(finding, outcome)));
    const incidents = [undefined, ...found.map(({ outcome }) => incidentOf(outcome))];
    const ofOtherIncident = rest.find((outcome) => isRare && !incidents.includes(incidentOf(outcome)));
    // A run that no accepted finding can explain must be reported, however many have been examined.
    const next = mayGoOn
      ? (unexplained ?? ofOtherIncident ?? (areAccepted && shrinks ? rest[0] : undefined))
      : areAccepted
        ? unexplained
        : undefined;
    if (next === undefined) break;
    rest = rest.filter((outcome) => outcome !== next);
    found.push(await examined(next));
  }
  const owners = rest.map((outcome) => found.find((finding) => explains(finding, outcome)) ?? found[0]);
  return found.map((finding) => {
    const others = owners.filter((owner) => owner === finding).length;
    // A run that was only shrunk in part may need more faults than the entry that accepts it.
    const unexamined = others + Number(Boolean(finding.accepted && finding.shrunk?.isCutShort));
    return { ...finding, seeds: 1 + others, ...(unexamined > 0 && { unexamined }) };
  });
}
