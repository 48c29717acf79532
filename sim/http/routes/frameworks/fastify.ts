/** Fastify, and whatever else routes with find-my-way. */
import { routesAt } from '../paths.ts';
import { type RouteReader, readEach, type Untyped } from '../reader.ts';
import { defined, schemaOf } from '../schemas.ts';

export const fastify: RouteReader = {
  name: 'Fastify',
  read: ({ objectsWith }) =>
    readEach(
      objectsWith('maxParamLength', 'routes').flatMap(({ routes }) => routes),
      ({ method, path, store }: Untyped) => {
        // Skip Fastify's not-found handlers, which it keeps in a separate router.
        if (store?.config && store.config.url === undefined) return [];
        const { body, params, querystring, headers } = store?.schema ?? {};
        const read = (schema: unknown) => schemaOf(schema, store?.server?.getSchemas());
        const schemas = defined({
          body: read(body?.content?.['application/json']?.schema ?? body),
          parameters: read(params),
          query: read(querystring),
          headers: read(headers),
        });
        return routesAt(method, path).map((route) => ({ ...route, ...schemas }));
      },
    ),
};
