/** Leaves out parts of long runs, so that a page stays small and a browser can show it. */
import { countWhile } from '../../sim/check/collections.ts';
import type { TraceEvent } from '../../sim/engine/index.ts';
import type { PageRun } from './data.ts';

type Recorded = NonNullable<PageRun['run']>;
/** The number of the stretch between two windows that a time lies in; undefined inside a window. */
type GapAt = (atUs: number) => number | undefined;

/** Changes of the world, around which a window is kept. */
const anchors: ReadonlySet<TraceEvent['type']> = new Set(['fault', 'heal', 'kill', 'halt', 'recovery']);
/** The types of events that are kept wherever they are: without them, the page would not know which machines are up. */
const lasting: ReadonlySet<TraceEvent['type']> = new Set([...anchors, 'boot', 'pause', 'resume']);

const pageBytesMax = 2_000_000;
/** The most events to keep. More never fit into a page. */
const eventsMax = 200_000;
/** With fewer events, a run would show nothing. */
const eventsMin = 100;

/**
 * The text of a page of less than 2 MB, with as much of its runs as fits. It is larger only if something other than
 * their records fills it, such as hundreds of failures.
 */
export function fitted(runs: readonly PageRun[], render: (runs: readonly PageRun[]) => string): string {
  let most = Math.min(eventsMax, Math.max(0, ...runs.map(({ run }) => run?.trace.length ?? 0)));
  for (;;) {
    const text = render(runs.map((run) => excerptOf(run, most)));
    if (text.length < pageBytesMax || most <= eventsMin) return text;
    // A part of the page does not shrink, so aim lower.
    most = Math.max(eventsMin, Math.floor((0.75 * most * pageBytesMax) / text.length));
  }
}

/**
 * Keeps about `most` events: those closest in time to the start, to faults and to the counterexample. They are numbered
 * anew. Operations and changes of state are kept for the same times, and so are the operations of violations.
 */
export function excerptOf(whole: PageRun, most: number): PageRun {
  const { run, counterexample } = whole;
  if (run === undefined || run.trace.length <= most) return whole;
  const gapAt = gapsOf(run.trace, counterexample?.steps.map(({ atUs }) => atUs) ?? [], most);
  const isKept = (atUs: number) => gapAt(atUs) === undefined;
  const blamed = new Set(
    run.outcome.violations.flatMap(({ about }) => about.operations ?? []).map(({ call }) => call),
  );
  const trace = run.trace.filter(({ type, atUs }) => lasting.has(type) || isKept(atUs));
  return {
    ...whole,
    events: run.trace.length,
    run: {
      ...run,
      trace: trace.map((event, seq) => ({ ...event, seq })),
      history: run.history.filter(
        ({ call, callUs = 0, returnUs }) => blamed.has(call) || isKept(callUs) || isKept(returnUs ?? callUs),
      ),
      ...(run.script && { script: run.script.filter(({ atUs }) => isKept(atUs)) }),
      states: merged(run.states, gapAt, mergeStates),
      sketches: merged(run.sketches ?? [], gapAt, (earlier, later) => ({ ...earlier, ...later })),
    },
  };
}

/** What lies between the widest windows of time around the anchors and the moments that contain at most `most` events. */
function gapsOf(trace: readonly TraceEvent[], momentsUs: readonly number[], most: number): GapAt {
  const anchorsUs = trace.filter(({ type }) => anchors.has(type)).map(({ atUs }) => atUs);
  const centresUs = [0, ...momentsUs, ...anchorsUs].sort((left, right) => left - right);
  const passed = (atUs: number) => countWhile(centresUs, (centreUs) => centreUs <= atUs);
  const distanceUs = (atUs: number) => {
    const next = passed(atUs);
    return Math.min(atUs - (centresUs[next - 1] ?? 0), (centresUs[next] ?? Number.POSITIVE_INFINITY) - atUs);
  };
  const widestUs = Float64Array.from(trace, ({ atUs }) => distanceUs(atUs)).sort()[most]!;
  return (atUs) => (distanceUs(atUs) < widestUs ? undefined : passed(atUs));
}

/**
 * Between two windows, the changes of each machine become one, so that its state is right in the next window.
 * @param merge undefined if both changes are needed
 */
function merged<Change extends { readonly atUs: number; readonly host: string }>(
  changes: readonly Change[],
  gapAt: GapAt,
  merge: (earlier: Change, later: Change) => Change | undefined,
): Change[] {
  const kept: (Change | undefined)[] = [];
  /** The place of each machine's latest change in each gap. */
  const places = new Map<string, number>();
  for (const change of changes) {
    const gap = gapAt(change.atUs);
    const key = `${gap} ${change.host}`;
    const place = gap === undefined ? undefined : places.get(key);
    const both = place === undefined ? undefined : merge(kept[place]!, change);
    if (both !== undefined) kept[place!] = undefined;
    places.set(key, kept.push(both ?? change) - 1);
  }
  return kept.filter((change) => change !== undefined);
}

type StateChange = Recorded['states'][number];

function mergeStates(earlier: StateChange, later: StateChange): StateChange | undefined {
  // The fields from before a crash must be cleared first.
  if (earlier.fields === null && later.fields !== null) return undefined;
  return {
    ...later,
    fields: later.fields && { ...earlier.fields, ...later.fields },
    files: { ...earlier.files, ...later.files },
  };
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
  return runs.map((entry) =>
    entry.run === undefined
      ? entry
      : { ...entry, isSlim: true, run: { ...entry.run, trace: entry.run.trace.map(slim), sketches: [] } },
  );
}
