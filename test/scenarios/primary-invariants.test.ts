import { describe, expect, test } from 'vitest';
import { primarySecondaryView } from '../../protocols/replication/primary-secondary/view.ts';
import { replicaChecks } from '../../scenarios/building-blocks/replicas.ts';
import { logChecks } from '../../scenarios/contracts/log.ts';
import { primaryChecks } from '../../scenarios/replication/primary-invariants.ts';
import type { Observation } from '../../sim/engine/index.ts';
import { partialView } from './partial-view.ts';
import { takingFacts } from './reported.ts';

const checks = takingFacts([...logChecks, ...replicaChecks, ...primaryChecks]);

type Shown = [atMs: number, host: string, state: object | undefined];

/** The state of a server whose log consists of these entries, each a letter for its epoch. */
function server(role: string, epoch: number, letters: string, commitIndex = letters.length): object {
  const hashes = [0];
  for (const letter of letters) hashes.push(hashes.at(-1)! * 100 + letter.charCodeAt(0));
  const log = {
    firstIndex: 1,
    lastIndex: letters.length,
    termAt: (index: number) => (index === 0 ? 0 : letters.charCodeAt(index - 1) - 96),
    prefixHashAt: (index: number) => hashes[index],
  };
  const statistics = { entriesCut: 0, acknowledgedCut: 0, reads: 0 };
  const lastApplied = commitIndex;
  const stateHash = hashes[commitIndex];
  return partialView(primarySecondaryView, {
    role,
    epoch,
    follows: epoch,
    commitIndex,
    lastApplied,
    stateHash,
    log,
    statistics,
  });
}

/** What such a server reports. Its term is the epoch that it follows. */
function reports(role: string, term: number, letters: string, commitIndex = letters.length): object {
  const entries = [...letters].map((letter) => ({ term: letter.charCodeAt(0) - 96 }));
  return [{ type: 'state', term, isLeader: role === 'primary', commitIndex, entries }];
}

const seen = ([atMs, host, state]: Shown, seq: number): Observation => ({
  seq,
  atUs: atMs * 1000,
  host,
  incarnation: 1,
  up: state !== undefined,
  state,
});

/** The hosts of each violation of an *always* invariant. */
function judged(name: string, ...shown: Shown[]): (readonly string[])[] {
  const check = checks.find((candidate) => candidate.name === name);
  if (check?.kind !== 'always') throw new Error(`no invariant ${name}`);
  const fold = check.start({});
  const violations = shown.map((state, seq) => fold.observe(seen(state, seq)));
  return violations.filter((violation) => violation !== undefined).map(({ about }) => about.hosts ?? []);
}

describe('election-safety', () => {
  test('two primaries of one epoch are a violation', () => {
    const shown = judged(
      'election-safety',
      [1, 'n1', reports('primary', 3, '')],
      [2, 'n2', reports('primary', 3, '')],
    );
    expect(shown).toEqual([['n1', 'n2']]);
  });

  test('two primaries of different epochs are not: only one of them is followed', () => {
    expect(
      judged('election-safety', [1, 'n1', reports('primary', 3, '')], [2, 'n2', reports('primary', 4, '')]),
    ).toEqual([]);
  });
});

test('leader-completeness: a primary without an entry that was acknowledged in an earlier epoch is a violation', () => {
  const shown = judged(
    'leader-completeness',
    [1, 'n1', reports('primary', 1, 'aa')],
    [2, 'n2', reports('primary', 2, 'ab', 0)],
  );
  expect(shown).toEqual([['n1', 'n2']]);
});

describe('followers-catch-up', () => {
  const atTheEnd = (...shown: Shown[]) => amongHealed(undefined, ...shown);
  const amongHealed = (healed: readonly string[] | undefined, ...shown: Shown[]) => {
    const check = checks.find((candidate) => candidate.name === 'followers-catch-up');
    if (check?.kind !== 'finally') throw new Error('no such invariant');
    const fold = check.start({ within: 1000 });
    for (const [seq, entry] of shown.entries()) fold.observe(seen(entry, seq));
    const verdict = fold.judge(healed && new Set(healed));
    return verdict.verdict === 'failed' ? verdict.violations[0]!.about.hosts : verdict.verdict;
  };

  test('a server that has the entries acknowledged a while ago has caught up', () => {
    const shown = atTheEnd(
      [1000, 'n1', server('primary', 1, 'aa')],
      [1900, 'n2', server('secondary', 1, 'aa')],
      [2500, 'n1', server('primary', 1, 'aaa')],
    );
    expect(shown).toBe('passed');
  });

  test('a server that has fewer has not', () => {
    const shown = atTheEnd(
      [1000, 'n1', server('primary', 1, 'aa')],
      [1900, 'n2', server('secondary', 1, 'aa', 1)],
      [2500, 'n1', server('primary', 1, 'aaa')],
    );
    expect(shown).toEqual(['n2']);
  });

  test('only healed servers must catch up, and only with a healed primary', () => {
    const shown: Shown[] = [
      [1000, 'n1', server('primary', 1, 'aa')],
      [1900, 'n2', server('secondary', 1, 'aa', 1)],
      [2500, 'n1', server('primary', 1, 'aaa')],
    ];
    expect(amongHealed(['n1', 'n2'], ...shown)).toEqual(['n2']);
    expect(amongHealed(['n1', 'n3'], ...shown)).toBe('passed');
    expect(amongHealed(['n2', 'n3'], ...shown)).toBe('passed');
  });

  test('neither has one that has committed other entries than the primary', () => {
    const shown = atTheEnd(
      [1000, 'n1', server('primary', 2, 'abb')],
      [2900, 'n2', server('secondary', 1, 'aaa')],
      [3000, 'n1', server('primary', 2, 'abb')],
    );
    expect(shown).toEqual(['n2']);
  });

  test('nor one that has another state after the same entries', () => {
    const kept = { ...server('secondary', 1, 'aa'), stateHash: 7 };
    const shown = atTheEnd(
      [1000, 'n1', server('primary', 1, 'aa')],
      [1900, 'n2', kept],
      [2500, 'n1', server('primary', 1, 'aa')],
    );
    expect(shown).toEqual(['n1', 'n2']);
  });

  test('only the last primary counts, and only servers that are up', () => {
    const shown = atTheEnd(
      [500, 'n3', server('primary', 1, 'aaaa')],
      [900, 'n3', undefined],
      [1000, 'n1', server('primary', 2, 'ab')],
      [1900, 'n2', server('secondary', 2, 'ab')],
      [2500, 'n1', server('primary', 2, 'ab')],
    );
    expect(shown).toBe('passed');
  });

  test('nothing is due from a primary that has just begun', () => {
    const shown = atTheEnd(
      [1500, 'n1', server('primary', 1, 'aa')],
      [2000, 'n2', server('secondary', 1, '')],
    );
    expect(shown).toBe('passed');
    expect(atTheEnd([1500, 'n2', server('secondary', 1, '')])).toBe('inconclusive');
  });
});

describe('entries-stay', () => {
  const stored = new Map([['n2', { storedTo: 2 }]]);
  const primary = { ...server('primary', 1, 'aa', 0), savedTo: 2, stored };
  const secondary = (epoch: number, letters: string) => ({
    ...server('secondary', epoch, letters, 0),
    savedTo: letters.length,
    stored: null,
  });

  test('a secondary has everything that its primary relies on', () => {
    const shown: Shown[] = [
      [1, 'n1', primary],
      [2, 'n2', secondary(1, 'aa')],
    ];
    expect(judged('entries-stay', ...shown, [3, 'n2', secondary(1, 'a')])).toEqual([['n2']]);
    expect(judged('entries-stay', ...shown, [3, 'n2', secondary(2, 'a')])).toEqual([]);
  });

  test('an asynchronous failover may lose entries that were committed, but not what was acknowledged to the primary', () => {
    const committed = { ...secondary(1, 'aaa'), commitIndex: 3 };
    const shown: Shown[] = [
      [1, 'n1', primary],
      [2, 'n2', committed],
    ];
    expect(judged('entries-stay', ...shown, [3, 'n2', secondary(1, 'aa')])).toEqual([['n2']]);
    expect(judged('replicated-stays', ...shown, [3, 'n2', secondary(1, 'aa')])).toEqual([]);
    expect(judged('replicated-stays', ...shown, [3, 'n2', secondary(1, 'ab')])).toEqual([['n2']]);
  });
});

test('leader-completeness: a restarted server does not date its snapshot back to the epoch of its last entry', () => {
  const before: Shown[] = [
    [1, 'n1', reports('primary', 2, 'b', 0)],
    [2, 'n2', reports('primary', 3, 'ac')],
    [3, 'n1', reports('secondary', 3, 'a')],
  ];
  expect(judged('leader-completeness', ...before)).toEqual([]);
  expect(judged('leader-completeness', ...before, [4, 'n3', reports('primary', 4, 'b', 0)])).toHaveLength(1);
});

describe('lease-respected', () => {
  const violations = (secondary: object, leasedFrom: string[] | null) =>
    judged(
      'lease-respected',
      [1, 'n2', { ...server('secondary', 1, ''), hearsPrimary: true, promised: 1, ...secondary }],
      [2, 'n1', { ...server('primary', 1, ''), leasedFrom }],
    );

  test('a lease may rely on a secondary that waits for the primary', () => {
    expect(violations({}, ['n2'])).toEqual([]);
  });

  test.each([{ hearsPrimary: false }, { promised: 2 }])(
    'it must end before a secondary has %o',
    (secondary) => {
      expect(violations(secondary, null)).toEqual([]);
      expect(violations(secondary, ['n2'])).toEqual([['n2', 'n1']]);
    },
  );
});
