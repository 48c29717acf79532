import { expect, onTestFinished, test } from 'vitest';
import type { Strategy } from '../../../sim/engine/run/strategy.ts';
import { describeUnknownStrategy, parseSeed } from '../../../sim/engine/search/seed.ts';
import { listStrategies, seedsBetween } from '../../../sim/engine/search/seeds.ts';
import { rotations, strategies } from '../../../sim/engine/search/strategies/index.ts';
import { runOf } from '../run/fixture.ts';

/** Adds a strategy to the table for the current test. */
function add(strategy: Strategy): void {
  for (const table of [strategies, rotations.longRuns] as Strategy[][]) {
    table.push(strategy);
    onTestFinished(() => void table.pop());
  }
}

const pausing: Strategy = {
  name: 'first-server',
  about: 'The first server is paused.',
  appliesTo: () => true,
  install({ world, nemesis }) {
    world.at(500_000, () =>
      nemesis?.inject({ kind: 'pause', targets: ['n1'] }, { label: 'first', forUs: 300_000 }),
    );
  },
};

test('an entry in the table is all that a new strategy needs', async () => {
  expect(describeUnknownStrategy('2+first-server')).toContain('events, priorities');
  add(pausing);
  expect(listStrategies([{}]).at(-1)).toEqual({
    name: 'first-server',
    about: pausing.about,
    suffix: '+first-server',
  });
  expect(seedsBetween(1, 3, {})).toEqual(['1', '2+first-server', '3']);
  expect(parseSeed('2+first-server~5.1')).toMatchObject({
    base: '2',
    strategy: { name: pausing.name },
    redraws: [{ atUs: 5 }],
  });
  expect(describeUnknownStrategy('2+first-server')).toBeUndefined();
  expect(describeUnknownStrategy('2+last-server')).toContain('first-server');
  const lines = ['nemesis: { faults: [pause], every: 1h }'];
  expect((await runOf({ lines, seed: '2+first-server' })).faults).toEqual({ pause: 1 });
  expect((await runOf({ lines, seed: '2' })).faults).toEqual({});
});

test('several subscribers hear of the same effects and draws', async () => {
  const heard = [0, 1].map(() => ({ effects: 0, draws: 0 }));
  add({
    ...pausing,
    install({ world }) {
      for (const counts of heard) {
        world.observers.subscribe({ effect: () => void counts.effects++ });
        world.choices.subscribe(() => void counts.draws++);
      }
    },
  });
  const { fingerprint } = await runOf({ seed: '2+first-server' });
  expect(Math.min(heard[0]!.effects, heard[0]!.draws)).toBeGreaterThan(10);
  expect(heard[1]).toEqual(heard[0]);
  expect(fingerprint).toBe((await runOf({ seed: '2' })).fingerprint);
});

test('a seed can name every strategy, and no two have the same name', () => {
  for (const strategy of strategies) expect(parseSeed(`17+${strategy.name}`).strategy).toBe(strategy);
});

test('a plus sign without the name of a strategy is part of the seed', () => {
  expect(parseSeed('a+b~5.1')).toMatchObject({ base: 'a+b', strategy: { name: 'random' } });
  expect(parseSeed('a+b+events')).toMatchObject({ base: 'a+b', strategy: { name: 'events' } });
  expect(describeUnknownStrategy('a+b')).toBeUndefined();
});
