/**
 * A trace for https://ui.perfetto.dev and chrome://tracing, in the Trace Event Format: a process for each run, and two
 * threads for each machine: what it did, and its messages, connected by arrows.
 */
import type { TraceEvent } from '../../sim/engine/index.ts';
import type { Reporter } from '../style.ts';
import { operationText } from '../words/counterexample.ts';
import { faultBegan } from '../words/faults.ts';
import { runsOf, type ShownRun } from './runs.ts';

export const perfettoReporter: Reporter = {
  name: 'perfetto',
  needs: 'record',
  about: 'recorded runs for ui.perfetto.dev',
  isForPrograms: true,
  end: (report) =>
    JSON.stringify({
      displayTimeUnit: 'ms',
      traceEvents: runsOf(report).flatMap((run, index) => eventsOf(run, index + 1)),
    }),
};

/** https://docs.google.com/document/d/1CvAClvFfyA5R-PhYUmn5OOQtYMH4h6I0nSsKchNAySU. `ts` and `dur` are microseconds. */
interface Slice {
  readonly ph: 'X' | 'b' | 'e' | 'i' | 's' | 'f' | 'M';
  readonly name: string;
  readonly pid: number;
  readonly tid?: number;
  readonly ts?: number;
  readonly dur?: number;
  readonly cat?: string;
  readonly id?: number;
  readonly s?: 't';
  readonly bp?: 'e';
  readonly args?: object;
}

/** The thread of faults. Machine number n has the threads 2n and 2n + 1. */
const faultsThread = 1;

function eventsOf({ name, run: { outcome } }: ShownRun, pid: number): Slice[] {
  const { record, virtualUs } = outcome;
  if (record === undefined) return [];
  const hosts = record.hosts.map(({ host }) => host);
  const thread = (host: string): number => 2 * (hosts.indexOf(host) + 1);
  const named = (tid: number, name: string): Slice[] => [
    { ph: 'M', name: 'thread_name', pid, tid, args: { name } },
    { ph: 'M', name: 'thread_sort_index', pid, tid, args: { sort_index: tid } },
  ];
  const sentUs = new Map<number, number>();
  for (const { event, atUs } of record.trace) if (!sentUs.has(event)) sentUs.set(event, atUs);
  return [
    { ph: 'M', name: 'process_name', pid, args: { name } },
    ...named(faultsThread, 'faults'),
    ...hosts.flatMap((host) => [
      ...named(thread(host), host),
      ...named(thread(host) + 1, `${host} messages`),
    ]),
    ...record.history.map((operation, index): Slice => {
      const { client = '', callUs = 0, returnUs, f } = operation;
      const next = record.history.slice(index + 1).find((other) => other.client === client);
      // The slices of a thread must not overlap. Without an answer, an operation lasts until the next one.
      const dur = Math.min(returnUs ?? virtualUs, next?.callUs ?? virtualUs) - callUs;
      const args = { operation: operationText(operation) };
      return { ph: 'X', name: f, cat: 'operation', pid, tid: thread(client), ts: callUs, dur, args };
    }),
    ...record.trace.flatMap((event) => slicesOf(event, pid, thread, sentUs, virtualUs)),
  ];
}

function slicesOf(
  event: TraceEvent,
  pid: number,
  thread: (host: string) => number,
  sentUs: ReadonlyMap<number, number>,
  endUs: number,
): Slice[] {
  const { atUs: ts, seq, type } = event;
  const instant = (name: string, cat: string, tid: number, args?: object): Slice[] => [
    { ph: 'i', s: 't', name, cat, pid, tid, ts, ...(args && { args }) },
  ];
  switch (type) {
    case 'fault': {
      const args = { fault: event.fault, hosts: event.hosts };
      // Faults use a kind of event that may overlap others, which the slices of a thread may not.
      const common = { name: faultBegan(event), cat: 'fault', id: seq, pid, tid: faultsThread };
      return [
        { ph: 'b', ...common, ts, args },
        { ph: 'e', ...common, ts: Math.min(ts + (event.forUs ?? endUs), endUs) },
      ];
    }
    case 'log':
      return instant(event.name, 'log', thread(event.host), event.fields);
    case 'boot':
    case 'kill':
    case 'halt':
    case 'pause':
    case 'resume':
      return instant(type, 'host', thread(event.host));
    case 'deliver': {
      const { from, to, message: name, cause } = event;
      const [sender, receiver] = [thread(from) + 1, thread(to) + 1];
      const departure = sentUs.get(cause) ?? ts;
      const flow = { cat: 'message', name, id: seq, pid };
      // An arrow connects slices, so both ends get one.
      return [
        { ph: 'X', name, cat: 'sent', pid, tid: sender, ts: departure, dur: 1, args: { to } },
        { ph: 's', ...flow, tid: sender, ts: departure },
        { ph: 'X', name, cat: 'received', pid, tid: receiver, ts, dur: 1, args: { from } },
        { ph: 'f', bp: 'e', ...flow, tid: receiver, ts },
      ];
    }
    case 'lost': {
      const { from, to, message, why } = event;
      return instant(`${message} lost`, 'message', thread(from) + 1, { to, why });
    }
    default:
      return [];
  }
}
