/** The moment that decided a failure. */
import { expect, test } from 'vitest';
import { pointOfNoReturn, redrawnRunsMax, type TraceEvent } from '../../../sim/engine/index.ts';

const at = { seq: 1, event: 1, cause: 0, atUs: 612_345, host: 'n1' };
const kill: TraceEvent = { ...at, type: 'kill', incarnation: 1, storage: 'keep', changesLost: 0 };
const timer: TraceEvent = { seq: 2, event: 2, cause: 1, atUs: 612_345, type: 'timer', host: 'n1' };

/** Runs that fail with these odds before and after a time. */
const search = (atUs: number, [before, after]: readonly [number, number]) => {
  let runs = 0;
  const found = pointOfNoReturn('17', 1_000_000, [timer, kill], async (seeds) =>
    seeds.map((seed) => {
      runs += 1;
      const [keptUs, number] = seed.slice('17~'.length).split('.').map(Number);
      return (number! % 10) / 10 < (keptUs! > atUs ? after : before);
    }),
  );
  return found.then((moment) => ({ moment, runs }));
};

test('it is found to the millisecond, with what happened then', async () => {
  const { moment, runs } = await search(612_345, [0.1, 1]);
  expect(moment?.jump?.before.atUs).toBeLessThanOrEqual(612_345);
  expect(moment?.jump?.after.atUs).toBeGreaterThan(612_345);
  expect(moment!.jump!.after.atUs - moment!.jump!.before.atUs).toBeLessThanOrEqual(1000);
  expect(moment?.events[0]).toBe(kill);
  expect(runs).toBeLessThanOrEqual(redrawnRunsMax(1_000_000));
});

test('there is none if the share of failures rises little by little', async () => {
  const { moment } = await search(500_000, [0.5, 0.6]);
  expect(moment?.samples.length).toBeGreaterThan(8);
  expect(moment?.jump).toBeUndefined();
});

test('a scenario that always fails is not examined further', async () => {
  const { moment, runs } = await search(500_000, [1, 1]);
  expect(moment).toBeUndefined();
  expect(runs).toBeLessThan(60);
});
