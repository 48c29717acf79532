import { describe, expect, test } from 'vitest';
import { linearizable, modelNamed, type Operation } from '../../../sim/check/index.ts';
import { timeline } from '../timeline.ts';

/** Histories that a model accepts, and histories that it rejects, by what they show. */
interface Cases {
  readonly accepts: Readonly<Record<string, string>>;
  readonly rejects: Readonly<Record<string, string>>;
}

const definitions: Readonly<Record<string, Cases>> = {
  'append-kv': {
    accepts: {
      'appends, one after the other': 'c1: [get x -> ""] [append x "a"] [append x "b"] [get x -> "ab"]',
      'a put between appends': 'c1: [append x "a"] [put x "b"] [append x "c"] [get x -> "bc"]',
      'concurrent appends in either order': `
        c1: [append x "a"] [get x -> "ba"]
        c2: [append x "b"]`,
      'an unknown append that takes effect late':
        'c1: [append x "a" ?]\nc2:        [get x -> ""] [get x -> "a"]',
    },
    rejects: {
      'appends in the wrong order': 'c1: [append x "a"] [append x "b"] [get x -> "ba"]',
      'an append that takes effect twice': 'c1: [append x "a" ?]\nc2:           [get x -> "aa"]',
    },
  },
  'multi-register': {
    accepts: {
      'several registers at once':
        'c1: [write [["x",1],["y",2]]] [read ["y","x"] -> [["y",2],["x",1]]] [read ["z"] -> [["z",null]]]',
      'a write to some of the registers':
        'c1: [write [["x",1],["y",1]]] [write [["x",2]]] [read -> [["x",2],["y",1]]]',
    },
    rejects: {
      'a read of half a write': `
        c1: [write [["x",1],["y",1]]]
        c2:    [read -> [["x",1],["y",null]]]`,
      'reads that disagree on the order of two writes': `
        c1: [write [["x",1]]] [read -> [["x",1],["y",null]]]
        c2: [write [["y",1]]] [read -> [["x",null],["y",1]]]`,
    },
  },
  counter: {
    accepts: {
      'a sum that begins at 0': 'c1: [read -> 0] [add 5] [increment] [decrement 2] [add -3] [read -> 1]',
      'an unknown addition that takes effect late': 'c1: [add 2 ?]\nc2:       [read -> 0] [read -> 2]',
      'two unknown additions that take effect': 'c1: [add 1 ?]\nc2: [add 1 ?]\nc3:       [read -> 2]',
    },
    rejects: {
      'an addition that takes effect twice': 'c1: [add 2 ?]\nc2:       [read -> 4]',
      'an addition that is undone': 'c1: [add 2 ?]\nc2:       [read -> 2] [read -> 0]',
      'a lost addition': 'c1: [add 1] [add 1] [read -> 1]',
    },
  },
  set: {
    accepts: {
      'additions and removals': 'c1: [add 1] [add 2] [remove 1] [read -> [2]] [contains 1 -> false]',
      'reads in any order': 'c1: [add 2] [add 1] [read -> [2,1]] [read -> [1,2]]',
      'changes that return whether they changed anything':
        'c1: [add 1 -> true] [add 1 -> false] [remove 1 -> true]',
    },
    rejects: {
      'an element that was removed': 'c1: [add 1] [remove 1] [contains 1 -> true]',
      'an element that is listed twice': 'c1: [add 1] [add 1] [read -> [1,1]]',
      'two removals that both succeed': `
        c1: [add 1] [remove 1 -> true]
        c2:         [remove 1 -> true]`,
      'a read of elements that were never present together': `
        c1: [add 1] [add 2] [remove 1]
        c2:    [read -> [2]] [read -> [1,2]]`,
    },
  },
  'grow-only-set': {
    accepts: {
      'reads that grow': 'c1: [add 1] [read -> [1]] [add 2] [read -> [2,1]]',
      'an unknown addition that takes effect late': 'c1: [add 1 ?]\nc2:       [read -> []] [read -> [1]]',
    },
    rejects: {
      'an element that disappears': 'c1: [add 1 ?]\nc2:       [read -> [1]] [read -> []]',
      'reads that disagree on the order of two additions': `
        c1: [add 1] [read -> [1]]
        c2: [add 2] [read -> [2]]`,
    },
  },
  'append-list': {
    accepts: {
      'repeated elements, in order': 'c1: [append 1] [append 2] [append 1] [read -> [1,2,1]]',
      'null instead of an empty list': 'c1: [read -> null] [append 1] [read -> [1]]',
    },
    rejects: {
      'reads that disagree on the order': `
        c1: [append 1] [read -> [1]]
        c2: [append 2] [read -> [2,1]]`,
      'an element that moves': 'c1: [append 1 ?]\nc2:      [read -> [1]] [append 2] [read -> [2,1]]',
    },
  },
  queue: {
    accepts: {
      'first in, first out': 'c1: [enqueue 1] [enqueue 2] [dequeue -> 1] [dequeue -> 2] [dequeue -> null]',
      'concurrent enqueues in either order': `
        c1: [enqueue 1] [dequeue -> 2]
        c2: [enqueue 2] [dequeue -> 1]`,
      'an unknown dequeue that took effect': `
        c1: [enqueue 1] [enqueue 2] [dequeue ?]
        c2:                               [dequeue -> 2]`,
    },
    rejects: {
      'last in, first out': 'c1: [enqueue 1] [enqueue 2] [dequeue -> 2]',
      'a value that is dequeued twice': 'c1: [enqueue 1] [dequeue -> 1] [dequeue -> 1]',
      'an empty answer from a queue that is not': 'c1: [enqueue 1] [dequeue -> null] [dequeue -> 1]',
    },
  },
  stack: {
    accepts: { 'last in, first out': 'c1: [push 1] [push 2] [pop -> 2] [pop -> 1] [pop -> null]' },
    rejects: { 'first in, first out': 'c1: [push 1] [push 2] [pop -> 1]' },
  },
  'priority-queue': {
    accepts: {
      'the smallest first':
        'c1: [insert 3] [insert 10] [insert 2] [remove-min -> 2] [remove-min -> 3] [remove-min -> 10]',
    },
    rejects: { 'the oldest first': 'c1: [insert 3] [insert 2] [remove-min -> 3]' },
  },
  mutex: {
    accepts: {
      'one holder after the other': 'c1: [acquire] [release]\nc2:                     [acquire] [release]',
      'an acquisition that is refused while the lock is held':
        'c1: [acquire]      [release]\nc2:    [acquire -> false]',
      'an unknown release that took effect': 'c1: [acquire] [release ?]\nc2:               [acquire]',
    },
    rejects: {
      'two holders': 'c1: [acquire]\nc2:            [acquire]',
      'a release of a free lock': 'c1: [release]',
      'an acquisition that is refused while the lock is free': 'c1: [acquire -> false]',
    },
  },
  'reentrant-mutex': {
    accepts: {
      'a holder that acquires and releases it twice': `
        c1: [acquire] [acquire] [release] [release]
        c2:                                         [acquire]`,
    },
    rejects: {
      'a second holder after only one of two releases':
        'c1: [acquire] [acquire] [release]\nc2:                                  [acquire]',
      'a release by another process': 'c1: [acquire]\nc2:             [release]',
    },
  },
  'read-write-lock': {
    accepts: {
      'several readers': 'c1: [acquire-read]\nc2:     [acquire-read]\nc3:                     [acquire-read]',
      'a writer after a reader': `
        c1: [acquire-read] [release-read]
        c2:     [acquire-write -> false]  [acquire-write] [release-write]`,
    },
    rejects: {
      'a reader and a writer': 'c1: [acquire-write]\nc2:                     [acquire-read]',
      'two writers': 'c1: [acquire-write]\nc2:                     [acquire-write]',
    },
  },
  'fencing-lock': {
    accepts: {
      'tokens that rise': 'c1: [acquire -> 1] [release]\nc2:                            [acquire -> 5]',
      'an unknown acquisition between two tokens': `
        c1: [acquire -> 1] [release] [acquire ?]
        c2:                                [release] [acquire -> 2]`,
    },
    rejects: {
      'a repeated token': 'c1: [acquire -> 1] [release] [acquire -> 1]',
      'a smaller token': 'c1: [acquire -> 7] [release] [acquire -> 3]',
      'two holders': 'c1: [acquire -> 1] [acquire -> 2]',
    },
  },
  semaphore: {
    accepts: { 'a permit that is released and acquired again': 'c1: [acquire] [release] [acquire]' },
    rejects: {
      'more permits than there are': 'c1: [acquire] [acquire]',
      'a release without an acquisition': 'c1: [release]',
    },
  },
  'unique-ids': {
    accepts: { 'ids in any order': 'c1: [generate -> 3] [generate -> 1] [generate ?]\nc2: [generate -> 2]' },
    rejects: { 'a repeated id': 'c1: [generate -> 3]\nc2: [generate -> 3]' },
  },
  'rising-ids': {
    accepts: {
      'ids that rise': 'c1: [generate -> 3] [generate -> 7]',
      'concurrent ids in either order': 'c1: [generate -> 3]\nc2: [generate -> 1]',
    },
    rejects: {
      'a smaller id': 'c1: [generate -> 3] [generate -> 1]',
      'a repeated id': 'c1: [generate -> 3]\nc2: [generate -> 3]',
    },
  },
};

describe.each(Object.entries(definitions))('%s', (name, { accepts, rejects }) => {
  const model = modelNamed(name);
  test.each(Object.entries(accepts))('accepts %s', (_, picture) => {
    expect(linearizable(timeline(picture), model).verdict).toBe('passed');
  });
  test.each(Object.entries(rejects))('rejects %s', (_, picture) => {
    expect(linearizable(timeline(picture), model).verdict).toBe('failed');
  });
});

test('a semaphore with three permits', () => {
  const three = { ...modelNamed('semaphore'), initial: [3, 0] };
  expect(linearizable(timeline('c1: [acquire 2] [acquire]'), three).verdict).toBe('passed');
  expect(linearizable(timeline('c1: [acquire 2] [acquire 2]'), three).verdict).toBe('failed');
  expect(linearizable(timeline('c1: [acquire 2] [acquire 2 -> false]'), three).verdict).toBe('passed');
});

describe('operations that a model does not understand', () => {
  test.each([
    ['append-kv', 'put', 1, null],
    ['append-kv', 'get', undefined, 7],
    ['multi-register', 'write', ['x', 1], null],
    ['multi-register', 'read', ['x'], 1],
    ['counter', 'add', 'one', null],
    ['counter', 'read', undefined, null],
    ['set', 'add', undefined, null],
    ['set', 'contains', 1, 'yes'],
    ['grow-only-set', 'read', undefined, 1],
    ['append-list', 'read', undefined, 1],
    ['queue', 'enqueue', null, null],
    ['priority-queue', 'insert', 'a', null],
    ['fencing-lock', 'acquire', undefined, 'x'],
    ['semaphore', 'acquire', -1, null],
    ['unique-ids', 'generate', undefined, null],
    ['rising-ids', 'generate', undefined, 'a'],
    ['stack', 'peek', undefined, null],
  ])('%s: %s %j -> %j', (name, f, value, output) => {
    const operation: Operation = { process: 0, f, value, output, type: 'ok', call: 0, return: 1 };
    expect(() => linearizable([operation], modelNamed(name))).toThrow(
      expect.objectContaining({ name: 'HistoryError', at: 0 }),
    );
  });
});
