/** Real programs whose work outlives its request, from the command line. `web/test/races/recovery` has the rules. */

import { readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { workplace } from '../../../test/cli/skerry.ts';
import { hasPackages, inPackages, withoutPackages } from '../../../test/packages/installed.ts';
import { hasServers, withoutServers } from '../../../test/programs/databases/servers.ts';
import { forRelease } from '../../../test/release.ts';

const { folder, write, skerry } = workplace();
const run = (file: string, ...more: string[]) => skerry('run', file, '--seeds', '1', '--no-shrink', ...more);

describe('a saga of two programs', () => {
  beforeAll(() => {
    write(
      'orders.mjs',
      `import { createServer } from 'node:http';
      import { writeFileSync } from 'node:fs';
      const call = (method, id) => fetch('http://payments/' + id, { method, signal: AbortSignal.timeout(1000) }).then(() => true, () => false);
      createServer(async (_, response) => {
        const id = crypto.randomUUID();
        const isPaid = await call('PUT', id);
        while (!isPaid && !(await call('DELETE', id)));
        writeFileSync('/' + id, JSON.stringify({ status: isPaid ? 'paid' : 'cancelled' }));
        response.writeHead(isPaid ? 201 : 503).end();
      }).listen(80);`,
    );
    write(
      'payments.mjs',
      `import { createServer } from 'node:http';
      import { existsSync, writeFileSync } from 'node:fs';
      const server = createServer(({ method, url }, response) => {
        if (method === 'DELETE') writeFileSync(url, '{ "amount": 0 }');
        else if (process.env.BUG || !existsSync(url)) writeFileSync(url, '{ "amount": 10 }');
        response.end();
      });
      setTimeout(() => server.listen(80), 3000);`,
    );
    write(
      'saga.yaml',
      `schema: 1
name: saga
machines: { orders: ./orders.mjs, payments: ./payments.mjs }
workload: { model: self, clients: 1, requests: { order: 'POST http://orders/' } }
nemesis: { faults: [pause] }`,
    );
  });

  test('is inconclusive until its compensation is accepted, and then fails once a late charge outlasts its refund', async () => {
    const open = await run('saga.yaml', '--reporter', 'default', '--reporter', 'json:report.json');
    expect(open.out).toMatch(/✓ done +success +amount 10 +status paid\n +without a fault/);
    expect(open.out).toMatch(
      /\? yours to judge +no success +amount 0 +status cancelled\n +if payments replies late/,
    );
    expect([open.code, (await skerry('merge', 'report.json')).code]).toEqual([2, 2]);

    const [, file] = /if that is right: skerry keep (\S+) --accept/.exec(open.out)!;
    await skerry('keep', file!, '--accept', 'it costs nothing');
    expect(readFileSync(join(folder, 'skerry-accepted.yaml'), 'utf8')).toContain(
      '- payments/# has amount 0\n',
    );
    expect(await run('saga.yaml')).toMatchObject({ code: 0, out: expect.stringContaining('✓ accepted') });

    const broken = await run(
      'saga.yaml',
      '--set',
      'machines.payments={ run: ./payments.mjs, env: { BUG: yes } }',
      '--bail',
    );
    expect(broken.out).toMatch(
      /✗ new +no success +amount 10 +status cancelled\n +if "PUT \/#" reaches payments late/,
    );
    expect(broken.out).toContain('but the usual effect remains in payments/#');
    expect(broken.code).toBe(1);
    rmSync(join(folder, 'skerry-accepted.yaml'));
  });
});

describe('a scenario with an invariant and no model', () => {
  function scenario(rule: string) {
    write(
      'shop.mjs',
      `import { createServer } from 'node:http';
      import { writeFileSync } from 'node:fs';
      createServer((_, response) => {
        writeFileSync('/order', '{ "status": "new" }');
        response.writeHead(201).end();
        setTimeout(async () => {
          for (const step of ['charges', 'receipts']) await fetch('http://bank/' + step, { method: 'POST' });
        }, 200);
      }).listen(80);`,
    );
    write(
      'bank.mjs',
      `export const few = ({ calls }) => calls('bank').length < 1000;
      export const even = ({ calls }) => calls('bank').length % 2 === 0;`,
    );
    return write(
      'shop.yaml',
      `machines: { shop: ./shop.mjs, bank: { routes: { POST /charges: {}, POST /receipts: {} }, faults: {} } }
workload: { clients: 1, requests: { order: 'POST http://shop/' } }
invariants: { rule: { run: ./bank.mjs#${rule}, when: after-recovery } }
nemesis: { faults: [kill] }`,
    );
  }

  test('lists the end states of work that goes on after its response, and does not pass if that is lost', async () => {
    const { code, out } = await skerry('run', scenario('few'), '--seed', 'recovery');
    expect(out).toContain('POST / can succeed although its work is lost');
    expect(out).toMatch(/\? lost work +success/);
    expect(code).toBe(2);
  });

  test('stops at its first failure with --bail', async () => {
    const { code, out } = await skerry(
      'run',
      scenario('even'),
      '--seed',
      'recovery',
      '--bail',
      '--no-shrink',
    );
    expect([code, out]).toEqual([1, expect.stringMatching(/leave\s+out\s+--bail/)]);
  });
});

describe.runIf(hasPackages && hasServers)(`a worker on Redis (${withoutPackages}; ${withoutServers})`, () => {
  beforeAll(() => {
    symlinkSync(inPackages('node_modules'), join(folder, 'node_modules'));
    write(
      'api.mjs',
      `import { createServer } from 'node:http';
      import { Redis } from 'ioredis';
      const redis = new Redis('redis://redis').on('error', () => {});
      createServer((_, response) =>
        redis.sadd('todo', crypto.randomUUID()).then(() => response.end(), () => response.writeHead(503).end()),
      ).listen(80);`,
    );
    // It ends with an error if its first attempt to connect fails, which is no bug.
    write(
      'worker.mjs',
      `import { Redis } from 'ioredis';
      const retryStrategy = (attempt) => (attempt > process.env.ATTEMPTS ? null : 1000);
      const redis = new Redis('redis://redis', { lazyConnect: true, retryStrategy }).on('error', () => {});
      await redis.connect().catch((error) => {
        if (!process.env.GOES_ON) throw error;
        redis.disconnect();
      });
      const work = async () => {
        for (const job of await redis.smembers('todo')) await redis.smove('todo', 'done', job);
      };
      setInterval(() => work().catch(() => {}), 4000);`,
    );
    write('rules.mjs', `export const drains = ({ query }) => query('redis', 'SMEMBERS todo');`);
  });
  const scenario = (env: string, model: string, more = '') =>
    write(
      'queue.yaml',
      `schema: 1
name: queue
machines: { api: ./api.mjs, worker: { run: ./worker.mjs, env: { ${env} } }, redis: { service: redis } }
workload: { ${model} clients: 1, requests: { add: 'POST http://api/' } }
nemesis: { faults: [packet], targets: [[worker]] }
${more}`,
    );
  const drains = 'invariants: { the queue drains: { run: ./rules.mjs#drains, when: after-recovery } }';

  test.each<[string, string, RegExp]>([
    // The last test has this worker, too.
    ...forRelease<[string, string, RegExp]>([
      'gives up after one failed attempt to reconnect',
      'ATTEMPTS: 1',
      /is reset .*, and then a new connection from worker to redis is/,
    ]),
    [
      'goes on without a connection',
      'GOES_ON: yes',
      /if worker starts, and then a new connection from worker to redis is refused/,
    ],
  ])('loses work if it %s', async (_, env, cause) => {
    const { code, out } = await run(scenario(env, 'model: self,'), '--bail');
    expect(out).toMatch(/Lost work: POST \/ succeeds/);
    expect(out).toMatch(cause);
    expect(code).toBe(1);
  });

  test('passes if it keeps trying', async () => {
    const { code, out } = await run(scenario('', 'model: self,'));
    expect([code, out]).toEqual([
      0,
      expect.stringMatching(/with one fault, \d+ with another during the recovery/),
    ]);
  });

  test('gets the same faults with an invariant in place of a model, and its failure replays', async () => {
    const { code, out } = await run(scenario('ATTEMPTS: 1', '', drains), '--bail');
    expect(out).toMatch(/"the queue drains" does not hold.*seed recovery/s);
    expect(out).toContain('fault: a new connection from worker to redis');
    expect([
      code,
      (await skerry('replay', /skerry replay (\S+json)/.exec(out)![1]!, '--no-shrink')).code,
    ]).toEqual([1, 1]);
  });
});
