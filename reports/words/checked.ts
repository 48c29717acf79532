/** The line "checked:" of a pass: what each check has judged, and what was left out. */
import type { CheckTotals, Scenario, Sweep } from '../../sim/engine/index.ts';
import { progressCheck } from '../../sim/engine/scenario/progress-bound.ts';
import { type OmissionName, omissions } from '../../sim/engine/verdict/exemptions.ts';
import { counted, duration } from '../numbers.ts';
import { listed } from './faults.ts';

/** Sometimes assertions that were never true are left out, and so are the checks that are merely on offer. */
export function checkedText(scenario: Scenario, sweep: Sweep): string {
  const { outcomes, sometimes, unusedChecks = [] } = sweep;
  const all = Object.entries(sweep.checks).filter(
    ([name]) => sometimes[name] !== 0 && !unusedChecks.some(({ check }) => check === name),
  );
  const isDecided = ({ seeds }: CheckTotals) => (seeds.held ?? seeds.exempt ?? seeds.violated) !== undefined;
  const decided = all.flatMap(([name, totals]) => {
    const title = name === 'invariants' ? Object.keys(scenario.invariants ?? {}).join(', ') : name;
    const details = [...evidenceOf(name, totals, scenario, sweep), ...exceptionsOf(totals)];
    return isDecided(totals) ? `${title}${details.length === 0 ? '' : ` (${details.join(', ')})`}` : [];
  });
  const idle = all.flatMap(([name, totals]) => (isDecided(totals) ? [] : name));
  const empty = outcomes.filter(({ reasons }) => reasons.some((reason) => !('check' in reason))).length;
  return [
    decided.length === 0 ? 'only uncaught errors and assertions' : decided.join(', '),
    idle.length > 0 && `${listed(idle)} had nothing to judge`,
    empty > 0 && `too little happened in ${counted(empty, 'seed')}`,
  ]
    .filter(Boolean)
    .join('; ');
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
      `exempt because of ${/^[aeiou]/.test(by) ? 'an' : 'a'} ${by} in ${counted(seeds, 'seed')}`,
  ),
  ...(violated ? [`violated in ${counted(violated, 'seed')}`] : []),
  ...(undecided ? [`undecided in ${counted(undecided, 'seed')}`] : []),
  ...Object.entries(unjudged).map(([reason, count]) => `not judged: ${omissionText(reason, count)}`),
];

/** A user's check brings its own reasons. */
function omissionText(reason: string, count: number): string {
  const [singular, plural] = omissions[reason as OmissionName] ?? [reason, reason];
  return counted(count, singular, plural);
}
