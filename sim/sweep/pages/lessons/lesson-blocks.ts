/** What the yaml blocks of a lesson may contain. `reports/page/lesson/lesson.ts` says what it means. */
import * as z from 'zod';
import { tools } from '../../../../reports/page/cluster/actions.ts';
import { duration, signedDuration } from '../../../engine/scenario/notation/values.ts';

const name = z.string().min(1).optional();

const cue = z
  .strictObject({
    ...{ event: name, message: name, operation: name, violation: name, host: name, to: name, as: name },
    result: z.enum(['ok', 'fail', 'info']).optional(),
    with: z.record(z.string(), z.unknown()).optional(),
    count: z.int().min(1).optional(),
    after: duration.optional(),
  })
  .refine(
    ({ event, message, operation, violation }) =>
      [event, message, operation, violation].filter(Boolean).length <= 1,
    {
      error: 'specify only one of event, message, operation and violation',
    },
  )
  .transform(({ after, ...rest }) => ({ ...rest, ...(after !== undefined && { afterUs: after }) }));

const move = z
  .strictObject({
    at: cue.optional(),
    do: z.enum([...tools, 'repair']),
    ...{ host: name, f: name, key: name },
    others: z.array(z.string()).optional(),
    by: signedDuration.optional(),
    value: z.unknown().optional(),
  })
  .transform(({ by, ...rest }) => ({ ...rest, ...(by !== undefined && { byUs: by }) }));

const setup = { scenario: name, set: z.array(z.string()).optional(), from: cue.optional() };

export const stepBlock = z.strictObject({ ...setup, until: cue });

export const challengeBlock = z.strictObject({
  ...setup,
  goal: z
    .strictObject({ violates: name, happens: z.array(cue).min(1).optional(), never: cue.optional() })
    .refine(({ violates, happens }) => violates !== undefined || happens !== undefined, {
      error: 'specify either violates or happens',
    }),
  faults: z.int().min(0),
  tools: z.array(z.enum(tools)).default([...tools]),
  solution: z.array(move).min(1),
});
