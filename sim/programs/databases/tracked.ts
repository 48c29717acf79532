/** What the stores of databases have in common. */
import type { DatabaseSpec } from '../../engine/scenario/machines/spec.ts';
import { type Dialect, QueryError } from './dialect.ts';
import type { Server } from './engine.ts';

/** A database, as the code that tracks its changes sees it. */
export interface TrackedServer {
  readonly id: string;
  readonly spec: DatabaseSpec;
  readonly dialect: Dialect;
  /** See `Service.isAvailable`. */
  isAvailable(): boolean;
  /** False after a failover. */
  isPrimary(): boolean;
  /** How often the server has started. Connections to an earlier one are gone without notice. */
  boots(): number;
  /** Grows whenever somebody else may have changed the data. */
  activity(): number;
  wallMs(): number;
  /** @throws QueryError the server is not available */
  call<T>(task: (server: Server) => T): T;
}

/** False if the task returns false, or if the server refuses it or would have to wait. */
export function succeeds(task: () => unknown): boolean {
  try {
    return task() !== false;
  } catch (error) {
    if (error instanceof QueryError) return false;
    throw error;
  }
}
