/** Decides whether a thread hangs. A pool asks this about its workers, and the watchdog thread about its parent. */
import type { Heartbeat } from '../../engine/kernel/heartbeat.ts';

export const watchdogMsDefault = 5_000;
/** The time limit is multiplied by this while no event is being processed: during preparation, and while checks run. */
const outsideFactor = 12;

/** Changes whenever a thread makes progress. */
export const placeOf = ({ job, quantum, event }: Heartbeat): string => `${job} ${quantum} ${event}`;

/** Where a thread was seen, and when. */
export interface ThreadSighting {
  readonly place: string;
  /** The processor time of the whole process. */
  readonly processorMs: number;
  readonly realMs: number;
  readonly progress: number;
  readonly query: number;
  readonly repeats: number;
  readonly isInApplication: boolean;
}

export function sight(heartbeat: Heartbeat): ThreadSighting {
  const { user, system } = process.cpuUsage();
  const { progress, query, repeats, isInApplication } = heartbeat;
  return {
    place: placeOf(heartbeat),
    processorMs: (user + system) / 1000,
    realMs: performance.now(),
    progress,
    query,
    repeats,
    isInApplication,
  };
}

/**
 * Whether an event that has used up its time might still end: in the second half of that time, it has made progress, or has waited for a
 * single query. An application also gets the benefit of the doubt if it has only computed, since nothing tells that from an endless loop.
 */
export const mightEnd = (halfway: ThreadSighting, now: ThreadSighting): boolean =>
  now.progress !== halfway.progress ||
  (now.query !== 0 && now.query === halfway.query) ||
  (now.isInApplication && now.repeats === halfway.repeats);

/**
 * How long a thread has worked between two sightings. Real time alone would blame a machine that is slow or was suspended, and
 * processor time alone includes that of other threads.
 * @param threads the number of busy threads, which share the processors equally
 */
export const workedMs = (from: ThreadSighting, to: ThreadSighting, threads = 1): number =>
  Math.min((to.processorMs - from.processorMs) / threads, to.realMs - from.realMs);

/** How long a thread may work without a change of its heartbeat. */
export const limitMsOf = ({ isInQuantum, isSlow }: Heartbeat, watchdogMs: number): number =>
  watchdogMs * (isInQuantum && !isSlow ? 1 : outsideFactor);
