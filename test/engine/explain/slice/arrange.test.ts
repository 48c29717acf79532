/** Which steps of a slice share a line, and what is said about the fate of a message. */
import { beforeEach, describe, expect, test } from 'vitest';
import { chatter, Story, shownIn, type Turn } from './story.ts';

let story: Story;
beforeEach(() => {
  story = new Story();
});

test('the timeouts of a broadcast are one step', () => {
  const sender = story.timer('n1');
  const calls = ['n2', 'n3'].map((to) => story.call(sender, to, 'vote').request!.call);
  const timeouts = calls.map((call, at) => {
    story.wait(-at);
    return story.turn('n1', 'timeout', sender, { call });
  });
  const told = timeouts.map((turn) => story.send(turn, 'n4', 'tell'));
  expect(story.lines(shownIn(told)).filter((line) => line.includes('timed out'))).toHaveLength(1);
});

test.each([
  [0, 1],
  [100, 2],
])('equal changes of two machines are one step, unless they are far apart (%i ms)', (ms, count) => {
  const turns = ['n1', 'n2'].map((host) => {
    story.wait(ms);
    const turn = story.timer(host);
    story.expose({ term: 1 });
    story.expose({ term: 2 });
    return turn;
  });
  expect(story.lines(shownIn(turns))).toHaveLength(count);
});

test.each<[string, () => unknown]>([
  ['a step of either machine', () => story.log('voted')],
  ['a fault of the network', () => story.partition(['n3'], ['n4'])],
  ['a long delay', () => story.wait(100)],
])('%s keeps an answer apart from its request', (_, intervene) => {
  chatter(story, 'ping');
  const asked = story.call(story.timer('n1'), 'n2', 'vote');
  intervene();
  expect(story.lines(shownIn([story.answer(asked, true)]))).toContain('n1 → n2: vote');
});

describe('a request has got no answer for good if', () => {
  test.each<[string, () => unknown]>([
    ['its receiver has crashed', () => story.kill('n2')],
    ['its connection was closed', () => story.signal(story.timer('n2'), 'n1', 'end')],
  ])('%s', (_, end) => {
    const asked = story.call(story.timer('n1'), 'n2', 'vote', null, { ports: [80, 80], content: 'vote' });
    story.wait(100);
    end();
    expect(story.distances(shownIn([asked]))('vote: got no answer')).toBeLessThan(Number.POSITIVE_INFINITY);
  });

  test('its operation has ended', () => {
    const put = story.operate('c1', { f: 'put' }, (called) => {
      story.call(called, 'n1', 'put');
      story.wait(100);
      story.timer('c1', called);
    });
    expect(story.lines({ about: { operations: [put] } }).join()).toContain('got no answer');
  });
});

test('the vote that ends an operation still shows the value which that returns', () => {
  const get = story.operate('c1', { f: 'get', output: 7 }, (called) => {
    for (const to of ['n1', 'n2']) story.answer(story.call(called, to, 'read'), { value: 7 });
  });
  expect(story.lines({ about: { operations: [get] } }).join()).toContain('read → value 7');
});

test('a duplicate belongs to the same round as its original', () => {
  const sender = story.timer('n1');
  for (const packet of [1, 2, 2]) story.call(sender, 'n2', 'add', null, { packet });
  const [, original, copy] = story.read({ about: {} }).turns.messages;
  expect(copy!.round).toBe(original!.round);
});

test('a slice shows messages to oneself, but omits refusals of machines that are down, and console output', () => {
  story.kill('n2');
  const refused = story.answer(
    story.call(story.send(story.timer('n1'), 'n1', 'wake'), 'n2', 'vote'),
    'down',
    'refusal',
  );
  story.log('console', { text: 'oops' });
  expect(story.lines(shownIn([refused]))).toEqual([
    'n2 was killed',
    'n1 → n1: wake',
    'n1 → n2: vote: lost (receiver down)',
  ]);
});

test('the end of a pause needs no step', () => {
  const pause = { fault: { kind: 'pause' }, hosts: ['n1'], label: 'pause', forUs: 1000, host: undefined };
  for (const type of ['fault', 'heal']) story.turn('', type, undefined, pause);
  expect(story.lines({ about: {} })).toEqual(['n1 was paused for 1 ms']);
});

test('a flood of printed lines is left out', () => {
  const turn = story.timer('n1');
  for (let line = 0; line < 9; line += 1) story.log('stdout', { line: `row ${line}` });
  expect(story.lines(shownIn([turn]))).toEqual([]);
});

describe('a full slice', () => {
  /** A turn that logs so many lines. */
  function talk(lines: number, turn: Turn = story.timer('n1')): Turn {
    for (let line = 0; line < lines; line += 1) story.log(`line${line}`);
    return turn;
  }

  test('of a stall still shows its closest message in whole', () => {
    const body = { previousIndex: 4, previousTerm: 2, commitIndex: 4, leaderTerm: 3, entries: [] };
    const turn = talk(21, story.send(story.timer('n2'), 'n1', 'append', body));
    expect(story.lines(shownIn([turn]), { isMissing: true })[0]).toContain('leaderTerm 3, entries []');
  });

  test('shows as many faults as fit, each with its end', () => {
    for (let fault = 0; fault < 20; fault += 1) story.partition(['n1'], ['n2'])();
    const text = story.lines({ about: {} }, { isMissing: true }).join();
    expect([/partitioned/g, /healed/g].map((word) => text.match(word)?.length)).toEqual([12, 12]);
  });

  test('does not show the losses of a packet without its arrival', () => {
    const sender = talk(34);
    const lost = { type: 'lost', why: 'lost' };
    for (const fate of [lost, lost, {}]) story.send(sender, 'n2', 'add', null, { packet: 99, ...fate });
    expect(story.lines(shownIn([sender])).join()).not.toContain('lost');
  });
});

test('votes that were repeated a different number of times stay apart', () => {
  for (const from of ['n2', 'n3', 'n2', 'n2']) story.send(story.timer(from), 'n1', 'vote', { id: 't1' });
  expect(story.lines(shownIn([story.timer('n7')], {}, ['t1']))).toHaveLength(2);
});

test('a vote is not called too late if it agrees with those that counted', () => {
  const asked = story.call(story.timer('c1'), 'n1', 'get');
  const [first] = ['n2', 'n3'].map((to) => story.answer(story.call(asked, to, 'read'), 7));
  expect(story.lines(shownIn([story.answer({ ...asked, ...first }, 7)])).join()).not.toContain('too late');
});
