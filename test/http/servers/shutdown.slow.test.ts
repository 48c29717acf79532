import { expect, test } from 'vitest';
import { assertBody, checkBody } from '../../results.ts';
import { fixture } from './scenarios.ts';

const run = fixture('replica.js');

interface Case {
  readonly stop?: string;
  readonly grace?: string;
  readonly how?: 'stop' | 'crash';
  readonly leaves?: boolean;
}

/** The check that fails if the program is restarted during a request of two seconds. */
async function failedCheck({ stop = '', grace, how = 'stop', leaves = false }: Case) {
  const machines = { api: { run, env: { DELAY: 2000, STOP: stop }, ...(grace && { grace }) } };
  const options = { machines, checks: ['graceful-shutdown'], seeds: ['1'] };
  const { failure } = await checkBody(options, async (sim) => {
    await sim.sleep('100ms');
    const controller = new AbortController();
    sim.fetch('http://api:8080/', { signal: controller.signal }).catch(() => {});
    await sim.sleep('100ms');
    sim.fault({ restart: { targets: ['api'], how, down: '10ms' } });
    await sim.sleep('100ms');
    if (leaves) controller.abort();
    await sim.sleep('4s');
  });
  return failure?.outcome.violations[0]?.check;
}

test.each<[string, Case]>([
  ['exits at once', { stop: 'exit' }],
  ['closes its connections before it exits', { stop: 'hangUp' }],
  ['needs longer than its grace period', { stop: 'drain', grace: '500ms' }],
  ['has a grace period, but no handler', { grace: '30s' }],
])('a program that %s fails', async (_, given) => {
  expect(await failedCheck(given)).toBe('graceful-shutdown');
});

test.each<[string, Case]>([
  ['finishes its requests, although that takes longer than it should be down', { stop: 'drain' }],
  ['has no handler', {}],
  ['loses power', { stop: 'exit', how: 'crash' }],
  ['is killed after its caller has left', { stop: 'ignore', grace: '500ms', leaves: true }],
])('a program that %s passes', async (_, given) => {
  expect(await failedCheck(given)).toBeUndefined();
});

test('a program that resets the connections of later requests fails', async () => {
  const options = {
    machines: { api: { run, env: { STOP: 'reset' } } },
    checks: ['graceful-shutdown'],
    seeds: ['1'],
  };
  const { failure } = await checkBody(options, async (sim) => {
    await sim.sleep('100ms');
    sim.fault({ restart: { targets: ['api'] } });
    await sim.sleep('100ms');
    await sim.fetch('http://api:8080/').catch(() => {});
    await sim.sleep('4s');
  });
  expect(failure?.outcome.violations[0]?.check).toBe('graceful-shutdown');
});

test('a program that ignores the signal is killed after 30 s, and only then is the next one stopped', () =>
  assertBody(
    {
      machines: { api: { run, count: 2, env: { STOP: 'ignore' }, upgrade: { env: { VERSION: 2 } } } },
      seeds: ['1'],
    },
    async (sim) => {
      const answer = async (machine: string) => (await sim.fetch(`http://${machine}:8080/`)).text();
      await sim.sleep('100ms');
      sim.fault({ restart: { targets: ['api1', 'api2'] } });
      await sim.sleep('29s');
      expect(await answer('api1')).toBe('api1 v1');
      await sim.sleep('10s');
      expect([await answer('api1'), await answer('api2')]).toEqual(['api1 v2', 'api2 v1']);
    },
  ));

test('without a shutdown or a database, a run does not claim to have checked them', async () => {
  const checks = ['graceful-shutdown', 'connections-returned'];
  const options = { machines: { api: { run } }, checks, seeds: ['1'] };
  const { outcomes } = await checkBody(options, (sim) => sim.sleep('100ms'));
  expect(checks.map((name) => outcomes[0]!.checks[name]?.is)).toEqual(['no-subject', 'no-subject']);
});
