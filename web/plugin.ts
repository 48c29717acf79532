/** Plugs the race finder, and what skerry knows about requests, into the engine. Nothing that this module imports needs Node. */

import type { Plugin } from '../sim/engine/plugin.ts';
import { requestExplainer } from './explain/explainer.ts';
import { requestAnalysis } from '../sim/http/judging/analysis.ts';
import { replicaOf } from './races/experiment.ts';
import { raceMethodOf } from './races/method.ts';
import { raceNotation } from './races/notation.ts';
import { untestedIn } from './races/unproven.ts';

export const webPlugin: Plugin = {
  name: 'web',
  notation: raceNotation,
  analysis: requestAnalysis,
  methodOf: raceMethodOf,
  untested: untestedIn,
  // A read that is sent to a specific replica must succeed, since its answer is what reveals a stale replica.
  mustSucceed: (operation) => replicaOf(operation) !== undefined,
  // A hang or a leak only shows after a long wait, and a few requests explain it anyway.
  isSlowToShow: ({ evidence }) => evidence?.type === 'hang' || evidence?.type === 'leak',
  explainer: requestExplainer,
};
