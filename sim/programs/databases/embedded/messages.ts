/** What a machine and the thread of its embedded server exchange. */
import type { MessagePort } from 'node:worker_threads';
import type { DatabaseSpec } from '../../../engine/scenario/machines/spec.ts';
import type { RemoteCall, ServerEffect } from '../remote.ts';

export interface Setup {
  readonly port: MessagePort;
  /** Flags in shared memory, at the indexes that `slots` names. */
  readonly flags: Int32Array;
}

/** The indexes of the flags. `isLoading` means that the package is starting, which takes longer than a query may. */
export const slots = { hasAnswered: 0, isLoading: 1 } as const;

export interface Creation {
  readonly type: 'create';
  /** The absolute path of the package's CommonJS module. */
  readonly entry: string;
  readonly spec: DatabaseSpec;
  /** The data of a snapshot; undefined for a server that has never run. */
  readonly data: Uint8Array | undefined;
}

export type Question = RemoteCall | Creation | { readonly type: 'snapshot' | 'release' };

export type ThreadAnswer =
  | {
      readonly type: 'done';
      readonly effects: ServerEffect[];
      readonly deadlineUs: number;
      readonly data?: Uint8Array;
    }
  /**
   * The thread cannot be used after either of these answers. `text` is the message of an `EmbeddedLimit` or a
   * `DatabaseError`, respectively.
   */
  | { readonly type: 'refused' | 'failed'; readonly text: string };

/** What the adapter of a package gets from its thread. */
export interface AdapterContext extends Creation {
  emit(effect: ServerEffect): void;
  /** Ends the thread, even from inside code that catches errors. */
  refuse(what: string): never;
  /** In virtual time. Returns a function that cancels the timer. */
  after(ms: number, task: () => void): () => void;
  loading<T>(task: () => Promise<T>): Promise<T>;
}

/** The data of one database, and its server. No method is called before the previous one has finished. */
export interface Adapter {
  /** Whether timers that the package sets fire. */
  readonly hasTimers: boolean;
  start(): Promise<void>;
  accept(connection: number, address: string): void;
  /** Passes bytes to the server. Like `close`, it does nothing if the connection is closed. */
  write(connection: number, bytes: Buffer): Promise<void>;
  close(connection: number): Promise<void>;
  stop(isGraceful: boolean): Promise<void>;
  snapshot(): Promise<Uint8Array>;
}
