import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { check, type ScenarioValue } from '../../sim/main.ts';

test('a process can be killed while a socket flushes the buffered parts of a response', async () => {
  const scenario = {
    machines: { api: fileURLToPath(new URL('fixtures/machines/corked.mjs', import.meta.url)) },
    duration: '1s',
    workload: { clients: 1, rate: 20, requests: { read: 'GET http://api:8080/' } },
    faults: [
      {
        at: '500ms',
        kill: { targets: ['api'], storage: 'keep', afterEffects: [0], interrupts: 'api' },
        restartAfter: '10ms',
      },
    ],
  } as unknown as ScenarioValue;
  expect((await check(scenario, { seeds: 1, jobs: 0 })).verdict).toBe('passed');
});
