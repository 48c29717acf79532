/** What skerry says about an experiment in a file that it cannot run. */

import { expect, test } from 'vitest';
import { experimentsOf, problemWith } from '../../races/replay.ts';
import { systemOf } from './memory/sweep.ts';

const add = (client: string, more = {}) => ({ client, f: 'add', ...more });

function problemOf(setting: object) {
  const system = systemOf(() => ({ handlers: {} }), { requests: { add: 'POST /' }, ...setting });
  return problemWith(experimentsOf(system), system);
}

test.each([
  ['an unknown kind', { kind: 'colision', round: [] }, /kind of experiment/],
  ['too few requests', { kind: 'burst', round: [add('c1')] }, /the round of a burst has 2 to 96 requests/],
  [
    'a key of another kind',
    { kind: 'fault', round: [add('c1')], steps: 1 },
    /only an experiment of the kind worker has steps/,
  ],
  [
    'a missing key',
    { kind: 'worker', round: [add('c1'), add('c2')] },
    /an experiment of the kind worker needs places/,
  ],
])('a scenario is rejected if its experiment has %s', (_, experiment, message) => {
  expect(() => problemOf({ experiment })).toThrow(message);
});

const startUpOf = (...clients: string[]) => ({
  kind: 'start-up',
  round: clients.map((client) => ({ client, f: 'start-up' })),
});

test.each([
  [
    'an assertion outside a test',
    { experiment: { kind: 'assertion', round: [add('c1')] } },
    /write kind: collision/,
  ],
  ['a start-up without replicas', { experiment: startUpOf('api') }, /give a program count: 2/],
  ['a start-up of a client', { count: 2, experiment: startUpOf('api1', 'c1') }, /such as api1/],
  [
    'a start-up with a state',
    { count: 2, experiment: { ...startUpOf('api1', 'api2'), state: [[add('c1')]] } },
    /cannot have a state/,
  ],
  [
    'five requests at once',
    { clients: 5, script: [1, 2, 3, 4, 5].map((n) => add(`c${n}`, { at: '1s' })) },
    /write an experiment of the kind burst/,
  ],
])('%s cannot be run, and the message says what to write', (_, setting, message) => {
  expect(problemOf(setting)).toMatch(message);
});
