/** Anomalies that real servers show under load also occur in simulations, and their fixes hold. The same program runs against both. */
import { describe, expect, test } from 'vitest';
import { hasServers, withoutServers } from '../programs/databases/servers.ts';
import { isRelease, repetitions } from '../release.ts';
import { assertBody } from '../results.ts';
import { hasPackages, inPackages, withoutPackages } from './installed.ts';

const rounds = { broken: 40, fixed: repetitions(40) };

const services = {
  postgres: { DATABASE_URL: 'postgres://postgres@db/postgres' },
  redis: { REDIS_URL: 'redis://db' },
} as const;

type Service = keyof typeof services;

const namesOf = async (service: Service): Promise<string[]> =>
  hasPackages ? Object.keys((await import(inPackages(`anomalies/${service}.js`))).anomalies) : [];

const cases = [
  ...(await namesOf('postgres')).map((name) => ['postgres', name] as const),
  ...(await namesOf('redis')).map((name) => ['redis', name] as const),
];
/** A release runs them all. */
const chosen = cases.filter((_, at) => isRelease || at % 3 === 0);

async function occurrences(service: Service, name: string, variant: 'broken' | 'fixed'): Promise<number> {
  const app = {
    run: inPackages('anomalies/load.js'),
    args: [name, variant, String(rounds[variant])],
    env: services[service],
  };
  let count = Number.NaN;
  await assertBody({ machines: { db: { service }, app }, seeds: ['1'], twice: false }, async (sim) => {
    await sim.until(() => !sim.isUp('app'), { within: '5m' });
    const { stdout, stderr } = sim.outputOf('app');
    expect(stderr).toEqual([]);
    count = Number(stdout[0]);
  });
  return count;
}

describe.skipIf(!hasPackages || !hasServers)(`anomalies (${withoutPackages}; ${withoutServers})`, () => {
  test.for(chosen)('%s: %s, but not with the fix', async ([service, name]) => {
    expect(await occurrences(service, name, 'broken')).toBeGreaterThan(0);
    expect(await occurrences(service, name, 'fixed')).toBe(0);
  });
});
