import { expect, test } from 'vitest';
import { overlap, placeLabels } from '../../../reports/page/cluster/labels.ts';

const stage = { width: 800, height: 400, em: 16 };
const message = (text: string, x: number, y: number) => ({ text, at: { x, y }, width: 60 });

test('labels hide neither each other, nor a message, nor a machine', () => {
  const machine = { x: 200, y: 160, width: 100, height: 60 };
  const messages = [message('a', 200, 200), message('b', 205, 220), message('c', 210, 205)];
  const boxes = placeLabels(messages, [machine], stage).filter((box) => box !== undefined);
  const dots = messages.map(({ at }) => ({ ...at, width: 10, height: 10 }));
  expect(boxes.length).toBeGreaterThan(1);
  for (const box of boxes)
    expect([machine, ...dots, ...boxes].filter((other) => overlap(box, other))).toEqual([box]);
});

test('the messages of a broadcast share one label until they are far apart', () => {
  const messages = [message('vote', 200, 200), message('vote', 200, 250), message('vote', 500, 200)];
  expect(placeLabels(messages, [], stage).map(Boolean)).toEqual([true, false, true]);
});
