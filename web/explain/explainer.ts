/** Explains the violations that are about requests: races, end states, hangs, leaks and crashes. */

import type { Counterexample } from '../../sim/engine/explain/counterexample.ts';
import type { Explainer } from '../../sim/engine/explain/plugin.ts';
import { crashSteps } from '../../sim/http/explain/crash.ts';
import { endStateSteps, stepFaultsIn } from './end-state.ts';
import { hangSteps } from '../../sim/http/explain/hang.ts';
import { patternOf } from './patterns.ts';
import { raceSteps } from './race.ts';

export const requestExplainer: Explainer = {
  tellsStoryOf: ({ evidence }) => ['serial', 'end-state', 'hang', 'leak'].includes(evidence?.type ?? ''),
  isAboutFinalState: ({ evidence }) => evidence?.type === 'serial' && evidence.finalRead !== undefined,
  stepsOf(violation, usual, scene) {
    const { evidence } = violation;
    switch (evidence?.type) {
      case 'serial':
        return raceSteps(violation, evidence, scene.record.trace, usual);
      case 'end-state':
        return endStateSteps(evidence, scene.record.trace, usual);
      case 'hang':
      case 'leak':
        return hangSteps(evidence, scene.record, usual, violation.atUs);
      case 'error':
        return evidence.crash && crashSteps(evidence.crash, usual, scene);
      default:
        return undefined;
    }
  },
  faultsIn: stepFaultsIn,
  repeatsOperation: ({ name }) => name === 'http/request',
  describe(violation, steps): Pick<Counterexample, 'pattern'> {
    const pattern = patternOf(violation, steps);
    return pattern === undefined ? {} : { pattern };
  },
};
