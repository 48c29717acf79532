import { routesAt } from '../paths.ts';
import { type RouteReader, readEach } from '../reader.ts';

export const hapi: RouteReader = {
  name: 'hapi',
  read: ({ objectsWith }) =>
    readEach(objectsWith('fingerprint', '_core', 'path'), ({ method, path }) =>
      routesAt(method.replace('*', 'ALL'), path.replace(/\{([^}]+)\}/g, ':$1')),
    ),
};
