/** The endpoints that better-auth and its plugins serve behind a wildcard. */
import { routesAt } from '../paths.ts';
import { mountPoints, type RouteReader, readEach, type Untyped } from '../reader.ts';
import { defined, objectSchema, schemaOf } from '../schemas.ts';

const credentials = [
  ['email', { type: 'string', format: 'email' }, true],
  ['password', { type: 'string', minLength: 8 }, true],
] as const;

export const betterAuth: RouteReader = {
  name: 'better-auth',
  async read(application) {
    const statusOf = async (path: string) => (await application.ask('POST', path, {}))?.status ?? 404;
    for (const base of mountPoints(application, /auth$/i, ['/api/auth'])) {
      const status = await statusOf(`${base}/sign-up/email`);
      // A sign-up without credentials cannot succeed.
      if (status < 400 || status === 404 || status === (await statusOf(`${base}/sign-up/nothing`))) continue;
      const endpoints = application.objectsWith('signInEmail', 'getSession').flatMap(Object.values);
      return [
        {
          method: 'POST',
          path: `${base}/sign-up/email`,
          body: objectSchema([['name', { type: 'string' }, true], ...credentials]),
        },
        { method: 'POST', path: `${base}/sign-in/email`, body: objectSchema(credentials) },
        { method: 'GET', path: `${base}/get-session` },
        ...readEach(endpoints, ({ path, options }: Untyped) => {
          if (typeof path !== 'string' || options.metadata?.SERVER_ONLY) return [];
          const schemas = defined({ body: schemaOf(options.body), query: schemaOf(options.query) });
          return routesAt([options.method].flat().at(options.body ? -1 : 0), base + path).map((route) => ({
            ...route,
            ...schemas,
          }));
        }),
      ];
    }
    return [];
  },
};
