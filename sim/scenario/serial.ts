/** The keys of `workload` that belong to `model: self`. */

import { z } from 'zod';
import type { Consistency } from '../check/index.ts';
import { jsonPath } from './json-path.ts';
import { nameOf, whole } from './values.ts';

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
      `With \`model: self\`: how often in a run one client acts, or several at once. It takes the place of \`rate\`. Default: one for each request, and then up to ${roundsDefaults.first} in seed 1, doubling from seed to seed up to ${roundsDefaults.most}; ${roundsDefaults.withFaults} in seeds with random or timed faults. A run without those lasts longer than \`duration\` if its rounds need the time.`,
    ),
  consistency: nameOf('consistency', ['strict', 'relaxed', 'eventual'])
    .optional()
    .describe(
      'With `model: self`: what is compared. `strict`: every answer. `relaxed`: neither reads that overlap a write, nor the order of lists. `eventual`: like `relaxed`, with `background: true` for every write. Default: `relaxed` for HTTP, otherwise `strict`.',
    ),
  ignore: z
    .array(jsonPath)
    .optional()
    .describe(
      'With `model: self`: the parts of answers that are not compared, as JSONPaths: `[views, author.rank, $.meta]`. A path without `$` may begin anywhere in an answer, or with the name of the operation.',
    ),
};

export interface SerialSettings {
  readonly rounds?: number;
  readonly consistency?: Consistency;
  readonly ignore?: readonly string[];
}
