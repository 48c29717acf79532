import { describe, expect, test } from 'vitest';
import { LogMirror, Prefixes } from '../../sim/check/index.ts';

/** New objects each time. `2b` is another entry of term 2. */
const entriesOf = (log: string) =>
  log
    .split(' ')
    .filter(Boolean)
    .map((word) => ({ term: Number.parseInt(word, 10), command: word }));

/** Returns a function that mirrors the log of one more server of the same cluster. */
function cluster() {
  const prefixes = new Prefixes();
  return (log: string, snapshot?: { index: number; term: number }) => {
    const mirror = new LogMirror(prefixes);
    mirror.update(entriesOf(log), snapshot);
    return mirror;
  };
}

const numbersOf = (mirror: LogMirror, ...indexes: number[]) =>
  indexes.map((index) => mirror.prefixHashAt(index));
const agreement = (left: LogMirror, right: LogMirror, ...indexes: number[]) =>
  indexes.map((index) => left.prefixHashAt(index) === right.prefixHashAt(index));

test('prefixes have the same number exactly if all their entries are equal', () => {
  const server = cluster();
  expect(agreement(server('1 1 2'), server('1 1b 2'), 0, 1, 2, 3)).toEqual([true, true, false, false]);
});

test('an entry that is replaced in the middle of the same array changes all prefixes from there on', () => {
  const server = cluster();
  const [entries, mirror] = [entriesOf('1 1 2'), server('')];
  mirror.update(entries);
  entries[1] = { term: 1, command: '1b' };
  mirror.update(entries);
  expect(agreement(mirror, server('1 1 2'), 1, 2, 3)).toEqual([true, false, false]);
  expect(agreement(mirror, server('1 1b 2'), 3)).toEqual([true]);
});

test('a log that is cut off ends earlier', () => {
  const mirror = cluster()('1 1 2');
  mirror.update(entriesOf('1'));
  expect([mirror.lastIndex, mirror.termAt(1)]).toEqual([1, 1]);
});

test('new objects for the same entries change nothing, even if they are nested', () => {
  const mirror = cluster()('');
  const numberWith = (command: object) => {
    mirror.update([{ term: 1, ...command }]);
    return mirror.prefixHashAt(1);
  };
  const first = numberWith({ put: { key: 'x', value: 1 } });
  expect(numberWith({ put: { value: 1, key: 'x' } })).toBe(first);
  expect(numberWith({})).not.toBe(first);
  expect(numberWith({ put: { key: 'x', value: 2 } })).not.toBe(first);
});

describe('a snapshot', () => {
  test('of its own entries keeps the numbers of a log', () => {
    const server = cluster();
    server('1b 1 2');
    const mirror = server('1 1 2');
    const before = numbersOf(mirror, 2, 3);
    mirror.update(entriesOf('2'), { index: 2, term: 1 });
    expect([mirror.firstIndex, mirror.lastIndex, mirror.termAt(2)]).toEqual([3, 3, 1]);
    expect(numbersOf(mirror, 2, 3)).toEqual(before);
  });

  test('of another server stands for the entries of that one', () => {
    const server = cluster();
    const [leader, follower] = [server('1 2 2'), server('1 1')];
    follower.update(entriesOf('2'), { index: 2, term: 2 });
    expect(agreement(leader, follower, 2, 3)).toEqual([true, true]);
  });

  test('may be older after a restart', () => {
    const server = cluster();
    const [whole, mirror] = [server('1 1 2'), server('', { index: 3, term: 2 })];
    mirror.update(entriesOf('1 2'), { index: 1, term: 1 });
    expect(agreement(whole, mirror, 1, 2, 3)).toEqual([true, true, true]);
  });

  test('that is seen before its entries stands for the first ones that lead there, and for no others', () => {
    const server = cluster();
    const compacted = server('2', { index: 2, term: 1 });
    expect(agreement(compacted, server('1 1 2'), 2, 3)).toEqual([true, true]);
    expect(agreement(compacted, server('1 1b 2'), 2, 3)).toEqual([false, false]);
  });

  test('with a wrong term stands for other entries', () => {
    const server = cluster();
    const [sound, mirror] = [server('1 1 2'), server('1 1 2')];
    mirror.update(entriesOf('2'), { index: 2, term: 2 });
    expect(agreement(sound, mirror, 2, 3)).toEqual([false, false]);
  });
});
