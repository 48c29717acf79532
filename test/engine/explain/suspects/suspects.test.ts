/** A step is a suspect if its message has arrived in an order that passing runs seldom had. */
import { describe, expect, test } from 'vitest';
import { diagramOfSteps } from '../../../../reports/diagram.ts';
import { buildModel } from '../../../../reports/page/model.ts';
import { buildBoard } from '../../../../reports/page/moments.ts';
import { plainStyle } from '../../../../reports/style.ts';
import { counterexampleLines } from '../../../../reports/terminal/counterexample.ts';
import { diagramLines } from '../../../../reports/terminal/diagram-text.ts';
import { suspectStepsOf } from '../../../../reports/words/suspects.ts';
import { arrivalsIn } from '../../../../sim/engine/explain/suspects/orders.ts';
import {
  type CountedRun,
  orderCountsIn,
  rareOrdersIn,
} from '../../../../sim/engine/explain/suspects/rare-orders.ts';
import type { RareOrder } from '../../../../sim/engine/search/shrink/rare-order.ts';
import { Story, shownIn } from '../slice/story.ts';

/** n2 stores one copy after the other. */
function copying(versions: readonly number[], key = (_at: number) => 'a') {
  const story = new Story();
  const turns = versions.map((version, at) => {
    const turn = story.send(story.timer('n1'), 'n2', 'copy', { key: key(at), version });
    story.log('stored', { version });
    return turn;
  });
  return { story, turns };
}

describe('the order of an arrival', () => {
  const lastOrders = ({ record }: Story) => arrivalsIn(record).at(-1)!.orders;

  test('is older if an earlier message about the same key had a higher number', () => {
    expect(lastOrders(copying([2, 1]).story)).toEqual([{ type: 'older', message: 'copy', field: 'version' }]);
    expect(lastOrders(copying([1, 2]).story)).toEqual([]);
    expect(lastOrders(copying([2, 1], (at) => `key ${at}`).story)).toEqual([]);
  });

  test('is not older by the numbers of a client', () => {
    const { story } = copying([2]);
    story.send(story.timer('c1'), 'n2', 'copy', { key: 'a', version: 1 });
    story.log('stored');
    expect(lastOrders(story)).toEqual([]);
  });

  test('is nothing special if the receiver ignores the message', () => {
    const { story } = copying([2]);
    story.send(story.timer('n1'), 'n2', 'copy', { key: 'a', version: 1 });
    expect(lastOrders(story)).toEqual([]);
  });

  test('names the later message of the same sender that has overtaken it', () => {
    const story = new Story();
    const early = story.timer('n1');
    story.send(story.timer('n1'), 'n2', 'cancel');
    story.send(early, 'n2', 'reserve');
    story.log('reserved');
    expect(lastOrders(story)).toContainEqual({ type: 'overtaken', message: 'reserve', by: 'cancel' });
  });

  test('tells of a duplicate, and of a long delay', () => {
    const { story } = copying([1, 2, 3]);
    const sender = story.timer('n1');
    story.send(sender, 'n2', 'add', null, { packet: 99 });
    story.wait(100);
    story.send(sender, 'n2', 'add', null, { packet: 99 });
    story.log('added');
    expect(lastOrders(story).map(({ type }) => type)).toEqual(['duplicate', 'late']);
  });

  test('names a counter that goes down, even after a file operation, but no hash', () => {
    const story = new Story();
    story.timer('n2');
    story.expose({ applied: 7, hash: 2 ** 40 });
    story.turn('n2', 'disk', story.send(story.timer('n1'), 'n2', 'snapshot'));
    story.expose({ applied: 3, hash: 2 ** 39 });
    expect(lastOrders(story)).toEqual([{ type: 'setback', message: 'snapshot', field: 'applied' }]);
  });

  test('tells of a restart since the last message of its kind about the same thing', () => {
    const story = new Story();
    const copy = () => story.send(story.timer('n1'), 'n2', 'copy', { type: 'set', key: 'a' });
    copy();
    story.boot('n2');
    copy();
    expect(lastOrders(story)).toEqual([{ type: 'restart', message: 'copy', field: 'key' }]);
  });
});

const rising = (length: number) => Array.from({ length }, (_, at) => at);

const runOf = (versions: readonly number[], verdict: 'passed' | 'failed' = 'passed'): CountedRun => ({
  outcome: { verdict, events: 100 },
  orderCounts: orderCountsIn(copying(versions).story.record),
});

/** Compares a failure with runs that are all alike. */
async function compared(
  run: CountedRun | undefined,
  furtherEvents = 10_000,
  versions = [2, 1],
  passedSeeds: string[] = [],
) {
  const seeds: string[] = [];
  const count = async (seed: string) => {
    seeds.push(seed);
    return run;
  };
  const budget = { passedSeeds, furtherEvents, runEvents: 100 };
  return {
    rare: await rareOrdersIn(copying(versions).story.record, count, budget),
    runs: seeds.length,
    seeds,
  };
}

describe('an order is rare', () => {
  test('if passing runs had many such messages, but none in that order', async () => {
    expect((await compared(runOf(rising(10)))).rare).toMatchObject([
      { order: { type: 'older' }, host: 'n2', passing: { runs: 20, messages: 200, alike: 0 } },
    ]);
  });

  test('not if they often had it, which the first one may show', async () => {
    expect(await compared(runOf(rising(10).reverse()))).toMatchObject({ rare: [], runs: 1 });
  });

  test('not if they hardly had that kind of message', async () => {
    expect((await compared(runOf([1]), 500)).rare).toEqual([]);
  });

  test('not without passing runs, which are not sought for long', async () => {
    expect(await compared(runOf(rising(10), 'failed'))).toMatchObject({ rare: [], runs: 4 });
    expect(await compared(undefined)).toMatchObject({ rare: [], runs: 1 });
  });

  test('only if three passing runs fit into the budget', async () => {
    expect(await compared(runOf(rising(50)), 250)).toMatchObject({ rare: [], runs: 0 });
    expect(await compared(runOf(rising(50)), 350)).toMatchObject({ rare: [{}], runs: 3 });
  });

  test('also by the seeds that a sweep has seen pass, which come first and outside the budget', async () => {
    expect(await compared(runOf(rising(50)), 100, [2, 1], ['1', '7+events'])).toMatchObject({
      rare: [{}],
      seeds: ['1', '7+events', '2'],
    });
  });

  test('after a restart only if the evidence is ten times as strong', async () => {
    const { story } = copying([1]);
    story.boot('n2');
    story.send(story.timer('n1'), 'n2', 'copy', { key: 'a', version: 2 });
    const budget = { passedSeeds: [], furtherEvents: 10_000, runEvents: 100 };
    const rareAmong = (copies: number) =>
      rareOrdersIn(story.record, async () => runOf(rising(copies)), budget);
    expect([(await rareAmong(5)).length, (await rareAmong(20)).length]).toEqual([0, 1]);
  });

  test('and nothing runs for a failure whose messages have all arrived in order', async () => {
    expect(await compared(runOf(rising(10)), 10_000, [1, 2])).toMatchObject({ rare: [], runs: 0 });
  });
});

describe('suspects', () => {
  const { story, turns } = copying([5, 4, 3, 2, 1], (at) => `key ${at}`);
  const rareAt = (at: number, field = 'version'): RareOrder => ({
    order: { type: 'older', message: 'copy', field },
    host: 'n2',
    event: turns[at]?.event ?? -1,
    passing: { runs: 20, messages: 200, alike: 0 },
  });
  const counterexampleWith = (...rareOrders: RareOrder[]) =>
    story.counterexample(shownIn(turns), { rareOrders });
  const marked = (lines: readonly string[]) => lines.filter((line) => line.startsWith('▶'));
  const markedLines = (...rareOrders: RareOrder[]) =>
    marked(counterexampleLines({ counterexample: counterexampleWith(...rareOrders) }, undefined, plainStyle));

  test('are marked, and their reason follows the steps once', () => {
    expect(markedLines(rareAt(3), rareAt(1))).toEqual([
      expect.stringContaining('version 4'),
      expect.stringContaining('version 2'),
      expect.stringMatching(/older copy .* 20 passing runs, that never happened/),
    ]);
  });

  test('need evidence about a step that is shown', () => {
    expect([...markedLines(), ...markedLines(rareAt(99))]).toEqual([]);
  });

  test('are at most three, with at most two reasons', () => {
    expect(counterexampleWith(...rising(5).map((at) => rareAt(at))).suspects).toHaveLength(3);
    expect(counterexampleWith(...rising(5).map((at) => rareAt(at, `field ${at}`))).suspects).toHaveLength(2);
  });

  test('are marked in a diagram, and on a page', () => {
    const counterexample = counterexampleWith(rareAt(1));
    const diagram = diagramOfSteps(story.record, counterexample);
    expect(marked(diagramLines(diagram, plainStyle, suspectStepsOf(counterexample)))).toEqual([
      expect.stringContaining('version 4'),
    ]);
    const { moments, suspects } = buildBoard(buildModel(story.record as never), counterexample);
    expect(moments.flatMap(({ steps }) => steps).filter((step) => suspects.has(step))).toHaveLength(1);
  });
});
