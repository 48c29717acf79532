/** Whoever writes something that skerry no longer has is told what to do instead. */
import { expect, test } from 'vitest';
import { removalHint, removals } from '../../sim/engine/scenario/removed.ts';
import { workplace } from './skerry.ts';

const { write, skerry } = workplace();

const withBalancer = (key: string) =>
  `machines: { api: ./api.js, lb: { balancer: 'http://api:8080', ${key} } }`;
const withWorkload = (key: string) =>
  `machines: { api: ./api.js }\nworkload: { model: kv, requests: { get: 'GET http://api:8080/{key}' }, ${key} }`;

/** For each removed key, the lines of a scenario that sets it. */
const scenarios: Readonly<Record<string, string>> = {
  'balancer.every': withBalancer('every: 1s'),
  'balancer.failures': withBalancer('failures: 1'),
  'request.partial':
    "machines: { api: ./api.js }\nworkload: { model: self, requests: { pay: { request: 'POST http://api/', partial: true } } }",
  'restart.rounds': 'protocol: raft\nfaults: [{ at: 1s, restart: { targets: all, rounds: 2 } }]',
  'upgrade.args': 'machines: { api: { run: ./api.js, upgrade: { args: [new] } } }',
  'workload.openapi': withWorkload('openapi: ./openapi.yaml'),
  'workload.refusals': withWorkload('refusals: [503]'),
  'workload kafka': 'protocol: events/log\nworkload: { type: kafka }',
  'workload txn-list-append': 'protocol: raft\nworkload: { type: txn-list-append }',
  'workload txn-rw-register': 'protocol: raft\nworkload: { type: txn-rw-register }',
  'check messages-delivered': 'protocol: events/log\nchecks: [messages-delivered]',
  'check lock-granted': 'protocol: raft\nchecks: [lock-granted]',
  'check service-recovers': 'protocol: raft\nchecks: [service-recovers]',
  'check writes-resume': 'protocol: raft\nchecks: [writes-resume]',
  'progress.grace': 'protocol: raft\nchecks: [progress: { grace: 1s }]',
};

function commandWith(removed: string): string[] {
  if (removed.startsWith('skerry ')) return removed.split(' ').slice(1);
  if (removed.startsWith('--')) return ['run', 'raft/partition', ...removed.split(' ')];
  write('api.js', '');
  return ['run', write('old.yaml', `schema: 1\nname: old\n${scenarios[removed]}\n`)];
}

test.each(removals)('%s is refused with its hint', async (removed) => {
  const { code, error } = await skerry(...commandWith(removed));
  expect(code).not.toBe(0);
  expect(error.toLowerCase()).toContain(removalHint(removed)!.toLowerCase());
});
