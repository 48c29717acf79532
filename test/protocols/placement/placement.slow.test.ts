/** How evenly the ring and rendezvous hashing distribute keys, and how many keys they move. */
import { describe, expect, test } from 'vitest';
import { binaryLogarithm, logarithmOne } from '../../../protocols/placement/binary-logarithm.ts';
import { hashPair, hashText } from '../../../protocols/placement/hash.ts';
import { rendezvous } from '../../../protocols/placement/rendezvous.ts';
import { ring } from '../../../protocols/placement/ring.ts';
import type { Member, PlacementScheme } from '../../../protocols/placement/view.ts';
import { needlessMove } from '../../../sim/engine/index.ts';

const points = 256;
const kinds: readonly (readonly [string, PlacementScheme])[] = [
  ['ring', ring(points)],
  ['rendezvous', rendezvous],
];
const keys = Array.from({ length: 20_000 }, (_, at) => `user:${at}`);
const members = (count: number, weightOf: (at: number) => number = () => 1): Member[] =>
  Array.from({ length: count }, (_, at) => ({ id: `n${at + 1}`, weight: weightOf(at) }));
const assigned = (scheme: PlacementScheme, all: readonly Member[]): Map<string, string> => {
  const placement = scheme(all);
  return new Map(keys.map((key) => [key, placement.owners(key, 1)[0]!]));
};
const idsOf = (all: readonly Member[]) => all.map(({ id }) => id);
const countOf = (assignment: ReadonlyMap<string, string>, id: string) =>
  [...assignment.values()].filter((owner) => owner === id).length;

describe.each(kinds)('%s', (_, place) => {
  test('§4 balance: no server has more than 125% of an equal share (256 points each on the ring)', () => {
    const all = members(10);
    const assignment = assigned(place, all);
    expect(new Set(assignment.values())).toEqual(new Set(idsOf(all)));
    const most = Math.max(...idsOf(all).map((id) => countOf(assignment, id)));
    expect(most).toBeLessThanOrEqual((1.25 * keys.length) / all.length);
  });

  test('shares are proportional to weights, within a fifth', () => {
    const all = members(6, (at) => at + 1);
    const assignment = assigned(place, all);
    for (const { id, weight } of all) {
      const ideal = (keys.length * weight) / 21;
      const count = countOf(assignment, id);
      expect(count, id).toBeGreaterThan(ideal * 0.8);
      expect(count, id).toBeLessThan(ideal * 1.2);
    }
  });

  test('§4 monotonicity: when a server joins, keys move only to it, about 1/n of all', () => {
    const [before, after] = [members(9), members(10)];
    const [old, now] = [assigned(place, before), assigned(place, after)];
    expect(needlessMove(old, now, { before: idsOf(before), after: idsOf(after) })).toBeUndefined();
    const moved = keys.filter((key) => old.get(key) !== now.get(key)).length;
    expect(moved).toBe(countOf(now, 'n10'));
    expect(moved).toBeGreaterThan(keys.length / 10 / 1.25);
    expect(moved).toBeLessThan((keys.length / 10) * 1.25);
  });

  test('when a server leaves, only its keys move, to all of the others', () => {
    const before = members(10);
    const after = before.filter(({ id }) => id !== 'n4');
    const [old, now] = [assigned(place, before), assigned(place, after)];
    for (const key of keys) if (old.get(key) !== 'n4') expect(now.get(key)).toBe(old.get(key));
    const heirs = new Set(keys.filter((key) => old.get(key) === 'n4').map((key) => now.get(key)));
    expect(heirs.size).toBe(9);
  });

  test('when the weight of a server increases, keys move only to it', () => {
    const [light, heavy] = [members(5), members(5, (at) => (at === 2 ? 3 : 1))];
    const [few, many] = [assigned(place, light), assigned(place, heavy)];
    for (const key of keys) if (few.get(key) !== many.get(key)) expect(many.get(key)).toBe('n3');
  });

  test('when the first owner of a key leaves, the others move up', () => {
    const before = members(6);
    for (const key of keys.slice(0, 500)) {
      const owners = place(before).owners(key, 4);
      expect(new Set(owners).size).toBe(4);
      const after = before.filter(({ id }) => id !== owners[0]);
      expect(place(after).owners(key, 3)).toEqual(owners.slice(1));
    }
  });

  test('the order of the members does not matter, and each is an owner at most once', () => {
    const all = members(4);
    for (const key of keys.slice(0, 200)) {
      expect(place([...all].reverse()).owners(key, 4)).toEqual(place(all).owners(key, 9));
    }
    expect(place([]).owners('a', 1)).toEqual([]);
  });
});

test('§4 more points on the ring make the shares more even', () => {
  const all = members(10);
  const excess = (count: number) => {
    const assignment = assigned(ring(count), all);
    return Math.max(...idsOf(all).map((id) => countOf(assignment, id))) / (keys.length / 10);
  };
  const [few, many] = [excess(1), excess(1024)];
  expect(few).toBeGreaterThan(1.5);
  expect(many).toBeLessThan(1.1);
});

describe('the hash', () => {
  test('is MurmurHash3_x86_32', () => {
    // From another implementation, over little-endian UTF-16.
    expect(['', 'a', 'user:1', 'n1 0'].map((text) => hashText(text))).toEqual([
      0, 1867108634, 3881978177, 700539481,
    ]);
  });

  test('flips each output bit with a probability of one half if an input bit flips', () => {
    for (let bit = 0; bit < 16; bit++) {
      const flips = new Array(32).fill(0);
      for (let at = 0; at < 2000; at++) {
        const text = `${at}x`;
        const other = String.fromCharCode(text.charCodeAt(0) ^ (1 << bit)) + text.slice(1);
        const difference = hashText(text) ^ hashText(other);
        for (let place = 0; place < 32; place++) flips[place] += (difference >>> place) & 1;
      }
      for (const count of flips) {
        expect(count).toBeGreaterThan(850);
        expect(count).toBeLessThan(1150);
      }
    }
  });

  test('of a pair depends on the order', () => {
    expect(hashPair(1, 2)).not.toBe(hashPair(2, 1));
  });
});

describe('the binary logarithm of integers', () => {
  test('is exact for powers of two, and accurate for all others', () => {
    for (let bit = 0; bit < 32; bit++) expect(binaryLogarithm(2 ** bit)).toBe(bit * logarithmOne);
    expect(binaryLogarithm(2 ** 32)).toBe(32 * logarithmOne);
    for (let value = 1; value < 2 ** 32; value = Math.ceil(value * 1.001)) {
      expect(Math.abs(binaryLogarithm(value) / logarithmOne - Math.log2(value))).toBeLessThan(1 / 3_000_000);
    }
  });

  test('is monotonic', () => {
    for (const from of [1, 1_000_000, 2 ** 31 - 3000, 2 ** 32 - 5000]) {
      for (let value = from; value < from + 5000 && value < 2 ** 32; value++) {
        expect(binaryLogarithm(value + 1)).toBeGreaterThanOrEqual(binaryLogarithm(value));
      }
    }
  });
});
