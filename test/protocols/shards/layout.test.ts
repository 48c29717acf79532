/** Which servers form which group. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { firstPlacement, placed } from '../../../protocols/shards/layout.ts';

const options = { groups: 2, replicas: 3, keys: 'hash', shards: 8 };
const six = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'];

test('a server that replaces another one takes its place, and no other server has to move data', () => {
  const { groups } = firstPlacement(six.slice(0, 3), options);
  const larger = placed(firstPlacement(six.slice(0, 3), options), six.slice(0, 4), 3);
  const replaced = placed(larger, ['n2', 'n3', 'n4'], 3);
  for (const servers of Object.values(groups)) expect(servers).toEqual(['n1', 'n2', 'n3']);
  for (const servers of Object.values(replaced.groups))
    expect([...servers].sort()).toEqual(['n2', 'n3', 'n4']);
});

test('every group has all of its servers, which are members, and no member is in two groups more than another', async () => {
  const members = fc.uniqueArray(fc.constantFrom(...six), { minLength: 1 });
  await fc.assert(
    fc.property(members, fc.array(members), fc.integer({ min: 1, max: 5 }), (first, later, groupCount) => {
      let placement = firstPlacement(first, { ...options, groups: groupCount });
      for (const next of later) placement = placed(placement, next, 3);
      const all = Object.values(placement.groups);
      for (const servers of all) {
        expect(new Set(servers).size).toBe(Math.min(3, placement.members.length));
        expect(placement.members).toEqual(expect.arrayContaining([...servers]));
      }
      const loads = placement.members.map((id) => all.filter((servers) => servers.includes(id)).length);
      expect(Math.max(...loads) - Math.min(...loads)).toBeLessThan(2);
    }),
  );
});
