/** The keys of `workload` that belong to `model: self`. */

import { z } from 'zod';

import { jsonPath } from './json-path.ts';
import { nameOf, whole } from './notation/values.ts';

/** The value of `model` that compares the system with itself, given the same operations one at a time. */
export const selfModel = 'self';

/** Whether runs are judged by serial runs of the same system.  */
export const isComparedSerially = ({ model }: { readonly model?: string | undefined }): boolean =>
  model === selfModel;

/**
 * - `strict`: every answer counts, and the order of lists.
 * - `relaxed`: a read that overlaps a write may see a part of it, as a read with several statements does. Lists may have any order.
 * - `eventual`: moreover, any write may be finished in the background.
 */
export type Consistency = 'strict' | 'relaxed' | 'eventual';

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
