/** How a file says that a request is interrupted. */
import * as z from 'zod';
import { interruptionKinds } from '../interruption.ts';
import { map, nameOf, text, whole } from './values.ts';

export const interruption = map({
  by: nameOf('interruption', interruptionKinds).describe(
    'How the request is interrupted. `others` holds back the result while other requests proceed, `kill` kills and ' +
      'restarts the program, `power-loss` also discards its unsynced files, `disconnect` resets the connection, and `delay` makes ' +
      'the result five seconds late. `error`, `timeout`, `late` and `twice` are faults of the mock that `on` names.',
  ),
  after: whole(1, 100_000)
    .optional()
    .describe(
      'The step after which the request is interrupted, counting from 1. For a fault, only writes and ' +
        'commits count. Default: after every step.',
    ),
  again: z
    .array(whole(1, 100_000))
    .optional()
    .describe('For `others`: the later steps after which the request is held again.'),
  awaitsJobs: z
    .boolean()
    .optional()
    .describe('For `others`: holds the request for 0.3 seconds longer, so that their jobs can finish.'),
  on: text(200)
    .optional()
    .describe(
      'Counts only the steps on this table or mock, such as `db/account`. `background` counts the steps of workers instead, and ' +
        '`response` interrupts when the request has ended.',
    ),
});
