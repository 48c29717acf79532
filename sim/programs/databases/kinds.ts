/** The kinds of database. */

import type { DatabaseSpec } from '../../engine/scenario/machines/spec.ts';
import type { Dialect } from './dialect.ts';
import type { DatabaseEngine } from './engine.ts';
import type { DatabasePlan } from './machine.ts';
import { PostgresStore } from './postgres/changes.ts';
import { postgres } from './postgres/dialect.ts';
import { installedPostgres } from './postgres/engine.ts';
import { RedisStore } from './redis/changes.ts';
import { redis } from './redis/dialect.ts';
import { installedRedis } from './redis/engine.ts';
import { Member } from './redis/replication.ts';

interface Kind extends Pick<DatabasePlan, 'supervise' | 'track'> {
  readonly dialect: Dialect;
  /** @throws DatabaseError the server is missing, or cannot be simulated on this computer */
  readonly installed: () => DatabaseEngine;
}

function once(find: () => DatabaseEngine): () => DatabaseEngine {
  let engine: DatabaseEngine | undefined;
  return () => {
    engine ??= find();
    return engine;
  };
}

export const kinds: Readonly<Record<DatabaseSpec['service'], Kind>> = {
  postgres: {
    dialect: postgres,
    track: (server) => new PostgresStore(server),
    installed: once(installedPostgres),
  },
  redis: {
    dialect: redis,
    track: (server) => new RedisStore(server),
    installed: once(installedRedis),
    supervise: (runningServer) => new Member(runningServer).start(),
  },
};
