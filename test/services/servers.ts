/** Real servers for tests that need no world. */
import type { ServiceSpec } from '../../sim/scenario/services.ts';
import { type Engine, ServiceError } from '../../sim/services/engine.ts';
import { installedPostgres } from '../../sim/services/postgres/engine.ts';
import { installedRedis } from '../../sim/services/redis/engine.ts';

function ifInstalled(find: () => Engine): Engine | undefined {
  try {
    return find();
  } catch (error) {
    if (error instanceof ServiceError) return undefined;
    throw error;
  }
}

export const engines = { postgres: ifInstalled(installedPostgres), redis: ifInstalled(installedRedis) };

export const specOf = (service: ServiceSpec['service'], settings = {}): ServiceSpec => ({ service, init: [], settings });
