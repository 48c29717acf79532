/** How the comparison of a race finds out which data belongs to a library. */

import { expect, test } from 'vitest';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import { type Experiment, sequenceOf } from '../../races/experiment.ts';
import { libraryWeigher } from '../../races/judge/libraries.ts';
import type { Lab } from '../../races/lab/lab.ts';
import { valuesOf } from '../../races/moves.ts';
import { Notes } from '../../races/notes.ts';
import { KnownLibraries } from '../../races/recovery/idle.ts';
import { stepOf } from '../../races/recovery/steps.ts';
import type { TestedSystem } from '../../races/system.ts';
import { ok } from './behaviours.ts';
import { access, seen, verdictOf } from './observations.ts';

const lines = {
  package: { file: '/app/node_modules/queue/index.js', line: 1, column: 1, quoted: [] },
  user: { file: '/app/main.js', line: 1, column: 1 },
};

function writeBy(author: keyof typeof lines, name: string) {
  const place = `cache/shop:${name}`;
  const remote = { server: 'cache', summary: name, changed: [place], callers: () => [lines[author]] };
  return stepOf(access(`w ${place}`, 0, { remote }), { caller: 'api', callee: 'cache', step: name });
}

/** A package polls `shop:jobs`, and raises two counters for each request. With a coupon, the application also changes one of them. */
const lab = {
  observeWith: async (_: unknown, { round }: Experiment) => ({
    changes: [],
    steps: [
      writeBy('package', 'jobs'),
      ...round.flatMap((move) => [
        writeBy('package', 'id'),
        writeBy('package', 'total'),
        ...(valuesOf(move).coupon ? [writeBy('user', 'total')] : []),
      ]),
    ],
  }),
  noteLastingEffects() {},
} as unknown as Lab;

const counter = (name: string, value: number): Change => ({
  store: 'redis',
  place: `cache/shop:${name}`,
  after: { value: `${value}` },
});

test('a library only owns what it was seen to write, for requests with the same values', async () => {
  const known = new KnownLibraries();
  const ownedWith = async (...coupons: boolean[]) => {
    const round = coupons.map((coupon) => ({ client: 'c1', f: 'order', value: { coupon } }));
    const belongsToLibrary = await known.behind(sequenceOf([round]), lab);
    return ['id', 'total', 'discounts'].filter((name) => belongsToLibrary(counter(name, 1)));
  };
  expect(await ownedWith(false, false)).toEqual(['id', 'total']);
  expect(await ownedWith(false, true)).toEqual(['id']);
});

test("an order that only differs in a library's counters is closer than one that differs in the application's data", async () => {
  const leaving = (count: number, winner: number) =>
    seen([ok, ok], [counter('id', count), counter('total', count), counter('winner', 100 + winner)], {
      background: [access('w cache/shop:jobs')],
    });
  const verdict = await verdictOf(
    leaving(1, 2),
    (_, __, inTurn) => (inTurn!.order[0] === 0 ? leaving(1, 1) : leaving(2, 2)),
    {
      weigh: libraryWeigher({ established: new Notes() } as TestedSystem, lab),
    },
  );
  expect(verdict).toBe('warning');
});
