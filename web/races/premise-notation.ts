/**
 * The *premise* of a regression test: the responses that its requests get when they are sent one at a time. If those change, the requests
 * may no longer be able to show the bug.
 */
import * as z from 'zod';
import { map, text, whole } from '../../sim/engine/scenario/notation/values.ts';

/** A request of the last group that a script sends together. A premise lists them in the order in which it sends them. */
export interface PremiseStep {
  /** The request's place in that group, from 1. */
  readonly request: number;
  readonly succeeds: boolean;
  /** The label of its answer, such as `409`. It is only shown, since a service may refuse with another status. */
  readonly gets?: string | undefined;
  /** The tables, keys, files and mocks that it changes. Absent if that is unknown. */
  readonly changes?: readonly string[] | undefined;
  /** Whether the answer differs from that of the same request before it, although both succeed. */
  readonly differs?: boolean | undefined;
}

export const premise = z
  .array(
    map({
      request: whole(1, 10_000).describe(
        'The place of a request among the last ones that the script sends together.',
      ),
      succeeds: z.boolean().describe('Whether it succeeds.'),
      gets: z
        .union([text(100), z.int()])
        .transform(String)
        .optional()
        .describe('Its status, for reports.'),
      changes: z.array(text(1000)).optional().describe('The data that it changes.'),
      differs: z
        .boolean()
        .optional()
        .describe('Whether its response differs from that of the request before it.'),
    }),
  )
  .optional()
  .describe(
    'What the requests of a regression test get one at a time, in this order. `skerry keep` writes it. The test is inconclusive once it no longer holds.',
  );
