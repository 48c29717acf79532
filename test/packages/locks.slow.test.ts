/** Defects of a lock on Redis that no pause shows, since its holder watches the time itself. */

import { describe, expect, test } from 'vitest';
import type { ScenarioValue } from '../../sim/main.ts';
import { hasServers, withoutServers } from '../programs/databases/servers.ts';
import { check } from '../results.ts';
import { hasPackages, inPackages, withoutPackages } from './installed.ts';

async function kindsWith(
  defect: string,
  more: object = {},
  seeds: readonly string[] = ['2+leases', '4+leases'],
) {
  const machines = {
    worker: { run: inPackages('locks/watchdog.js'), args: [defect], count: 2 },
    redis: { service: 'redis', settings: { appendonly: 'yes', appendfsync: 'always' } },
  };
  const scenario = {
    machines,
    workload: { type: 'mutex', hold: '2s', lease: '1s' },
    ...more,
  } as ScenarioValue;
  for (const seed of seeds) {
    const { outcomes } = await check(scenario, { seed, shrink: false, twice: false, jobs: 0 });
    if (outcomes[0]!.verdict !== 'passed') return outcomes[0]!.violations.map(({ cause }) => cause?.kind);
  }
  return 'passed';
}

describe.runIf(hasPackages && hasServers)(`locks (${withoutPackages}; ${withoutServers})`, () => {
  test.each([
    ['blind renewal', ['unnoticed loss']],
    ['token from the clock', ['stale token']],
    ['none', 'passed'],
  ])('the strategy leases, with the defect "%s"', async (defect, expected) => {
    expect(await kindsWith(defect)).toEqual(expected);
  });

  test('the strategy leases keeps one of three stores down for a whole hold', async () => {
    const store = { service: 'redis' };
    const worker = { run: inPackages('locks/watchdog.js'), args: ['none'], count: 2 };
    const scenario = {
      machines: { worker, redis: store, spare1: store, spare2: store },
      workload: { type: 'mutex', hold: '2s', lease: '1s' },
    } as ScenarioValue;
    const { outcomes } = await check(scenario, { seed: '2+leases', shrink: false, twice: false, jobs: 0 });
    expect(outcomes[0]!.longestFaultsUs!.kill).toBe(2_000_000);
  });

  test('a clock of the store that stays wrong does not keep a holder from being told', async () => {
    const script = [
      { client: 'c1', at: '100ms', f: 'acquire', key: 'a', value: 2000 },
      { client: 'c2', at: '510ms', f: 'acquire', key: 'a', value: 2000 },
    ];
    const more = {
      duration: '20s',
      checks: ['lease'],
      faults: [{ at: '500ms', clock: { targets: ['redis'], offset: '2s' } }],
      workload: { type: 'mutex', clients: 2, hold: '2s', lease: '1s', script },
    };
    expect(await kindsWith('blind renewal', more, ['1'])).toEqual(['unnoticed loss']);
  });
});
