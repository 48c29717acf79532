/** Tells the loader which scenarios need the plug-in. */

import type { LoadablePlugin } from '../sim/sweep/load/plugins.ts';
import { guideTo } from './sweep/guides.ts';

/** The keys of `workload` that only the race finder reads. Without `model: self`, it explains that they need that. */
const workloadKeys = [
  'experiment',
  'rounds',
  'consistency',
  'ignore',
  'observe',
  'routes',
  'leftOut',
  'unsent',
];

export const loadable: LoadablePlugin = {
  isNeededBy: ({ workload, invariants }) =>
    workload?.model === 'self' ||
    workloadKeys.some((key) => key in (workload?.settings ?? {})) ||
    // Invariants also judge the end states of work that has no model.
    (invariants !== undefined && workload?.model === undefined),
  load: () => import('./install.ts'),
  guideTo,
};
