/** Plugs what skerry knows about HTTP requests into the engine. Nothing that this module imports needs Node. */

import type { Explainer } from '../engine/explain/plugin.ts';
import type { Plugin } from '../engine/plugin.ts';
import { crashSteps } from './explain/crash.ts';
import { hangSteps } from './explain/hang.ts';
import { requestPatternOf } from './explain/patterns.ts';
import { requestAnalysis } from './judging/analysis.ts';

const explainer: Explainer = {
  tellsStoryOf: ({ evidence }) => evidence?.type === 'hang' || evidence?.type === 'leak',
  stepsOf({ evidence, atUs }, usual, scene) {
    if (evidence?.type === 'hang' || evidence?.type === 'leak')
      return hangSteps(evidence, scene.record, usual, atUs);
    return evidence?.type === 'error'
      ? evidence.crash && crashSteps(evidence.crash, usual, scene)
      : undefined;
  },
  repeatsOperation: ({ name }) => name === 'http/request',
  describe(violation, steps) {
    const pattern = requestPatternOf(violation, steps);
    return pattern === undefined ? {} : { pattern };
  },
};

export const httpPlugin: Plugin = {
  name: 'http',
  examples: [
    'workload: { requests: { <read>: GET /items } }',
    'workload: { requests: { <add>: { request: POST /items, json: { <name>: tea }, status: 201 } } }',
    'workload: { setup: [POST /reset], login: [POST /login] }',
    'workload: { headers: { <accept>: application/json } }',
    'workload: { variables: { <amount>: { min: 1, max: 9 } } }',
    'machines: { <payments>: { routes: { <POST /charges>: { status: 201 } } } }',
  ],
  analysis: requestAnalysis,
  // A hang or a leak only shows after a long wait, and a few requests explain it anyway.
  isSlowToShow: ({ evidence }) => evidence?.type === 'hang' || evidence?.type === 'leak',
  explainer,
};
