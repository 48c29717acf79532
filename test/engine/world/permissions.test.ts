/** A nemesis must not refuse what it has drawn itself, or its scenario would pass without those faults. */
import { expect, test } from 'vitest';
import { Faults } from '../../../sim/engine/world/faults/faults.ts';
import { faultInjectors } from '../../../sim/engine/world/faults/injectors.ts';
import { Nemesis } from '../../../sim/engine/world/faults/nemesis.ts';
import type { FaultKind, NemesisKind, Storage, Targets } from '../../../sim/engine/world/spec.ts';
import { serversOf, worldOf } from './fixture.ts';

const kinds = Object.entries(faultInjectors).flatMap(([kind, { variants = [] }]): NemesisKind[] => [
  { kind: kind as FaultKind, weight: 1 },
  ...variants.map((variant) => ({ kind: kind as FaultKind, weight: 1, variants: [variant] })),
]);
const targets: Targets[] = [
  'one',
  'minority',
  'majority',
  'all',
  'ring',
  'leader',
  'follower',
  'one-client',
  ['n2'],
  ['n2', 'n3'],
];

function nemesisOf(kind: NemesisKind, target: Targets): Nemesis {
  const world = worldOf({ servers: serversOf(4, () => {}) });
  const time = { dist: 'constant', valueUs: 1000 } as const;
  const spec = { faults: [kind], targets: [target], every: time, lasts: time, down: 'none' as const };
  return new Nemesis(world, new Faults(world), spec, 1_000_000);
}

test.each(kinds)('a nemesis of $kind with the variants $variants allows all that it draws', (kind) => {
  const refused = targets.flatMap((target) => {
    const nemesis = nemesisOf(kind, target);
    const drawn = Array.from({ length: 30 }, () => nemesis.drawFault(nemesis.draft()));
    return drawn.filter((fault) => !nemesis.allows(fault));
  });
  expect(refused).toEqual([]);
});

test('Byzantine faults that are kept under a third cannot be aimed at other servers', () => {
  const nemesis = nemesisOf({ kind: 'byzantine', weight: 1, variants: ['under-a-third'] }, 'one');
  expect(nemesis.allows({ kind: 'byzantine', targets: ['n4'] })).toBe(false);
});

test.each<[Targets, string[], Storage, boolean]>([
  ['one', ['n1', 'n2', 'n3', 'n4'], 'lose-all', true],
  ['one', ['n1', 'n2', 'n3', 'n4'], 'wipe', false],
  [['n2'], ['n2'], 'keep', true],
  [['n2'], ['n1', 'n2'], 'keep', false],
])(
  'with the targets %j, a final kill of %j with %s is allowed: %s',
  (target, victims, storage, isAllowed) => {
    const { permissions } = nemesisOf({ kind: 'kill', weight: 1 }, target);
    expect(permissions.allowsFinal({ kind: 'kill', targets: victims, storage })).toBe(isAllowed);
  },
);
