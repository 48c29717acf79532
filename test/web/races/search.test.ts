/** Which schedules become suspects, with a lab that only hands out data. */

import { expect, test } from 'vitest';
import { sequenceOf } from '../../../sim/web/races/experiment.ts';
import { ControlRuns } from '../../../sim/web/races/judge/controls.ts';
import { collisionItem } from '../../../sim/web/races/kinds/collision.ts';
import type { SearchContext } from '../../../sim/web/races/kinds/kind.ts';
import { subjectLike } from '../../../sim/web/races/kinds/kind.ts';
import type { InTurn } from '../../../sim/web/races/lab/bench.ts';
import { Abandoned } from '../../../sim/web/races/lab/lab.ts';
import { Routine } from '../../../sim/web/races/survey/routine.ts';
import { call, footprintOf, row, seen } from './observations.ts';

const round = ['c1', 'c2'].map((client) => ({ client, f: 'add' }));
const item = collisionItem(subjectLike(sequenceOf([round])));
const adding = (n: number, accesses = ['r db/usage', 'w db/usage']) =>
  seen(
    round.map(() => call(200, 0, { footprint: footprintOf(...accesses) })),
    [row('usage', { n: 0 }, { n })],
  );

/** @param collide gets the number of the collision, from 0. Serial orders always count to 2 */
function tried(collide: (index: number) => ReturnType<typeof adding>, isExhaustive = false) {
  let collisions = 0;
  const lab = {
    entries: new Map(),
    startUs: 0,
    concerns: [{ check: 'no-uncaught-error' }],
    retentionUsOf: () => 0,
    alwaysStartsFresh: () => false,
    untilRestored: (_: unknown, task: () => Promise<boolean>) => task(),
    observe: async (_: unknown, inTurn?: InTurn) => (inTurn ? adding(2) : collide(collisions++)),
  };
  const system = { announce() {}, support: { requests: [] }, ignore: [], scenario: { recoveryUs: 0 } };
  const context = {
    system,
    lab,
    isExhaustive,
    controls: new ControlRuns(lab as never),
    allowed: () => [],
    others: { read: [], routine: new Routine() },
  };
  return item.search(context as unknown as SearchContext);
}

test('a difference that the same interleaving does not show again is no suspect', async () => {
  expect((await tried((index) => adding(index === 0 ? 1 : 2))).suspects).toEqual([]);
});

test('a difference stays a suspect if its repetition has interleaved in another way', async () => {
  const { suspects } = await tried((index) => (index === 0 ? adding(1) : adding(2, ['w db/usage'])));
  expect(suspects).toHaveLength(1);
});

test('two suspects end an item, unless it is to be exhausted', async () => {
  expect(await tried(() => adding(1))).toMatchObject({ experiments: 2, isCutShort: true });
  expect(await tried(() => adding(1), true)).toMatchObject({ experiments: 4, isCutShort: false });
});

test('a schedule that crashes the program ends an item, unless it is to be exhausted', async () => {
  const crashingFirst = (index: number) => {
    if (index === 0) throw new Abandoned();
    return adding(1);
  };
  expect(await tried(crashingFirst)).toMatchObject({ suspects: [], endedBy: { check: 'no-uncaught-error' } });
  const exhausted = await tried(crashingFirst, true);
  expect([exhausted.experiments, exhausted.suspects.length, exhausted.endedBy]).toEqual([4, 3, undefined]);
});
