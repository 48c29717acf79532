/** A machine whose program is a database server that lives outside the simulator. `sim/programs/databases` implements it. */
import type { Storage } from '../spec.ts';
import type { KeptConnection, ServedConnection } from './accesses.ts';

/**
 * Queries go straight to the server, past the network. They are part of the run: they can change what the server does later, so they
 * must not depend on whether the run is recorded.
 *
 * A result of Postgres is a list of rows, as objects. For Redis, the parameters are further words of the command.
 */
export interface DatabaseServer {
  /** Why the database cannot be simulated any further, as a sentence. If this is set, the run has been stopped. */
  readonly failure: string | undefined;
  /** Whether `queryNow` and `contents` can be used: the server is up, not paused, and not in the middle of something. */
  readonly isAvailable: boolean;
  /**
   * Runs a query in a turn of the machine. Queries that follow each other share a session.
   * Rejects with an error that has a `code` if the server refuses it, or is or goes down.
   */
  query(text: string, parameters?: readonly unknown[]): Promise<unknown>;
  /**
   * Runs a query at once, in a session of its own.
   * @throws Error with a `code`: the server refuses it, is not available, or would have to wait for a lock
   */
  queryNow(text: string, parameters?: readonly unknown[]): unknown;
  /**
   * What is committed: the sorted rows of each table, or the value of each key.
   * @throws Error as `queryNow`
   */
  contents(): Record<string, unknown>;
  /** Makes each sequence skip this many numbers. Does nothing if the server has none or refuses, as a replica does. */
  advanceSequences(count: number): Promise<void>;
  /** The connections that requests still held after their response was sent. Empty unless the run follows requests. */
  keptConnections(): KeptConnection[];
  /** The connections that the server has. Empty unless the run follows requests. */
  connections(): ServedConnection[];
  /** The program of the machine has ended. */
  ended(): void;
  /** @returns how many unsynced changes were lost */
  losePower(storage: Exclude<Storage, 'keep'>): number;
  /** The run is over. */
  release(): void;
}
