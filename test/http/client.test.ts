/** The HTTP connections of the clients of scenarios and tests. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { assertBody } from '../results.ts';

const machines = {
  api: fileURLToPath(new URL('../programs/process/fixtures/machines/raw-http.cjs', import.meta.url)),
};

test('a client understands how responses end, and keeps its connection while it can', () =>
  assertBody({ machines, seeds: 3, clients: 1 }, async (sim) => {
    const get = (path: string, method = 'GET') => sim.fetch(`http://api:8080${path}`, { method });
    await sim.sleep('100ms');
    expect(await (await get('/chunks')).text()).toBe('ab');
    const { headers } = await get('/head', 'HEAD');
    expect([headers.get('field-0'), headers.get('field-39')]).toEqual(['0', '39']);
    expect(await (await get('/end/whole')).text()).toBe('until the end');
    expect(sim.outputOf('api').stdout).toHaveLength(1);
    await expect(get('/end/half')).rejects.toThrow('terminated');
    await expect(get('/end/nothing')).rejects.toMatchObject({ cause: { code: 'ECONNRESET' } });
    await get('/chunks');
    await sim.sleep('6s');
    await get('/chunks');
    expect(sim.outputOf('api').stdout).toHaveLength(5);
  }));
