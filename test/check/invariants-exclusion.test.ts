import { describe, expect, test } from 'vitest';
import {
  atMostOneInFlight,
  atomicCommitment,
  type Ballot,
  type Configuration,
  deletedStaysDeleted,
  disjointQuorums,
  type Holding,
  mutualExclusion,
  type NumberedConfiguration,
  quorumSizesProblem,
  successiveQuorumsMeet,
  type TableEntry,
  tableNeverGoesBack,
} from '../../sim/check/index.ts';
import { hostsIn, violationsIn } from './watched.ts';

describe('mutual exclusion', () => {
  const invariant = mutualExclusion('lock', 'One holder at a time.', (state) => state as Holding[]);
  const orders: Holding = { resource: 'orders' };
  const until = (seconds: number): Holding => ({ ...orders, untilUs: seconds * 1_000_000 });
  test('two machines that hold a lock at the same time', () => {
    expect(violationsIn(invariant, ['c1', [orders]], ['c2', [orders]])).toMatchObject([
      { about: { hosts: ['c1', 'c2'], key: 'orders', sinceUs: [0, 1_000_000] }, atUs: 1_000_000 },
    ]);
  });
  test('a holder that releases the lock, crashes, or holds another one', () => {
    expect(hostsIn(invariant, ['c1', [orders]], ['c1', []], ['c2', [orders]])).toEqual([]);
    expect(hostsIn(invariant, ['c1', [orders]], ['c1', 'down'], ['c2', [orders]])).toEqual([]);
    expect(hostsIn(invariant, ['c1', [orders]], ['c2', [{ resource: 'goods' }]])).toEqual([]);
  });
  test('leases of two holders never overlap', () => {
    expect(hostsIn(invariant, ['c1', [until(5)], 0], ['c2', [until(9)], 5])).toEqual([]);
    expect(hostsIn(invariant, ['c1', [until(5)], 0], ['c2', [until(9)], 4])).toEqual([['c1', 'c2']]);
  });
  test('a lease that is renewed too late', () => {
    expect(hostsIn(invariant, ['c1', [until(5)], 0], ['c2', [until(9)], 6], ['c1', [until(8)], 7])).toEqual([
      ['c2', 'c1'],
    ]);
  });
  test('an expired lease does not count, even if it is still shown', () => {
    expect(hostsIn(invariant, ['c1', [until(5)], 0], ['c2', [until(9)], 6], ['c1', [until(5)], 7])).toEqual(
      [],
    );
  });
  test('readers share', () => {
    const shared = { ...orders, isShared: true };
    expect(hostsIn(invariant, ['c1', [shared]], ['c2', [shared]])).toEqual([]);
    expect(hostsIn(invariant, ['c1', [shared]], ['c2', [orders]])).toHaveLength(1);
    expect(hostsIn(invariant, ['c1', [orders]], ['c2', [shared]])).toHaveLength(1);
  });
});

test('at most one load of a key is in flight, on all machines together', () => {
  const invariant = atMostOneInFlight('single-flight', 'One load a key.', (state) => state as string[]);
  expect(hostsIn(invariant, ['n1', ['a']], ['n2', ['b']], ['n1', []], ['n2', ['a', 'b']])).toEqual([]);
  expect(hostsIn(invariant, ['n1', ['a']], ['n2', ['a']])).toEqual([['n1', 'n2']]);
  expect(hostsIn(invariant, ['n1', ['a', 'a']])).toEqual([['n1']]);
  expect(hostsIn(invariant, ['n1', ['a']], ['n1', 'down'], ['n2', ['a']])).toEqual([]);
});

describe('numbers by name that never go back', () => {
  const table = (restarts: 'keep it' | 'may take it back') =>
    tableNeverGoesBack('fencing', 'Tokens never go back.', {
      noun: 'fencing token',
      of: 'keys',
      restarts,
      numbers: (state) => Object.entries(state as Record<string, number>),
    });
  const fencing = table('keep it');
  test('a token that is older than an accepted one', () => {
    expect(hostsIn(fencing, ['s', { x: 3 }], ['s', { x: 3, y: 1 }], ['s', { x: 4, y: 1 }])).toEqual([]);
    expect(hostsIn(fencing, ['s', { x: 3 }], ['s', {}], ['s', { x: 2 }])).toEqual([['s']]);
    expect(hostsIn(fencing, ['s', { x: 3 }], ['t', { x: 2 }])).toEqual([]);
  });
  test('after a restart', () => {
    expect(hostsIn(fencing, ['s', { x: 3 }], ['s', 'down'], ['s', { x: 2 }, 2, 2])).toHaveLength(1);
    expect(hostsIn(table('may take it back'), ['s', { x: 3 }], ['s', { x: 2 }, 2, 2])).toEqual([]);
    expect(hostsIn(table('may take it back'), ['s', { x: 3 }], ['s', { x: 2 }, 2, 1])).toHaveLength(1);
  });
  test('a table is read again only if its revision or the incarnation changes', () => {
    let reads = 0;
    const invariant = tableNeverGoesBack('fencing', 'Tokens never go back.', {
      noun: 'fencing token',
      restarts: 'keep it',
      of: 'keys',
      numbers(state) {
        reads++;
        return Object.entries(state as Record<string, number>).filter(([name]) => name === 'x');
      },
      revision: (state) => (state as { revision: number }).revision,
    });
    const shown = (revision: number, x: number) => ({ revision, x });
    expect(hostsIn(invariant, ['s', shown(1, 3)], ['s', shown(1, 3)], ['t', shown(1, 3)])).toEqual([]);
    expect(reads).toBe(2);
    expect(hostsIn(invariant, ['s', shown(1, 3)], ['s', shown(2, 2)])).toHaveLength(1);
    expect(hostsIn(invariant, ['s', shown(1, 3)], ['s', shown(1, 2), 1, 2])).toHaveLength(1);
  });
});

test('deleted stays deleted, even after the tombstone was dropped', () => {
  const invariant = deletedStaysDeleted(
    'deleted',
    'Deleted stays deleted.',
    (state) => state as TableEntry[],
  );
  const entry = (version: TableEntry['version'], isDeleted: boolean): TableEntry[] => [
    { key: 'm', version, isDeleted },
  ];
  expect(
    hostsIn(invariant, ['n1', entry(1, false)], ['n1', entry(2, true)], ['n1', []], ['n1', entry(3, false)]),
  ).toEqual([]);
  expect(hostsIn(invariant, ['n1', entry(2, true)], ['n1', []], ['n1', entry(1, false)])).toEqual([['n1']]);
  expect(hostsIn(invariant, ['n1', entry(2, true)], ['n2', entry(1, false)])).toEqual([]);
  // Versions with the same number are ordered by the number of their writers.
  const [earlier, later] = ['01 of n172', '01 of n39'];
  expect(hostsIn(invariant, ['n1', entry(earlier, true)], ['n1', entry(later, false)])).toEqual([]);
  expect(hostsIn(invariant, ['n1', entry(later, true)], ['n1', entry(earlier, false)])).toHaveLength(1);
});

describe('quorums', () => {
  test('R + W > N and W > N/2 (Gifford 1979)', () => {
    expect(quorumSizesProblem(3, 2, 2)).toBeUndefined();
    expect(quorumSizesProblem(5, 1, 5)).toBeUndefined();
    expect(quorumSizesProblem(3, 1, 2)).toBeDefined();
    expect(quorumSizesProblem(4, 3, 2)).toBeDefined();
    expect(quorumSizesProblem(3, 0, 4)).toBeDefined();
  });
  const group = (names: string): string[] => names.split('');
  test('majorities overlap if the configurations differ by one member, but not always if they differ by two', () => {
    expect(disjointQuorums([group('abc')], [group('abcd')])).toBeUndefined();
    expect(disjointQuorums([group('abc')], [group('abcde')])).toEqual([
      ['a', 'b'],
      ['c', 'd', 'e'],
    ]);
    expect(() => disjointQuorums([group('abcdefghijklmnopqrstu')], [])).toThrow(RangeError);
  });
  test('a joint configuration overlaps with both', () => {
    const joint: Configuration = [group('abc'), group('def')];
    expect(disjointQuorums(joint, [group('abc')])).toBeUndefined();
    expect(disjointQuorums(joint, [group('def')])).toBeUndefined();
    expect(disjointQuorums([group('def')], [group('abc')])).toBeDefined();
  });
  test('compared with all pairs of majorities', () => {
    const names = group('abcde');
    const all = Array.from({ length: 31 }, (_, bits) => names.filter((_, at) => ((bits + 1) >> at) & 1));
    for (const first of all) {
      for (const two of all) {
        const majorities = (of: string[]) =>
          all.filter((chosen) => chosen.every((name) => of.includes(name)) && 2 * chosen.length > of.length);
        const meet = majorities(first).every((left) =>
          majorities(two).every((right) => left.some((name) => right.includes(name))),
        );
        expect([first, two, disjointQuorums([first], [two]) === undefined]).toEqual([first, two, meet]);
      }
    }
  });
  test('successive configurations', () => {
    const invariant = successiveQuorumsMeet(
      'quorums',
      'They meet.',
      (state) => state as NumberedConfiguration,
    );
    const by = (number: number, ...groups: string[]): NumberedConfiguration => ({
      number,
      groups: groups.map(group),
    });
    expect(
      hostsIn(
        invariant,
        ['n1', by(1, 'abc')],
        ['n1', by(2, 'abcd')],
        ['n2', by(1, 'cba')],
        ['n2', by(3, 'bcd')],
      ),
    ).toEqual([]);
    expect(hostsIn(invariant, ['n1', by(1, 'abc')], ['n2', by(2, 'abcde')])).toEqual([['n1', 'n2']]);
    expect(hostsIn(invariant, ['n1', by(3, 'abc')], ['n2', by(2, 'def')])).toHaveLength(1);
    expect(hostsIn(invariant, ['n1', by(2, 'abc')], ['n2', by(2, 'abd')])).toEqual([['n1', 'n2']]);
    expect(
      hostsIn(invariant, ['n1', by(1, 'abc')], ['n2', by(3, 'abcde')], ['n3', by(2, 'abcd')]),
    ).toHaveLength(1);
  });
});

describe('atomic commitment (Bernstein, Hadzilacos & Goodman 1987, §7.3)', () => {
  const invariant = atomicCommitment('atomicity', 'All or nothing.', (state) => state as Ballot[]);
  const ballot = (more: Partial<Ballot>): Ballot[] => [{ transaction: 't', ...more }];
  const yes = ballot({ vote: 'yes' });
  const commit = ballot({ vote: 'yes', decision: 'commit' });
  const abort = ballot({ decision: 'abort' });
  test('AC1: all processes that reach a decision reach the same one', () => {
    expect(hostsIn(invariant, ['n1', yes], ['n2', yes], ['n1', commit], ['n2', commit])).toEqual([]);
    expect(violationsIn(invariant, ['n1', yes], ['n1', commit], ['n2', abort])).toMatchObject([
      { about: { hosts: ['n1', 'n2'], ids: ['t'], sinceUs: [1_000_000, 2_000_000] } },
    ]);
  });
  test('AC2: a process cannot reverse its decision', () => {
    expect(hostsIn(invariant, ['n1', abort], ['n1', 'down'], ['n1', commit, 2, 2])).toEqual([['n1']]);
  });
  test('AC2: a process cannot change its vote', () => {
    const no = ballot({ vote: 'no' });
    expect(hostsIn(invariant, ['n1', no], ['n1', 'down'], ['n1', no, 2, 2])).toEqual([]);
    expect(hostsIn(invariant, ['n1', no], ['n1', 'down'], ['n1', yes, 2, 2])).toEqual([['n1']]);
  });
  test('AC3: commit only if all processes voted yes', () => {
    expect(hostsIn(invariant, ['n2', ballot({ vote: 'no' })], ['n1', commit])).toEqual([['n2', 'n1']]);
    const decided = ballot({ participants: ['n1', 'n2'], decision: 'commit' });
    expect(hostsIn(invariant, ['n1', yes], ['c', decided])).toEqual([['c', 'n2']]);
    const forgotten = hostsIn(
      invariant,
      ['n1', yes],
      ['n2', yes],
      ['n2', 'down'],
      ['n2', []],
      ['c', decided],
    );
    expect(forgotten).toEqual([]);
  });
  test('a transaction may abort although all have voted yes', () => {
    const aborted = ballot({ participants: ['n1', 'n2'], decision: 'abort' });
    expect(hostsIn(invariant, ['n1', yes], ['n2', yes], ['c', aborted])).toEqual([]);
  });
});
