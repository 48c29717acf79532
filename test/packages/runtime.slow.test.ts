/** Packages that need the thread pool, worker threads or measurements of the process. */
import { describe, expect, test } from 'vitest';
import { assertBody } from '../results.ts';
import { hasPackages, inPackages, withoutPackages } from './installed.ts';

describe.skipIf(!hasPackages)(`published packages (${withoutPackages})`, () => {
  const logs = (...args: string[]) => ({ run: inPackages('runtime/logs.js'), args });

  test('pino loses no line of a transport, however the process ends', () => {
    const machines = { idle: logs('pretty'), exits: logs('pretty', 'later'), file: logs('file', 'later') };
    return assertBody({ machines, seeds: 1 }, async (sim) => {
      await sim.sleep('30s');
      const pretty = { stdout: ['INFO: started', 'WARN: stopping'], stderr: [], exitStatus: 0 };
      expect(sim.outputOf('idle')).toEqual(pretty);
      expect(sim.outputOf('exits')).toEqual(pretty);
      expect(sim.outputOf('file').stdout.map((line) => JSON.parse(line).msg)).toEqual([
        'started',
        'stopping',
      ]);
    });
  });

  test('jose, compression and prom-client work in virtual time, and repeat with their seed', async () => {
    const tokens: string[] = [];
    const options = { machines: { api: inPackages('runtime/tokens.js') }, seeds: ['1'] };
    for (const _ of ['first', 'again']) {
      await assertBody(options, async (sim) => {
        const get = (path: string, encoding = 'identity') =>
          sim.fetch(`http://api:8080/${path}`, { headers: { 'accept-encoding': encoding } });
        await sim.sleep('1s');
        const token = await (await get('token/ada')).text();
        tokens.push(token);
        expect(await (await get(`user/${token}`)).text()).toBe('ada');
        await sim.sleep('11s');
        expect(await (await get(`user/${token}`)).text()).toBe('ERR_JWT_EXPIRED');
        expect(await (await get('metrics')).text()).toMatch(/^nodejs_eventloop_lag_p50_seconds 0\.01/m);
        expect((await get('metrics', 'gzip')).headers.get('content-encoding')).toBe('gzip');
      });
    }
    expect(new Set(tokens).size).toBe(1);
  });
});
