/** The keys of `workload` that belong to `model: self`. */

import { z } from 'zod';
import type { Consistency } from '../check/index.ts';
import { jsonPath } from './json-path.ts';
import { nameOf, whole } from './notation/values.ts';

/** The value of `model` that compares the system with itself, given the same operations one at a time. */
export const selfModel = 'self';

/** Whether runs are judged by serial runs of the same system. Their clients then act in rounds instead of at a rate. */
export const isComparedSerially = ({ model }: { readonly model?: string | undefined }): boolean =>
  model === selfModel;

/** The rounds of the first seed, which double from seed to seed up to the most; and those of seeds with faults, or with crashes. */
export const roundsDefaults = { first: 10, most: 160, withFaults: 8, crashes: 30 };

export const serialKeys = {
  rounds: whole(1, 1000)
    .optional()
    .describe(
      'With `model: self`: the number of rounds in a run, used instead of `rate`. In each round, one client acts, or ' +
        `several act at once. By default, there is one round for each request, followed by up to ${roundsDefaults.first} ` +
        `in seed 1, doubling with each seed up to ${roundsDefaults.most}. Seeds with random or timed faults use ` +
        `${roundsDefaults.withFaults}. A run without such faults continues past \`duration\` if its rounds need more time.`,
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
      'With `model: self`: the parts of responses to ignore, as JSONPaths: `[views, author.rank, $.meta]`. A path ' +
        'without `$` may begin anywhere in a response, or with the name of the operation.',
    ),
};

export interface SerialSettings {
  readonly rounds?: number;
  readonly consistency?: Consistency;
  readonly ignore?: readonly string[];
}
