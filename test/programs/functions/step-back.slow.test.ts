/** Wall clocks that step back by hours. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import type { ScenarioValue } from '../../../sim/main.ts';
import { onceUnlessRelease } from '../../release.ts';
import { check } from '../../results.ts';

const run = fileURLToPath(new URL('fixtures/timed-store.js', import.meta.url));

function checked(HABIT: string, more: object = {}, seed = '1+step-back') {
  const scenario = {
    machines: { n: { run, count: 2, env: { HABIT } } },
    workload: { type: 'kv' },
    nemesis: { faults: ['clock'] },
    checks: ['progress'],
    ...more,
  };
  return check(scenario as ScenarioValue, { seed, shrink: false, ...onceUnlessRelease });
}

test('a program that waits for its clock to catch up fails, and is told which line excludes that', async () => {
  const { verdict, text } = await checked('paces');
  expect(verdict).toBe('failed');
  expect(text).toMatch(
    /Stall.*the wall clocks stayed wrong.*jumped back by 6 h.*the clocks stayed wrong.*maxSkew/s,
  );
  expect((await checked('paces by the monotonic clock')).verdict).toBe('passed');
});

test.each([
  { assumes: { maxSkew: '1s' } },
  { assumes: { maxOutage: '1m' } },
  { nemesis: { faults: ['clock'], lasts: '1s' } },
  { nemesis: { faults: ['pause'] } },
  { network: { loss: '1%' } },
])('%j excludes the step', async (more) => {
  expect((await checked('paces', more)).outcomes).toMatchObject([{ verdict: 'passed' }]);
});

test.each([
  ['an expiry that comes late', 'expires', 'waits for the wall clock'],
  ['the loss of what fault-free runs end with', 'forgets', 'missing entry'],
])('%s is a warning', async (_, habit, kind) => {
  const { verdict, outcomes } = await checked(habit, { checks: [{ converges: 'notices.*' }] });
  expect(verdict).toBe('passed');
  expect(outcomes[0]!.violations).toMatchObject([{ cause: { identity: { kind }, severity: 'warning' } }]);
});

test('servers that still disagree once the clocks are right are not exempt', async () => {
  const { outcomes } = await checked('none', { checks: [{ convergence: { settle: '1s' } }] });
  expect(outcomes[0]!.violations[0]).toMatchObject({ check: 'convergence', cause: { severity: 'data' } });
});

const stepOfN1 = {
  nemesis: undefined,
  faults: [{ at: '2s', clock: { targets: ['n1'], offset: '-6h', outlastsRecovery: true } }],
};

test('a server that stalls is a warning if its clients turn to another', async () => {
  const { outcomes } = await checked('paces', stepOfN1, '1');
  expect(outcomes[0]!.violations).toMatchObject([
    { variant: 'silent server', cause: { severity: 'warning' } },
  ]);
});

test('a request that would be answered once the clock is right still fails', async () => {
  const workload = { rate: 5, requests: { show: 'GET http://n1/' } };
  const more = { ...stepOfN1, workload, checks: [{ 'requests-answered': { grace: '10s' } }] };
  expect((await checked('polls', more, '1')).verdict).toBe('failed');
});

test('a warning does not hide that the final reads got no answer', async () => {
  const more = { checks: [{ converges: 'notices.*' }, 'progress'], readBack: 'restart' };
  const { verdict, outcomes } = await checked('forgets, and hangs after a restart', more);
  expect(verdict).toBe('failed');
  expect(outcomes[0]!.violations).toMatchObject([{ check: 'progress' }, { cause: { severity: 'warning' } }]);
});

test.each([
  [{}, 'inconclusive'],
  [{ warnings: 'fail' }, 'failed'],
])('without progress, unanswered reads and a warning under %j are %s', async (setting, verdict) => {
  const more = { checks: [{ converges: 'notices.*' }], readBack: 'restart', ...setting };
  expect((await checked('forgets, and hangs after a restart', more)).outcomes).toMatchObject([{ verdict }]);
});
