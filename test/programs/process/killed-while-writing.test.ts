import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import type { ScenarioValue } from '../../../sim/main.ts';
import { check } from '../../results.ts';

test('a process can be killed while a socket flushes a buffered response', async () => {
  const kill = { targets: ['api'], storage: 'keep', afterEffects: [0], interrupts: 'api' };
  const scenario = {
    machines: { api: fileURLToPath(new URL('fixtures/machines/corked.mjs', import.meta.url)) },
    duration: '1s',
    recovery: '500ms',
    workload: { clients: 4, rate: 100, requests: { read: 'GET http://api:8080/' } },
    faults: [{ every: '350ms', kill, restartAfter: '300ms' }],
    checks: ['requests-answered'],
  } as unknown as ScenarioValue;
  expect((await check(scenario, { seeds: 1, jobs: 0 })).verdict).toBe('passed');
});
