import { expect, test } from 'vitest';
import { gossipView } from '../../protocols/gossip/server.ts';
import { gossipChecks } from '../../scenarios/gossip/invariants.ts';
import { alwaysNamed, hostsIn } from '../check/watched.ts';
import { partialView } from './partial-view.ts';

test('clock-ahead: the clock must cover the entries and the version vector', () => {
  const invariant = alwaysNamed(gossipChecks, 'clock-ahead');
  const host = (version: number, entry: number, seen: number) =>
    partialView(gossipView, {
      version,
      entries: new Map([['a', { version: entry }]]),
      seen: { n2: seen },
    });
  expect(
    hostsIn(invariant, ['n1', host(5, 5, 5)], ['n1', 'down'], ['n1', host(3, 2, 1)], ['c1', {}]),
  ).toEqual([]);
  expect(hostsIn(invariant, ['n1', host(4, 5, 0)])).toEqual([['n1']]);
  expect(hostsIn(invariant, ['n1', host(4, 4, 5)])).toEqual([['n1']]);
});

test('writes-stored: an acknowledged write is there, unless a newer one has replaced it', () => {
  const invariant = alwaysNamed(gossipChecks, 'writes-stored');
  const entry = (version: number) => ({ key: 'a', value: 1, version, writer: 'n1' });
  const judged = (...stored: number[]) =>
    hostsIn(invariant, [
      'n1',
      partialView(gossipView, {
        acknowledged: entry(3),
        entries: new Map(stored.map((version) => ['a', entry(version)])),
      }),
    ]);
  expect([judged(3), judged(4)]).toEqual([[], []]);
  expect([judged(2), judged()]).toEqual([[['n1']], [['n1']]]);
});
