/** The routes with which Auth.js (NextAuth.js) signs in with credentials. */
import { bodyOf, mountPoints, type RouteReader, type Untyped } from '../reader.ts';
import type { ApplicationRoute } from '../route.ts';
import { objectSchema } from '../schemas.ts';

export const authJs: RouteReader = {
  name: 'Auth.js',
  async read(application) {
    for (const base of mountPoints(application, /auth$/i, ['/api/auth', '/auth'])) {
      const listed = bodyOf(await application.ask('GET', `${base}/providers`));
      const providers = Object.values<Untyped>(listed ?? {}).filter((provider) => provider?.signinUrl);
      if (providers.length === 0) continue;
      const callbackOf = ({ id }: Untyped): ApplicationRoute => {
        const declared = application
          .objectsWith('authorize', 'credentials')
          .flatMap((provider) =>
            (provider.id ?? 'credentials') === id ? Object.keys(provider.credentials) : [],
          );
        const names = new Set(['csrfToken', ...(declared.length > 0 ? declared : ['email', 'password'])]);
        return {
          method: 'POST',
          path: `${base}/callback/${id}`,
          encoding: { kind: 'form' },
          body: objectSchema([...names].map((name) => [name, { type: 'string' }, true])),
          links: { 'body.csrfToken': { route: `GET ${base}/csrf`, capture: '$.csrfToken' } },
        };
      };
      return [
        { method: 'GET', path: `${base}/csrf` },
        ...providers.filter(({ type }) => type === 'credentials').map(callbackOf),
        { method: 'GET', path: `${base}/session` },
      ];
    }
    return [];
  },
};
