/** Mistakes in calls of the library get their cure, too. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Host } from '../../protocols/host.ts';
import { assertHolds } from '../../sim/testing/check.ts';
import { faultSchedule, holds, scenario, topology, workload } from '../../sim/testing/fast-check.ts';
import { matchLinearizable } from '../../sim/testing/matchers.ts';
import { check, checkBody } from '../results.ts';

const raft = { protocol: 'raft' };
const body = (options: object) => checkBody('a test', { ...raft, ...options }, () => {});
const property = (keys: object) => holds()(fc.sample(scenario({ ...raft, ...keys }), 1)[0]!);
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
  return assertHolds({ protocol, duration: '1s', faults: [], checks: [] }, { seeds: 1, shrink: false });
};

test.each<[cure: string, call: () => unknown]>([
  ['"seeds"', () => check(raft, { numRuns: 5 } as never)],
  ['in the scenario', () => check(raft, { nodes: 5 } as never)],
  ["set: ['", () => check(raft, { set: { nodes: 5 } } as never)],
  ['"budgetMs"', () => body({ budget: 5 })],
  ['clients: 3', () => body({ workload: { clients: 5 } })],
  ["network: { latency: '20ms'", () => body({ latency: '5ms' })],
  ['"electionTimeout"', () => property({ options: { election_timeout: fc.constant('1s') } })],
  ['fc.assert', () => holds({ numRuns: 5 } as never)],
  ["checks: ['linearizable']", () => holds('linearizable' as never)],
  ['extends', () => scenario('store.yaml' as never)],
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
