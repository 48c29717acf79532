/** Programs that use TLS. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { describe, expect, test } from 'vitest';
import type { ScenarioSim } from '../../../sim/testing/simulate/types.ts';
import { assertBody, type BodyOptions } from '../../results.ts';

const program = (name: string) => fileURLToPath(new URL(`fixtures/machines/${name}`, import.meta.url));
const handshakes = program('tls/handshakes.mjs');

const simulated = (machines: BodyOptions['machines'], body: (sim: ScenarioSim) => Promise<void>) =>
  assertBody({ machines, seeds: 1 }, async (sim) => {
    await sim.sleep('100ms');
    await body(sim);
  });

test('handshakes succeed and fail as on a real machine', async () => {
  const { stdout } = await promisify(execFile)(process.execPath, [handshakes], { env: {} });
  await simulated({ client: handshakes }, async (sim) => {
    await sim.until(() => !sim.isUp('client'));
    expect(sim.outputOf('client').stdout).toEqual(stdout.split('\n').slice(0, -1));
  });
});

test('the errors of OpenSSL say nothing about the real process', () =>
  simulated({ client: program('tls/mistaken.mjs') }, async (sim) => {
    await sim.until(() => !sim.isUp('client'));
    const error = expect.stringMatching(/^(write EPROTO )?0{16}:error:.*wrong version number/);
    expect(sim.outputOf('client').stdout).toEqual([error, error]);
  }));

describe('an HTTPS service', () => {
  const service = (certificate: string) => ({ run: program('tls/service.mjs'), args: [certificate] });
  const env = { NODE_EXTRA_CA_CERTS: '/test/programs/process/fixtures/machines/tls/ca.pem' };
  const front = { run: program('api.ts'), env };
  const call = async (sim: ScenarioSim, host: string, url: string) =>
    (await sim.fetch(`http://${host}:8080/call`, { method: 'POST', body: url })).text();

  test('is reached with fetch, if the certificate is right', () =>
    simulated(
      { api: service('api.pem'), imposter: service('api.pem'), front, stranger: program('api.ts') },
      async (sim) => {
        expect(await call(sim, 'front', 'https://api/')).toBe('true api');
        expect(await call(sim, 'front', 'https://imposter/')).toContain('ERR_TLS_CERT_ALTNAME_INVALID');
        expect(await call(sim, 'stranger', 'https://api/')).toContain('UNABLE_TO_VERIFY_LEAF_SIGNATURE');
        expect(await (await sim.fetch('https://imposter/')).text()).toBe('true imposter');
      },
    ));

  test('is refused when its certificate expires on the simulated clock', () =>
    simulated({ api: service('old.pem'), front }, async (sim) => {
      expect(await call(sim, 'front', 'https://api/')).toBe('true api');
      // A session with the old process could be resumed without a certificate.
      sim.kill('api', { storage: 'keep' });
      sim.restart('api');
      await sim.sleep('5m');
      expect(await call(sim, 'front', 'https://api/')).toBe('fetch failed: CERT_HAS_EXPIRED');
    }));

  test('that is killed during a handshake resets the connection', () =>
    simulated({ api: service('api.pem'), front }, async (sim) => {
      const fault = sim.partition([['api'], ['front']]);
      const calling = call(sim, 'front', 'https://api/');
      await sim.sleep('1s');
      sim.kill('api', { storage: 'keep' });
      fault.heal();
      expect(await calling).toMatch(/ECONN(RESET|REFUSED)/);
    }));
});
