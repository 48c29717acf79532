/** When the machines a to e may disagree about a write. */
import { expect, test } from 'vitest';
import { type DisturbedWrite, mayDisagree, measureRedundancy } from '../../../races/recovery/quorums.ts';

const on = (machines: string, after: object = { text: 'hello' }) =>
  [...machines].map((machine) => ({ place: `${machine}/note`, after }));

const asking = (machines: string) =>
  ({ readWriteSet: [{ store: 'file', reads: on(machines).map(({ place }) => place), writes: [] }] }) as never;

const write: DisturbedWrite = {
  usual: [on('abc')],
  actual: on('bc'),
  reads: [asking('ab')],
  isAcknowledged: true,
  redundancy: 'unknown',
};

const measured = (dispensable: string, needed = '') => ({
  dispensable: [...dispensable],
  neededByReads: [...needed],
});

test.each<[string, Partial<DisturbedWrite>]>([
  ['an acknowledged write that a majority has', {}],
  ['a failed write that one of them has', { actual: on('c'), isAcknowledged: false }],
  [
    'a write that each stamps with its own time',
    { usual: [100, 200].map((at) => [...on('a', { at }), ...on('bc', { at: at + 1 })]) },
  ],
  ['a write that each signs with its name', { usual: [[...'abc'].flatMap((by) => on(by, { id: by }))] }],
  ['a write that a third one takes in place of the first', { usual: [on('ab')] }],
  ['a single copy that reads cannot do without', { actual: on('b'), redundancy: measured('abc', 'ab') }],
])('replicas may disagree about %s', (_, changed) => {
  expect(mayDisagree('a/note', { ...write, ...changed })).toBe(true);
});

test.each<[string, Partial<DisturbedWrite>]>([
  ['only half of them have an acknowledged write', { usual: [on('abcd')] }],
  ['a read may miss the majority', { usual: [on('abcde')], actual: on('cde') }],
  ['there are only two', { usual: [on('ab')], actual: on('b'), isAcknowledged: false }],
  [
    'they store different things, as shards do',
    { usual: [[...on('a', { amount: -5 }), ...on('bc', { amount: 5 })]] },
  ],
  [
    'reads can do without the only copy',
    { actual: on('c'), reads: [asking('abc')], redundancy: measured('abc', 'a') },
  ],
  [
    'neither writes nor reads can do without any of them',
    { isAcknowledged: false, redundancy: measured('d', 'abc') },
  ],
  [
    'a substitute has stored something else',
    { usual: [on('ab')], actual: [...on('b'), ...on('c', { text: 'bye' })], redundancy: measured('ab') },
  ],
  ['some read trusts a single one', { reads: [asking('ab'), asking('c')] }],
  ['no read asks them', { reads: [asking('de')] }],
])('each machine needs its change if %s', (_, changed) => {
  expect(mayDisagree('a/note', { ...write, ...changed })).toBe(false);
});

test.each([
  [3, true],
  [2, false],
])('if reads need %i of four replicas, two copies of a write are enough: %s', async (needed, expected) => {
  const reads = [asking('abcd')];
  const redundancy = await measureRedundancy(on('abcd'), reads, async ({ length: down }) => ({
    isAcknowledged: true,
    isShown: 4 - down >= needed,
    isUnreadable: 4 - down < needed,
  }));
  expect(mayDisagree('a/note', { ...write, usual: [on('abcd')], reads, redundancy })).toBe(expected);
});
