/** What the cluster view says about checks, transactions, elections and failures. Needs no browser. */
import { describe, expect, test } from 'vitest';
import { checkStatesAt } from '../../../reports/page/cluster/check-states.ts';
import { lookOf } from '../../../reports/page/cluster/look.ts';
import { crashOrRestart } from '../../../reports/page/cluster/machine-actions.ts';
import { Playback } from '../../../reports/page/cluster/playback.ts';
import { reportedStates } from '../../../reports/page/cluster/reported-states.ts';
import { storyText } from '../../../reports/page/cluster/words.ts';
import { storyOf } from '../../../reports/page/lesson/story.ts';
import { PlaygroundBranches } from '../../../reports/page/simulator/branches.ts';
import { catalogue } from '../../../scenarios/catalogue.ts';
import type { CounterexampleStep } from '../../../sim/engine/index.ts';
import { loadedNamed, recorded } from '../../determinism/runs.ts';

async function lesson(name: string): Promise<Playback> {
  const branches = new PlaygroundBranches(catalogue, (scenario, seed, controls) =>
    recorded({ scenario }, seed, controls),
  );
  const { scenario } = await loadedNamed(`lessons/${name}`);
  return new Playback(
    (await branches.run({ name, scenario, seed: scenario.seeds[0] ?? '1', actions: [] })).run!,
  );
}

describe('the checks', () => {
  const guarantees = {
    safe: { about: '', judged: 'each turn' },
    linear: { about: '', judged: 'in hindsight' },
    live: { about: '', judged: 'at the end' },
    standby: { about: '', judged: 'each turn' },
  } as const;
  const scenario = {
    checks: [{ name: 'safe' }, { name: 'linear' }, { name: 'live' }],
    standbyChecks: [{ name: 'standby' }],
  };
  function statusAt(nowUs: number, outcome: object = {}, violations: object[] = []) {
    const playback = {
      run: { scenario, outcome: { reasons: [], checks: {}, ...outcome } },
      violations,
      endUs: 10,
    };
    return Object.fromEntries(
      checkStatesAt(playback as never, guarantees, nowUs).map(({ name, status }) => [name, status]),
    );
  }

  test('only hold for good at the end', () => {
    expect(statusAt(5)).toEqual({
      safe: 'holds so far',
      linear: 'no violation so far',
      live: 'judged at the end',
    });
    expect(statusAt(10)).toEqual({ safe: 'holds', linear: 'holds', live: 'holds' });
  });

  test('of a live run say only what its past has shown', () => {
    const statusesOf = (checks: object) => {
      const run = { scenario, outcome: { reasons: [], checks }, underWay: {} };
      return checkStatesAt({ run, violations: [], endUs: 10 } as never, guarantees, 10).map(
        ({ status }) => status,
      );
    };
    expect(statusesOf({ safe: { is: 'held' }, linear: { is: 'held' } })).toEqual([
      'holds so far',
      'no violation so far',
      'judged at the end',
    ]);
    expect(
      statusesOf({
        safe: { is: 'no-subject' },
        linear: { is: 'undecided', why: { type: 'check', mayHideViolation: true } },
      }),
    ).toEqual(['nothing to judge', 'undecided', 'judged at the end']);
  });

  test('claim nothing about a history that was never judged', () => {
    const violations = [{ check: 'safe', atUs: 10 }];
    expect(statusAt(5, {}, violations)).toMatchObject({ safe: 'holds so far', linear: 'judged at the end' });
    expect(statusAt(10, {}, violations)).toEqual({
      safe: 'violated',
      linear: 'not judged',
      live: 'not judged',
    });
    expect(statusAt(10, { reasons: [{ type: 'missing-method' }] }).linear).toBe('not judged');
    expect(statusAt(10, { reasons: [{ type: 'check', check: 'linear' }] }).linear).toBe('undecided');
  });

  test('go on being judged in a run that has outlasted a violation', () => {
    expect(statusAt(5, {}, [{ check: 'safe', atUs: 3 }])).toMatchObject({
      safe: 'violated',
      linear: 'no violation so far',
    });
    const checks = { live: { is: 'undecided', why: { type: 'not-judged' } } };
    expect(statusAt(10, { checks }, [{ check: 'safe', atUs: 3 }]).live).toBe('not judged');
  });

  test('get no tick from a run that says nothing about them', () => {
    expect(statusAt(5, { reasons: [{ type: 'check', check: 'safe' }] }).safe).toBe('undecided');
    expect(statusAt(10, { reasons: [{ type: 'no-operations' }] }).safe).toBe('undecided');
    expect(statusAt(10, { reasons: [{ type: 'nondeterminism' }] }).safe).toBe('not judged');
    expect(statusAt(5, {}, [{ check: 'linear', atUs: 10 }]).linear).toBe('judged at the end');
  });

  test('include those of a contract to which machines report, and give no tick without facts', () => {
    expect(statusAt(5, { checks: { standby: { is: 'held' }, safe: { is: 'no-subject' } } })).toMatchObject({
      standby: 'holds so far',
      safe: 'nothing to judge',
    });
  });
});

test('in two-phase commit, machines show the state of the current transaction', async () => {
  const { transactions } = await lesson('08-transactions');
  const at = (ms: number) => ['t1', 'p1'].map((host) => transactions.currentAt(host, ms * 1000)?.text);
  expect(at(400)).toEqual(['decided to commit', 'committed']);
  expect(at(510)).toEqual([undefined, undefined]);
  expect(at(570)).toEqual(['collecting votes', undefined]);
  expect(at(1000)).toEqual([undefined, 'voted yes']);
  expect(at(3000)[1]).toBe('aborted');
});

test('the story says that the coordinator decides, and that participants follow', async () => {
  const playback = await lesson('08-transactions');
  const deciders = playback.story.filter((event) => storyText(event, playback, false).includes('decided'));
  expect(new Set(deciders.map(({ host }) => host))).toEqual(new Set(['t1']));
  expect([...playback.duties]).toEqual([['t1', 'decides']]);
});

test('a machine is starting until it has booted, and cannot be crashed yet', async () => {
  const playback = await lesson('04-quorums');
  const machine = playback.machineAt('n1', -1);
  expect([machine.status, crashOrRestart(machine, -1)]).toEqual(['starting', undefined]);
  expect(playback.machineAt('n1', playback.startUs).status).toBe('up');
});

test('in a split vote, a candidate counts two votes for it and two against, and drops its tally as a follower', async () => {
  const playback = await lesson('05-raft-split-vote');
  const looks = playback.stopsUs(true).map((atUs) => playback.machineAt('n2', atUs).look);
  const tallies = looks.map(({ votes }) => [votes?.granted.length, votes?.refused.length]);
  expect(tallies).toContainEqual([1, 0]);
  expect(tallies).toContainEqual([2, 2]);
  expect(looks.filter(({ role, votes }) => role === 'follower' && votes)).toEqual([]);
});

test('a vote is told once', async () => {
  const { story } = await lesson('05-raft-split-vote');
  expect(story.some((event) => event.type === 'fact' && event.fact.type === 'voted')).toBe(true);
  expect(story.filter((event) => event.type === 'log' && event.name === 'vote granted')).toEqual([]);
});

test('a machine that exposes nothing is drawn from its facts', () => {
  const fact = { type: 'state', term: 2, isLeader: true, lastIndex: 1, commitIndex: 0 };
  const trace = [{ type: 'fact', host: 'n1', atUs: 1, contract: 'replicated-log', fact }] as never;
  expect(lookOf(reportedStates(trace, [])[0]!.fields!, {})).toMatchObject({ isLeader: true, term: 'term 2' });
  expect(reportedStates(trace, [{ host: 'n1', atUs: 0, fields: { term: 2 } }])).toEqual([]);
});

test('a story tells retries once, and stops while a message is on its way', () => {
  const ask = (atUs: number, gist: string): CounterexampleStep => {
    const way = { message: 'acquire', sent: { event: 0, atUs: atUs - 4 }, ended: { event: 0, atUs } };
    const requests = [{ ...way, from: 'c1', to: 'n1', role: 'call' }] as const;
    return {
      type: 'exchange',
      event: 0,
      atUs,
      requests,
      answers: [{ ...way, from: 'n1', to: 'c1', role: 'refusal', gist }],
    };
  };
  const story = storyOf([...[10, 20, 30, 40].map((atUs) => ask(atUs, 'busy')), ask(50, 'gone')], []);
  expect(story.map(({ untilUs, sentences }) => [untilUs, sentences.join()])).toEqual([
    [8, expect.stringMatching(/busy.* 4 /)],
    [48, expect.stringContaining('gone')],
  ]);
});
