import type { Dialect } from '../dialect.ts';
import { RedisClient } from './client.ts';
import { RedisDecoder } from './decoder.ts';
import { loadCommands } from './read-write-set.ts';

const port = 6379;

type Query = Parameters<Dialect['contents']>[0];

const pairs = (flat: unknown): Record<string, unknown> =>
  Object.fromEntries(
    (flat as string[])
      .flatMap((key, index, all): [string, unknown][] => (index % 2 === 0 ? [[key, all[index + 1]]] : []))
      .sort(([a], [b]) => (a < b ? -1 : 1)),
  );

/** The functions that read the value of a key, by its type. */
const readers: Readonly<Record<string, (query: Query, key: string) => unknown>> = {
  string: (query, key) => query('GET', [key]),
  list: (query, key) => query('LRANGE', [key, 0, -1]),
  set: (query, key) => (query('SMEMBERS', [key]) as string[]).sort(),
  zset: (query, key) => pairs(query('ZRANGE', [key, 0, -1, 'WITHSCORES'])),
  hash: (query, key) => pairs(query('HGETALL', [key])),
  stream: (query, key) => query('XRANGE', [key, '-', '+']),
};

export const redis: Dialect = {
  port,
  processingUs: 50,
  keepAlive({ settings }) {
    const idleMs = 1000 * Number(settings['tcp-keepalive'] ?? 300);
    return [idleMs || undefined, Math.floor(idleMs / 3), 3];
  },
  // With a save point, a shutdown writes the data. No replica is there to confirm writes.
  preparationSettings: { save: '3600 1', 'min-replicas-to-write': '0' },
  scriptEnding: '.redis',

  environment(name, { user = '', password, settings }) {
    const login =
      password === undefined ? '' : `${encodeURIComponent(user)}:${encodeURIComponent(password)}@`;
    return { REDIS_URL: `redis://${login}${name}:${settings.port ?? port}` };
  },

  setUp: () => [],

  split: (script) =>
    script
      .split('\n')
      .map((text, index) => ({ text: text.trim(), line: index + 1 }))
      .filter(({ text }) => text !== '' && !text.startsWith('#')),

  client: (spec, send) => new RedisClient(spec, send),
  load: loadCommands,
  decoder: (listener) => new RedisDecoder(listener),

  contents: (query) =>
    Object.fromEntries(
      (query('KEYS *') as string[])
        .sort()
        .map((key) => [key, readers[query('TYPE', [key]) as string]?.(query, key)]),
    ),
};
