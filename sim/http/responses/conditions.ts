/** Conditions that a scenario uses to recognise particular responses to a request, such as `{ status: 503, text: not the leader }`. */
import * as z from 'zod';
import { jsonPathProblem, select } from '../../engine/scenario/json-path.ts';
import { report } from '../../engine/scenario/notation/issues.ts';
import type { Received, ResponseCondition } from '../messages.ts';

const condition = z
  .record(z.string(), z.union([z.string(), z.number(), z.boolean(), z.null()]))
  .superRefine((parts, context) => {
    const hint = 'write status: 503, text: not the leader, or a field such as $.success: false';
    if (Object.keys(parts).length === 0)
      report(context, { code: 'missing', message: 'every response would meet this condition', hint });
    for (const [key, value] of Object.entries(parts)) {
      const isKnown =
        key === 'status'
          ? Number.isInteger(value)
          : key === 'text'
            ? String(value) !== ''
            : key.startsWith('$');
      const problem = isKnown
        ? key.startsWith('$') && jsonPathProblem(key)
        : ({ code: 'syntax', message: `${key}: ${value} says nothing about a response`, hint } as const);
      if (problem) report(context, problem, [key]);
    }
  });

/** One condition, or several of which one is enough. */
export const conditions = z.union([condition, z.array(condition).min(1)]);

/** Whether a response has all parts of one of the conditions. A field that is absent counts as null. */
export const meets = (
  { status, text = '', body }: Pick<Received, 'status' | 'body'> & { readonly text?: string },
  all: readonly ResponseCondition[] = [],
): boolean =>
  all.some((parts) =>
    Object.entries(parts).every(([key, wanted]) => {
      if (key === 'status') return status === wanted;
      if (key === 'text') return text.includes(String(wanted));
      const values = select(body, key).map(({ value }) => value);
      return values.includes(wanted) || (wanted === null && values.length === 0);
    }),
  );
