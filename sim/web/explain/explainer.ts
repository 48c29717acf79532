/** Explains the violations that are about requests: races, end states, hangs, leaks and crashes. */

import type { Counterexample } from '../../engine/explain/counterexample.ts';
import type { Explainer } from '../../engine/explain/plugin.ts';
import { crashSteps } from './crash.ts';
import { endStateSteps, withStepFaults } from './end-state.ts';
import { hangSteps } from './hang.ts';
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
        return withStepFaults(hangSteps(evidence, scene.record, usual, violation.atUs), scene.record.trace);
      case 'error':
        return evidence.crash && withStepFaults(crashSteps(evidence.crash, usual, scene), scene.record.trace);
      default:
        return undefined;
    }
  },
  repeatsOperation: ({ name }) => name === 'http/request',
  describe(violation, steps): Pick<Counterexample, 'pattern'> {
    const pattern = patternOf(violation, steps);
    return pattern === undefined ? {} : { pattern };
  },
};
