import { describe, expect, test } from 'vitest';
import { raftView } from '../../protocols/raft/view.ts';
import { replicaChecks } from '../../scenarios/building-blocks/replicas.ts';
import { allConfirmed } from '../../scenarios/general/changes-confirmed.ts';
import { operatorView } from '../../sim/engine/world/machines/operator-view.ts';
import { alwaysNamed, endOf, hostsIn } from '../check/watched.ts';
import { partialView } from './partial-view.ts';
import {
  booting,
  breaks,
  checks,
  down,
  factsOf,
  holds,
  invariantNamed,
  lead,
  type Shown,
} from './raft-shown.ts';

const electionSafety = invariantNamed('election-safety');
const appendOnly = invariantNamed('leader-append-only');
const matching = invariantNamed('log-matching');
const completeness = invariantNamed('leader-completeness');
const machineSafety = invariantNamed('state-machine-safety');
const entriesStay = invariantNamed('entries-stay');
const leaderReplaced = checks.find(({ name }) => name === 'leader-replaced');

describe('election safety: at most one leader is elected in a term', () => {
  test('leaders of different terms, even at the same time', () => {
    holds(
      electionSafety,
      lead('n1', 1),
      lead('n2', 2),
      lead('n1', 1),
      { host: 'n1', term: 2 },
      lead('n1', 3),
    );
  });
  test('a leader that is seen again, with a boot of another machine in between', () => {
    holds(
      electionSafety,
      lead('n1', 1),
      down('n2'),
      booting('n2', 2),
      { host: 'n2', term: 1 },
      lead('n1', 1),
    );
  });
  test('two leaders of one term', () => {
    breaks(electionSafety, 'n1 n2', lead('n1', 1), lead('n3', 2), lead('n2', 1));
  });
  test('a leader that forgot its vote and is elected again', () => {
    breaks(electionSafety, 'n1', lead('n1', 4), down('n1'), lead('n1', 4, '', { incarnation: 2 }));
  });
});

test('election safety: an unobserved restart in between', () => {
  breaks(electionSafety, 'n1', lead('n1', 4), lead('n1', 4, '', { incarnation: 2 }));
});

test('log matching: a log that changes without growing', () => {
  breaks(matching, 'n1', { host: 'n1', log: '1 2' }, { host: 'n1', log: '1 2b' });
});

describe('leader append-only: a leader never overwrites or deletes entries in its log', () => {
  test('it appends', () => {
    holds(
      appendOnly,
      lead('n1', 2, '1'),
      lead('n1', 2, '1 2'),
      lead('n1', 2, '1 2 2'),
      lead('n1', 2, '1 2 2'),
    );
  });
  test('it compacts its log', () => {
    holds(appendOnly, lead('n1', 2, '1 2'), lead('n1', 2, '1 2 2 2', { compacted: 3 }));
  });
  test('a follower may delete entries, even if it was leader before and is again later', () => {
    holds(
      appendOnly,
      lead('n1', 2, '1 2 2'),
      { host: 'n1', term: 3, log: '1 2 2' },
      { host: 'n1', term: 3, log: '1' },
      lead('n1', 4, '1 3'),
    );
    holds(appendOnly, lead('n1', 2, '1 2 2'), lead('n1', 4, '1'));
  });
  test('a leader that crashed may have lost entries that no other server has', () => {
    holds(appendOnly, lead('n1', 2, '1 2'), lead('n1', 2, '1', { incarnation: 2 }));
    holds(appendOnly, lead('n1', 2, '1 2'), down('n1'), lead('n1', 2, '1', { incarnation: 2 }));
  });
  test('it deletes', () => {
    breaks(appendOnly, 'n1', lead('n1', 2, '1 2'), lead('n1', 2, '1'));
  });
  test('it overwrites', () => {
    breaks(appendOnly, 'n1', lead('n1', 2, '1 2'), lead('n1', 2, '1 2b 2'));
    breaks(appendOnly, 'n1', lead('n1', 2, '1 2'), lead('n1', 2, '1b 2'));
  });
});

describe('log matching: entries with the same index and term have identical logs up to them', () => {
  const follow = (host: string, log: string, more: Partial<Shown> = {}): Shown => ({ host, log, ...more });
  test('logs that share a beginning', () => {
    holds(matching, follow('n1', '1 1 2'), follow('n2', '1 1 3 3'), follow('n3', '1'), follow('n1', '1 1 3'));
  });
  test('compacted logs', () => {
    holds(matching, follow('n1', '1 1 2'), follow('n2', '1 1 2', { compacted: 3 }), follow('n2', '1 1 2 2'));
  });
  test('different entries of the same term', () => {
    breaks(matching, 'n1 n2', follow('n1', '1 1'), follow('n2', '1 1b'));
  });
  test('different entries below the end of both logs', () => {
    breaks(matching, 'n1 n2', follow('n1', '1 1 2'), follow('n3', '1'), follow('n2', '1 1b 3 3'));
  });
  test('the same last entry after different ones', () => {
    breaks(matching, 'n1 n2', follow('n1', '1 2 4'), follow('n2', '1 3 4'));
  });
  test('what a machine held before it was cut off still counts', () => {
    breaks(matching, 'n1', follow('n1', '1 2'), follow('n1', '1'), follow('n1', '1 2b'));
  });
  test('a restarted machine that comes back with another log of the same length', () => {
    breaks(matching, 'n1', follow('n1', '1 2'), booting('n1', 2), follow('n1', '1 2b', { incarnation: 2 }));
  });
  test('different entries after a snapshot', () => {
    breaks(matching, 'n1 n2', follow('n1', '1 2'), follow('n2', '1 2b', { compacted: 1 }));
  });
  test('the same entry after a snapshot with a wrong term', () => {
    breaks(matching, 'n1 n2', follow('n1', '1 2'), follow('n2', '1 2', { compacted: 1, snapshotTerm: 2 }));
  });
});

describe('leader completeness: a committed entry is in the log of every leader of a higher term', () => {
  test('leaders that have it, and machines that lead nothing', () => {
    holds(
      completeness,
      lead('n1', 1, '1 1', { commit: 2 }),
      { host: 'n3', term: 2, log: '' },
      lead('n2', 2, '1 1 2'),
      lead('n2', 2, '1 1 2', { commit: 3 }),
      lead('n3', 3, '1 1 2 3', { compacted: 2 }),
    );
  });
  test('an entry that was not committed may be missing', () => {
    holds(completeness, lead('n1', 1, '1 1', { commit: 1 }), lead('n2', 2, '1 2'));
  });
  test('a leader of a lower term need not have it', () => {
    holds(completeness, lead('n1', 1, '1'), lead('n2', 2, '1 2', { commit: 2 }), lead('n1', 1, '1 1'));
    holds(completeness, lead('n2', 2, '1 2', { commit: 2 }), lead('n1', 1, '1 1'));
  });
  test('a commit counts from the term of its entry, even if a machine shows an older term', () => {
    holds(completeness, lead('n1', 2, '1'), lead('n2', 3, '1 3'), {
      host: 'n3',
      term: 1,
      log: '1 3',
      commit: 2,
    });
  });
  test('an old leader learns late of a commit that a new leader has', () => {
    holds(
      completeness,
      lead('n1', 1, '1 1'),
      lead('n2', 2, '1 1'),
      lead('n2', 2, '1 1 2'),
      lead('n1', 1, '1 1', { commit: 2 }),
    );
  });
  test('a commit that is noticed late requires nothing of leaders of lower terms', () => {
    holds(completeness, lead('n1', 1, '1'), lead('n3', 3, '1 2'), lead('n2', 2, '1 2', { commit: 2 }));
  });
  test('a leader that has compacted it away', () => {
    holds(completeness, lead('n1', 1, '1 1', { commit: 2 }), lead('n2', 2, '1 1 1 2 2', { compacted: 4 }));
  });
  test('a leader that had it, restarts and leads the same term without it', () => {
    breaks(
      completeness,
      'n1 n2',
      lead('n2', 2, '1 2'),
      lead('n2', 2, '2', { incarnation: 2 }),
      lead('n1', 1, '1', { commit: 1 }),
    );
  });
  test('a leader is elected without it', () => {
    breaks(completeness, 'n1 n2', lead('n1', 1, '1 1', { commit: 2 }), lead('n2', 2, '1'));
  });
  test('a leader is elected with another entry in its place', () => {
    breaks(completeness, 'n1 n2', lead('n1', 1, '1 1', { commit: 2 }), lead('n2', 3, '1 2 3'));
  });
  test('not the next leader but a later one lacks it', () => {
    breaks(
      completeness,
      'n1 n3',
      lead('n1', 1, '1', { commit: 1 }),
      lead('n2', 2, '1 2'),
      lead('n3', 3, '2 3'),
    );
  });
  test('it turns out to have been committed after the leader was elected', () => {
    breaks(
      completeness,
      'n1 n2',
      lead('n1', 1, '1 1', { commit: 1 }),
      lead('n2', 2, '1 2'),
      lead('n1', 1, '1 1', { commit: 2 }),
    );
  });
  test('it turns out when the leader is gone, and its log was longer', () => {
    breaks(
      completeness,
      'n2 n3',
      lead('n1', 1, '1 1 1'),
      lead('n2', 2, '1 1'),
      lead('n2', 2, '1 1 2 2'),
      { host: 'n2', term: 3, log: '1 1 1' },
      down('n2'),
      { host: 'n3', term: 1, log: '1 1 1', commit: 3 },
    );
  });
  test('it turns out after a restart of the leader in its own term', () => {
    breaks(
      completeness,
      'n1 n2',
      lead('n2', 2, '2'),
      lead('n2', 2, '1 2', { incarnation: 2 }),
      lead('n1', 1, '1', { commit: 1 }),
    );
  });
  test('the same machine is elected again and has lost it', () => {
    breaks(completeness, 'n1', lead('n1', 1, '1', { commit: 1 }), lead('n1', 2, '', { incarnation: 2 }));
  });
});

describe('state-machine safety: no two servers apply different entries at the same index', () => {
  const at = (host: string, log: string, commit: number, more: Partial<Shown> = {}): Shown => ({
    host,
    log,
    commit,
    ...more,
  });
  test('servers that commit the same entries, sooner or later', () => {
    holds(
      machineSafety,
      at('n1', '1 1 2', 2),
      at('n2', '1 1 3', 1),
      at('n2', '1 1 3', 2),
      at('n3', '1 1', 2, { compacted: 1 }),
      at('n1', '1 1 3', 3),
      at('n1', '1 1', 0, { incarnation: 2 }),
      at('n1', '1 1 3', 3, { incarnation: 2 }),
    );
  });
  test('a server that restarts from a snapshot and has not heard of commits', () => {
    holds(machineSafety, at('n1', '1 1', 2), at('n1', '1 1', 0, { compacted: 2, incarnation: 2 }));
  });
  test('servers that apply the same entries', () => {
    holds(
      machineSafety,
      at('n1', '1 1', 2, { applied: 1, state: 11 }),
      at('n2', '1 1', 2, { applied: 1, state: 11 }),
      at('n1', '1 1', 2, { applied: 2, state: 12 }),
      at('n2', '1 1', 2, { applied: 2, state: 12 }),
    );
  });
  test('different entries committed at one index', () => {
    breaks(machineSafety, 'n1 n2', at('n1', '1 1', 2), at('n2', '1 2', 2));
    breaks(machineSafety, 'n1 n2', at('n1', '1 1 3', 3), at('n2', '1 2 3', 3));
    breaks(machineSafety, 'n1 n2', at('n1', '1 1 3', 2), at('n2', '1 2 3', 3));
  });
  test('a committed entry is overwritten later', () => {
    breaks(machineSafety, 'n1', at('n1', '1', 1), at('n1', '2', 1));
  });
  test('a committed entry is different after a restart', () => {
    breaks(machineSafety, 'n1', at('n1', '1', 1), down('n1'), at('n1', '2', 1, { incarnation: 2 }));
  });
  test('a snapshot with a wrong term', () => {
    breaks(machineSafety, 'n1 n2', at('n1', '1 1', 2), at('n2', '1 1', 2, { compacted: 2, snapshotTerm: 2 }));
  });
  test('a snapshot of other entries shows in the state', () => {
    const compacted = at('n2', '1b 2', 2, { compacted: 2, applied: 2, state: 12 });
    breaks(machineSafety, 'n1 n2', at('n1', '1 2', 2, { applied: 2, state: 11 }), compacted);
  });
  test('a committed entry is cut off', () => {
    breaks(machineSafety, 'n1', at('n1', '1 1', 2), at('n1', '1', 2));
  });
  test('different states after the same entries', () => {
    breaks(
      machineSafety,
      'n1 n2',
      at('n1', '1', 1, { applied: 1, state: 11 }),
      at('n2', '1', 1, { applied: 1, state: 12 }),
    );
  });
  test('a state that changes although nothing was applied', () => {
    breaks(
      machineSafety,
      'n1',
      at('n1', '1', 1, { applied: 1, state: 11 }),
      at('n1', '1', 1, { applied: 1, state: 12 }),
    );
  });
});

describe('leader-replaced becomes true with a leader of a higher term', () => {
  const comes = (...shown: Shown[]): boolean => {
    if (leaderReplaced?.kind !== 'sometimes') throw new Error('no invariant leader-replaced');
    const fold = leaderReplaced.start({});
    return shown
      .map((entry, at) =>
        fold.observe({
          seq: at,
          atUs: at,
          host: entry.host,
          incarnation: entry.incarnation ?? 1,
          up: !('up' in entry),
          state: 'up' in entry ? undefined : factsOf(entry),
        }),
      )
      .at(-1) as boolean;
  };
  test('another machine, or the same one again', () => {
    expect(comes(lead('n1', 1), lead('n2', 2))).toBe(true);
    expect(comes(lead('n1', 1), { host: 'n1', term: 2 }, lead('n1', 3))).toBe(true);
    expect(comes(lead('n1', 1), lead('n2', 2), { host: 'n2', term: 3 }), 'it stays true').toBe(true);
  });
  test('not a single leader, a candidate, or a leader of a lower term', () => {
    expect(comes(lead('n1', 1), lead('n1', 1))).toBe(false);
    expect(comes(lead('n1', 1), { host: 'n2', term: 2, role: 'candidate' })).toBe(false);
    expect(comes(lead('n2', 2), lead('n1', 1))).toBe(false);
    expect(comes(lead('n2', 2), down('n2'))).toBe(false);
  });
});

test('invariants ignore machines that are not servers, whatever their fields are called', () => {
  for (const check of checks) {
    if (check.kind !== 'always' && check.kind !== 'sometimes') continue;
    const fold = check.start({});
    const exposed = { role: 'leader', term: 1, configuration: {} };
    const state = check.facts === undefined ? exposed : { facts: [], exposed };
    const client = { seq: 0, atUs: 0, host: 'c1', incarnation: 1, up: true, state };
    expect(fold.observe(client) || undefined).toBeUndefined();
  }
});

describe('entries-stay: a server never loses entries that it has committed or acknowledged', () => {
  const at = (log: string, more: Partial<Shown> = {}): Shown => ({ host: 'n1', log, ...more });
  const matched = lead('n2', 1, '1 1 1', { matched: { n1: 2 } });

  test('a later leader may overwrite what was acknowledged', () => {
    holds(entriesStay, matched, at('1 1'), at('1', { term: 2 }));
  });
  test('an acknowledged entry was not durable', () => {
    breaks(entriesStay, 'n1', matched, at('1 1'), at('1', { incarnation: 2 }));
  });
  test('a leader loses what it has counted as stored', () => {
    const leader = lead('n2', 1, '1 1', { matched: {} });
    breaks(entriesStay, 'n2', leader, { host: 'n2', term: 1, log: '1', incarnation: 2 });
  });
  test('§7 an old snapshot undoes commits', () => {
    holds(entriesStay, at('1 1 1', { commit: 3 }), at('1 1 1 1', { commit: 3, compacted: 3 }));
    breaks(entriesStay, 'n1', at('1 1 1', { commit: 3 }), at('1 1', { compacted: 2, commit: 2 }));
  });
});

test('changes-confirmed: the operator still waits at the end of the run', () => {
  const confirmed = allConfirmed;
  const waiting = partialView(operatorView, { unconfirmed: [{ change: 'add', server: 'n4' }] });
  expect(
    endOf(confirmed, ['operator', waiting], ['operator', partialView(operatorView, { unconfirmed: [] })]),
  ).toBe('passed');
  expect(
    endOf(
      confirmed,
      ['operator', partialView(operatorView, { unconfirmed: [] })],
      ['operator', waiting],
      ['n1', {}],
    ),
  ).toEqual(['operator']);
  expect(endOf(confirmed, ['n4', 'down'], ['operator', waiting]), 'n4 does not boot').toBe('inconclusive');
  expect(endOf(confirmed, ['n4', 'down'], ['n4', {}], ['operator', waiting])).toEqual(['operator']);
  expect(endOf(confirmed, ['n1', {}])).toBe('inconclusive');
  expect(endOf(confirmed, ['operator', partialView(operatorView, { unconfirmed: null })])).toBe(
    'inconclusive',
  );
});

describe('same-members', () => {
  const sameMembers = alwaysNamed(replicaChecks, 'same-members');
  const at = (lastApplied: number, index: number, ...voters: string[]) =>
    partialView(raftView, {
      lastApplied,
      configuration: { index, term: 1, voters },
    });

  test('servers that have applied the same entries know the same members, in any order', () => {
    expect(hostsIn(sameMembers, ['n1', at(5, 3, 'n1', 'n2')], ['n2', at(5, 3, 'n2', 'n1')])).toEqual([]);
    expect(hostsIn(sameMembers, ['n1', at(5, 3, 'n1', 'n2')], ['n2', at(4, 0, 'n1')])).toEqual([]);
  });

  test('a change that is not committed may disappear again', () => {
    expect(hostsIn(sameMembers, ['n1', at(5, 3, 'n1', 'n2')], ['n2', at(5, 6, 'n1')])).toEqual([]);
  });

  test('a leader changes one member at a time; others may take over several changes at once', () => {
    const voters = (role: string, index: number, ...ids: string[]) => ({ ...at(index, index, ...ids), role });
    const changed = (role: string, ...after: string[]) =>
      hostsIn(sameMembers, ['n1', voters(role, 1, 'n1', 'n2', 'n3')], ['n1', voters(role, 2, ...after)]);
    expect(changed('leader', 'n1', 'n2')).toEqual([]);
    expect(changed('leader', 'n1', 'n2', 'n4')).toEqual([['n1']]);
    expect(changed('follower', 'n1', 'n2', 'n4')).toEqual([]);
  });

  test('a server that keeps its old list is a violation', () => {
    expect(hostsIn(sameMembers, ['n1', at(5, 3, 'n1', 'n2')], ['n2', at(5, 0, 'n1')])).toEqual([
      ['n1', 'n2'],
    ]);
  });
});

describe('replies-current', () => {
  const invariant = invariantNamed('replies-current');
  const leader = (more: Partial<Shown> = {}) =>
    lead('n1', 3, '1 3', { leader: 'n1', matched: { n2: 0 }, ...more });
  const follower = (term: number): Shown => ({ host: 'n2', term, leader: 'n1' });
  const stored = leader({ matched: { n2: 1 } });
  const reading = leader({ round: 1 });
  const confirmed = leader({ round: 1, confirmedRound: 1 });

  test('replies that follow the election and the read', () => {
    holds(invariant, leader(), follower(3), stored, reading, follower(3), confirmed);
  });
  test('a reply of a follower that has given up on its leader while it saved the term', () => {
    holds(invariant, follower(1), leader(), { host: 'n2', term: 3 }, stored);
  });
  test('a reply of a follower that has skipped the term', () => {
    breaks(invariant, 'n1', follower(1), leader(), { host: 'n2', term: 4 }, stored);
  });
  test('a reply from before the election', () => {
    breaks(invariant, 'n1', follower(1), { host: 'n2', term: 3 }, leader(), stored);
  });
  test('a reply of a follower that is still in an earlier term', () => {
    breaks(invariant, 'n1', leader(), follower(1), stored);
  });
  test('a reply from before the read', () => {
    breaks(invariant, 'n1', leader(), follower(3), reading, confirmed);
  });
});

describe('reads-confirmed', () => {
  const invariant = invariantNamed('reads-confirmed');
  const leader = (round: number, confirmedRound: number, replied: string, voters = ['n1', 'n2', 'n3']) => ({
    ...lead('n1', 3, '1 3', { round, confirmedRound, voters }),
    matched: { [replied]: 0 },
  });

  test('a round begins after a quorum has confirmed the one before', () => {
    holds(invariant, leader(1, 0, 'n2'), leader(2, 1, 'n2'), leader(3, 2, 'n3'));
  });
  test('a round that the former members have confirmed', () => {
    holds(invariant, leader(1, 1, 'n2'), leader(2, 1, 'n2', ['n1', 'n2', 'n3', 'n4']));
  });
  test('a round that only a learner has confirmed', () => {
    breaks(invariant, 'n1', leader(1, 0, 'n4'), leader(2, 1, 'n4'));
  });
});

describe('lease-exclusive', () => {
  const invariant = invariantNamed('lease-exclusive');
  const leased = (host: string, term: number) => lead(host, term, '', { isLeased: true });

  test('a leader whose lease has ended, but that has not heard of its successor', () => {
    holds(invariant, leased('n1', 1), leased('n2', 2), lead('n1', 1));
  });
  test('a lease that outlasts the next election', () => {
    breaks(invariant, 'n1 n2', leased('n1', 1), lead('n2', 2), leased('n1', 1));
  });
});
