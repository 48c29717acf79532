import { expect, test } from 'vitest';
import { aimedFaultsFor } from '../../../../sim/engine/search/nemesis/table.ts';
import { faultNames } from '../../../../sim/testing/simulate/options.ts';

test('a test can ask for each kind of fault that has a row, and for no other', () => {
  expect(new Set(faultNames)).toEqual(new Set(aimedFaultsFor('tests').map(({ needs: [kind] }) => kind)));
});
