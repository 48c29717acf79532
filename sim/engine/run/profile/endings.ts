/** What a system ends with if nothing goes wrong, for the checks that compare other runs with that; see `Check.learns`. */
import { type Catalogue, isBuiltIn } from '../../scenario/catalogue/catalogue.ts';
import { faultFreeScenario } from '../../scenario/fault-free.ts';
import type { CheckSpec, Scenario } from '../../scenario/scenario.ts';

/** The options that checks have learnt, by their place in `Scenario.checks`. A plan records them, so that it needs no fault-free runs. */
export type Endings = Readonly<Record<number, CheckSpec['options']>>;

/** A check that has yet to learn an option. */
interface Learner {
  /** In `Scenario.checks`. */
  readonly place: number;
  readonly check: CheckSpec;
  readonly option: string;
}

export function learnersOf(scenario: Scenario, catalogue: Catalogue): Learner[] {
  const hasFaults = scenario.nemesis !== undefined || scenario.faults.length > 0;
  if (!hasFaults || scenario.workload.script !== undefined || isBuiltIn(scenario, catalogue)) return [];
  return scenario.checks.flatMap((check, place) => {
    const option = catalogue.checks.get(check.name)?.learns;
    return option === undefined || check.options[option] ? [] : { place, check, option };
  });
}

const durationUsMax = 60_000_000;

/** The fault-free scenario from which a check learns. */
export const lessonFor = (scenario: Scenario, { name, options }: CheckSpec): Scenario => ({
  ...faultFreeScenario(scenario),
  durationUs: Math.min(scenario.durationUs + scenario.recoveryUs, durationUsMax),
  readBack: 'none',
  checks: [{ name, options }],
});

export function withEndings(scenario: Scenario, endings: Endings | undefined): Scenario {
  if (endings === undefined) return scenario;
  const checks = scenario.checks.map((check, place) =>
    place in endings ? { name: check.name, options: { ...check.options, ...endings[place] } } : check,
  );
  return { ...scenario, checks };
}
