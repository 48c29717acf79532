/** Builds a counterexample as a sweep does that has loaded the plug-in. */

import { catalogue } from '../../scenarios/catalogue.ts';
import { buildCounterexample } from '../../sim/engine/explain/counterexample.ts';
import { explainerOf } from '../../sim/engine/explain/plugin.ts';
import type { CounterexampleOptions } from '../../sim/engine/explain/scene.ts';
import type { Outcome } from '../../sim/engine/index.ts';
import { withPlugins } from '../../test/load.ts';

const explainer = explainerOf(await withPlugins(catalogue));

export const counterexampleOf = (outcome: Outcome, options?: CounterexampleOptions) =>
  buildCounterexample(outcome, options, explainer);
