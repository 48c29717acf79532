/** Deployments behind a load balancer, as their clients see them. */

import { expect, test } from 'vitest';
import { firstViolation } from '../../first-violation.ts';
import { isRelease } from '../../release.ts';
import { fixture, sweepOf } from './scenarios.ts';

const folder = 'scenarios/programs/deployment';

test('a program that shuts down too early fails, and its fix passes', async () => {
  const violation = await firstViolation(`${folder}/bug.yaml`);
  expect(violation).toMatchObject({ evidence: { mistake: 'early shutdown' } });
  expect((await sweepOf({ extends: `./${folder}/fixed.yaml` }, isRelease ? 30 : 1)).verdict).toBe('passed');
});

const restart = { at: '1s', restart: { targets: ['api1'] } };

test.each<[string, string, { STOP?: string; count?: number; lag?: string; faults?: object[] }]>([
  ['resets connections while it stops', 'failed', { STOP: 'reset' }],
  ['has no handler', 'failed', {}],
  ['closes its server at once, behind a balancer without a lag', 'passed', { STOP: 'drain', lag: '0s' }],
  ['has a single replica', 'passed', { count: 1, faults: [{ ...restart, restart: { targets: 'all' } }] }],
  [
    'has met another fault',
    'passed',
    { faults: [{ at: '500ms', for: '100ms', pause: { targets: ['api2'] } }, restart] },
  ],
])(
  'a service that %s has %s',
  async (_, verdict, { STOP = '', count = 2, lag = '2s', faults = [restart] }) => {
    const scenario = {
      machines: {
        api: { run: fixture('replica.js'), count, env: { STOP } },
        lb: { balancer: 'http://api:8080', lag },
      },
      duration: '3s',
      recovery: '1s',
      workload: { clients: 2, rate: 15, requests: { read: 'GET http://lb:8080/' } },
      checks: ['graceful-shutdown'],
      faults,
    };
    expect((await sweepOf(scenario, 1)).verdict).toBe(verdict);
  },
);
