/** Requests that a shutdown drops, with `model: self` and on the page of patterns. */

import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';

import { firstViolation } from '../../../test/first-violation.ts';
import { sweepOf } from '../../../test/http/servers/scenarios.ts';
import { misquoted, quotes } from '../packages/patterns-page.ts';
import { wording } from '../wording.ts';

describe('the scenario shutdown', () => {
  const scenario = (twin: string) => ({
    extends: fileURLToPath(new URL(`../../scenarios/programs/shutdown/${twin}.yaml`, import.meta.url)),
  });

  test('is found with the default checks', async () => {
    expect(await firstViolation(scenario('bug'), 100)).toMatchObject({ check: 'graceful-shutdown' });
  });

  test('is not found in the fixed twin', async () => {
    expect((await sweepOf(scenario('fixed'), 5)).verdict).toBe('passed');
  });
});

test('the section about dropped requests quotes the program and its report', async () => {
  const folder = 'scenarios/programs/deployment';
  expect(misquoted('dropped requests', [`${folder}/api.js`])).toEqual([]);
  const plain = (text: string) => wording(text).replace(/\s+/g, ' ').trim();
  expect(plain((await firstViolation(`${folder}/bug.yaml`))!.message)).toContain(
    plain(quotes.get('dropped requests')!.report),
  );
});
