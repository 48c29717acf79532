/** How the trace of a run tells that a thread of an executable was paused before it took a lock. */
import type { TraceEvent, TraceEventOf } from '../events.ts';

/** The name of its entry in the log of a machine. */
export const lockPauseEvent = 'skerry/lock pause';

export type LockPause = TraceEventOf<'log'> & {
  readonly fields: {
    readonly forUs: number;
    /** The function and its file, such as `serve of store`. Only the file, if that has no symbols. */
    readonly code: string;
    /** Likewise for the code that has called it, if it belongs to a library. */
    readonly caller?: string;
  };
};

export const isLockPause = (event: TraceEvent): event is LockPause =>
  event.type === 'log' && event.name === lockPauseEvent;
