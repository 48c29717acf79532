/** The interface between a worker pool, its workers, and the module that performs the jobs; and that of a watchdog. */
import type { Heartbeat } from '../../engine/kernel/heartbeat.ts';

/** The export `work` of a module that performs jobs. */
export type Work = (job: unknown, context: JobContext) => unknown;

export interface JobContext {
  /** The index of the job in its batch. */
  readonly index: number;
  /** `shared` of the options. */
  readonly shared: unknown;
  /** The heartbeat that the watchdog reads. The job must pass it to `makePump`. */
  readonly heartbeat: Heartbeat;
}

/** An error in the form in which threads exchange it. */
export interface ErrorData {
  readonly name: string;
  readonly message: string;
  /** The code of an error from Node: `ERR_WORKER_OUT_OF_MEMORY`. */
  readonly code?: string;
  readonly stack?: string;
}

export function errorAsData(error: unknown): ErrorData {
  if (!(error instanceof Error)) return { name: 'Error', message: String(error) };
  const { name, message, stack } = error;
  const code = 'code' in error && typeof error.code === 'string' ? error.code : undefined;
  return { name, message, ...(code !== undefined && { code }), ...(stack !== undefined && { stack }) };
}

export interface WorkerSetup {
  readonly module: string;
  /** The memory of the worker's `Heartbeat`. */
  readonly memory: SharedArrayBuffer;
  readonly shared: unknown;
}

export interface WatchdogSetup {
  /** The memory of the parent's `Heartbeat`, whose `job` is -1 while there is nothing to watch. */
  readonly memory: SharedArrayBuffer;
  /** The id of the parent. */
  readonly threadId: number;
  /** An expression for the function that is called in the parent when it hangs. It gets the place, from `placeOf` in `hang.ts`. */
  readonly callee: string;
}

export type ToWorker =
  /** A parcel: jobs whose reports are posted together. */
  | { readonly type: 'jobs'; readonly jobs: readonly { readonly index: number; readonly job: unknown }[] }
  /** Shared by all jobs that follow. */
  | { readonly type: 'shared'; readonly shared: unknown };

/** How a job ended: with a result, or by throwing an error. */
export type JobReport =
  | { readonly index: number; readonly result: unknown }
  | { readonly index: number; readonly error: ErrorData };

export type ToPool =
  /** For one parcel, which took this many real milliseconds. */
  | { readonly type: 'reports'; readonly reports: readonly JobReport[]; readonly tookMs: number }
  /** The module did not load. */
  | { readonly type: 'unloaded'; readonly error: ErrorData };
