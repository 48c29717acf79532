/**
 * Compares a collision with one serial order from the same state (Burckhardt, Dern, Musuvathi and Tan, *Line-Up: A Complete and Automatic
 * Linearizability Checker*, PLDI 2010, §2), and says how much each difference matters. It performs no runs.
 */

import { answerOf } from '../../../sim/check/answers.ts';
import { bySeverity, type Severity } from '../../../sim/check/cause.ts';
import { propertiesOf } from '../../../sim/check/plain.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import type { Observed } from '../observation.ts';
import { statusOf } from '../observation.ts';
import type { Omission } from '../results.ts';
import type { ComparisonEvidence, JudgeContext, SerialDifference } from './difference.ts';
import { callsAt, changeOf, isCounter, isQueried, isSurplus } from './difference.ts';
import type { Exemption } from './exemptions.ts';
import { forksIn, repeatedIds } from './ids.ts';
import { type FieldPath, leavesOf, type Mismatch, mismatches, unmatched } from './noise.ts';
import { type ComparedResult, changedPart, groupedChanges, ignoreEntriesFor, resultLike } from './result.ts';
import type { SerialRuns } from './serial-runs.ts';
import { wrongTimes } from './times.ts';

/** A difference from the serial run that must be reported: either no rule in `exemptions.ts` allows it, or the rule leaves a warning. */
export type Deviation = SerialDifference & {
  readonly severity: Severity;
  /** Set if the data belongs to a library, such as a queue. */
  readonly isOfLibrary?: true;
};

export interface Fit {
  readonly serial: SerialRuns;
  /** The same order, followed by the requests that it leaves out. */
  readonly completed?: SerialRuns;
  /** The worst first. Empty if the order explains everything. */
  readonly deviations: readonly Deviation[];
  readonly omissions: readonly Omission[];
  readonly exempt: readonly { readonly difference: SerialDifference; readonly by: Exemption }[];
}

/** Returns the first rule in `exemptions.ts` that allows a difference, skipping rules that a control run has disproved. */
type ExemptionFinder = (difference: SerialDifference, evidence: ComparisonEvidence) => Exemption | undefined;

/** How well one serial order explains an observation. */
export function fitOf(
  seen: Observed,
  serial: SerialRuns,
  context: JudgeContext,
  exemptionFor: ExemptionFinder,
): Fit {
  const result = resultLike(serial.samples[0]!, seen, context);
  const evidence: ComparisonEvidence = { ...context, seen, serial, result };
  const omissions = [...serial.noise];
  const deviations: Deviation[] = [];
  const exempt: Fit['exempt'][number][] = [];
  const weigh = (difference: SerialDifference, given = evidence) => {
    const exemption = exemptionFor(difference, given);
    if (exemption === undefined)
      return void deviations.push({ ...difference, severity: severityOf(difference, given) });
    exempt.push({ difference, by: exemption });
    omissions.push(...pathsOf(difference, seen).map((path) => ({ reason: exemption.name, path })));
    if (exemption.leavesWarning) deviations.push({ ...difference, severity: 'warning' });
  };
  for (const difference of [...answerDifferences(evidence), ...dataDifferences(evidence)]) weigh(difference);

  // A counter may turn out to be a library's, and must then not have hidden anything.
  const certain = () => deviations.filter((wrong) => wrong.part !== 'data' || !isCounter(wrong));
  // The comparison above accepts any value in a field that varies between runs. Now look for impossible values, such as duplicate ids.
  if (certain().every(({ severity }) => severity === 'warning'))
    for (const wrong of [
      ...repeatedIds(result, serial.results, serial.ids),
      ...forksIn(result, serial.results),
    ])
      deviations.push({ ...differenceAt(wrong, evidence), severity: 'data' });
  if (certain().every(({ severity }) => severity !== 'data'))
    for (const wrong of wrongTimes(seen, result, serial))
      weigh(differenceAt(wrong, evidence), { ...evidence, noise: [] });
  return { serial, deviations: deviations.sort(bySeverity), omissions, exempt };
}

function answerDifferences({ seen, serial, result }: ComparisonEvidence): SerialDifference[] {
  return (['answers', 'probes'] as const).flatMap((part) =>
    (part === 'answers' ? seen.calls : seen.probes).flatMap((_, index) => {
      const [call, other] = callsAt({ part, index }, seen, serial);
      const isAlike = other !== undefined && statusOf(call) === statusOf(other);
      const found = isAlike ? mismatches(serial.template[part][index], result[part][index]) : [];
      return isAlike && found.length === 0 ? [] : { part, index, mismatches: found };
    }),
  );
}

function dataDifferences(evidence: ComparisonEvidence): SerialDifference[] {
  const { seen, serial, result } = evidence;
  const [observed, expected] = [groupedChanges(seen, evidence), groupedChanges(serial.samples[0]!, evidence)];
  return [...new Set([...observed.keys(), ...expected.keys()])].flatMap((group) => {
    const [templates = [], entries = []] = [serial.template.data[group], result.data[group]];
    const pairs = pairedByPlace(unmatched(templates, entries), expected.get(group), observed.get(group));
    return pairs.map(([left, right]) => ({
      part: 'data' as const,
      serial: expected.get(group)?.[left],
      observed: observed.get(group)?.[right],
      mismatches: mismatches(templates[left], entries[right]),
    }));
  });
}

/** Re-pairs expected and observed changes so that those to the same key or file go together, even if another has a more similar value. */
function pairedByPlace(
  pairs: readonly (readonly [number, number])[],
  expected: readonly Change[] = [],
  observed: readonly Change[] = [],
): [number, number][] {
  const isSamePlace = (left: number, right: number) =>
    left >= 0 && expected[left]?.place === observed[right]?.place;
  const result = pairs.map((pair): [number, number] => [...pair]);
  for (const pair of result) {
    const other = result.find((each) => !isSamePlace(...each) && isSamePlace(pair[0], each[1]));
    if (other && !isSamePlace(...pair)) [pair[1], other[1]] = [other[1], pair[1]];
  }
  return result.filter(([left, right]) => left >= 0 || right >= 0);
}

/**
 * Converts a mismatch in the whole result into a difference in one response or one stored change.
 * @param wrong a mismatch whose path begins with `answers`, `probes` or `data`
 */
function differenceAt(wrong: Mismatch, evidence: ComparisonEvidence): SerialDifference {
  const { seen, serial, result } = evidence;
  const [part, index = '', ...rest] = wrong.field as [SerialDifference['part'], ...string[]];
  if (part !== 'data') return { part, index: Number(index), mismatches: [{ ...wrong, field: rest }] };
  const changeWith = (value: unknown, { data }: ComparedResult, observation: Observed) =>
    groupedChanges(observation, evidence)
      .get(index)!
      .at(data[index]!.findLastIndex((entry) => leavesOf(entry).some((leaf) => leaf.value === value)));
  return {
    part,
    observed: changeWith(wrong.observed, result, seen),
    serial: changeWith(wrong.serial, serial.results[0]!, serial.samples[0]!),
    mismatches: [{ ...wrong, field: rest.slice(1) }],
  };
}

/** How a report names a difference that was exempted: by its request, or as entries for `ignore`. */
function pathsOf(difference: SerialDifference, { calls, probes }: Observed): FieldPath[] {
  if (difference.part !== 'data')
    return [[(difference.part === 'answers' ? calls : probes)[difference.index]!.operation.f]];
  const { observed, serial } = difference;
  const change = changeOf(difference);
  const { before } = change;
  const columns = Object.keys(propertiesOf(changedPart(serial?.after ?? before, observed?.after ?? before)));
  return ignoreEntriesFor(change, before === undefined ? [] : columns).map((entry) => [entry]);
}

/** A server error is less severe than wrong data, and so is a surplus row or line that no request can notice. */
function severityOf(difference: SerialDifference, evidence: ComparisonEvidence): Severity {
  if (difference.part === 'probes') return 'data';
  if (difference.part !== 'data')
    return answerOf(evidence.seen.calls[difference.index]!.operation) === 'error' ? 'error' : 'data';
  const { store } = changeOf(difference);
  const hasSurplusLine =
    store === 'file' && difference.mismatches.every(({ serial }) => serial === undefined);
  return store !== 'call' && (isSurplus(difference) || hasSurplusLine) && !isQueried(difference, evidence)
    ? 'error'
    : 'data';
}

const amountOf = ({ deviations }: Fit): number =>
  deviations.reduce((sum, { mismatches }) => sum + 1 + mismatches.length / 100, 0);

/** Sorts fits that have deviations, the closest first: by the severity of what remains, and then by the amount. */
export const byCloseness = (left: Fit, right: Fit): number =>
  bySeverity(right.deviations[0]!, left.deviations[0]!) || amountOf(left) - amountOf(right);

/** The order that explains the most. */
export const closestOf = (fits: readonly Fit[]): Fit =>
  fits.find(({ deviations }) => deviations.length === 0) ?? fits.toSorted(byCloseness)[0]!;
