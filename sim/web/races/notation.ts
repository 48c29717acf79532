/** What the race finder adds to scenario files: the keys of `model: self`, and the rules for its regression tests. */

import { z } from 'zod';
import type { PluginNotation } from '../../engine/scenario/catalogue/plugin.ts';
import { isStart } from '../../engine/scenario/hosts.ts';
import { jsonPath } from '../../engine/scenario/json-path.ts';
import { nameOf, whole } from '../../engine/scenario/notation/values.ts';
import type { CheckSpec } from '../../engine/scenario/scenario.ts';
import { serialEquivalenceCheck } from '../evidence.ts';
import type { Consistency } from '../serial-support.ts';
import { premise } from './premise-notation.ts';

export const serialKeys = {
  rounds: whole(1, 1000)
    .optional()
    .describe(
      'With `model: self`: collides only this many pairs of requests, the likeliest ones. Default: all pairs that conflict.',
    ),
  consistency: nameOf('consistency', ['strict', 'relaxed', 'eventual'])
    .optional()
    .describe(
      'With `model: self`: how strictly responses are compared. `strict` compares every response. `relaxed` ignores ' +
        'reads that overlap a write, and the order of lists. `eventual` is like `relaxed`, but also sets `background: ' +
        'true` on every write. Default: `relaxed` for HTTP, otherwise `strict`.',
    ),
  ignore: z
    .array(jsonPath)
    .optional()
    .describe(
      'With `model: self`: the parts of responses and rows to ignore, as JSONPaths: `[views, author.rank, $.meta]`. A path ' +
        'without `$` may begin anywhere in a response, or with the name of a request or table. ' +
        '`db/audit` and `cache/metrics:*` ignore whole tables, keys or files.',
    ),
};

export interface SerialSettings {
  readonly rounds?: number;
  readonly consistency?: Consistency;
  readonly ignore?: readonly string[];
}

export const raceNotation: PluginNotation = {
  sections: { premise },
  selfModelKeys: serialKeys,
  selfModelChecks: ({ serial }) => [serialEquivalenceCheck, ...(serial?.checks ?? [])],
  // A regression test may have been kept for a harmless race, which is only a warning.
  warningsOfRegression: (check) => (check === serialEquivalenceCheck ? 'fail' : undefined),
  asRegression(regression, { checks, workload, warnings }) {
    // Replicas only start as a script says in the experiments of `serial-equivalence`.
    const isNeeded = (check: CheckSpec) =>
      regression.checks.includes(check) ||
      (check.name === serialEquivalenceCheck && workload.script?.some(isStart));
    return {
      ...regression,
      checks: checks.filter(isNeeded),
      // The fix of a harmful race may leave a harmless one.
      ...(regression.regression === serialEquivalenceCheck && { warnings: warnings ?? 'pass' }),
    };
  },
};
