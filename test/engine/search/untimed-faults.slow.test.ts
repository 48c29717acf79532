/** Faults without a time, in a system of programs. */
import { expect, test } from 'vitest';
import { isRelease } from '../../release.ts';
import { fixture, phaseOf } from './single-faults/phase.ts';

test('a fault for any one server never hits the balancer in front of them, and nothing blames a nemesis', async () => {
  const { run } = await phaseOf(
    {
      machines: {
        db: fixture('database'),
        api: { run: fixture('gateway'), count: 2 },
        lb: { balancer: 'http://api:80' },
      },
      workload: {
        model: 'kv',
        target: 'http://lb',
        clients: 1,
        requests: { get: 'GET /get/{key}', put: 'PUT /put/{key}/{value}' },
      },
      faults: [{ for: '200ms', kill: 'one' }],
    },
    'full',
  );
  const victims = new Set<string>();
  for (let seed = 1; seed <= 16 && (isRelease || victims.size < 3); seed += 1) {
    const { record, undirected } = await run(String(seed));
    for (const host of record!.hits[0]!.hosts) victims.add(host);
    expect(undirected).toBeUndefined();
  }
  expect([...victims].sort()).toEqual(['api1', 'api2', 'db']);
});
