/** Packages that speak HTTP, WebSocket and gRPC. */

import { describe, expect, test } from 'vitest';
import { repetitions } from '../release.ts';
import { assertBody, check } from '../results.ts';
import { hasPackages, inPackages, withoutPackages } from './installed.ts';

const program = (name: string, ...args: string[]) => ({ run: inPackages(`web/${name}`), args });

describe.skipIf(!hasPackages)(`published packages (${withoutPackages})`, () => {
  const timeouts = { axios: 'ECONNABORTED', got: 'ETIMEDOUT', undici: 'UND_ERR_HEADERS_TIMEOUT' };

  test.each(Object.entries(timeouts))(
    '%s calls Fastify, and times out in virtual time',
    (client, timeout) => {
      const machines = { api: program('api.js'), caller: program('caller.js', client) };
      return assertBody({ machines, seeds: 1 }, async (sim) => {
        await sim.until(() => sim.outputOf('caller').stdout.length === 4);
        expect(sim.outputOf('caller').stdout).toEqual([
          'hello, Ada after 0 timeouts',
          'hello, Ada after 0 timeouts',
          `${timeout} after 1 timeouts`,
          'ECONNREFUSED after 0 timeouts',
        ]);
      });
    },
  );

  test('socket.io notices a partition, and connects again after it', () => {
    const machines = { chat: program('chat.js'), ada: program('chat.js', 'Ada') };
    return assertBody({ machines, seeds: 1 }, async (sim) => {
      await sim.sleep('10s');
      const partition = sim.partition([['chat'], ['ada']]);
      await sim.sleep('1m');
      partition.heal();
      await sim.sleep('1m');
      expect(sim.outputOf('ada').stdout).toEqual(['Ada is here', 'ping timeout', 'Ada is here']);
    });
  });

  test('grpc-js has streams, statuses, deadlines and keep-alive', () => {
    const machines = { gateway: program('gateway.js'), counter: program('counter.js') };
    return assertBody({ machines, seeds: 1 }, async (sim) => {
      const call = async (name: string, value: number) =>
        (await sim.fetch(`http://gateway:8080/${name}`, { method: 'POST', body: String(value) })).text();
      await sim.sleep('1s');
      expect([await call('add', 2), await call('add', -1), await call('sum', 20)]).toEqual([
        '2',
        'INVALID_ARGUMENT',
        '190',
      ]);
      const partition = sim.partition([['gateway'], ['counter']]);
      expect(await call('add', 0)).toBe('DEADLINE_EXCEEDED');
      sim.kill('counter', { storage: 'lose-all' });
      sim.restart('counter');
      partition.heal();
      await sim.sleep('10s');
      expect(await call('add', 3)).toBe('5');
    });
  });

  test('grpc-js works under faults', async () => {
    const { outcomes } = await check(inPackages('web/counter.yaml'), { seeds: repetitions(3), jobs: 0 });
    expect(outcomes.map(({ verdict, violations }) => violations[0] ?? verdict)).toEqual(
      Array(repetitions(3)).fill('passed'),
    );
  });
});
