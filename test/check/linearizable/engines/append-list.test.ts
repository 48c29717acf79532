import { expect, test } from 'vitest';
import { appendListEngine } from '../../../../sim/check/linearizable/engines/append-list.ts';
import { modelNamed } from '../../../../sim/check/models/index.ts';
import { randomNumbers } from '../../random.ts';
import { compared, conflictOf, judged, type Subject } from './compare.ts';
import { largeHistory, manyOperations } from './histories.ts';
import { growingObject } from './objects.ts';

const list = modelNamed('append-list');
const subject: Subject = { engine: appendListEngine, model: list, specification: 'list' };
const judge = (text: string) => judged(subject, text);

test.each([
  ['no reads', 'append 1 0-1 \n append 2 2-3'],
  ['prefixes of one list', 'append 1 0-9 \n append 2 0-9 \n read → [2] 1-2 \n read → [2,1] 3-4'],
  ['an append after the last read', 'append 1 0-1 \n read → [1] 2-3 \n append 2 4-5'],
  ['an unknown append that was never read', 'append 1 0-? \n read → [] 2-3'],
  ['an unknown append that took effect', 'append 1 0-? \n read → [] 2-3 \n read → [1] 4-5'],
  ['null, which is an empty list', 'read → null 0-1 \n append 1 0-1'],
])('linearizable: %s', (_, text) => {
  expect(judge(text).verdict).toBe('linearizable');
});

test.each([
  ['read-of-unwritten', 'read → [1] 0-1'],
  ['no-prefix', 'append 1 0-9 \n append 2 0-9 \n read → [1] 1-2 \n read → [2,1] 3-4'],
  ['no-prefix', 'append 1 0-9 \n append 2 0-9 \n read → [1,2] 1-2 \n read → [2,1] 3-4'],
  ['appended-once-read-twice', 'append 1 0-1 \n read → [1,1] 2-3'],
  ['appended-too-late', 'append 1 0-1 \n append 2 2-3 \n read → [2,1] 4-5'],
  ['appended-too-late', 'append 1 0-1 \n read → [] 2-3'],
  ['appended-too-late', 'append 1 0-1 \n append 2 2-3 \n read → [2] 4-5'],
  ['stale-or-early-read', 'append 1 0-9 \n read → [1] 1-2 \n read → [] 3-4'],
  ['stale-or-early-read', 'read → [1] 1-2 \n append 1 3-4'],
])('illegal: %s: %s', (rule, text) => {
  expect(judge(text)).toMatchObject({ verdict: 'illegal', rule });
});

test('undecided: an element that is appended twice', () => {
  expect(judge('append 1 0-1 \n append 1 2-3 \n read → [1,1] 4-5').verdict).toBe('undecided');
});

test.each([
  [0, 2],
  [3, 1],
])('compared with the definition: one in %i unknown', (unknownOneIn, wrongOneIn) => {
  const tally = compared({
    ...subject,
    count: 20_000,
    shape: { unknownOneIn, wrongOneIn },
    object: (random) => growingObject(random, 'append'),
  });
  expect(tally.undecided).toBe(0);
  expect(Math.min(tally.linearizable, tally.illegal)).toBeGreaterThan(1500);
  for (const rule of ['no-prefix', 'appended-too-late', 'stale-or-early-read']) {
    expect(tally.rules.get(rule)).toBeGreaterThan(30);
  }
});

test('many operations of 50 clients', () => {
  const random = randomNumbers(2);
  const object = growingObject(random, 'append', 2000);
  const history = largeHistory(random, object, { operations: manyOperations, clients: 50 });
  expect(appendListEngine.judge(history, list)).toEqual({ verdict: 'linearizable' });
  const at = history.findLastIndex(({ f }) => f === 'read');
  const last = history[at]!;
  const stale = { ...last, output: (last.output as unknown[]).slice(0, 1000) };
  expect(conflictOf(appendListEngine.judge(history.with(at, stale), list))).toContain(stale);
});
