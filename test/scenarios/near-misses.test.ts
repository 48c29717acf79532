/** The near misses of each contract: turns that lead to one, and similar turns that do not. */
import { describe, expect, test } from 'vitest';
import type { Fact } from '../../protocols/building-blocks/fact.ts';
import { checks } from '../../scenarios/contracts/index.ts';
import { FactWatch } from '../../sim/engine/run/judging/fact-watch.ts';

/** What a machine reports in a turn, or that it goes down. Turns are a second apart. */
type Turn = readonly [host: string, ...(readonly ['down'] | readonly object[])];

/** The near misses that the last turn leads to, for the reader of this check. */
function nearMissesAfter(check: string, ...turns: readonly Turn[]): string[] {
  const { reader } = checks.find(({ name }) => name === check)!.facts!;
  const watch = new FactWatch();
  watch.sourceOf(reader);
  let found: string[] = [];
  watch.onNearMiss = (name) => found.push(name);
  for (const [seq, [host, ...facts]] of turns.entries()) {
    found = [];
    const up = facts[0] !== 'down';
    const reports = ((up ? facts : []) as Fact[]).map((fact) => {
      const kind = reader.kinds.find(({ type }) => type === fact.type)!;
      expect(kind.problemOf(fact)).toBeUndefined();
      return { kind, fact, mount: '' };
    });
    watch.read(
      { take: () => reports },
      { seq, atUs: 1_000_000 * seq, host, incarnation: 1, up, state: undefined },
    );
  }
  return found.sort();
}

describe('a replicated log', () => {
  const foundAfter = (...turns: Turn[]) => nearMissesAfter('log-matching', ...turns);
  const follower = (term: number, terms: number[], commitIndex = 1) => ({
    type: 'state',
    term,
    isLeader: false,
    commitIndex,
    entries: terms.map((entry) => ({ term: entry })),
  });
  const leader = (...given: Parameters<typeof follower>) => ({ ...follower(...given), isLeader: true });
  const start = ['n1', 'n2', 'n3'].map((host): Turn => [host, follower(1, [1])]);

  test('is at risk if an entry is committed while a server without it could be elected', () => {
    const diverged: Turn[] = [...start, ['n3', follower(3, [1, 3])], ['n1', leader(4, [1, 2, 4])]];
    expect(foundAfter(...diverged)).toEqual(['diverged-logs', 'stranded-entry']);
    expect(foundAfter(...diverged, ['n2', follower(4, [1, 2])], ['n1', leader(4, [1, 2, 4], 2)])).toEqual([
      'commit-at-risk',
    ]);
    expect(foundAfter(...diverged, ['n2', follower(4, [1, 2, 4])], ['n1', leader(4, [1, 2, 4], 3)])).toEqual(
      [],
    );
  });

  test('has a stranded entry if a new leader lacks one, but not if the other is merely behind', () => {
    expect(foundAfter(...start, ['n3', follower(1, [1, 1])], ['n1', leader(2, [1, 2])])).toEqual([
      'stranded-entry',
    ]);
    expect(foundAfter(...start, ['n1', leader(2, [1, 1, 2])])).toEqual([]);
  });

  test('has two leaders only while the old one is up', () => {
    const elected: Turn[] = [
      ...start,
      ['n3', leader(1, [1])],
      ['n2', follower(2, [1, 2])],
      ['n1', leader(2, [1, 2])],
    ];
    expect(foundAfter(...elected, ['n1', leader(2, [1, 2], 2)])).toEqual(['two-leaders']);
    expect(foundAfter(...elected, ['n3', 'down'], ['n1', leader(2, [1, 2], 2)])).toEqual([]);
  });

  test('has a leader that is behind if another server knows of a later commit', () => {
    expect(foundAfter(...start, ['n3', follower(1, [1, 1], 2)], ['n1', leader(2, [1, 1, 2])])).toEqual([
      'leader-behind',
    ]);
  });

  test('has a stranded configuration if a new leader lacks the voters of another server', () => {
    const members = { type: 'members', index: 2, term: 1, voters: ['n1', 'n2', 'n3', 'n4'] };
    const changed: Turn[] = [...start, ['n3', follower(1, [1, 1]), members]];
    expect(foundAfter(...changed, ['n1', leader(2, [1, 2])])).toEqual(['stranded-configuration']);
    expect(foundAfter(...changed, ['n1', leader(2, [1, 1, 2])])).toEqual([]);
  });
});

describe('a store', () => {
  const foundAfter = (...turns: Turn[]) => nearMissesAfter('quorums-intersect', ...turns);
  const quorum = (access: string, ...members: string[]): Turn => ['c1', { type: 'quorum', access, members }];
  const configuration = (number: number) => ({ type: 'configuration', number, groups: [['n1', 'n2', 'n3']] });

  test('depends on a lone witness if two quorums only share a server that has restarted', () => {
    const written = quorum('write', 'n1', 'n2');
    expect(foundAfter(written, ['n2', 'down'], quorum('read', 'n2', 'n3'))).toEqual(['lone-witness']);
    expect(foundAfter(written, ['n2', 'down'], quorum('read', 'n1', 'n2'))).toEqual([]);
    expect(foundAfter(written, ['n3', 'down'], quorum('read', 'n2', 'n3'))).toEqual([]);
  });

  test('has an outdated quorum if another machine uses a later configuration', () => {
    const known: Turn = ['c1', configuration(1)];
    expect(foundAfter(known, ['c2', configuration(2)], quorum('read', 'n1', 'n2'))).toEqual([
      'outdated-quorum',
    ]);
    expect(foundAfter(known, ['c2', configuration(1)], quorum('read', 'n1', 'n2'))).toEqual([]);
  });
});

describe('an atomic commit', () => {
  const foundAfter = (...turns: Turn[]) => nearMissesAfter('atomic-commitment', ...turns);
  const yes = (host: string): Turn => [host, { type: 'voted', transaction: 't1', vote: 'yes' }];
  const decided = (host: string): Turn => [host, { type: 'decided', transaction: 't1', decision: 'abort' }];
  const restart = (host: string): Turn[] => [[host, 'down'], [host]];

  test('is partly applied while one participant has acted and another is in doubt', () => {
    expect(foundAfter(yes('p1'), yes('p2'), decided('m1'))).toEqual([]);
    expect(foundAfter(yes('p1'), yes('p2'), decided('p1'))).toEqual(['partly-applied']);
    expect(foundAfter(yes('p1'), yes('p2'), decided('p1'), decided('p2'))).toEqual([]);
  });

  test('has a late vote after its decision', () => {
    expect(foundAfter(decided('m1'), yes('p1'))).toEqual(['late-vote']);
    expect(foundAfter(yes('p2'), yes('p1'))).toEqual([]);
  });

  test('has a near miss at a restart only while a participant is in doubt', () => {
    expect(foundAfter(yes('p1'), ...restart('p1'))).toEqual(['doubt-at-restart']);
    expect(foundAfter(yes('p1'), ...restart('m1'))).toEqual(['undecided-at-restart']);
    expect(foundAfter(yes('p1'), decided('m1'), ...restart('m1'))).toEqual(['decision-at-restart']);
    expect(foundAfter(yes('p1'), decided('m1'), decided('p1'), ...restart('m1'))).toEqual([]);
  });
});

describe('a saga', () => {
  const foundAfter = (...turns: Turn[]) =>
    nearMissesAfter('saga-order', ['o1', { type: 'begun', saga: 's', steps: 3 }], ...turns);
  const step = (type: string, number: number): Turn => [`s${number}`, { type, saga: 's', step: number }];
  const restart: Turn[] = [['o1', 'down'], ['o1']];
  const halfDone = [step('done', 1), step('done', 2)];

  test('is half undone until its last effect is compensated', () => {
    expect(foundAfter(...halfDone)).toEqual([]);
    expect(foundAfter(...halfDone, step('compensated', 2))).toEqual(['half-undone']);
    expect(foundAfter(...halfDone, step('compensated', 2), step('compensated', 1))).toEqual([]);
  });

  test('has a near miss at a restart only while it is unfinished', () => {
    expect(foundAfter(...halfDone, ...restart)).toEqual(['restart-halfway']);
    expect(foundAfter(...halfDone, step('compensated', 2), ...restart)).toEqual(['restart-while-undoing']);
    expect(foundAfter(step('done', 1), ...restart, step('done', 2))).toEqual(['resumed-saga']);
    expect(foundAfter(...halfDone, step('done', 3), ...restart)).toEqual([]);
  });
});

describe('a cache', () => {
  const foundAfter = (...turns: Turn[]) => nearMissesAfter('cache-coherent', ...turns);
  const stores = (value: number): Turn => ['d1', { type: 'stores', entries: [['a', value]] }];
  const caches = (...values: number[]): Turn => [
    'm1',
    { type: 'caches', entries: values.map((value) => ['a', value]) },
  ];

  test('has a near miss when it comes to differ from its store', () => {
    expect(foundAfter(stores(1), caches(1))).toEqual([]);
    expect(foundAfter(stores(1), caches(1), stores(2))).toEqual(['overwritten-while-cached']);
    expect(foundAfter(stores(1), caches(), stores(2))).toEqual([]);
    expect(foundAfter(stores(2), caches(1))).toEqual(['stale-fill']);
    expect(foundAfter(stores(2), caches(1), caches(1))).toEqual([]);
  });

  test('is refilled if it takes in a value that it has dropped, but not after a restart', () => {
    expect(foundAfter(stores(1), caches(1), caches(), caches(1))).toEqual(['refill']);
    expect(foundAfter(stores(1), caches(1), ['m1', 'down'], caches(), caches(1))).toEqual([]);
  });
});

describe('a lock', () => {
  const foundAfter = (...turns: Turn[]) => nearMissesAfter('fencing', ...turns);
  const holds = (host: string, remainingMs: number): Turn => [
    host,
    { type: 'holds', locks: [{ key: 'a', owner: host, remainingMs }] },
  ];
  const released = (host: string): Turn => [host, { type: 'holds', locks: [] }];
  const accepted = (owner: string): Turn => ['r1', { type: 'accepted', key: 'a', owner, token: null }];

  test('has replaced its holder unless that has released it in time', () => {
    expect(foundAfter(holds('c1', 500), holds('c2', 500))).toEqual(['holder-replaced']);
    expect(foundAfter(holds('c1', 500), released('c1'), holds('c2', 500))).toEqual(['holder-replaced']);
    expect(foundAfter(holds('c1', 5000), released('c1'), holds('c2', 500))).toEqual([]);
  });

  test('is extended when its lease ends later than before', () => {
    expect(foundAfter(holds('c1', 5000), holds('c1', 5000))).toEqual(['lease-extended']);
    expect(foundAfter(holds('c1', 5000), holds('c1', 4000))).toEqual([]);
  });

  test('has a late write after the end of a lease, or after the next grant', () => {
    expect(foundAfter(holds('c1', 5000), accepted('c1'))).toEqual([]);
    expect(foundAfter(holds('c1', 500), accepted('c1'))).toEqual(['late-write']);
    expect(foundAfter(holds('c1', 500), holds('c2', 5000), accepted('c1'))).toEqual(['late-write']);
  });
});

describe('a transactional store', () => {
  const foundAfter = (...turns: Turn[]) => nearMissesAfter('atomic-commitment', ...turns);
  const prepared = (transaction: string, key = 'a', host = 's1'): Turn => [
    host,
    { type: 'prepared', transaction, key },
  ];
  const read = (transaction: string, key = 'a'): Turn => ['s1', { type: 'read', transaction, key }];
  const decided: Turn = ['s1', { type: 'decided', transaction: 't1', decision: 'abort' }];

  test('has a read in doubt while another transaction that writes the key is undecided', () => {
    expect(foundAfter(prepared('t1'), read('t2'))).toEqual(['read-in-doubt']);
    expect(foundAfter(prepared('t1'), read('t1'))).toEqual([]);
    expect(foundAfter(prepared('t1'), read('t2', 'b'))).toEqual([]);
    expect(foundAfter(prepared('t1'), decided, read('t2'))).toEqual([]);
  });

  test('has rival writes while two transactions that write one key are undecided', () => {
    expect(foundAfter(prepared('t1'), prepared('t2'))).toEqual(['rival-writes']);
    expect(foundAfter(prepared('t1'), prepared('t1'))).toEqual([]);
    expect(foundAfter(prepared('t1'), decided, prepared('t2'))).toEqual([]);
  });

  test('has the near misses of an atomic commit, with prepared writes as votes', () => {
    expect(foundAfter(prepared('t1'), prepared('t1', 'b', 's2'), decided)).toEqual(['partly-applied']);
    expect(foundAfter(decided, prepared('t1'))).toEqual(['late-vote']);
    expect(foundAfter(prepared('t1'), ['s1', 'down'], ['s1'])).toEqual(['doubt-at-restart']);
  });
});

describe('an event log', () => {
  const leads = (host: string, partition = 'a'): Turn => [host, { type: 'leads', partition }];
  const stored = (host: string, event = 7): Turn => [
    host,
    { type: 'stored', partition: 'a', offset: 0, event },
  ];
  const committed = (host: string): Turn => [
    host,
    { type: 'committed', partition: 'a', offset: 0, previous: -1, event: 7 },
  ];
  const foundAfter = (...turns: Turn[]) =>
    nearMissesAfter('offsets-agree', leads('n1'), stored('n1'), ...turns);

  test('has an uncommitted tail if its partition is taken over before the commit', () => {
    expect(foundAfter(leads('n2'))).toEqual(['uncommitted-tail']);
    expect(foundAfter(leads('n2', 'b'))).toEqual([]);
    expect(foundAfter(committed('n1'), leads('n2'))).toEqual([]);
  });

  test('has a late copy if an uncommitted event reaches another replica after a takeover', () => {
    expect(foundAfter(leads('n2'), stored('n3'))).toEqual(['late-copy']);
    expect(foundAfter(leads('n2'), stored('n1'))).toEqual([]);
    expect(foundAfter(stored('n3'))).toEqual([]);
    expect(foundAfter(committed('n1'), leads('n2'), stored('n3'))).toEqual([]);
  });

  test('has a late commit if the former leader is the first to commit', () => {
    expect(foundAfter(leads('n2'), committed('n1'))).toEqual(['late-commit']);
    expect(foundAfter(leads('n2'), committed('n2'))).toEqual([]);
    expect(foundAfter(leads('n2'), committed('n2'), committed('n1'))).toEqual([]);
  });

  test('has a contested offset when a second event is first stored there', () => {
    expect(foundAfter(stored('n2', 8))).toEqual(['contested-offset']);
    expect(foundAfter(stored('n2', 8), stored('n3', 8))).toEqual([]);
  });

  test('has a lone copy only if there are other replicas', () => {
    expect(foundAfter(stored('n2', 8), stored('n1'), committed('n1'))).toEqual(['lone-copy']);
    expect(foundAfter(stored('n2'), committed('n1'))).toEqual([]);
    expect(foundAfter(committed('n1'))).toEqual([]);
  });
});
