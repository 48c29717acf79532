import { expect, test } from 'vitest';
import { failuresDetected } from '../../sim/check/index.ts';
import { hostsIn, violationsIn } from './watched.ts';

/** Members show which incarnations of others they believe to be alive. */
const invariant = failuresDetected('deaths-found', 'Failures are detected.', {
  withinUs: 3_000_000,
  believed: (state) => Object.entries(state as Record<string, number>),
});

const all = { n1: 0, n2: 0, n3: 0 };
const without2 = { n1: 0, n3: 0 };

test('a failure that all others detect in time', () => {
  const shown = hostsIn(
    invariant,
    ['n1', all, 0],
    ['n3', all, 0],
    ['n2', 'down', 1],
    ['n1', without2, 2],
    ['n3', without2, 4],
    ['n1', without2, 9],
  );
  expect(shown).toEqual([]);
});

test('one violation for each member that does not detect a failure in time', () => {
  const violations = violationsIn(
    invariant,
    ['n1', all, 0],
    ['n3', all, 0],
    ['n2', 'down', 1],
    ['n1', all, 4],
    ['n1', all, 5],
    ['n1', all, 6],
    ['n3', all, 7],
  );
  expect(violations).toMatchObject([
    { about: { hosts: ['n2', 'n1'] }, atUs: 5_000_000 },
    { about: { hosts: ['n2', 'n3'] }, atUs: 6_000_000 },
  ]);
});

test('a member is judged even if it has no more turns', () => {
  expect(hostsIn(invariant, ['n1', all, 0], ['n2', 'down', 1], ['n3', without2, 5])).toHaveLength(1);
});

test('late news of a later incarnation starts the time anew, other changes do not', () => {
  const news = { ...all, n2: 1 };
  const shown = [
    ['n1', all, 0],
    ['n2', 'down', 1],
    ['n1', news, 3],
  ] as const;
  expect(hostsIn(invariant, ...shown, ['n1', news, 6])).toEqual([]);
  expect(hostsIn(invariant, ...shown, ['n1', news, 7])).toEqual([['n2', 'n1']]);
  const other = { n1: 0, n2: 0, n3: 5 };
  expect(
    hostsIn(invariant, ['n1', all, 0], ['n2', 'down', 1], ['n1', other, 3], ['n1', other, 5]),
  ).toHaveLength(1);
});

test('a member that returns in time need not be detected, and members that are down detect nothing', () => {
  const returned = hostsIn(invariant, ['n1', all, 0], ['n2', 'down', 1], ['n2', all, 3, 2], ['n1', all, 5]);
  expect(returned).toEqual([]);
  expect(
    hostsIn(invariant, ['n1', all, 0], ['n2', 'down', 1], ['n1', 'down', 2], ['n3', without2, 9]),
  ).toEqual([]);
});

test('the time begins when a member starts', () => {
  const started = [
    ['n2', 'down', 0],
    ['n1', 'down', 0],
    ['n1', all, 5, 2],
  ] as const;
  expect(hostsIn(invariant, ...started, ['n1', all, 8, 2])).toEqual([]);
  expect(hostsIn(invariant, ...started, ['n1', all, 9, 2])).toHaveLength(1);
});

test('the time for which a member is stalled does not count', () => {
  const watcher = invariant.start();
  const observe = (host: string, seconds: number, { up = true, stalled = false } = {}) =>
    watcher.observe({
      seq: 0,
      incarnation: 1,
      host,
      atUs: seconds * 1_000_000,
      up,
      stalled,
      state: up ? all : undefined,
    });
  observe('n1', 0);
  observe('n2', 1, { up: false });
  observe('n1', 2, { stalled: true });
  expect(observe('n3', 9)).toBeUndefined();
  observe('n1', 10);
  expect(observe('n1', 12)).toBeUndefined();
  expect(observe('n1', 13)?.about.hosts).toEqual(['n2', 'n1']);
});
