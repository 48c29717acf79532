/** Which end states an accepted one covers. */

import { expect, test } from 'vitest';
import { acceptingProject, booking } from '../../../test/sweep/findings/accepting.ts';

const { finding, accepting } = acceptingProject();

test.each([
  ['success', 'no success', 'accepted'],
  ['no success', 'success', 'new'],
])('if an end state was accepted with %s, the same data with %s is %s', async (before, now, standing) => {
  const telling = (told: string) =>
    finding({ ...booking, kind: 'end state', details: [`the client gets ${told}`] });
  expect((await accepting(telling(before))).standingOf(telling(now))).toBe(standing);
});
