/** Learns what a system ends with if nothing goes wrong, for the checks that compare other runs with that; see `Check.learns`. */
import { type Catalogue, isBuiltIn } from '../scenario/catalogue/catalogue.ts';
import { faultFreeScenario } from '../scenario/fault-free.ts';
import type { Scenario } from '../scenario/index.ts';
import type { Run } from './build.ts';

/**
 * Two fault-free runs are made, and only what both end with is learnt. The rest may be due to chance, such as an entry with a random id.
 */
const seeds = ['1', '2'];
const durationUsMax = 60_000_000;

/**
 * The scenario with the options that its checks learn. A plan records them, so that shrinking and replaying need no fault-free runs.
 * @param runAside runs another scenario with a seed, and calls `atEnd` before its world is released
 */
export async function withLearntEndings(
  scenario: Scenario,
  catalogue: Catalogue,
  runAside: (other: Scenario, seed: string, atEnd: (run: Run) => void) => Promise<unknown>,
): Promise<Scenario> {
  const hasFaults = scenario.nemesis !== undefined || scenario.faults.length > 0;
  if (!hasFaults || scenario.workload.script !== undefined || isBuiltIn(scenario, catalogue)) return scenario;
  const checks = [...scenario.checks];
  for (const [index, { name, options }] of scenario.checks.entries()) {
    const option = catalogue.checks.get(name)?.learns;
    if (option === undefined || options[option]) continue;
    const faultFree: Scenario = {
      ...faultFreeScenario(scenario),
      durationUs: Math.min(scenario.durationUs + scenario.recoveryUs, durationUsMax),
      readBack: 'none',
      checks: [{ name, options }],
    };
    const endings: (readonly string[])[] = [];
    for (const seed of seeds)
      await runAside(faultFree, seed, (run) => endings.push(run.checks.holdingsOf(name)));
    const common = endings.reduce((left, right) => left.filter((holding) => right.includes(holding)));
    checks[index] = { name, options: { ...options, [option]: common.join(', ') || 'nothing' } };
  }
  return checks.every((check, index) => check === scenario.checks[index])
    ? scenario
    : { ...scenario, checks };
}
