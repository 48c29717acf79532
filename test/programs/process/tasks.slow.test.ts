/** File operations and outgoing calls belong to their requests, also on other machines. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { shortLocationText } from '../../../reports/words/locations.ts';
import type { World } from '../../../sim/engine/world/world.ts';
import { currentHeartbeat } from '../../../sim/sandbox/guards/pump.ts';
import { hasServers, withoutServers } from '../databases/servers.ts';
import { followed } from './followed.ts';

const files = {
  'api.mjs': `
    import { appendFileSync } from 'node:fs';
    import { Agent, createServer, get } from 'node:http';
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    setTimeout(() => appendFileSync('/started', 'x'), 100);
    createServer((request, response) => request.resume().on('end', async () => {
      if (request.url === '/hook') return response.end(appendFileSync('/hooks', 'x'));
      await fetch('http://pay/charges', { method: 'POST' }).catch(() => console.log('lost'));
      get('http://store' + request.url, { agent }, (answer) => answer.pipe(response));
    })).listen(80);`,
  'store.mjs': `
    import { mkdir } from 'node:fs/promises';
    import { createServer } from 'node:http';
    createServer(async ({ url }, response) => {
      await mkdir(url).catch(() => {});
      response.end();
    }).listen(80);`,
};

const system = (mock: object = {}) =>
  followed(
    {
      machines: {
        pay: { routes: { 'POST /charges': { webhook: { url: 'http://api/hook' } } }, ...mock },
        api: './api.mjs',
        store: './store.mjs',
        front: { balancer: 'http://api' },
      },
      workload: { clients: 3, rate: 50, requests: { buy: 'POST http://front/{client} {}' } },
      checks: [],
      duration: '300ms',
      recovery: '200ms',
    },
    files,
  );

test('an operation is followed through a balancer and two programs, but not into a webhook', async () => {
  const run = await system();
  const { log, world, trace, outcome } = await run({ record: true });
  const touchedBy = (operation?: string) =>
    log.filter(({ task }) => task.operation === operation).flatMap(({ reads }) => reads);
  const operations = [...world.programs.accesses.answers.keys()];
  expect(operations.length).toBeGreaterThan(3);
  for (const id of operations) expect(touchedBy(id)).toEqual(['pay', `store/${id.slice(0, 2)}`, 'store']);
  expect(new Set(touchedBy())).toEqual(new Set(['api/started', 'api/hooks']));
  expect(log.filter(({ writes }) => writes.includes('store/c1')).slice(0, 2)).toMatchObject([
    { committedUs: expect.any(Number) },
    { committedUs: undefined, error: { code: 'EEXIST' } },
  ]);
  const lines = trace.flatMap((event) =>
    event.type === 'statement' && event.task.operation === operations[0]
      ? shortLocationText(event.where!)
      : [],
  );
  expect(lines).toEqual(['api.mjs:8', 'store.mjs:5', 'api.mjs:9']);
  const unfollowed = await run({
    prepare: ({ programs }) => Object.assign(programs.accesses, { isFollowing: false }),
  });
  expect(unfollowed.outcome.fingerprint).toBe(outcome.fingerprint);
});

test('the results of files and calls can be held, and those of calls can be lost', async () => {
  const run = await system();
  const hold = (world: World) =>
    world.programs.accesses.subscribe((_, { hold }) => hold && world.at(world.nowUs + 50_000, hold()));
  const { log, world } = await run({ prepare: hold });
  const { task, atUs } = log.find((access) => access.task.operation !== undefined)!;
  expect(world.programs.accesses.taskAnsweredUs.get(task)! - atUs).toBeGreaterThan(150_000);
  const lose = ({ programs }: World) =>
    programs.accesses.subscribe(({ writes }, result) => writes.includes('pay') && result.disconnect!());
  expect((await run({ prepare: lose })).world.machine('api').output.stdout).toContain('lost');
});

test.each([
  ['timeout', expect.any(Number)],
  ['error', undefined],
])('a call that meets the %s of a mock is committed only if it took effect', async (fault, committedUs) => {
  const { log } = await (await system({ faults: { [fault]: '100%' } }))();
  expect(log.find(({ writes }) => writes.includes('pay'))).toMatchObject({ committedUs });
});

test('an operation is followed through TLS, and loading a module is no access', async () => {
  const pem = (name: string) =>
    readFileSync(new URL(`fixtures/machines/tls/${name}.pem`, import.meta.url), 'utf8');
  const main = `require('https').createServer(require('./tls.json'), (_, response) => {
    require('fs').statSync('/');
    response.end(require('./late.json'));
  }).listen(443);`;
  const workload = { clients: 1, rate: 20, requests: { ask: 'GET https://api/' } };
  const run = await followed(
    { machines: { api: './main.cjs' }, workload, checks: [], duration: '200ms', recovery: '200ms' },
    {
      'main.cjs': main,
      'late.json': '""',
      'tls.json': JSON.stringify({ key: pem('key'), cert: pem('api') }),
    },
  );
  expect((await run()).log.slice(0, 2).map(({ task }) => task.operation)).toEqual(['c1.1', 'c1.2']);
});

test('a program that only computes gets the benefit of the doubt if its requests are judged, and not because it is traced', async () => {
  const run = await system();
  async function isEverInApplication(record: boolean, judgesRequests?: true) {
    let isInApplication = false;
    const prepare = (world: World) => {
      if (judgesRequests) world.programs.accesses.judgesRequests = true;
      world.observers.subscribe({
        effect() {
          isInApplication ||= currentHeartbeat()?.isInApplication === true;
        },
      });
    };
    await run({ record, prepare });
    return isInApplication;
  }
  expect(await isEverInApplication(true)).toBe(false);
  expect([await isEverInApplication(false, true), await isEverInApplication(true, true)]).toEqual([
    true,
    true,
  ]);
});

/** Like node-redis up to its version 3: it queues commands until it is ready, and calls all callbacks from its socket. */
const callbackClient = `
  class RedisClient {
    ready = false;
    offline = [];
    sent = [];
    stream = require('net').connect(6379, 'db').on('data', (bytes) => {
      for (const _ of String(bytes).trim().split('\\n')) this.sent.shift().callback();
    });
    open() {
      this.ready = true;
      for (const command of this.offline) this.internal_send_command(command);
    }
    internal_send_command(command) {
      if (!this.ready) return this.offline.push(command);
      this.sent.push(command);
      this.stream.write(command.command + ' ' + command.key + '\\r\\n');
    }
  }
  exports.RedisClient = RedisClient;`;

test.skipIf(!hasServers)(
  `a Redis command belongs to its request, also after a callback (${withoutServers})`,
  async () => {
    const run = await followed(
      {
        machines: { db: { service: 'redis' }, api: './api.cjs' },
        workload: { clients: 3, rate: 50, requests: { ask: 'POST http://api/{client} {}' } },
        checks: [],
        duration: '200ms',
        recovery: '100ms',
      },
      {
        'node_modules/redis/index.js': callbackClient,
        'api.cjs': `
        const redis = new (require('redis').RedisClient)();
        setTimeout(() => redis.open(), 150);
        const incr = (key, callback) => redis.internal_send_command({ command: 'incr', key, callback });
        require('http').createServer(({ url }, response) => incr(url, () => incr(url, () => response.end()))).listen(80);`,
      },
    );
    const { log, world } = await run();
    const operations = [...world.programs.accesses.answers.keys()];
    expect(operations.length).toBeGreaterThan(2);
    for (const id of operations) {
      const written = log.filter(({ task }) => task.operation === id).flatMap(({ writes }) => writes);
      expect(written).toEqual(Array(2).fill(`db//${id.slice(0, 2)}`));
    }
  },
);
