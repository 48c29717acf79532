/** Builds a counterexample as a sweep does, with the explanations of the built-in plug-ins. */
import { catalogue } from '../scenarios/catalogue.ts';
import { buildCounterexample } from '../sim/engine/explain/counterexample.ts';
import { explainerOf } from '../sim/engine/explain/plugin.ts';
import type { CounterexampleOptions } from '../sim/engine/explain/scene.ts';
import type { Outcome } from '../sim/engine/index.ts';

export const counterexampleOf = (outcome: Outcome, options?: CounterexampleOptions) =>
  buildCounterexample(outcome, options, explainerOf(catalogue));
