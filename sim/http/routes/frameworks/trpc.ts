/** tRPC 10 and 11. */
import { bodyOf, mountPoints, type RouteReader, type Untyped } from '../reader.ts';
import type { ApplicationRoute } from '../route.ts';
import { defined, schemaOf } from '../schemas.ts';

export const trpc: RouteReader = {
  name: 'tRPC',
  async read(application) {
    // The root router is the largest: it has the procedures of all the others, under longer names.
    const size = ({ procedures }: Untyped) => Object.keys(procedures).join().length;
    const [root] = application
      .objectsWith('procedures', '_config')
      .sort((left, right) => size(right) - size(left));
    if (root === undefined) return [];
    for (const base of mountPoints(application, /rpc$/i, ['/trpc', '/api/trpc', ''])) {
      const error = bodyOf(await application.ask('GET', `${base}/noSuchProcedure`))?.error;
      if ((error?.json ?? error)?.data?.path !== 'noSuchProcedure') continue;
      const encoding = { kind: 'trpc', isWrapped: 'json' in error } as const;
      return Object.entries<Untyped>(root.procedures).flatMap(([name, { _def }]): ApplicationRoute[] => {
        if (_def.subscription || _def.type === 'subscription') return [];
        const method = _def.mutation || _def.type === 'mutation' ? 'POST' : 'GET';
        const allOf = _def.inputs.flatMap((input: unknown) => schemaOf(input) ?? []);
        return [
          {
            method,
            path: `${base}/${name}`,
            encoding,
            ...defined({ body: allOf.length > 1 ? { allOf } : allOf[0] }),
          },
        ];
      });
    }
    return [];
  },
};
