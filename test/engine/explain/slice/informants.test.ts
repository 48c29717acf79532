/** Where a wrong answer has come from, if machines expose nothing, and what is left out to make room for that. */
import { beforeEach, describe, expect, test } from 'vitest';
import { weights } from '../../../../sim/engine/explain/slice/weights.ts';
import type { Violation } from '../../../../sim/engine/index.ts';
import { chatter, Story, shownIn } from './story.ts';

let story: Story;
beforeEach(() => {
  story = new Story();
});

const read = (server: string, output: number) =>
  story.operate('c1', { f: 'get', key: 'a', output }, (called) =>
    story.answer(story.call(called, server, 'get', { key: 'a' }), { value: output }),
  );

test('each of two reads that contradict each other is shown with the message that first brought its value, and the last about its key', () => {
  const tell = (message: string, body: object) => story.send(story.timer('n3'), 'n1', message, body);
  tell('copy', { key: 'a', value: 7 });
  tell('again', { key: 'a', value: 7 });
  tell('commit', { key: 'a' });
  tell('other', { key: 'b' });
  const distanceOf = story.distances({ about: { key: 'a', operations: [read('n1', 7), read('n2', 6)] } });
  expect(['copy', 'commit'].map(distanceOf)).toEqual([weights.suspect, weights.suspect]);
  expect(Math.min(...['again', 'other'].map(distanceOf))).toBeGreaterThan(weights.suspect);
});

test('the last decision of the server that answers a read may come while the client still tries others', () => {
  const get = story.operate('c1', { f: 'get', key: 'a', output: 7 }, (called) => {
    const refused = story.answer(story.call(called, 'n2', 'get'), 'no leader');
    story.timer('n1');
    story.log('elected');
    story.answer(story.call(story.timer('c1', refused), 'n1', 'get'), { value: 7 });
  });
  expect(story.distances({ about: { operations: [get] } })('elected')).toBe(weights.suspect);
});

test('what is sent after the last operation that is not linearizable has returned is left out', () => {
  const operations = [read('n1', 7)];
  story.send(story.timer('n1'), 'n2', 'late', { key: 'a' });
  const evidence = { type: 'linearizability', prefix: { last: [], states: [] }, next: [] };
  const violation = { about: { key: 'a', operations }, evidence } as unknown as Violation;
  expect(story.lines(violation).join()).not.toContain('late');
});

test('a poll that brings no news is far away, even if each machine sends it only once', () => {
  const distanceAmong = (hosts: readonly string[]) => {
    story = new Story();
    for (const host of hosts) story.answer(story.call(story.timer(host), 'm1', 'poll'), { epoch: 1 });
    for (const epoch of [2, 3, 4].slice(hosts.length))
      story.answer(story.call(story.timer('n4'), 'm1', 'poll'), { epoch });
    return story.distances(shownIn([story.timer('n7')]))('n1 → m1');
  };
  expect(distanceAmong(['n1', 'n2', 'n3'])).toBe(distanceAmong(['n1']) + weights.obvious);
});

test('the closest causes may take more lines than others', () => {
  chatter(story, 'tell');
  const turn = story.send(story.timer('n2'), 'n1', 'tell', { isCause: true });
  for (let line = 0; line < 30; line += 1) story.log(`line${line}`);
  expect(story.lines(shownIn([turn]))[0]).toContain('isCause');
});

test('however many lines the closest causes take, the next ones get a few', () => {
  const turn = story.timer('n1');
  for (let line = 0; line < 27; line += 1) story.log(`line${line}`);
  story.send(turn, 'n2', 'effect');
  expect(story.lines(shownIn([turn])).at(-1)).toContain('effect');
});

describe('the fields of a message', () => {
  const filler = { previousIndex: 4, previousTerm: 2, commitIndex: 4, leaderTerm: 3, lastApplied: 2 };

  test('are all shown if it is close, even in a long slice', () => {
    const turn = story.send(story.timer('n2'), 'n1', 'append', filler);
    for (let line = 0; line < 24; line += 1) story.log(`line${line}`);
    expect(story.lines(shownIn([turn]))[0]).not.toContain('…');
  });

  test.each([{ result: false }, { error: { code: 404 } }])('include the %j of an answer', (refusal) => {
    const turn = story.answer(story.call(story.timer('n1'), 'n2', 'vote'), { ...filler, ...refusal });
    const { gists, turns } = story.read(shownIn([turn]));
    expect(
      gists.ofMessage(turns.messages[1]!, [], { characters: 20, keepsPlainFields: false }),
    ).toMatchObject(refusal);
  });

  test('do not include a structure that is always empty', () => {
    const turn = story.send(story.timer('n2'), 'n1', 'append', { index: 0, horizon: { number: 0 } });
    expect(story.lines(shownIn([turn]))).toEqual(['n2 → n1: append (index 0, …)']);
  });
});

describe('a server that has stopped campaigning', () => {
  function linesAfterVotes(granted: boolean): string {
    story.answer(story.call(story.timer('n1'), 'n3', 'vote'), { granted: true });
    for (let round = 0; round < 20; round += 1) {
      story.wait(200);
      story.answer(story.call(story.timer('n3'), 'n1', 'vote'), { granted });
    }
    return story.lines({ about: {} }, { isMissing: true }).join();
  }

  test('is named in a stall in which another one is turned down again and again', () => {
    expect(linesAfterVotes(false)).toContain('n1 had sent no vote to n3 since 0.001s');
  });

  test('is not named if the other one succeeds', () => {
    expect(linesAfterVotes(true)).not.toContain('had sent no');
  });
});
