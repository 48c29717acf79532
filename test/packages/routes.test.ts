/** How `skerry init` finds the routes of real frameworks. */

import { describe, expect, test } from 'vitest';
import type { Driver } from '../../sim/engine/run/driver.ts';
import { runGuarded } from '../../sim/sandbox/harness/guarded.ts';
import { loadScenario } from '../../sim/sweep/load/load.ts';
import { bodyDriver } from '../../sim/sweep/test-body/body-driver.ts';
import { parsed, type Received } from '../../sim/web/http/messages.ts';
import { RouteFinder } from '../../sim/web/routes/finder.ts';
import { type ServiceRoute, titleOf } from '../../sim/web/routes/route.ts';
import { hasPackages, inPackages, withoutPackages } from './installed.ts';

async function findIn(...command: string[]) {
  const [file, ...args] = command;
  const set = [`machines.app=${JSON.stringify({ run: file, args })}`];
  const loading = await loadScenario(inPackages('routes/service.yaml'), { set });
  if (!loading.ok) throw new Error(loading.problems[0]!.message);
  const finder = new RouteFinder();
  let found!: Awaited<ReturnType<RouteFinder['find']>>;
  const usual = bodyDriver(
    async (world) => {
      await world.sleep('2s');
      found = await finder.find(async (method, url, json) => {
        const headers = { 'content-type': 'application/json' };
        const response = await world.fetch(`http://app:3000${url}`, {
          method,
          headers,
          body: JSON.stringify(json),
        });
        return { status: response.status, body: parsed(await response.text()) } as Received;
      });
    },
    () => {},
  );
  const start: Driver['start'] = (run) => {
    run.world.programs.inspectors.push(finder);
    return usual.start(run);
  };
  const { scenario, catalogue } = loading.loaded;
  expect((await runGuarded(scenario, '1', catalogue, { driver: { ...usual, start } })).violations).toEqual(
    [],
  );
  return found;
}

const routesOf = async (...command: string[]): Promise<Record<string, ServiceRoute>> =>
  Object.fromEntries((await findIn(...command)).routes.map((route) => [titleOf(route), route]));

describe.skipIf(!hasPackages)(`the routes of a running program (${withoutPackages})`, () => {
  // `test/init/learn/learning.test.ts` reads the routes of Express, too.
  for (const name of ['express', 'express-4'])
    test(`${name} has nested routers, a document with a wrong base, and a hidden sign-up`, async () => {
      const routes = await routesOf('./express.js', name);
      expect(Object.keys(routes)).toEqual([
        'GET /v1.0/shows/{show}/seats',
        'PUT /v1.0/shows/{show}/seats/{seat}',
        'PATCH /v1.0/shows/{id}',
        'DELETE /admin/users/{id}',
        'DELETE /staff/users/{id}',
        'POST /queue/jobs',
        'POST /a',
        'POST /b',
        'GET /docs-json',
        'POST /auth/sign-up/email',
        'POST /auth/sign-in/email',
        'GET /auth/get-session',
      ]);
      const { body, parameters } = routes['PATCH /v1.0/shows/{id}']!;
      expect(body!.properties!.sequel).toBe(body);
      expect(parameters!.properties).toEqual({ id: { type: 'integer' } });
    });

  // Searching the heap takes seconds, so a single search has to serve all readers.
  test('each framework is recognised', async () => {
    expect((await findIn('./all.js')).sources).toEqual([
      'Express',
      'Fastify',
      'Koa',
      'Hono',
      'hapi',
      'NestJS',
      'its GraphQL schema',
      'tRPC',
      'Auth.js',
    ]);
  });

  for (const [file, fields] of [
    ['fastify.js', { title: { type: 'string' } }],
    ['nest.ts', { contact: { type: 'string', format: 'email' }, seats: { type: 'number', minimum: 5 } }],
    ['koa.js', undefined],
    ['hono.js', undefined],
    ['hapi.js', undefined],
  ] as const)
    test(`${file} has each route once, under its full path`, async () => {
      const routes = await routesOf(`./${file}`);
      expect(Object.keys(routes).sort()).toEqual(['GET /api/shows/{id}', 'POST /api/shows']);
      expect(routes['POST /api/shows']!.body?.properties).toEqual(fields);
    });

  test('tRPC, GraphQL and Auth.js are found where they are mounted', async () => {
    const routes = await routesOf('./mounted.js');
    const document =
      'mutation($draft: Draft!) { addShow(draft: $draft) { __typename ... on Added { code show { id } } ... on Refused { message } } }';
    expect(routes).toMatchObject({
      'POST /calls/shows.add': { encoding: { kind: 'trpc', isWrapped: true }, body: { required: ['title'] } },
      'GET /calls/shows.read': { body: { properties: { id: { format: 'uuid' } } } },
      'POST /graphql (addShow)': {
        encoding: { document },
        body: { properties: { draft: { required: ['title'] } } },
      },
      'POST /graphql (shows)': { encoding: { document: 'query { shows { id } }' } },
      'POST /people/callback/pin': { encoding: { kind: 'form' }, body: { required: ['csrfToken', 'pin'] } },
    });
    expect(Object.keys(routes)).toHaveLength(7);
  });
});
