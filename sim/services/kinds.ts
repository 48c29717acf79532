/** The kinds of service. */
import type { ServiceSpec } from '../scenario/machines/spec.ts';
import type { Dialect } from './dialect.ts';
import type { ServiceEngine } from './engine.ts';
import type { ServicePlan } from './machine.ts';
import { postgres } from './postgres/dialect.ts';
import { installedPostgres } from './postgres/engine.ts';
import { redis } from './redis/dialect.ts';
import { installedRedis } from './redis/engine.ts';
import { Member } from './redis/replication.ts';

interface Kind extends Pick<ServicePlan, 'supervise'> {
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
  postgres: { dialect: postgres, installed: once(installedPostgres) },
  redis: {
    dialect: redis,
    installed: once(installedRedis),
    supervise: (runningServer) => new Member(runningServer).start(),
  },
};
