import { expect, test } from 'vitest';
import { instanceView } from '../../protocols/discovery/instance.ts';
import { discoveryChecks } from '../../scenarios/discovery/invariants.ts';
import { callerView } from '../../scenarios/discovery/workload.ts';
import { endOf, finallyNamed } from '../check/watched.ts';
import { partialView } from './partial-view.ts';

const invariant = finallyNamed(discoveryChecks, 'healthy-found', { within: 1000 });
const instance = (health: string) => partialView(instanceView, { role: 'instance', health });
const client = (...found: string[]) => partialView(callerView, { role: 'caller', found });

test('a client that does not find a healthy instance for longer than the bound', () => {
  const healthy = ['i1', instance('healthy'), 0] as const;
  expect(endOf(invariant, healthy, ['c1', client('i1'), 1], ['c1', client(), 2], ['i2', {}, 3])).toBe(
    'passed',
  );
  expect(endOf(invariant, healthy, ['c1', client('i1'), 1], ['c1', client(), 2], ['i2', {}, 3.1])).toEqual([
    'i1',
    'c1',
  ]);
  expect(endOf(invariant, healthy, ['c1', client(), 2], ['c1', client('i1'), 4], ['i2', {}, 9])).toBe(
    'passed',
  );
});

test('only instances that are healthy, and clients that are up', () => {
  const [healthy, missed] = [['i1', instance('healthy'), 0] as const, ['c1', client(), 1] as const];
  expect(
    endOf(
      invariant,
      healthy,
      missed,
      ['i1', instance('unhealthy'), 2],
      ['i1', instance('healthy'), 8],
      ['c1', client(), 8.5],
    ),
  ).toBe('passed');
  expect(endOf(invariant, healthy, missed, ['c2', client('i1'), 2], ['c1', 'down', 9])).toBe('passed');
  expect(endOf(invariant, healthy, missed, ['i1', instance('unhealthy'), 9])).toBe('inconclusive');
  expect(endOf(invariant, healthy, ['c1', 'down', 9])).toBe('inconclusive');
});
