/** Answers questions about a recorded run: what happened on which machine, and what every machine exposed at any event. */
import { addTo, getOrCreate } from '../../sim/check/collections.ts';
import type { FileState, TraceEvent } from '../../sim/engine/index.ts';
import type { PageRun } from './data.ts';
import { type Stretch, stretchesOf, TraceIndex } from './trace.ts';

type Recorded = Pick<NonNullable<PageRun['run']>, 'trace' | 'states' | 'hosts'>;
type State = Readonly<Record<string, unknown>>;

export interface HostState {
  readonly host: string;
  /** Undefined if the machine is down, or exposes nothing. */
  readonly before: State | undefined;
  readonly after: State | undefined;
  /** The files on the machine's disk, which outlive its programs. */
  readonly diskBefore: Disk;
  readonly diskAfter: Disk;
  /** Whether the event changed any of this. */
  readonly isChanged: boolean;
}

type Disk = Readonly<Record<string, FileState | null>>;

export class RunModel {
  readonly run: Recorded;
  readonly trace: readonly TraceEvent[];
  readonly index: TraceIndex;
  readonly stretches: readonly Stretch[];
  /** Clients first, then servers. */
  readonly lanes: readonly string[];
  readonly endUs: number;
  #effects: Map<number, number[]> | undefined;

  constructor(run: Recorded) {
    this.run = run;
    this.trace = run.trace;
    this.index = new TraceIndex(run.trace);
    this.stretches = stretchesOf(run.trace);
    const { hosts } = run;
    const active = new Set(run.trace.map(({ host }) => host));
    const shown = hosts.filter(({ host }) => active.has(host));
    this.lanes = [...shown.filter((host) => !host.isServer), ...shown.filter((host) => host.isServer)].map(
      ({ host }) => host,
    );
    this.endUs = run.trace.at(-1)?.atUs ?? 0;
  }

  /** What each machine exposed and stored before and after an event of the trace. */
  statesAt(seq: number): HostState[] {
    const number = this.trace[seq]?.event ?? -1;
    const hosts = new Map<string, HostState>();
    for (const { event, host, fields, files } of this.run.states) {
      if (event > number) break;
      const known = hosts.get(host) ?? {
        host,
        before: undefined,
        after: undefined,
        diskBefore: {},
        diskAfter: {},
      };
      const after = fields === null ? undefined : { ...known.after, ...fields };
      const diskAfter = { ...known.diskAfter, ...files };
      const isChanged = event === number;
      hosts.set(host, {
        ...(isChanged ? known : { host, before: after, diskBefore: diskAfter }),
        after,
        diskAfter,
        isChanged,
      });
    }
    return this.lanes.flatMap((host) => hosts.get(host) ?? []);
  }

  /**
   * The events of the loop that may have influenced an event, and those that it may have influenced (Lamport, *Time,
   * Clocks, and the Ordering of Events*, CACM 1978).
   */
  causality(seq: number): { readonly past: ReadonlySet<number>; readonly future: ReadonlySet<number> } {
    const chosen = this.trace[seq];
    if (chosen === undefined) return { past: new Set(), future: new Set() };
    const hosts = new Map<number, string | undefined>();
    const causes = new Map<number, number>();
    for (const { event, cause, host } of this.trace) {
      causes.set(event, cause);
      if (hosts.get(event) === undefined) hosts.set(event, host);
    }
    const numbers = [...causes.keys()];
    const future = new Set([chosen.event]);
    const reached = new Set([hosts.get(chosen.event)]);
    const past = new Set([chosen.event]);
    const origins = new Set([hosts.get(chosen.event)]);
    const position = numbers.indexOf(chosen.event);
    for (const event of numbers.slice(position + 1)) {
      const host = hosts.get(event);
      const isReached = future.has(causes.get(event)!) || (host !== undefined && reached.has(host));
      if (!isReached) continue;
      future.add(event);
      if (host !== undefined) reached.add(host);
    }
    const sent = new Set([causes.get(chosen.event)]);
    for (const event of numbers.slice(0, position).reverse()) {
      const host = hosts.get(event);
      if (!sent.has(event) && !(host !== undefined && origins.has(host))) continue;
      past.add(event);
      sent.add(causes.get(event));
      if (host !== undefined) origins.add(host);
    }
    return { past, future };
  }

  /** The trace events that an event of the loop caused directly. */
  effectsOf(event: number): readonly number[] {
    if (this.#effects === undefined) {
      const effects = new Map<number, number[]>();
      for (const { event: eventNumber, cause, seq } of this.trace) {
        if (cause < 0 || this.trace[seq - 1]?.event === eventNumber) continue;
        addTo(effects, cause, seq);
      }
      this.#effects = effects;
    }
    return this.#effects.get(event) ?? [];
  }
}

const models = new WeakMap<Recorded, RunModel>();

/** The model of a run, made once. */
export function buildModel(run: Recorded): RunModel {
  return getOrCreate(models, run, () => new RunModel(run));
}
