import { describe, expect, test } from 'vitest';
import type { Operation } from '../../../../sim/check/history.ts';
import { growOnlySetEngine } from '../../../../sim/check/linearizable/engines/grow-only-set.ts';
import { setEngine } from '../../../../sim/check/linearizable/engines/set.ts';
import { modelNamed } from '../../../../sim/check/models/index.ts';
import { randomNumbers } from '../../random.ts';
import { compared, conflictOf, judged, type Subject } from './compare.ts';
import { largeHistory, manyOperations } from './histories.ts';
import { growingObject, setObject } from './objects.ts';

describe('sets', () => {
  const set = modelNamed('set');
  const subject: Subject = { engine: setEngine, model: set, specification: 'set' };
  const judge = (text: string) => judged(subject, text);

  test.each([
    ['independent elements', 'add 1 0-1 \n contains 2 → false 2-3 \n contains 1 → true 4-5'],
    ['concurrent additions', 'add 1 → true 0-9 \n add 1 → false 2-12'],
    ['a removal between two additions', 'add 1 → true 0-1 \n add 1 → true 2-9 \n remove 1 → true 3-8'],
    ['an unknown addition', 'add 1 0-? \n contains 1 → false 1-2 \n contains 1 → true 3-4'],
    ['an unknown removal between two additions', 'add 1 → true 0-1 \n remove 1 2-? \n add 1 → true 3-4'],
    ['reads of a set with one element', 'add 1 0-1 \n read → [1] 2-3 \n remove 1 4-5 \n read → [] 6-7'],
  ])('linearizable: %s', (_, text) => {
    expect(judge(text).verdict).toBe('linearizable');
  });

  test.each([
    ['still-there', 'add 1 → true 0-1 \n remove 1 → false 2-3 \n remove 1 → true 4-5'],
    ['not-there', 'add 1 → true 0-1 \n remove 1 → true 2-3 \n remove 1 → true 4-5'],
    ['still-there', 'add 1 → true 0-1 \n add 1 → true 2-3'],
    ['still-there', 'add 1 → true 0-1 \n contains 1 → false 2-3'],
    ['not-there', 'remove 1 → true 0-1'],
    ['read-of-unwritten', 'contains 1 → true 0-1'],
    ['stale-read', 'add 1 0-1 \n contains 1 → false 2-3'],
    ['stale-read', 'add 1 0-1 \n add 2 0-1 \n remove 1 2-3 \n read → [1] 4-5'],
    ['listed-twice', 'add 1 0-1 \n read → [1,1] 2-3'],
  ])('illegal: %s: %s', (rule, text) => {
    expect(judge(text)).toMatchObject({ verdict: 'illegal', rule });
  });

  test.each([
    ['reads of several elements', 'add 1 0-9 \n add 2 0-9 \n read → [1] 1-5 \n read → [2] 1-5'],
    ['only some changes have an answer', 'add 1 → true 0-1 \n remove 1 2-3'],
  ])('undecided: %s', (_, text) => {
    expect(judge(text).verdict).toBe('undecided');
  });

  const changes = ['add', 'remove', 'contains'];
  test.each([
    ['changes with answers', changes, true, 2, 0],
    ['changes with answers, some unknown', changes, true, 2, 3],
    ['changes without answers', changes, false, 2, 0],
    ['changes without answers, some unknown', changes, false, 2, 3],
    ['reads of one element', [...changes, 'read'], true, 1, 4],
    ['reads of two elements', [...changes, 'read'], true, 2, 4],
  ])('compared with the definition: %s', (_, functions, isAnswered, elements, unknownOneIn) => {
    const isRead = ({ f, type }: Operation): boolean => f === 'read' && type === 'ok';
    const tally = compared({
      ...subject,
      count: 8_000,
      shape: { unknownOneIn, wrongOneIn: isAnswered ? 4 : 1 },
      object: (random) => setObject(random, { functions, elements, isAnswered }),
      mayPass: (history) => elements > 1 && history.some(isRead),
    });
    expect(tally.undecided > 0).toBe(elements > 1 && functions.includes('read'));
    expect(Math.min(tally.linearizable, tally.illegal)).toBeGreaterThan(800);
    expect([...tally.rules.keys()]).toContain(isAnswered ? 'still-there' : 'stale-read');
  });

  test('an initial element', () => {
    const withOne = { ...subject, model: { ...set, initial: [1] } };
    expect(judged(withOne, 'contains 1 → true 0-1 \n remove 1 → true 2-3').verdict).toBe('linearizable');
    expect(judged(withOne, 'contains 1 → false 0-1').verdict).toBe('illegal');
  });

  test.each([true, false])('many operations of 50 clients on 100 elements, answers: %s', (isAnswered) => {
    const random = randomNumbers(3);
    const object = setObject(random, { functions: changes, elements: 100, isAnswered });
    const history = largeHistory(random, object, { operations: manyOperations, clients: 50 });
    expect(setEngine.judge(history, set)).toEqual({ verdict: 'linearizable' });
    // Two answers that contradict each other, whatever the set contained at the end.
    const late: Operation = {
      process: 999,
      f: 'contains',
      value: 7,
      type: 'ok',
      output: true,
      call: 1e9,
      return: 1e9,
    };
    const later = { ...late, output: false, call: 2e9, return: 2e9 };
    const conflict = conflictOf(setEngine.judge([...history, late, later], set));
    expect(conflict.includes(late) || conflict.includes(later)).toBe(true);
    expect(conflict.length).toBeLessThanOrEqual(6);
  });
});

describe('grow-only sets', () => {
  const growOnlySet = modelNamed('grow-only-set');
  const subject: Subject = { engine: growOnlySetEngine, model: growOnlySet, specification: 'set' };
  const judge = (text: string) => judged(subject, text);

  test.each([
    ['reads that grow', 'add 1 0-1 \n read → [1] 2-3 \n add 2 4-5 \n read → [2,1] 6-7'],
    ['reads during an addition', 'add 1 0-9 \n read → [] 1-2 \n read → [1] 3-4'],
    ['an element that is added again', 'add 1 0-1 \n read → [1] 2-3 \n add 1 4-5'],
    ['an unknown addition that took effect', 'add 1 8-9 \n add 1 0-? \n read → [1] 2-3'],
    ['an unknown addition that was never read', 'add 1 0-? \n read → [] 2-3'],
  ])('linearizable: %s', (_, text) => {
    expect(judge(text).verdict).toBe('linearizable');
  });

  test.each([
    ['read-of-unwritten', 'read → [1] 0-1'],
    ['listed-twice', 'add 1 0-1 \n read → [1,1] 2-3'],
    ['reads-disagree', 'add 1 0-9 \n add 2 0-9 \n read → [1] 1-2 \n read → [2] 3-4'],
    ['missing-element', 'add 1 0-1 \n read → [] 2-3'],
    ['missing-element', 'add 1 0-1 \n add 2 2-3 \n read → [2] 2-4 \n read → [1,2] 5-6'],
    ['missing-element', 'add 1 3-9 \n add 1 0-1 \n read → [] 2-3 \n read → [1] 2-5'],
    ['missing-element', 'add 1 0-? \n add 1 1-2 \n read → [] 3-4 \n read → [1] 2-5'],
    ['sets-reversed', 'add 1 0-9 \n read → [1] 1-2 \n read → [] 3-4'],
    ['sets-reversed', 'read → [1] 0-1 \n add 1 2-3'],
  ])('illegal: %s: %s', (rule, text) => {
    expect(judge(text)).toMatchObject({ verdict: 'illegal', rule });
  });

  test('undecided: additions with answers', () => {
    expect(judge('add 1 → true 0-1').verdict).toBe('undecided');
  });

  test.each([
    [0, 2, 0],
    [4, 2, 3],
    [4, 4, 4],
  ])(
    'compared with the definition: one in %i unknown, one in %i wrong',
    (unknownOneIn, wrongOneIn, elements) => {
      const isDistinct = elements === 0;
      const tally = compared({
        ...subject,
        count: 20_000,
        shape: { unknownOneIn, wrongOneIn },
        object: (random) =>
          isDistinct
            ? growingObject(random, 'add')
            : setObject(random, { functions: ['add', 'read'], elements, isAnswered: false }),
      });
      expect(tally.undecided).toBe(0);
      expect(Math.min(tally.linearizable, tally.illegal)).toBeGreaterThan(1000);
      // Prefixes of one list never disagree.
      for (const rule of ['missing-element', 'sets-reversed', ...(isDistinct ? [] : ['reads-disagree'])]) {
        expect(tally.rules.get(rule)).toBeGreaterThan(20);
      }
    },
  );

  test('many operations of 50 clients', () => {
    const random = randomNumbers(2);
    const object = growingObject(random, 'add', 2000);
    const history = largeHistory(random, object, { operations: manyOperations, clients: 50 });
    expect(growOnlySetEngine.judge(history, growOnlySet)).toEqual({ verdict: 'linearizable' });
    const at = history.findLastIndex(({ f }) => f === 'read');
    const last = history[at]!;
    const stale = { ...last, output: (last.output as unknown[]).toSpliced(1000, 1) };
    expect(conflictOf(growOnlySetEngine.judge(history.with(at, stale), growOnlySet))).toContain(stale);
  });
});
