import { routesAt } from '../paths.ts';
import { type RouteReader, readEach } from '../reader.ts';

export const adonis: RouteReader = {
  name: 'AdonisJS',
  read: ({ objectsWith }) =>
    readEach(objectsWith('pattern', 'methods', 'handler', 'domain'), ({ methods, pattern }) =>
      routesAt(methods, pattern),
    ),
};
