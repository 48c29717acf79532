/** What the plug-in adds to the catalogue of a scenario: the race finder, and its check. Nothing that this module imports needs Node. */

import { passed } from '../sim/check/verdict.ts';
import type { Plugin } from '../sim/engine/plugin.ts';
import type { Check } from '../sim/engine/scenario/catalogue/content.ts';
import { serialEquivalenceCheck } from './evidence.ts';
import { raceExplainer } from './explain/explainer.ts';
import { replicaOf } from './races/experiment.ts';
import { raceMethodOf } from './races/method.ts';
import { raceNotation } from './races/notation.ts';
import { untestedIn } from './races/unproven.ts';

const isSeriallyEquivalent: Check = {
  name: serialEquivalenceCheck,
  about:
    'The system gives the same answers, and ends in the same state, as if it got the operations one at a time.',
  kind: 'history',
  fits: ({ model }) => model === 'self',
  // It takes further runs, which `web/races` performs.
  judge: () => passed,
};

const raceFinder: Plugin = {
  name: 'web',
  notation: raceNotation,
  examples: ['workload: { model: self, observe: [GET /items] }'],
  methodOf: raceMethodOf,
  untested: untestedIn,
  // A read that is sent to a specific replica must succeed, since its answer is what reveals a stale replica.
  mustSucceed: (operation) => replicaOf(operation) !== undefined,
  explainer: raceExplainer,
};

export const checks: readonly Check[] = [isSeriallyEquivalent];
export const plugins = [raceFinder];
