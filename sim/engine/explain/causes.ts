/** Causality between the events of a trace. */
import { addTo } from '../../check/collections.ts';
import type { TraceEvent } from '../world/events.ts';

/**
 * The numbers of all events that may have influenced the given ones: earlier events of the same machine, and the events that
 * sent its packets or set its timers (happened-before: Lamport, *Time, Clocks, and the Ordering of Events*, CACM 1978).
 */
export function causalPast(trace: readonly TraceEvent[], of: readonly number[]): ReadonlySet<number> {
  const hostOf = new Map<number, string>();
  const causeOf = new Map<number, number>();
  const eventsOn = new Map<string, number[]>();
  for (const { event, cause, host } of trace) {
    causeOf.set(event, cause);
    if (host === undefined || hostOf.has(event)) continue;
    hostOf.set(event, host);
    addTo(eventsOn, host, event);
  }
  const past = new Set<number>();
  /** How many events of each machine are in the causal past. These are always the machine's first events. */
  const taken = new Map<string, number>();
  const open = [...of];
  for (let event = open.pop(); event !== undefined; event = open.pop()) {
    past.add(event);
    const cause = causeOf.get(event) ?? -1;
    if (cause >= 0 && !past.has(cause)) open.push(cause);
    const host = hostOf.get(event);
    if (host === undefined) continue;
    const events = eventsOn.get(host) ?? [];
    let next = taken.get(host) ?? 0;
    for (; next < events.length && events[next]! <= event; next += 1) {
      if (!past.has(events[next]!)) open.push(events[next]!);
    }
    taken.set(host, Math.max(next, taken.get(host) ?? 0));
  }
  return past;
}
