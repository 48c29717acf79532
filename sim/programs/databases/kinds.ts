/** The kinds of service. */

import type { ServiceSpec } from '../scenario/machines/spec.ts';
import type { Dialect } from './dialect.ts';
import type { ServiceEngine } from './engine.ts';
import type { ServicePlan } from './machine.ts';
import { PostgresStore } from './postgres/changes.ts';
import { postgres } from './postgres/dialect.ts';
import { installedPostgres } from './postgres/engine.ts';
import { RedisStore } from './redis/changes.ts';
import { redis } from './redis/dialect.ts';
import { installedRedis } from './redis/engine.ts';
import { Member } from './redis/replication.ts';

interface Kind extends Pick<ServicePlan, 'supervise' | 'track'> {
  readonly dialect: Dialect;
  /** @throws ServiceError the server is missing, or cannot be simulated on this computer */
  readonly installed: () => ServiceEngine;
}

function once(find: () => ServiceEngine): () => ServiceEngine {
  let engine: ServiceEngine | undefined;
  return () => {
    engine ??= find();
    return engine;
  };
}

export const kinds: Readonly<Record<ServiceSpec['service'], Kind>> = {
  postgres: {
    dialect: postgres,
    track: (service) => new PostgresStore(service),
    installed: once(installedPostgres),
  },
  redis: {
    dialect: redis,
    track: (service) => new RedisStore(service),
    installed: once(installedRedis),
    supervise: (runningServer) => new Member(runningServer).start(),
  },
};
