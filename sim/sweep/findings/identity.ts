/** Decides which bug a failure shows, whether two failures show the same one, and whether a sweep tolerates it. */

import type { ReportedFinding } from '../../../reports/index.ts';
import { hasSameFaults } from '../../check/cause.ts';
import {
  bySeverity,
  type Cause,
  type Finding,
  type Outcome,
  type Scenario,
  type Shrunk,
  type Violation,
} from '../../engine/index.ts';
import { causeOf, classesOf, isTolerated } from '../../engine/run/judging/causes.ts';
import { incidentOf } from '../../engine/run/settings/incidents.ts';
import type { AcceptedFindings } from './accepted-findings.ts';
import { findingsPluginsOf, hasSameSymptom } from './plugin.ts';
import type { FindingSubject } from './subject.ts';

export type Identified = Finding &
  Pick<ReportedFinding, 'cause' | 'seeds' | 'accepted' | 'isOpen' | 'unexamined'>;

export const firstCauseOf = ({ violations }: Outcome): Cause => causeOf(violations[0]!);

/** Whether a run failed although its scenario expects no failure, or a violation of another check. */
export const isUnexpected = ({ expect }: Scenario, { verdict, violations }: Outcome): boolean =>
  verdict === 'failed' &&
  (expect.verdict === 'passed' || (expect.by !== undefined && violations[0]?.check !== expect.by));

/** The cause of a failure, and the entry that accepts it. Faults are only part of a cause if the failure needs them. */
export function identify(
  subject: FindingSubject,
  { outcome, shrunk }: Pick<Finding, 'outcome' | 'shrunk'>,
  acceptedFindings?: AcceptedFindings,
): Pick<ReportedFinding, 'cause' | 'accepted' | 'isOpen'> {
  const [violation] = (shrunk?.outcome ?? outcome).violations;
  if (violation === undefined) return {};
  const { regression, nemesis, expect } = subject.scenario;
  const { faults: _, ...symptom } = causeOf(violation);
  const isSmall = shrunk !== undefined || (regression !== undefined && nemesis === undefined);
  const accepted =
    expect.verdict === 'passed' &&
    acceptedFindings?.find(subject, causeOf(violation), isSmall && !shrunk?.isCutShort);
  if (accepted)
    return { cause: { ...symptom, ...(accepted.faults && { faults: accepted.faults }) }, accepted };
  return {
    cause: isSmall ? causeOf(violation) : symptom,
    ...(isOpen(subject, symptom, acceptedFindings) && { isOpen: true }),
  };
}

/** A finding that does not fail by itself is for the user to review. Once they have accepted some of its kind, any other one fails. */
const isOpen = (
  subject: FindingSubject,
  cause: Cause,
  acceptedFindings: AcceptedFindings | undefined,
): boolean =>
  findingsPluginsOf(subject.catalogue).some((plugin) => plugin.needsReview(cause)) &&
  subject.scenario.regression === undefined &&
  !acceptedFindings?.hasEntriesLike(subject, cause);

const mayBeTolerated = (
  subject: FindingSubject,
  violation: Violation,
  acceptedFindings: AcceptedFindings | undefined,
): boolean =>
  isTolerated(subject.scenario, violation) ||
  isOpen(subject, causeOf(violation), acceptedFindings) ||
  (subject.scenario.expect.verdict === 'passed' &&
    acceptedFindings?.find(subject, causeOf(violation), false) !== undefined);

/**
 * The violations of a run that count as separate bugs. One bug often violates several checks (a hang also stops progress), so a later
 * violation only counts if it is more severe, if its cause is more specific than the name of its check, or if it is another anomaly of the first one's check.
 */
export function distinctIn(
  { scenario, catalogue }: FindingSubject,
  { violations, methodResults }: Outcome,
): Violation[] {
  if (scenario.expect.verdict === 'failed') return violations.slice(0, 1);
  return violations.filter((violation, at) => {
    const [{ check, evidence }, cause, earlier] = [
      violation,
      causeOf(violation),
      violations.slice(0, at).map(causeOf),
    ];
    const followsLeak = evidence?.type === 'hang' && earlier.some(({ kind }) => kind === 'connection leak');
    if (followsLeak || earlier.some((other) => hasSameSymptom(catalogue, other, cause))) return false;
    return (
      methodResults?.scripts !== undefined ||
      cause.name !== check ||
      (cause.anomaly !== undefined && violations[0]!.check === check) ||
      earlier.every((other) => bySeverity(cause, other) < 0)
    );
  });
}

/** The bugs of a run that are neither warnings nor accepted, as far as one can tell without shrinking it. */
export const untoleratedIn = (
  subject: FindingSubject,
  outcome: Outcome,
  acceptedFindings?: AcceptedFindings,
) =>
  distinctIn(subject, outcome).filter((violation) => !mayBeTolerated(subject, violation, acceptedFindings));

export const looksTolerated = (
  subject: FindingSubject,
  outcome: Outcome,
  acceptedFindings?: AcceptedFindings,
): boolean => untoleratedIn(subject, outcome, acceptedFindings).length === 0;

/** Whether shrinking has shown that a failure needs all the kinds of fault that are left. */
export function isSettled(
  shrunk: Pick<Shrunk, 'isCutShort' | 'necessity' | 'scenario'> | undefined,
): boolean {
  if (shrunk === undefined) return false;
  const { faults } = shrunk.scenario;
  const needed = shrunk.necessity.filter(({ isNeeded }) => isNeeded);
  // A search that was cut short, and still has faults to spare, has hardly begun.
  if (shrunk.isCutShort) return needed.length === faults.length;
  const neededKinds = needed.flatMap(({ line }) => classesOf(line.fault));
  return faults.flatMap(({ fault }) => classesOf(fault)).every((kind) => neededKinds.includes(kind));
}

/** Whether two findings are the same bug. If they were not shrunk, different incidents suggest different bugs. */
export function isSameFinding({ catalogue }: FindingSubject, left: Identified, right: Identified): boolean {
  if (left.cause === undefined || right.cause === undefined) return left.cause === right.cause;
  const isVague = left.cause.faults === undefined && firstCauseOf(left.outcome).faults !== undefined;
  return (
    hasSameSymptom(catalogue, left.cause, right.cause) &&
    hasSameFaults(left.cause, right.cause) &&
    (left.accepted === undefined) === (right.accepted === undefined) &&
    (!isVague || incidentOf(left.outcome) === incidentOf(right.outcome))
  );
}
