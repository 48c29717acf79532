/** Reports point to sections of the documentation. */

import { expect, test } from 'vitest';
import { illustratedPatterns } from '../../sweep/guides.ts';
import { quotes } from '../packages/patterns-page.ts';

test('every pattern that a report links to has a section', () => {
  expect(illustratedPatterns.filter((pattern) => !quotes.has(pattern))).toEqual([]);
});
