// Libraries that have their routes behind a single one of the router.
import { Auth } from '@auth/core';
import Credentials from '@auth/core/providers/credentials';
import { serve } from '@hono/node-server';
import { initTRPC } from '@trpc/server';
import { fetchRequestHandler } from '@trpc/server/adapters/fetch';
import { buildSchema, graphql } from 'graphql';
import { Hono } from 'hono';
import superjson from 'superjson';
import { z } from 'zod';
import { z as z3 } from 'zod/v3';

const trpc = initTRPC.create({ transformer: superjson });
const add = trpc.procedure.input(z.object({ title: z.string() })).mutation(() => 1);
const read = trpc.procedure.input(z3.object({ id: z3.string().uuid() })).query(() => 1);
const router = trpc.router({ shows: trpc.router({ add, read }) });

const schema = buildSchema(`
  type Show { id: ID!, sequel: Show }
  type Added { show: Show, code: Int }
  type Refused { message: String, code: String }
  union Result = Added | Refused
  input Draft { title: String!, sequel: Draft }
  type Query { shows(first: Int): [Show!]! }
  type Mutation { addShow(draft: Draft!): Result }`);

const providers = [Credentials({ id: 'pin', credentials: { pin: {} }, authorize: () => null })];
const app = new Hono()
  .all('/calls/*', ({ req }) => fetchRequestHandler({ endpoint: '/calls', req: req.raw, router }))
  .all('/people/*', ({ req }) =>
    Auth(req.raw, { providers, basePath: '/people', secret: 'x', trustHost: true }),
  )
  .post('/graphql', async ({ req, json }) =>
    json(await graphql({ schema, source: (await req.json()).query })),
  );
serve({ fetch: app.fetch, port: 3000 });
