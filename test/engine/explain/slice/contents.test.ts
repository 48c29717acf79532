/** What a slice reads in the contents of messages and states, and which parts of them it keeps. */
import { describe, expect, test } from 'vitest';
import { Story, shownIn } from './story.ts';

describe('a message with room for only one field', () => {
  /** The fields of `earlier` have had other values before. All others are constant. */
  function keptOf(body: object, earlier: object = {}, shows = {}): string | undefined {
    const story = new Story();
    story.send(story.timer('n1'), 'n2', 'tell', { ...body, ...earlier });
    const { gists, turns } = story.read(shownIn([story.send(story.timer('n1'), 'n2', 'tell', body)], shows));
    return Object.keys(
      gists.ofMessage(turns.messages[1]!, [], { characters: 1, keepsPlainFields: false }) as object,
    )[0];
  }

  test.each([
    [1, 0],
    [[1], 1],
    ['yes', [1]],
    [true, [1]],
    [0, 'r123456'],
  ])('prefers %j to %j', (better, worse) => {
    expect(keptOf({ worse, better }, { worse: 9, better: 9 })).toBe('better');
  });

  test.each([
    [1, [1]],
    [[1], 0],
  ])('prefers the constant %j to the constant %j', (better, worse) => {
    expect(keptOf({ worse, better })).toBe('better');
  });

  test('prefers an epoch to another number', () => {
    expect(keptOf({ index: 1, term: 1 }, { index: 0, term: 0 })).toBe('term');
  });

  test('prefers a value that the violation shows', () => {
    expect(keptOf({ term: 1, index: 1 }, { term: 0 }, { index: 1 })).toBe('index');
  });
});

test('each parameter of a query is shortened separately', () => {
  const { gists } = new Story().read({ about: {} });
  expect(gists.ofFact({ path: '/all_changes?feed=longpoll&since=17&id=0123456789abcdef0123' })).toEqual({
    path: '/all_changes?feed=longpoll&since=17&id=012…f0123',
  });
});

test('a change says nothing if it is frequent, nested, or a reading of a clock', () => {
  const story = new Story();
  for (let ticks = 0; ticks < 20; ticks += 1) {
    story.timer('n1');
    story.expose({ ticks });
  }
  const { gists } = story.read({ about: {} });
  const changes = Object.entries({ term: 2, ticks: 20, 'next.n2': 2, seenAt: 1767225600175, elapsed: 0.5 });
  expect(changes.filter(([path, to]) => gists.relevanceOf({ type: 'set', path, to }, 'n1') > 0)).toEqual([
    ['term', 2],
  ]);
});

test.each([
  [{ ts: 1234 }, 'id'],
  [{ count: 7 }, 'none'],
  [{ votes: { t1: true } }, 'id'],
  [{ path: 'locks/a' }, 'key'],
])('the bearing of %j on a violation is "%s"', (contents, bearing) => {
  const { topic } = new Story().read({ about: { key: 'a', ids: ['t1', '7', '1234'] } });
  expect(topic.bearingOf(contents)).toBe(bearing);
});

test('a written value says nothing if its request has the same number in many fields', () => {
  const story = new Story();
  const put = story.operate('c1', { f: 'put', value: 1 }, (called) =>
    story.answer(story.call(called, 'n1', 'put', { value: 1, term: 1, seq: 1 }), null),
  );
  expect(story.read({ about: { operations: [put] } }).topic.bearingOf({ term: 1 })).toBe('none');
});

describe('a shortened message', () => {
  const id = 'transaction-0123456789abcdef';

  function gistOf(body: unknown, room: number, known: unknown[] = [], role = 'send'): unknown {
    const story = new Story();
    story.send(story.timer('n1'), 'n2', 'tell', body, { role });
    const { gists, turns } = story.read({ about: { key: 'a', ids: [id] } });
    return gists.ofMessage(turns.messages[0]!, known, { characters: room, keepsPlainFields: false });
  }

  test('keeps the key and the whole identifier of the violation, even without room', () => {
    expect(gistOf({ id, key: 'a' }, 1)).toEqual({ id, key: 'a' });
  });

  test('does not give all of its room to a long list', () => {
    expect(gistOf({ entries: Array(40).fill(1), done: [1, 2] }, 50)).toMatchObject({ done: [1, 2] });
  });

  test('is never reduced to a single zero', () => {
    expect(gistOf({ key: 'a', at: 0 }, 50, ['a'])).toEqual({ key: 'a', at: 0 });
  });

  test('keeps the whole reason for a refusal', () => {
    expect(gistOf('NotEnoughReplicasAfterAppend', 1, [], 'refusal')).toBe('NotEnoughReplicasAfterAppend');
  });
});

test('a step has only the changes that fit, and none about another transaction', () => {
  const story = new Story();
  for (const id of ['t1', 't2']) story.send(story.timer('n1'), 'n2', 'begin', { id });
  const { gists } = story.read({ about: { ids: ['t1'] } });
  const changes = ['t2', 1, 2, 3, 4].map(
    (to, at) => ({ type: 'set', path: `longNameOfField${at}`, to }) as const,
  );
  expect(gists.ofDifferences(changes, 'n1', 1)).toEqual(changes.slice(1, 3));
});

test('a field that the violation shows is recognized inside another one', () => {
  const story = new Story();
  const { topic } = story.read(shownIn([story.timer('n1')], { term: 2 }));
  expect(topic.shows('raft.term')).toBe(true);
});

test('the name of a machine is not taken for another key', () => {
  const story = new Story();
  for (const name of ['a', 'n1']) story.send(story.timer('n1'), 'n2', 'find', { name });
  expect(story.read({ about: { key: 'a' } }).topic.bearingOf({ leader: 'n1' })).toBe('none');
});

test('an identifier that is older than an operation does not belong to it', () => {
  const story = new Story();
  story.send(story.timer('c1'), 'n1', 'open', ['session-1']);
  const put = story.operate('c1', { f: 'put' }, (called) =>
    story.answer(story.call(called, 'n1', 'put', ['session-1', 'order-1']), null),
  );
  const { topic, turns } = story.read({ about: {} });
  topic.adopt([put], turns);
  expect(['session-1', 'order-1'].filter((id) => topic.isAdopted(id))).toEqual(['order-1']);
});
