/** How a strategy decides when clients act, shown with made-up clients whose timers fire at once. */
import { expect, test } from 'vitest';
import { Pacing, type ReadOrWrite } from '../../../../sim/engine/run/drivers/pacing.ts';
import type { ClientCommand, Reply } from '../../../../sim/engine/scenario/catalogue/session.ts';
import type { Incarnation } from '../../../../sim/engine/world/machines/incarnation.ts';
import type { Machine } from '../../../../sim/engine/world/machines/machine.ts';

const operations: Record<string, readonly [ClientCommand, Reply]> = {
  look: [{ f: 'look' }, { value: 1 }],
  store: [{ f: 'store', value: 1 }, {}],
  clear: [{ f: 'clear' }, {}],
};

function setUp() {
  const pacing = new Pacing();
  const [delays, deadlines] = [[] as number[], [] as (() => void)[]];
  const client = { world: { nowUs: 0, at: (_: number, task: () => void) => deadlines.push(task) } };
  const generator = pacing.add(client as unknown as Machine, { alive: true } as Incarnation, (ms, task) => {
    delays.push(ms);
    task();
  });
  const performed: string[] = [];
  const ask = (name: string) =>
    generator.ask(operations[name]![0], async (onEnd) => {
      performed.push(name);
      onEnd(operations[name]![1]);
      return operations[name]![1];
    });
  /** The names among which it chooses when it is released. It then takes `name`. */
  async function round(
    wanted: ReadOrWrite | undefined,
    name: string,
    weights = { look: 1, store: 1, clear: 1 },
  ) {
    const thought = generator.think(100);
    generator.release(wanted);
    await thought;
    let offered: string[] = [];
    const choice = generator.choose<string>(weights, (some) => {
      offered = Object.keys(some).filter((key) => some[key] !== 0);
      return name;
    });
    await ask(choice);
    return offered;
  }
  return { pacing, generator, delays, deadlines, performed, ask, round };
}

test('a directed client waits until it is released or set free, and no two go on at the same instant', async () => {
  const { pacing, generator, delays } = setUp();
  await generator.think(100);
  pacing.isDirected = true;
  const first = generator.think(100);
  expect(pacing.waiting).toEqual([generator]);
  generator.release();
  await first;
  const second = generator.think(100);
  pacing.free();
  await second;
  expect(delays).toEqual([100, 0.005, 0.01]);
});

test('it learns which choices are reads, and then only offers the wanted ones', async () => {
  const { pacing, round } = setUp();
  pacing.isDirected = true;
  expect(await round('read', 'store')).toEqual(['look', 'store', 'clear']);
  expect(await round('read', 'clear')).toEqual(['look', 'clear']);
  expect(await round('read', 'look')).toEqual(['look']);
  expect(await round('write', 'store')).toEqual(['store', 'clear']);
  expect(await round(undefined, 'store')).toEqual(['look', 'store', 'clear']);
});

test('it never offers a choice whose weight is 0', async () => {
  const { pacing, round } = setUp();
  pacing.isDirected = true;
  for (const name of Object.keys(operations)) await round(undefined, name);
  expect(await round('read', 'store', { look: 0, store: 1, clear: 0 })).toEqual(['store']);
});

test('a client is held between the operations of a group only where that is allowed, and only for so long', async () => {
  const { pacing, round, ask, performed, deadlines } = setUp();
  pacing.isDirected = true;
  await round(undefined, 'look');
  await ask('store');
  pacing.holdUsMax = () => 5000;
  const held = ask('clear');
  await Promise.resolve();
  expect(performed).toEqual(['look', 'store']);
  deadlines[0]!();
  await held;
  expect(performed).toEqual(['look', 'store', 'clear']);
});

test('an operation never overtakes one that is held', async () => {
  const { pacing, round, ask, performed } = setUp();
  pacing.isDirected = true;
  pacing.holdUsMax = () => Number.POSITIVE_INFINITY;
  await round(undefined, 'look');
  await Promise.all([ask('store'), ask('clear')]);
  expect(performed).toEqual(['look', 'store', 'clear']);
});

test('a generator that thinks twice at a time is set free twice', async () => {
  const { pacing, generator } = setUp();
  pacing.isDirected = true;
  const both = Promise.all([generator.think(1), generator.think(1)]);
  pacing.free();
  expect(await both).toHaveLength(2);
});

test('only the first key after a pause is chosen, so that a generator can still draw two different ones', () => {
  const { pacing, generator } = setUp();
  pacing.keyPlace = 7;
  const places = [generator.keyPlace(1), generator.keyPlace(2)];
  void generator.think(1);
  expect([...places, generator.keyPlace(3)]).toEqual([7, 2, 7]);
});
