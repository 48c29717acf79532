/** Leaves out parts of long runs, so that a page stays small and a browser can show it. */
import type { TraceEvent } from '../../sim/index.ts';
import type { PageRun } from './data.ts';

const eventsMax = 1_000_000;

/** Changes of the world, around which a window is kept. */
const anchors: ReadonlySet<TraceEvent['type']> = new Set(['fault', 'heal', 'kill', 'halt', 'recovery']);

/**
 * Keeps at most `most` events: those closest in time to faults, and to the given moments.
 * @returns undefined if the trace is short enough. The events that are left are numbered anew.
 */
export function excerptOf(
  trace: readonly TraceEvent[],
  momentsUs: readonly number[],
  most = eventsMax,
): TraceEvent[] | undefined {
  if (trace.length <= most) return undefined;
  const near = [...momentsUs, ...trace.filter(({ type }) => anchors.has(type)).map(({ atUs }) => atUs)].sort(
    (left, right) => left - right,
  );
  const distances = new Float64Array(trace.length);
  let next = 0;
  for (const [index, { atUs }] of trace.entries()) {
    while (next < near.length && near[next]! < atUs) next += 1;
    const before = atUs - (near[next - 1] ?? Number.NEGATIVE_INFINITY);
    distances[index] = Math.min(before, (near[next] ?? Number.POSITIVE_INFINITY) - atUs);
  }
  const widest = distances.slice().sort()[most]!;
  return trace.filter((_, index) => distances[index]! < widest).map((event, seq) => ({ ...event, seq }));
}

/** With the contents of its messages, a record of this many events takes about a megabyte. */
const completeEventsMax = 20_000;

/** For a page that can simulate: if the runs are long, they lose the contents of their messages, and their sketches. */
export function slimmed(runs: readonly PageRun[]): readonly PageRun[] {
  if (runs.reduce((sum, { run }) => sum + (run?.trace.length ?? 0), 0) <= completeEventsMax) return runs;
  const slim = (event: TraceEvent): TraceEvent => {
    if (!('role' in event)) return event;
    const { body: _, sentUs: __, dueUs: ___, ...rest } = event;
    return rest;
  };
  return runs.map((own) =>
    own.run === undefined
      ? own
      : { ...own, isSlim: true, run: { ...own.run, trace: own.run.trace.map(slim), sketches: [] } },
  );
}
