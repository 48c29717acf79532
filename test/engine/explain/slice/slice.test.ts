/** What a causal slice shows of a run, and what it leaves out. */
import { describe, expect, test } from 'vitest';
import { chatter, Story, shownIn, type Turn } from './story.ts';

describe('causes', () => {
  test('a state is followed back through the disk and the messages that have led to it', () => {
    const story = new Story();
    story.timer('n3');
    story.expose({ decided: null });
    for (const message of ['propose', 'accept']) chatter(story, message);
    const proposed = story.send(story.timer('n1'), 'n2', 'propose', { value: 7 });
    const decided = story.send(story.turn('n2', 'disk', proposed), 'n3', 'accept', { value: 7 });
    story.expose({ decided: 7 });
    expect(story.lines(shownIn([decided], { decided: 7 }))).toEqual([
      'n1 → n2: propose (value 7)',
      'n2 → n3: accept (value 7)',
      'n3: decided null → 7',
    ]);
  });

  test('a message that had to wait for a paused machine still leads to its sender', () => {
    const story = new Story();
    for (const message of ['go', 'stop']) chatter(story, message);
    const sender = story.send(story.timer('n3'), 'n1', 'go');
    const resumed = story.turn('n2', 'resume');
    const last = story.turn('n2', 'deliver', resumed, {
      role: 'send',
      from: 'n1',
      to: 'n2',
      message: 'stop',
      sentIn: sender.event,
    });
    expect(story.lines(shownIn([last]))).toEqual(['n3 → n1: go', 'n1 → n2: stop']);
  });

  test('a timer is followed back if it was set for the same thing', () => {
    const story = new Story();
    const granted = story.timer('n1');
    story.log('granted', { lease: 'x1' });
    story.wait(199);
    const expired = story.timer('n1', granted);
    story.log('expired');
    expect(story.lines(shownIn([expired], {}, ['x1']))).toEqual([
      'n1: granted (lease x1)',
      'n1: a timer fired, 200 ms after it was set',
      'n1: expired',
    ]);
  });

  test('a request that is still running when the run ends is not said to have got no answer', () => {
    const story = new Story();
    chatter(story, 'other');
    const asked = story.call(story.timer('n1'), 'n2', 'prepare');
    story.wait(100);
    const voted = story.timer('n2', asked);
    expect(story.lines(shownIn([asked, voted]))).toContain('n1 → n2: prepare: not answered yet');
  });

  test('nor is that of an operation which is still running', () => {
    const story = new Story();
    chatter(story, 'other');
    const put = story.operate('c1', { f: 'put' }, (called) => story.call(called, 'n1', 'put'));
    Object.assign(put, { type: 'info', return: null, returnUs: null });
    story.wait(100);
    story.timer('n1');
    expect(story.lines({ about: { operations: [put] } }).join()).toContain('put: not answered yet');
  });

  test('a message that only adds a reading of a clock to its operation keeps its key and its value', () => {
    const story = new Story();
    const put = story.operate('c1', { f: 'put', key: 'a', value: 2 }, (called) => {
      story.answer(story.call(called, 'n1', 'put', { key: 'a', value: 2, at: 1767225600175 }), null);
    });
    expect(story.lines({ about: { operations: [put] } }).join()).toContain(
      'key a, value 2, at 1767225600175',
    );
  });

  test('a timeout names the request that got no answer', () => {
    const story = new Story();
    chatter(story, 'other');
    const asking = story.timer('n1');
    const { request } = story.call(asking, 'n2', 'prepare');
    story.wait(100);
    const aborted = story.turn('n1', 'timeout', asking, { call: request!.call });
    story.log('aborted');
    expect(story.lines(shownIn([aborted]))).toEqual([
      'n1 → n2: prepare: got no answer',
      'n1: prepare to n2 timed out',
      'n1: aborted',
    ]);
  });

  test('work on other transactions is left out, and work on the same one is not', () => {
    const story = new Story();
    for (let number = 1; number <= 40; number += 1) {
      const transaction = `t${number}`;
      story.send(story.timer('n1'), 'n2', 'prepare', { transaction });
      story.log('prepared', { transaction });
    }
    story.wait(10);
    const last = story.timer('n3');
    expect(story.lines(shownIn([last], {}, ['t7']))).toEqual([
      'n1 → n2: prepare (transaction t7)',
      'n2: prepared (transaction t7)',
    ]);
  });

  test('of many decisions of one kind, the last one is shown, and that in the epoch of the violation', () => {
    const story = new Story();
    for (let term = 1; term <= 200; term += 1) {
      story.timer('n1');
      story.log('elected', { term });
    }
    story.send(story.timer('n1'), 'n2', 'append');
    story.log('wrong');
    const lines = story.lines({ about: { hosts: ['n2'], epoch: 7 } });
    expect(lines).toEqual(expect.arrayContaining(['n1: elected (term 7)', 'n1: elected (term 200)']));
    expect(lines).not.toContain('n1: elected (term 8)');
  });

  test('of equally rare decisions, the recent ones are shown', () => {
    const story = new Story();
    for (let number = 1; number <= 40; number += 1) {
      story.wait(1000);
      story.timer('n1');
      story.log(`decision ${number}`);
    }
    const lines = story.lines(shownIn([story.timer('n1')]));
    expect(lines).toContain('n1: decision 35');
    expect(lines).not.toContain('n1: decision 1');
  });

  test('a rare message is shown although no chain of causes leads to it', () => {
    const story = new Story();
    chatter(story, 'ping');
    story.send(story.timer('n2'), 'n3', 'inquire');
    expect(story.lines(shownIn([story.timer('n1')]))).toEqual(['n2 → n3: inquire']);
  });

  test('an identifier that is made up for an operation leads to the work that follows its answer', () => {
    const story = new Story();
    chatter(story, 'apply', (round) => ({ id: `other-${round}` }));
    const operation = story.operate('c1', { f: 'order' }, (called) =>
      story.answer(story.call(called, 'n1', 'order', { id: 'order-1' }), null),
    );
    story.send(story.timer('n1'), 'n2', 'apply', { id: 'order-1' });
    expect(story.lines({ about: { operations: [operation] } })).toContain('n1 → n2: apply (id order-1)');
  });
});

describe('a quorum shows all of its votes', () => {
  test('if they answer calls', () => {
    const story = new Story();
    const asking = story.timer('n1');
    const [n2, n3, n4] = ['n2', 'n3', 'n4'].map((to) => story.call(asking, to, 'vote', { term: 2 }));
    story.answer(n2!, { granted: false });
    story.answer(n3!, { granted: true });
    const elected = story.answer(n4!, { granted: true });
    story.log('elected');
    expect(story.lines(shownIn([elected]))).toEqual([
      'n1 → n2, n3, n4: vote (term 2) → n2: granted false; n3, n4: granted true',
      'n1: elected',
    ]);
  });

  test('if they are messages of their own, but not the votes of another term', () => {
    const story = new Story();
    chatter(story, 'vote');
    story.send(story.timer('n4'), 'n1', 'vote', { term: 1 });
    story.send(story.timer('n2'), 'n1', 'vote', { term: 2 });
    const elected = story.send(story.timer('n3'), 'n1', 'vote', { term: 2 });
    expect(story.lines(shownIn([elected]))).toEqual(['n2, n3 → n1: vote (term 2)']);
  });

  test('and says which of them came too late', () => {
    const story = new Story();
    const operation = story.operate('c1', { f: 'get', key: 'a', output: null }, (called) => {
      const asked = story.call(called, 'n1', 'get', { key: 'a' });
      const [n2, n3] = ['n2', 'n3'].map((to) => story.call(asked, to, 'read', { key: 'a' }));
      const first = story.answer(n2!, { value: null });
      story.answer(n3!, { value: 5 });
      story.answer({ ...first, request: asked.request! }, null);
    });
    expect(story.lines({ about: { operations: [operation] } })).toContain(
      'n1 → n2, n3: read (key a) → n2: value null; n3: value 5, but too late to count',
    );
  });
});

describe('a crash', () => {
  test('shows what the machine has forgotten', () => {
    const story = new Story();
    story.boot('n1', 1);
    story.expose({ term: 2, name: 'one' });
    story.kill('n1');
    const read = story.turn('n1', 'disk', story.boot('n1'));
    story.expose({ term: 0, name: 'one' });
    expect(story.lines({ about: { hosts: [read.host] } })).toEqual([
      'n1 was killed',
      'n1 restarted: term 2 → 0',
    ]);
  });

  test('shows the write that it has undone', () => {
    const story = new Story();
    story.timer('n1');
    story.expose({}, { log: { bytes: 1, unsynced: 0, end: '' } });
    story.timer('n1');
    story.expose({}, { log: { bytes: 2, unsynced: 1, end: '' } });
    story.kill('n1', { storage: 'lose-unsynced', changesLost: 1, writesLost: [{ file: 'log', count: 1 }] });
    expect(story.lines({ about: { hosts: ['n2'] } })[0]).toBe('n1 wrote to log (not synced yet)');
  });

  test('shows the write to a file that was renamed before its sync', () => {
    const story = new Story();
    story.timer('n1');
    story.expose({}, { log: { bytes: 2, unsynced: 1, end: '' } });
    const writesLost = [{ file: 'log', count: 1, writtenAs: 'log.tmp' }];
    story.kill('n1', { storage: 'lose-unsynced', changesLost: 1, writesLost });
    expect(story.lines({ about: { hosts: ['n2'] } }).slice(0, 2)).toEqual([
      'n1 wrote to log (not synced yet)',
      'n1 was killed by a power failure and lost 1 unsynced write to log (log.tmp was renamed to log before it was synced)',
    ]);
  });

  test('does not blame a write that may have gone to the file that a rename has replaced', () => {
    const story = new Story();
    const unsynced = (bytes: number) => ({ bytes, unsynced: 1, end: '' });
    story.timer('n1');
    story.expose({}, { log: unsynced(9) });
    story.timer('n1');
    story.expose({}, { log: unsynced(2) });
    const writesLost = [{ file: 'log', count: 1, writtenAs: 'log.tmp' }];
    story.kill('n1', { storage: 'lose-unsynced', changesLost: 1, writesLost });
    expect(story.lines({ about: { hosts: ['n2'] } }).join()).not.toContain('wrote to');
  });

  test('shows no write that was old enough to be written back', () => {
    const story = new Story();
    story.timer('n1');
    story.expose({}, { log: { bytes: 1, unsynced: 1, end: '' } });
    story.wait(40_000);
    story.kill('n1', { storage: 'lose-unsynced', changesLost: 1, writesLost: [{ file: 'log', count: 1 }] });
    expect(story.lines({ about: { hosts: ['n2'] } })).not.toContain('n1 wrote to log (not synced yet)');
  });

  test('of several machines is one step', () => {
    const story = new Story();
    for (const host of ['n1', 'n2']) story.kill(host);
    expect(story.lines({ about: { hosts: ['n3'] } })).toEqual(['n1 and n2 were killed']);
  });

  test('among many is shown if it has lost a message that is shown', () => {
    const story = new Story();
    for (const host of ['n2', 'n3', 'n4', 'n5', 'n6']) {
      story.kill(host);
      story.wait(10_000);
    }
    const asking = story.timer('n1');
    story.call(asking, 'n3', 'prepare');
    expect(story.lines(shownIn([asking]))).toEqual([
      'n3 was killed',
      'n1 → n3: prepare: lost (receiver down)',
    ]);
  });
});

test('work that is stuck shows what keeps being tried, and the error that it gets', () => {
  const story = new Story();
  for (let attempt = 1; attempt <= 30; attempt += 1) {
    story.wait(97);
    story.answer(story.call(story.timer('n1'), 'n2', 'install', { attempt }), 'the disk is full', 'refusal');
  }
  expect(story.lines({ about: { hosts: ['n3'] } }, { isMissing: true })).toEqual([
    'n1 → n2: install (attempt 1) → refused (the disk is full); one of 30 like it from 0.098s to 2.998s',
  ]);
});

describe('steps stay apart', () => {
  test('if values only look equal because they were shortened', () => {
    const story = new Story();
    const turns = ['n1', 'n2'].map((host) => {
      story.timer(host);
      story.expose({ value: null });
      const turn = story.timer(host);
      story.expose({ value: `client-${host}-request-0007-attempt-1` });
      return turn;
    });
    expect(story.lines(shownIn(turns, { value: null }))).toHaveLength(2);
  });

  test('if votes arrive at very different times', () => {
    const story = new Story();
    story.send(story.timer('n2'), 'n1', 'ack');
    story.wait(4000);
    const last = story.send(story.timer('n3'), 'n1', 'ack');
    expect(story.lines(shownIn([last]))).toEqual(['n2 → n1: ack', 'n3 → n1: ack']);
  });
});

test('a broadcast says that its nested contents differ', () => {
  const story = new Story();
  const sender = story.timer('n1');
  const turns = ['n2', 'n3'].map((to) => story.send(sender, to, 'append', { term: 2, entries: [to] }));
  expect(story.lines(shownIn(turns))).toEqual(['n1 → n2, n3: append (term 2, …)']);
});

test('an entry that a list gets for the second time is a change', () => {
  const story = new Story();
  story.timer('n1');
  story.expose({ applied: ['a'] });
  const again = story.timer('n1');
  story.expose({ applied: ['a', 'a'] });
  expect(story.lines(shownIn([again], { applied: 2 }))).toEqual(['n1: a was added to applied']);
});

test('a message that a fault has delayed beyond the violation is shown', () => {
  const story = new Story();
  const fault = { kind: 'packet', once: true, loss: [0, 1], duplicate: [0, 1] };
  story.turn('n2', 'fault', undefined, { fault, hosts: ['n2'], label: 'late' });
  story.timer('n1');
  story.add('held', { role: 'send', from: 'n1', to: 'n2', message: 'invalidate' });
  expect(story.lines(shownIn([story.timer('n2')]))).toEqual([expect.stringContaining('invalidate')]);
});

describe('facts', () => {
  const state = (story: Story, fields: object) =>
    story.add('fact', {
      contract: 'log',
      isStanding: true,
      fact: { type: 'state', term: 1, commitIndex: 0, lastIndex: 0, ...fields },
    });

  test('that replace each other show what has changed, unless the violation names them', () => {
    const story = new Story();
    story.timer('n1');
    state(story, {});
    const appended = story.timer('n1');
    state(story, { lastIndex: 1 });
    const committed = story.timer('n1', appended);
    state(story, { lastIndex: 1, commitIndex: 1 });
    expect(story.lines(shownIn([committed])).slice(-2)).toEqual([
      'n1: state (term 1, lastIndex 1)',
      'n1: state (term 1, commitIndex 1, lastIndex 1)',
    ]);
  });

  test('that raise a flag are shown, however many others there are', () => {
    const story = new Story();
    for (let lastIndex = 1; lastIndex <= 100; lastIndex += 1) {
      story.timer('n1');
      state(story, { lastIndex, isLeader: lastIndex >= 10 });
    }
    expect(story.lines(shownIn([story.timer('n1')]))).toContain(
      'n1: state (term 1, lastIndex 10, isLeader true)',
    );
  });

  test('that only say that there is nothing yet are left out', () => {
    const story = new Story();
    story.timer('n1');
    story.add('fact', { contract: 'lock', fact: { type: 'holds', locks: [] } });
    expect(story.lines(shownIn([story.timer('n1')]))).toEqual([]);
  });
});

describe('the size of a slice', () => {
  const story = new Story();
  let last: Turn = story.timer('n0');
  for (let hop = 1; hop <= 60; hop += 1) {
    last = story.send(last, `n${hop}`, `hop${hop}`, { transaction: 't1', padding: 'and so on '.repeat(20) });
  }
  const { steps, widerSteps = [] } = story.counterexample(shownIn([last], {}, ['t1']));

  test('is about a screen, and a wider one has more', () => {
    expect(steps.length).toBeLessThanOrEqual(31);
    expect(widerSteps.length).toBeGreaterThan(50);
  });

  test('leaves room for what a message says about the violation, but not for all that it says', () => {
    expect(steps.at(-2)).toMatchObject({ requests: [{ message: 'hop60' }] });
    const [step] = steps;
    expect(step?.type === 'exchange' && step.requests[0]!.gist).toEqual({ transaction: 't1', '…': '…' });
  });
});
