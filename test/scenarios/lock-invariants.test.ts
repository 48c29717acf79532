import { describe, expect, test } from 'vitest';
import { sectionsView } from '../../protocols/locks/local/sections.ts';
import { replicatedView } from '../../protocols/locks/replicated/server.ts';
import { lockTableView } from '../../protocols/locks/table.ts';
import { raftView } from '../../protocols/raft/view.ts';
import { lockChecks, noOvertaking } from '../../scenarios/locks/invariants.ts';
import { holderNamed, lockKept, lockTaken, lockUsable } from '../../scenarios/locks/kept-invariant.ts';
import { sectionsAreExclusive } from '../../scenarios/locks/section-invariants.ts';
import { lockHolderView } from '../../scenarios/locks/workload.ts';
import type { Invariant, Observation, Subject } from '../../sim/engine/index.ts';
import { alwaysNamed, cameIn, hostsIn, sometimesNamed } from '../check/watched.ts';
import { partialView } from './partial-view.ts';

/** What the violations are about, if hosts expose these states one after another. */
function judged(invariant: Invariant, ...shown: [atMs: number, host: string, state: object][]): Subject[] {
  const fold = invariant.start();
  return shown.flatMap(([atMs, host, state], seq) => {
    const seen: Observation = { seq, atUs: atMs * 1000, host, incarnation: 1, up: true, state };
    return fold.observe(seen)?.about ?? [];
  });
}

describe('lock-kept', () => {
  const relies = (remainingMs: number) =>
    partialView(lockHolderView, {
      role: 'client',
      held: [{ key: 'a', owner: 'x', remainingMs }],
    });
  const knows = (...owners: string[]) =>
    partialView(lockTableView, {
      role: 'node',
      locked: owners.map((owner) => ({ key: 'a', owner })),
      waiting: [],
    });

  test('a node may only forget a lock that has expired or was released', () => {
    const released = partialView(lockHolderView, { role: 'client', held: [] });
    expect(judged(lockKept, [0, 'n1', knows('x')], [1, 'c1', relies(100)], [101, 'n1', knows()])).toEqual([]);
    expect(
      judged(
        lockKept,
        [0, 'n1', knows('x')],
        [1, 'c1', relies(100)],
        [2, 'c1', released],
        [3, 'n1', knows()],
      ),
    ).toEqual([]);
    expect(
      judged(lockKept, [0, 'n1', knows('x')], [1, 'c1', relies(100)], [50, 'n1', knows('y')]),
    ).toMatchObject([{ hosts: ['c1', 'n1'], key: 'a', ids: ['x'] }]);
  });

  test('a deposed primary need not know the locks of the next one', () => {
    const primary = (epoch: number, ...owners: string[]) =>
      partialView(replicatedView, { ...knows(...owners), role: 'primary', epoch });
    const relied = [1, 'c1', relies(100)] as const;
    expect(judged(lockKept, [0, 'n2', primary(2, 'x')], [...relied], [2, 'n1', primary(1)])).toEqual([]);
    expect(judged(lockKept, [0, 'n2', primary(2, 'x')], [...relied], [2, 'n3', primary(3)])).toHaveLength(1);
  });

  test('of several replicas, only the latest one counts', () => {
    const replica = (lastApplied: number, ...owners: string[]) =>
      partialView(raftView, {
        role: 'follower',
        lastApplied,
        machine: knows(...owners),
      });
    const until = [1, 'c1', relies(100)] as const;
    expect(judged(lockKept, [0, 'n1', replica(5, 'x')], [...until], [2, 'n2', replica(4)])).toEqual([]);
    expect(judged(lockKept, [0, 'n1', replica(5, 'x')], [...until], [2, 'n2', replica(6)])).toHaveLength(1);
  });
});

test('lock-taken: only when the service has forgotten a lock on which a client still relies', () => {
  const client = (remainingMs: number) =>
    partialView(lockHolderView, { role: 'client', held: [{ key: 'a', owner: 'x', remainingMs }] });
  const node = (...owners: string[]) =>
    partialView(lockTableView, {
      locked: owners.map((owner) => ({ key: 'a', owner })),
      waiting: [],
    });
  const relied = [
    ['n1', node('x'), 0],
    ['c1', client(1000), 0],
  ] as const;
  expect(cameIn(lockTaken, ...relied, ['n1', node(), 0.5])).toBe(true);
  expect(cameIn(lockTaken, ...relied, ['n1', node(), 1])).toBe(false);
  expect(
    cameIn(
      lockTaken,
      ...relied,
      ['c1', partialView(lockHolderView, { role: 'client', held: [] }), 0.4],
      ['n1', node(), 0.5],
    ),
  ).toBe(false);
});

test('lock-usable: a lock may not have ended when its client gets it', () => {
  const got = (late: object | null) => partialView(lockHolderView, { role: 'client', held: [], late });
  expect(judged(lockUsable, [0, 'c1', got(null)])).toEqual([]);
  expect(judged(lockUsable, [0, 'c1', got({ key: 'a', owner: 'x' })])).toMatchObject([
    { key: 'a', ids: ['x'] },
  ]);
});

describe('lock-released', () => {
  const invariant = sometimesNamed(lockChecks, 'lock-released');
  const knows = (...owners: string[]) =>
    partialView(lockTableView, {
      locked: owners.map((owner) => ({ key: 'a', owner, ttlMs: 1000 })),
      waiting: [],
    });

  test('a lock that is gone in the first half of its time to live', () => {
    expect(cameIn(invariant, ['n1', knows('x'), 0], ['n1', knows(), 0.4])).toBe(true);
    expect(cameIn(invariant, ['n1', knows('x'), 0], ['n1', knows('y'), 0.4])).toBe(true);
  });

  test('not one that may have expired, or that was lost in a crash', () => {
    expect(cameIn(invariant, ['n1', knows('x'), 0], ['n1', knows('x'), 0.4], ['n1', knows(), 0.6])).toBe(
      false,
    );
    expect(cameIn(invariant, ['n1', knows('x'), 0], ['n1', 'down', 0.1], ['n1', knows(), 0.2, 2])).toBe(
      false,
    );
  });

  test('not one without a time to live', () => {
    const forEver = partialView(lockTableView, {
      locked: [{ key: 'a', owner: 'x', ttlMs: null }],
      waiting: [],
    });
    expect(cameIn(invariant, ['n1', forEver, 0], ['n1', knows(), 0.1])).toBe(false);
  });
});

test('holder-named: the service names the holder, for at least as long as it relies on the lock', () => {
  const answered = (holder: string | null, ttlMs: number) =>
    partialView(lockHolderView, {
      role: 'client',
      answer: { key: 'a', owner: 'x', remainingMs: 50, holder, ttlMs },
    });
  expect(judged(holderNamed, [0, 'c1', answered('x', 60)])).toEqual([]);
  expect(judged(holderNamed, [0, 'c1', answered('y', 60)])).toHaveLength(1);
  expect(judged(holderNamed, [0, 'c1', answered('x', 40)])).toHaveLength(1);
});

describe('lock-freed', () => {
  const invariant = alwaysNamed(lockChecks, 'lock-freed', { within: 100 });
  const locks = (renewals: number, untilMs: number | null = null) =>
    partialView(lockTableView, {
      role: 'node',
      locked: [{ key: 'a', owner: 'x', renewals, untilMs }],
      waiting: [],
    });

  test('a key that stays locked is a violation', () => {
    expect(judged(invariant, [0, 'n1', locks(0)], [101, 'n1', locks(0)])).toHaveLength(1);
  });

  test('a lock that expires, and is granted again at once', () => {
    const [first, second] = [locks(0, 70), locks(0, 150)];
    expect(judged(invariant, [0, 'n1', first], [80, 'n1', second], [150, 'n1', second])).toEqual([]);
    expect(judged(invariant, [0, 'n1', first], [80, 'n1', second], [181, 'n1', second])).toHaveLength(1);
  });

  test('unless it was renewed, or released in between', () => {
    expect(judged(invariant, [0, 'n1', locks(0)], [80, 'n1', locks(1)], [150, 'n1', locks(1)])).toEqual([]);
    const free = partialView(lockTableView, { role: 'node', locked: [], waiting: [] });
    expect(judged(invariant, [0, 'n1', locks(0)], [80, 'n1', free], [150, 'n1', locks(0)])).toEqual([]);
  });
});

describe('lock-freed of a cluster', () => {
  const invariant = alwaysNamed(lockChecks, 'lock-freed', { within: 100 });
  const leads = (term: number, ...owners: string[]) =>
    partialView(raftView, {
      role: 'leader',
      term,
      log: {},
      machine: partialView(lockTableView, {
        locked: owners.map((owner) => ({ key: 'a', owner, renewals: 0 })),
        waiting: [],
      }),
    });

  test('the latest leader counts, not a paused one with an outdated state', () => {
    expect(judged(invariant, [0, 'n1', leads(1, 'x')], [50, 'n2', leads(2)], [200, 'n2', leads(2)])).toEqual(
      [],
    );
  });

  test('a key that stays locked under one leader is a violation, and each leader has its own time', () => {
    const shown = judged(
      invariant,
      [0, 'n1', leads(1, 'x')],
      [50, 'n2', leads(2, 'x')],
      [101, 'n1', leads(1, 'x')],
      [149, 'n2', leads(2, 'x')],
      [151, 'n2', leads(2, 'x')],
    );
    expect(shown).toEqual([{ hosts: ['n2'], key: 'a', ids: ['x'], sinceUs: [50_000] }]);
  });

  test('the time for which the leader is paused does not count', () => {
    const fold = invariant.start();
    const seen = (atMs: number, stalled: boolean) =>
      fold.observe({
        seq: 0,
        atUs: atMs * 1000,
        host: 'n1',
        incarnation: 1,
        up: true,
        stalled,
        state: leads(1, 'x'),
      });
    expect([seen(0, false), seen(50, true), seen(5000, false), seen(5050, false)]).toEqual(
      Array(4).fill(undefined),
    );
    expect(seen(5051, false)?.about.hosts).toEqual(['n1']);
  });
});

describe('no-overtaking', () => {
  const shows = (ticket: number | null, ...waiting: number[]) =>
    partialView(lockTableView, {
      role: 'node',
      locked: [{ key: 'a', owner: 'x', renewals: 0, token: 1, ticket }],
      waiting: waiting.map((number) => ({ key: 'a', owner: `w${number}`, ticket: number })),
    });

  test('the holder has an earlier ticket than all waiting clients, or none', () => {
    expect(judged(noOvertaking, [0, 'n1', shows(3, 4, 5)], [1, 'n1', shows(null, 1)])).toEqual([]);
  });

  test('a client that came later and gets the lock first is a violation', () => {
    expect(judged(noOvertaking, [0, 'n1', shows(5, 4)])).toMatchObject([
      { hosts: ['n1'], key: 'a', ids: ['x', 'w4'] },
    ]);
  });
});

describe('work-stops', () => {
  const invariant = alwaysNamed(lockChecks, 'work-stops', { within: 50 });
  const works = (...held: string[]) =>
    partialView(lockHolderView, {
      role: 'client',
      held: held.map((owner) => ({ key: 'a', owner, remainingMs: 9 })),
      working: [{ key: 'a', owner: 'x' }],
    });

  test('clients may work under a lock, and must stop soon after its loss', () => {
    const stopped = partialView(lockHolderView, { role: 'client', held: [], working: [] });
    const shown = judged(
      invariant,
      [0, 'c1', works('x')],
      [200, 'c1', works()],
      [240, 'c1', stopped],
      [500, 'c1', stopped],
    );
    expect(shown).toEqual([]);
  });

  test('continuing without the lock is a violation', () => {
    expect(judged(invariant, [0, 'c1', works()], [51, 'c1', works()])).toHaveLength(1);
  });
});

describe('sections-exclusive', () => {
  const shows = (inside: readonly [key: string, task: number][], writes = 1, value = 1) =>
    partialView(
      lockTableView,
      partialView(sectionsView, {
        role: 'sections',
        locked: [],
        waiting: [],
        stopped: 0,
        inside: inside.map(([key, task]) => ({ key, task })),
        counters: [{ key: 'a', writes, value }],
      }),
    );

  test('one task for each key is allowed', () => {
    expect(
      judged(sectionsAreExclusive, [
        0,
        'n1',
        shows([
          ['a', 1],
          ['b', 1],
          ['c', 2],
        ]),
      ]),
    ).toEqual([]);
  });

  test('a task that named a key twice is in its critical section once', () => {
    const twice = shows([
      ['a', 1],
      ['a', 1],
    ]);
    expect(judged(sectionsAreExclusive, [0, 'n1', twice])).toEqual([]);
  });

  test('two tasks in the critical section of one key are a violation', () => {
    expect(
      judged(sectionsAreExclusive, [
        0,
        'n1',
        shows([
          ['a', 1],
          ['b', 2],
          ['a', 2],
        ]),
      ]),
    ).toMatchObject([{ hosts: ['n1'], key: 'a' }]);
  });

  test('a lost update is a violation', () => {
    expect(judged(sectionsAreExclusive, [0, 'n1', shows([], 3, 2)])).toMatchObject([
      { hosts: ['n1'], key: 'a' },
    ]);
  });
});

describe('changes-stored', () => {
  const invariant = alwaysNamed(lockChecks, 'changes-stored');
  const at = (epoch: number, offset: number) => ({ epoch, offset });
  const node = (host: string, stored: object, reported: object | null = null) =>
    [host, partialView(replicatedView, { epoch: 2, nodes: 3, stored, reported })] as const;

  test('a majority has the change or a later one, even if a node is down by now', () => {
    const primary = node('n1', at(2, 5), at(2, 5));
    expect(hostsIn(invariant, node('n2', at(2, 5)), ['n2', 'down'], primary)).toEqual([]);
    expect(hostsIn(invariant, node('n2', at(3, 1)), primary)).toEqual([]);
  });

  test('a longer history of an earlier epoch is no copy', () => {
    expect(hostsIn(invariant, node('n2', at(1, 9)), node('n1', at(2, 5), at(2, 5)))).toEqual([['n1']]);
  });

  test('a primary needs a majority that has its epoch on disk', () => {
    const promising = (host: string, promised: number) => node(host, { ...at(1, 1), promised });
    const primary = ['n1', { ...promising('n1', 2)[1], role: 'primary' }] as const;
    expect(hostsIn(invariant, promising('n2', 2), primary)).toEqual([]);
    expect(hostsIn(invariant, promising('n2', 1), primary)).toEqual([['n1']]);
  });

  test('a node must not lose a change in a restart', () => {
    expect(hostsIn(invariant, node('n2', at(2, 5)), ['n2', 'down'], node('n2', at(2, 4)))).toEqual([['n2']]);
  });
});
