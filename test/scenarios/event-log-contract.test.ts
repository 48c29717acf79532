/** The checks of event logs, with histories that they accept and reject. Each event is ten times its offset, unless a test says otherwise. */
import { describe, expect, test } from 'vitest';
import { eventLogChecks } from '../../scenarios/contracts/event-log.ts';
import type { Check } from '../../sim/engine/index.ts';
import { alwaysNamed, hostsIn } from '../check/watched.ts';
import { inMount, takingFacts } from './reported.ts';
import { type Entry, historyOf, standingOf } from './sequential-history.ts';

const [kept, delivered] = eventLogChecks as Extract<Check, { judge: unknown }>[];

const send = (offset: number): Entry => ({
  f: 'send',
  value: [['send', 'a', 10 * offset]],
  output: [['send', 'a', [offset, 10 * offset]]],
});
const pollOf = (...events: [offset: number, event: number][]): Entry => ({
  f: 'poll',
  value: [['poll']],
  output: [['poll', { a: events }]],
});
const poll = (...offsets: number[]) =>
  pollOf(...offsets.map((offset): [number, number] => [offset, 10 * offset]));
const join: Entry = { f: 'assign', value: ['a'] };
const start: Entry = { f: 'assign', key: 'beginning' };
const read = (...offsets: number[]): Entry => ({ ...poll(...offsets), key: 'a' });
const readAll = (...offsets: number[]) => [start, read(...offsets), read()];
const sends = [send(0), send(1), send(2)];

describe('event-log', () => {
  const verdictOf = (entries: readonly Entry[], duplicates = false) =>
    kept!.judge({ history: historyOf([...sends, ...entries]) } as never, { duplicates }).verdict;

  test('a consumer repeats events only after it has joined again', () => {
    expect(verdictOf([join, poll(0, 1), join, poll(1, 2)])).toBe('passed');
    expect(verdictOf([join, poll(0, 1), poll(1, 2)])).toBe('failed');
  });

  test('events arrive in order', () => {
    expect(verdictOf([join, poll(0, 2, 1)])).toBe('failed');
  });

  test('reads outside the group do not hide an event that the group has skipped', () => {
    expect(verdictOf([join, poll(0), join, poll(2), ...readAll(0, 1, 2)])).toBe('failed');
  });

  test('reads outside the group do not move the consumer', () => {
    expect(verdictOf([join, poll(0), ...readAll(0, 1, 2), poll(1, 2)])).toBe('passed');
  });

  test('an event is stored once, unless duplicates are allowed', () => {
    const twice = [join, poll(0, 1, 2), pollOf([3, 20])];
    expect([verdictOf(twice), verdictOf(twice, true)]).toEqual(['failed', 'passed']);
  });
});

describe('events-delivered', () => {
  /** @param faultsAt the number of final operations before the servers are restarted */
  function verdictOf(before: readonly Entry[], final: readonly Entry[], faultsAt?: number) {
    const finalReadsUs = (sends.length + before.length - 0.5) * 1_000_000;
    const history = historyOf([...sends, ...before, ...final]);
    const stages = [{ name: 'reads', fromUs: finalReadsUs }];
    if (faultsAt !== undefined)
      stages.push({ name: 'final-faults', fromUs: finalReadsUs + faultsAt * 1_000_000 });
    return standingOf(delivered!.judge({ history, stages } as never, {}));
  }
  const consumed = [join, poll(0, 1, 2)];

  test('passes once every event has been read and consumed', () => {
    expect(verdictOf(consumed, readAll(0, 1, 2))).toBe('passed');
    expect(verdictOf([join, poll(0)], [...readAll(0, 1, 2), join, poll(1, 2)])).toBe('passed');
  });

  test('a log without consumers only has to be read', () => {
    expect(verdictOf([], readAll(0, 1, 2))).toBe('passed');
  });

  test('an event that the log has lost fails at once, although a consumer has had it', () => {
    expect(verdictOf(consumed, readAll(1, 2))).toBe('failed');
  });

  test('the last events may take their time, but must come', () => {
    expect(verdictOf(consumed, readAll(0, 1))).toBe('late');
    expect(verdictOf(consumed, [...readAll(0, 1), ...readAll(0, 1, 2)])).toBe('passed');
  });

  test('a read that repeats itself has come to its end', () => {
    expect(verdictOf(consumed, [start, read(0), read(0)])).toBe('late');
  });

  test('the consumers must not miss the last events', () => {
    const final = [...readAll(0, 1, 2), join, poll()];
    expect(verdictOf([join, poll(0, 1)], final)).toBe('late');
  });

  test('nothing passes unless the final reads are complete', () => {
    expect(verdictOf(consumed, [])).toBe('inconclusive');
    expect(verdictOf(consumed, [start, read(0)])).toBe('inconclusive');
  });

  test('events must be there again after the final restart', () => {
    const finding = (...rounds: number[][]) =>
      verdictOf(
        consumed,
        [[0, 1, 2], ...rounds].flatMap((offsets) => readAll(...offsets)),
        3,
      );
    expect([finding([0, 1, 2]), finding([2]), finding([0, 1])]).toEqual(['passed', 'failed', 'late']);
    expect(finding([0, 1], [0, 1, 2])).toBe('passed');
  });
});

describe('offsets-agree', () => {
  const invariant = alwaysNamed(takingFacts(eventLogChecks), 'offsets-agree');
  const committed = (previous: number, offset: number, event = 10 * offset) => ({
    type: 'committed',
    partition: 'a',
    offset,
    previous,
    event,
  });
  const culpritsOf = (facts: readonly object[]) =>
    hostsIn(invariant, ['n1', [committed(-1, 0), committed(0, 5)]], ['n2', facts]);

  test.each([
    ['repeats and gaps, in any order', [committed(9, 10), committed(0, 5), committed(5, 9)]],
    ['an event at two offsets, which the check event-log judges', [committed(5, 6, 50)]],
    ['another event that is only stored', [{ type: 'stored', partition: 'a', offset: 5, event: 7 }]],
    ['another event in another partition', [{ ...committed(0, 5, 7), partition: 'b' }]],
    ['another event in another mount', inMount('other', committed(0, 5, 7))],
  ])('accepts %s', (_, facts) => expect(culpritsOf(facts)).toEqual([]));

  test.each([
    ['another event at the same offset', committed(0, 5, 7)],
    ['an event that passes over a committed one', committed(0, 9)],
    ['an event in a gap that another broker has left', committed(0, 1)],
    ['another predecessor', committed(4, 5)],
    ['a second beginning', committed(-1, 9)],
  ])('rejects %s', (_, fact) => expect(culpritsOf([fact])).toEqual([['n1', 'n2']]));
});
