/** For a pass: what each check has judged, and what was left out. */
import type { CheckTotals, Scenario, Sweep } from '../../sim/engine/index.ts';
import { progressCheck } from '../../sim/engine/scenario/progress-bound.ts';
import { type OmissionName, omissions } from '../../sim/engine/verdict/exemptions.ts';
import { counted, duration } from '../numbers.ts';
import { listed } from './faults.ts';

export function checkedText(scenario: Scenario, sweep: Sweep): string {
  const decided = checksOf(sweep).flatMap(([name, totals]) => {
    const title = name === 'invariants' ? Object.keys(scenario.invariants ?? {}).join(', ') : name;
    const details = [...evidenceOf(name, totals, scenario, sweep), ...exceptionsOf(totals)];
    return isDecided(totals) ? `${title}${details.length === 0 ? '' : ` (${details.join(', ')})`}` : [];
  });
  return [
    decided.length === 0 ? 'only uncaught errors and assertions' : decided.join(', '),
    ...idleTexts(sweep),
  ].join('; ');
}

/** All that a pass has left unjudged, in clauses. */
export const unjudgedTexts = (sweep: Sweep): string[] => [
  ...checksOf(sweep).flatMap(([name, totals]) => {
    const { violated: _, ...seeds } = totals.seeds;
    const exceptions = isDecided(totals) ? exceptionsOf({ ...totals, seeds }) : [];
    return exceptions.length === 0 ? [] : `${name} ${listed(exceptions)}`;
  }),
  ...idleTexts(sweep),
];

/** Leaves out sometimes assertions that were never true, and the checks that are merely on offer. */
export const checksOf = ({ checks, sometimes, unusedChecks = [] }: Sweep): [string, CheckTotals][] =>
  Object.entries(checks).filter(
    ([name]) => sometimes[name] !== 0 && !unusedChecks.some(({ check }) => check === name),
  );

const isDecided = ({ seeds }: CheckTotals) => (seeds.held ?? seeds.exempt ?? seeds.violated) !== undefined;

/** The checks that had nothing to judge, and the runs that gave them nothing. */
function idleTexts(sweep: Sweep): string[] {
  const idle = checksOf(sweep).flatMap(([name, totals]) => (isDecided(totals) ? [] : name));
  const empty = sweep.outcomes.filter(({ reasons }) => reasons.some((reason) => !('check' in reason))).length;
  return [
    ...(idle.length > 0 ? [`${listed(idle)} had nothing to judge`] : []),
    ...(empty > 0 ? [`too little happened in ${counted(empty, 'run')}`] : []),
  ];
}

function evidenceOf(
  name: string,
  { judged, recoveredUs }: CheckTotals,
  scenario: Scenario,
  sweep: Sweep,
): string[] {
  if (judged === undefined || name in sweep.sometimes) return [];
  if (name === progressCheck) {
    const probes = sweep.outcomes.reduce((sum, { exercised }) => sum + (exercised?.probes ?? 0), 0);
    return [
      probes > 0 ? counted(probes, 'probe') : `${counted(judged.count, judged.unit)}, no probes`,
      ...(recoveredUs ? [`recovery took up to ${duration(recoveredUs / 1000)}`] : []),
    ];
  }
  const level =
    name === 'transactions-isolated' && scenario.checks.find((check) => check.name === name)?.options.level;
  return [
    ...(level ? [String(level)] : []),
    counted(judged.count, judged.unit),
    ...(recoveredUs ? [`only after up to ${duration(recoveredUs / 1000)}`] : []),
  ];
}

/** In a sweep that has passed, a violation is a warning or an accepted finding. */
const exceptionsOf = ({
  seeds: { violated, undecided },
  exemptions = {},
  unjudged = {},
}: CheckTotals): string[] => [
  ...Object.entries(exemptions).map(
    ([by, seeds]) =>
      `was waived in ${counted(seeds, 'run')} because of ${/^[aeiou]/.test(by) ? 'an' : 'a'} ${by}`,
  ),
  ...(violated ? [`was violated in ${counted(violated, 'run')}`] : []),
  ...(undecided ? [`was undecided in ${counted(undecided, 'run')}`] : []),
  ...Object.entries(unjudged).map(([reason, count]) => `skipped ${omissionText(reason, count)}`),
];

/** A user's check brings its own reasons. */
function omissionText(reason: string, count: number): string {
  const [singular, plural] = omissions[reason as OmissionName] ?? [reason, reason];
  return counted(count, singular, plural);
}
