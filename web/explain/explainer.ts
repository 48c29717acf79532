/** Explains the violations that the race finder reports: races and end states. */

import type { Explainer } from '../../sim/engine/explain/plugin.ts';
import { serialEvidenceOf, webEvidenceOf } from '../violations.ts';
import { endStateSteps, stepFaultsIn } from './end-state.ts';
import { patternOf } from './patterns.ts';
import { raceSteps } from './race.ts';

export const raceExplainer: Explainer = {
  tellsStoryOf: (violation) => webEvidenceOf(violation) !== undefined,
  isAboutFinalState: (violation) => serialEvidenceOf(violation)?.finalRead !== undefined,
  stepsOf(violation, usual, { record }) {
    const evidence = webEvidenceOf(violation);
    return evidence?.type === 'web/serial'
      ? raceSteps(violation, evidence, record.trace, usual)
      : evidence && endStateSteps(evidence, record.trace, usual);
  },
  faultsIn: stepFaultsIn,
  describe(violation, steps) {
    const pattern = patternOf(violation, steps);
    return pattern === undefined ? {} : { pattern };
  },
};
