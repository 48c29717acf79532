/** How `skerry init` finds the routes of real frameworks. */

import { Session } from 'node:inspector';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { World } from '../../sim/engine/world/world.ts';
import { parsed, type Received } from '../../sim/http/messages.ts';
import { RouteFinder } from '../../sim/http/routes/finder.ts';
import { type ApplicationRoute, titleOf } from '../../sim/http/routes/route.ts';
import { forRelease } from '../release.ts';
import { assertBody } from '../results.ts';
import { hasPackages, inPackages, withoutPackages } from './installed.ts';

const { build } = World;

async function findIn(...command: string[]) {
  const [file, ...args] = command;
  const finder = new RouteFinder();
  let found!: Awaited<ReturnType<RouteFinder['find']>>;
  const options = {
    extends: inPackages('routes/service.yaml'),
    machines: { app: { run: inPackages(`routes/${file}`), args } },
    seeds: 1,
    twice: false,
  };
  const inspecting = vi.spyOn(World, 'build').mockImplementation((...given) => {
    const world = build(...given);
    world.programs.inspectors.push(finder);
    return world;
  });
  await assertBody(options, async (sim) => {
    await sim.sleep('2s');
    found = await finder.find(async (method, url, json) => {
      const headers = { 'content-type': 'application/json' };
      const response = await sim.fetch(`http://app:3000${url}`, {
        method,
        headers,
        body: JSON.stringify(json),
      });
      return { status: response.status, body: parsed(await response.text()) } as Received;
    });
  }).finally(() => inspecting.mockRestore());
  const routes: Record<string, ApplicationRoute> = Object.fromEntries(
    found.routes.map((route) => [titleOf(route), route]),
  );
  return { routes, sources: found.sources };
}

describe.skipIf(!hasPackages)(`the routes of a running program (${withoutPackages})`, () => {
  test('a single application of Express is found without a search of the heap', async () => {
    const post = vi.spyOn(Session.prototype, 'post');
    onTestFinished(() => post.mockRestore());
    expect(Object.keys((await findIn('./single-express.js')).routes)).toEqual(['POST /shows']);
    expect(post.mock.calls.map(([method]) => method)).not.toContain('Runtime.queryObjects');
  });

  test('the heap is still searched for a document that the program has read from a file', async () => {
    expect((await findIn('./documented.js')).sources).toEqual([
      'Express',
      expect.stringContaining('OpenAPI'),
    ]);
  });

  // `web/test/init/learn/learning.slow.test.ts` reads the routes of Express, too.
  for (const name of ['express', ...forRelease('express-4')])
    test(`${name} has nested routers, a document with a wrong base, and a hidden sign-up`, async () => {
      const { routes, sources } = await findIn('./express.js', name);
      expect(sources).toContain('Express');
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

  for (const [file, framework, fields] of [
    ['fastify.js', 'Fastify', { title: { type: 'string' } }],
    ['koa.js', 'Koa', undefined],
    ['hono.js', 'Hono', undefined],
    ['hapi.js', 'hapi', undefined],
    // The largest comes last, since its code stays in the heap and slows down later searches.
    [
      'nest.ts',
      'NestJS',
      { contact: { type: 'string', format: 'email' }, seats: { type: 'number', minimum: 5 } },
    ],
  ] as const)
    test(`${file} has each route once, under its full path`, async () => {
      const { routes, sources } = await findIn(`./${file}`);
      expect(sources).toContain(framework);
      expect(Object.keys(routes).sort()).toEqual(['GET /api/shows/{id}', 'POST /api/shows']);
      expect(routes['POST /api/shows']!.body?.properties).toEqual(fields);
    });

  test('tRPC, GraphQL and Auth.js are found where they are mounted', async () => {
    const { routes, sources } = await findIn('./mounted.js');
    expect(sources).toEqual(['Hono', 'its GraphQL schema', 'tRPC', 'Auth.js']);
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
