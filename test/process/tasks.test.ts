/** File operations and outgoing calls belong to their requests, also on other machines. */
import { expect, test } from 'vitest';
import type { World } from '../../sim/world/world.ts';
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
  const operations = [...world.accesses.answeredUs.keys()];
  expect(operations.length).toBeGreaterThan(3);
  for (const id of operations) expect(touchedBy(id)).toEqual(['pay', `store/${id.slice(0, 2)}`, 'store']);
  expect(new Set(touchedBy())).toEqual(new Set(['api/started', 'api/hooks']));
  expect(log.filter(({ writes }) => writes.includes('store/c1')).slice(0, 2)).toMatchObject([
    { committedUs: expect.any(Number) },
    { committedUs: undefined, error: { code: 'EEXIST' } },
  ]);
  const lines = trace.flatMap((event) =>
    event.type === 'statement' && event.task.operation === operations[0]
      ? event.where?.replace(/.*\//, '')
      : [],
  );
  expect(lines).toEqual(['api.mjs:8', 'store.mjs:5', 'api.mjs:9']);
  const unfollowed = await run({
    prepare: ({ accesses }) => Object.assign(accesses, { isFollowing: false }),
  });
  expect(unfollowed.outcome.fingerprint).toBe(outcome.fingerprint);
});

test('the results of files and calls can be held, and those of calls can be lost', async () => {
  const run = await system();
  const hold = (world: World) =>
    world.accesses.subscribe((_, { hold }) => hold && world.at(world.nowUs + 50_000, hold()));
  const { log, world } = await run({ prepare: hold });
  const [operation, answeredUs] = [...world.accesses.answeredUs][0]!;
  expect(answeredUs - log.find(({ task }) => task.operation === operation)!.atUs).toBeGreaterThan(150_000);
  const lose = ({ accesses }: World) =>
    accesses.subscribe(({ writes }, result) => writes.includes('pay') && result.disconnect!());
  expect((await run({ prepare: lose })).world.machine('api').output.stdout).toContain('lost');
});

test.each([
  ['timeout', expect.any(Number)],
  ['error', undefined],
])('a call that meets the %s of a mock is committed only if it took effect', async (fault, committedUs) => {
  const { log } = await (await system({ faults: { [fault]: '100%' } }))();
  expect(log.find(({ writes }) => writes.includes('pay'))).toMatchObject({ committedUs });
});
