/** How the parts of an experiment are written in a file. They look just as they do in memory. */
import * as z from 'zod';
import { interruption } from '../../sim/engine/scenario/notation/interruption.ts';
import { hostId, map, text } from '../../sim/engine/scenario/notation/values.ts';

export const microseconds = z.int().min(0);

export const clientMove = map({
  client: hostId,
  f: text(100).describe('The name of the request.'),
  key: text(1_000).optional(),
  value: z
    .json()
    .optional()
    .describe('The values of its variables, and the label by which later requests refer to its response.'),
  interrupt: interruption.optional().describe('As in a `script`.'),
  delayUs: microseconds
    .optional()
    .describe('How many microseconds after the beginning of its round it is sent.'),
  restUs: microseconds
    .optional()
    .describe(
      'For the first request of a round: how many microseconds later the next round begins, at least.',
    ),
}).meta({ id: 'Move', description: 'A request of an experiment.' });
