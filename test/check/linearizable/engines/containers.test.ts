import { describe, expect, test } from 'vitest';
import { priorityQueueEngine } from '../../../../sim/check/linearizable/engines/priority-queue.ts';
import { repeatingQueueEngine } from '../../../../sim/check/linearizable/engines/queue.ts';
import { stackEngine } from '../../../../sim/check/linearizable/engines/stack.ts';
import { modelNamed } from '../../../../sim/check/models/index.ts';
import { randomNumbers } from '../../random.ts';
import { compared, judged, type Subject } from './compare.ts';
import { largeHistory, manyOperations } from './histories.ts';
import { container } from './objects.ts';

const stack: Subject = { engine: stackEngine, model: modelNamed('stack'), specification: 'stack' };
const priorities: Subject = {
  engine: priorityQueueEngine,
  model: modelNamed('priority-queue'),
  specification: 'priorities',
};

describe('stacks', () => {
  test.each([
    ['last in, first out', 'push 1 0-1 \n push 2 2-3 \n pop → 2 4-5 \n pop → 1 6-7 \n pop → null 8-9'],
    ['concurrent pushes in either order', 'push 1 0-3 \n push 2 0-3 \n pop → 1 4-5 \n pop → 2 6-7'],
    ['a pop of a value that is being pushed', 'push 1 0-1 \n push 2 2-9 \n pop → 2 3-4 \n pop → 1 5-6'],
    ['an unknown pop that took effect', 'push 1 0-1 \n push 2 2-3 \n pop 4-? \n pop → 1 5-6'],
    [
      'a repeated value',
      'push 1 0-1 \n push 2 2-3 \n push 1 4-5 \n pop → 1 6-7 \n pop → 2 8-9 \n pop → 1 10-11',
    ],
  ])('linearizable: %s', (_, text) => {
    expect(judged(stack, text).verdict).toBe('linearizable');
  });
  test.each([
    ['first in, first out', 'push 1 0-1 \n push 2 2-3 \n pop → 1 4-5'],
    ['a value that was never pushed', 'push 1 0-1 \n pop → 2 2-3'],
    ['a value that is popped twice', 'push 1 0-1 \n pop → 1 2-3 \n pop → 1 4-5'],
    ['an empty answer from a stack that is not', 'push 1 0-1 \n pop → null 2-3 \n pop → 1 4-5'],
    [
      'values that hold each other down',
      'push 1 0-1 \n push 2 2-3 \n push 3 2-3 \n pop → 2 4-5 \n pop → 1 6-7 \n pop → 3 8-9',
    ],
  ])('illegal: %s', (_, text) => {
    expect(judged(stack, text).verdict).toBe('illegal');
  });
});

describe('priority queues', () => {
  test.each([
    ['the smallest first', 'insert 3 0-1 \n insert 1 2-3 \n remove-min → 1 4-5 \n remove-min → 3 6-7'],
    ['a smaller value that comes too late', 'insert 3 0-1 \n insert 1 2-9 \n remove-min → 3 4-5'],
    [
      'an unknown removal that took effect',
      'insert 3 0-1 \n insert 1 0-1 \n remove-min 2-? \n remove-min → 3 4-5',
    ],
  ])('linearizable: %s', (_, text) => {
    expect(judged(priorities, text).verdict).toBe('linearizable');
  });
  test.each([
    [
      'a smaller value was inside',
      'insert 3 0-1 \n insert 1 2-3 \n remove-min → 3 4-5 \n remove-min → 1 6-7',
    ],
    [
      'some smaller value was always inside',
      'insert 9 0-1 \n insert 1 0-1 \n insert 2 2-3 \n remove-min → 1 4-5 \n remove-min → 9 3-7 \n remove-min → 2 8-9',
    ],
    ['nothing was found although something was inside', 'insert 1 0-1 \n remove-min → null 2-3'],
  ])('illegal: %s', (_, text) => {
    expect(judged(priorities, text).verdict).toBe('illegal');
  });
});

const queue: Subject = { engine: repeatingQueueEngine, model: modelNamed('queue'), specification: 'queue' };

describe.each([
  ['queue', queue],
  ['stack', stack],
  ['priority-queue', priorities],
] as const)('%s: compared with the definition', (kind, subject) => {
  test.each([
    [0, 0, 0],
    [0, 4, 0],
    [4, 5, 0],
    [0, 5, 3],
    [5, 5, 3],
  ])('one in %i unknown, one in %i wrong, one in %i repeated', (unknownOneIn, wrongOneIn, repeatOneIn) => {
    const tally = compared({
      ...subject,
      count: 4000,
      shape: { unknownOneIn, wrongOneIn },
      object: (random) => container(random, kind, repeatOneIn),
    });
    expect(tally.undecided).toBe(0);
    expect(tally.linearizable).toBeGreaterThan(500);
    if (wrongOneIn > 0) expect(tally.illegal).toBeGreaterThan(200);
  });

  test('large histories', () => {
    const random = randomNumbers(1);
    const history = largeHistory(random, container(random, kind), {
      operations: manyOperations,
      clients: 20,
    });
    expect(subject.engine.judge(history, subject.model)).toEqual({ verdict: 'linearizable' });
  });
});
