/** How often skerry was wrong, and how often it may be. */
import { exemptionTable } from '../../races/judge/exemptions.ts';
import { isRight, type Outcome } from './outcome.ts';
import type { Measurement } from './sweep.ts';

export interface Rate {
  readonly title: string;
  readonly count: number;
  readonly outOf: number;
  readonly percentMax: number;
}

/** A known exception may get a wrong verdict, but its sweep must still finish. */
export function ratesOf(measurements: readonly Measurement[]): Rate[] {
  const ordinary = measurements.filter(({ exception }) => exception === undefined);
  const decided = ordinary.filter(({ outcome }) => outcome !== 'inconclusive' && outcome !== 'unfinished');
  const correct = decided.filter(({ isDefective }) => !isDefective);
  const defective = decided.filter(({ isDefective }) => isDefective);
  const rate = (title: string, among: readonly Measurement[], outcomes: Outcome[], percentMax: number) => ({
    title,
    count: among.filter(({ outcome }) => outcomes.includes(outcome)).length,
    outOf: among.length,
    percentMax,
  });
  return [
    rate('false alarms', correct, ['false alarm'], 2),
    rate('false passes', defective, ['false pass', 'other finding'], 3),
    rate('inconclusive', ordinary, ['inconclusive'], 5),
    rate('unfinished', measurements, ['unfinished'], 0),
  ];
}

export const isTooHigh = ({ count, outOf, percentMax }: Rate): boolean => count * 100 > percentMax * outOf;

export function summaryOf(measurements: readonly Measurement[]): string[] {
  const rates = ratesOf(measurements).map((rate) => {
    const { title, count, outOf, percentMax } = rate;
    const percent = ((100 * count) / Math.max(outOf, 1)).toFixed(1);
    return `${isTooHigh(rate) ? '✗' : '✓'} ${title}: ${count} of ${outOf} (${percent}%, at most ${percentMax}%)`;
  });
  const exceptions = [...new Set(measurements.flatMap(({ exception }) => exception ?? []))]
    .sort()
    .map((name) => {
      const affected = measurements.filter(({ exception }) => exception === name);
      const wrong = affected.filter(({ outcome }) => !isRight(outcome));
      return `  known exception ${name}: ${wrong.length} of ${affected.length} wrong`;
    });
  const correct = measurements.filter(({ isDefective }) => !isDefective);
  const passed = correct.filter(({ outcome }) => outcome === 'passed');
  const cost = (some: readonly Measurement[]) =>
    Math.round(some.reduce((sum, each) => sum + each.cpuSeconds, 0));
  return [
    ...rates,
    ...exceptions,
    `  processor time of correct services: ${cost(correct)} s for all ${correct.length}, ${cost(passed)} s for the ${passed.length} that passed`,
    ...exemptionLines(passed),
  ];
}

/** A row of the table of exemptions that no generated service needs must have two unrelated services that do, or be deleted. */
function exemptionLines(passed: readonly Measurement[]): string[] {
  const uses = exemptionTable.map(({ name }) => ({
    name,
    count: passed.filter(({ exemptions }) => exemptions?.includes(name)).length,
  }));
  const [needed, idle] = [uses.filter(({ count }) => count > 0), uses.filter(({ count }) => count === 0)];
  return [
    `  services that listed each exemption: ${needed.map(({ name, count }) => `${name} ${count}`).join(', ') || 'none'}`,
    `  exemptions that none listed: ${idle.map(({ name }) => name).join(', ') || 'none'}`,
  ];
}
