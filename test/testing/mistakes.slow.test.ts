/** Mistakes in calls of the library get their cure, too. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Host } from '../../protocols/host.ts';
import { assertHolds } from '../../sim/assert-holds.ts';
import { simulate } from '../../sim/sim.ts';
import { faultSchedule, topology, workload } from '../../sim/testing/fast-check.ts';
import { matchLinearizable } from '../../sim/testing/matchers.ts';
import { check, checkBody } from '../results.ts';

const raft = { protocol: 'raft' };
const body = (options: object) => checkBody({ ...raft, ...options }, () => {});
const server = (host: Host) => host.log('started');
const withRole = (role: object) =>
  check({
    protocol: {
      name: 'own',
      about: '',
      options: {},
      clients: {},
      roles: { node: { prefix: 'n', ...role } as never },
    },
  });
const withServer = (program: (host: Host<{ ask(request: null): null }>) => unknown) => {
  const ids = (host: Parameters<typeof program>[0]) => ({
    generate: () => host.call('n1', 'ask', null, { timeoutMs: 100 }),
  });
  const roles = { node: { prefix: 'n', count: 1, program: () => program as never } };
  const protocol = { name: 'own', about: '', options: {}, clients: { ids }, roles };
  return check({ protocol, duration: '1s', faults: [], checks: [] }, { seeds: 1, shrink: false }).then(
    ({ text }) => Promise.reject(new Error(text)),
  );
};

test.each<[cure: string, call: () => unknown]>([
  ['"seeds"', () => check(raft, { numRuns: 5 } as never)],
  ['in the scenario', () => check(raft, { nodes: 5 } as never)],
  ["set: ['", () => check(raft, { set: { nodes: 5 } } as never)],
  ['"seeds"', () => simulate({ seed: 5 } as never, () => {})],
  ['scenario: { protocol', () => simulate(raft as never, () => {})],
  ["test('a name'", () => simulate('a name' as never, () => {})],
  ['"partition"', () => simulate({ faults: ['partiton' as never] }, () => {})],
  ['"kv"', () => simulate({ workload: 'kw' as never }, async () => [])],
  ['use assertHolds', () => simulate({ scenario: 'a.yaml', workload: 'kv' } as never, () => {})],
  ['the option faults', () => body({ nemesis: {} })],
  ["network: { latency: '20ms'", () => body({ latency: '5ms' })],
  ['"electionTimeout"', () => assertHolds({ ...raft, options: { election_timeout: fc.constant('1s') } })],
  ['"kill"', () => faultSchedule({ kinds: ['crash' as never] })],
  ['"maxFaults"', () => faultSchedule({ maxLength: 3 } as never)],
  ['"nodes"', () => topology({ servers: 3 } as never)],
  ["workload('kv'", () => workload({ type: 'kv' } as never)],
  ['"kv"', () => workload('register')],
  ['"queue"', () => matchLinearizable([], 'fifo')],
  ['program: () => server', () => withRole({ count: 1, program: server })],
  ['program: () => (host)', () => withRole({ count: 1, program: (node: Host) => node.log('started') })],
  ['host.expose(() =>', () => withServer((host) => host.expose({} as never))],
  ['{ timeoutMs: 300 }', () => withServer((host) => host.call('n1', 'ask', null, undefined as never))],
  ['a handler for "ask"', () => withServer(() => {})],
  ['"replicas"', () => withRole({ replicas: 1, program: () => server })],
])('the error names %s', async (cure, call) => {
  await expect((async () => call())()).rejects.toThrow(cure);
});
