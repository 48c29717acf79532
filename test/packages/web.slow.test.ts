/** Packages that speak HTTP, WebSocket and gRPC. */

import { describe, expect, test } from 'vitest';
import { assertBody } from '../../sim/main.ts';
import { repetitions } from '../release.ts';
import { check } from '../results.ts';
import { hasPackages, inPackages, withoutPackages } from './installed.ts';

const program = (name: string, ...args: string[]) => ({ run: inPackages(`web/${name}`), args });

describe.skipIf(!hasPackages)(`published packages (${withoutPackages})`, () => {
  const timeouts = { axios: 'ECONNABORTED', got: 'ETIMEDOUT', undici: 'UND_ERR_HEADERS_TIMEOUT' };

  test.each(Object.entries(timeouts))(
    '%s calls Fastify, and times out in virtual time',
    (client, timeout) => {
      const machines = { api: program('api.js'), caller: program('caller.js', client) };
      return assertBody(client, { machines, seeds: 1 }, async (world) => {
        await world.until(() => world.machine('caller').stdout.length === 4);
        expect(world.machine('caller').stdout).toEqual([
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
    return assertBody('socket.io', { machines, seeds: 1, duration: '5m' }, async (world) => {
      await world.sleep('10s');
      const partition = world.partition([['chat'], ['ada']]);
      await world.sleep('1m');
      partition.heal();
      await world.sleep('1m');
      expect(world.machine('ada').stdout).toEqual(['Ada is here', 'ping timeout', 'Ada is here']);
    });
  });

  test('grpc-js has streams, statuses, deadlines and keep-alive', () => {
    const machines = { gateway: program('gateway.js'), counter: program('counter.js') };
    return assertBody('gRPC', { machines, seeds: 1 }, async (world) => {
      const call = async (name: string, value: number) =>
        (await world.fetch(`http://gateway:8080/${name}`, { method: 'POST', body: String(value) })).text();
      await world.sleep('1s');
      expect([await call('add', 2), await call('add', -1), await call('sum', 20)]).toEqual([
        '2',
        'INVALID_ARGUMENT',
        '190',
      ]);
      const partition = world.partition([['gateway'], ['counter']]);
      expect(await call('add', 0)).toBe('DEADLINE_EXCEEDED');
      world.kill('counter', { storage: 'lose-all' });
      world.restart('counter');
      partition.heal();
      await world.sleep('10s');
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
