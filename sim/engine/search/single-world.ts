/** Runs a seed that takes a single world, with the strategy that it names. Pages that need no more than this leave `sim/web/races` out. */

import type { Pump } from '../kernel/loop.ts';
import type { RunControls, RunHooks } from '../run/options.ts';
import type { Outcome } from '../run/outcome.ts';
import { runScenario } from '../run/run.ts';
import type { Catalogue } from '../scenario/catalogue/catalogue.ts';
import type { Scenario } from '../scenario/index.ts';
import { parseSeed } from './seed.ts';
import { retimed, timing } from './timings.ts';

export async function simulateWorld(
  scenario: Scenario,
  seed: string,
  catalogue: Catalogue,
  pump: Pump,
  options: RunControls & RunHooks,
): Promise<Outcome> {
  const parsed = parseSeed(seed);
  const [played, chosen] =
    parsed.strategy === timing ? retimed(scenario, parsed, catalogue) : [scenario, parsed];
  return runScenario(played, chosen, catalogue, pump, options);
}
