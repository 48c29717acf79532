import { expect, test } from 'vitest';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import { replacedRowIn, withJoinedUpdates } from '../../races/judge/joined-updates.ts';

const row = (sides: Partial<Change>): Change => ({ store: 'postgres', place: 'db/wallet', ...sides });

test('in a table without a primary key, a removed row and the most similar added one are an update', () => {
  const [before, after, other] = [
    { owner: 'a', cents: 1 },
    { owner: 'a', cents: 3 },
    { owner: 'b', cents: 2 },
  ];
  expect(withJoinedUpdates([row({ after: other }), row({ after }), row({ before })])).toEqual([
    row({ after: other }),
    row({ key: { owner: 'a' }, before, after }),
  ]);
});

test('rows with nothing in common are only joined if there are no others', () => {
  const changes = [row({ before: { cents: 1 } }), row({ after: { cents: 2 } }), row({ after: { cents: 3 } })];
  expect(withJoinedUpdates(changes)).toEqual(changes);
  expect(withJoinedUpdates(changes.slice(0, 2))).toEqual([
    row({ key: {}, before: { cents: 1 }, after: { cents: 2 } }),
  ]);
});

test('rows with different primary keys stay apart', () => {
  const changes = [
    row({ key: { id: 1 }, before: { id: 1, cents: 1 } }),
    row({ key: { id: 2 }, after: { id: 2, cents: 1 } }),
  ];
  expect(withJoinedUpdates(changes)).toEqual(changes);
});

test('a row that was removed without a successor has not been replaced', () => {
  const [removed, added] = [row({ before: { cents: 1 } }), row({ after: { cents: 2 } })];
  expect(replacedRowIn('db/wallet', [removed, added])).toEqual({ cents: 1 });
  expect(replacedRowIn('db/wallet', [removed])).toBeUndefined();
});
