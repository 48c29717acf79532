/**
 * A log for ShiViz (https://bestchai.bitbucket.io/shiviz/): the regular expressions that split it, and two lines for each
 * event, the second with its machine and vector clock.
 */
import type { TraceEvent } from '../../sim/index.ts';
import { moment } from '../numbers.ts';
import type { Reporter } from '../style.ts';
import { lifeText } from '../terminal/state.ts';
import { valueText } from '../words/values.ts';
import { runsOf, type ShownRun } from './runs.ts';

export const shivizReporter: Reporter = {
  name: 'shiviz',
  about: 'recorded runs as a log with vector clocks for ShiViz',
  end: (report) =>
    [
      '(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})',
      '^=== (?<trace>.*) ===$',
      ...runsOf(report).flatMap(formatLines),
    ].join('\n'),
};

/** Events that happened in one step of a machine are one event of the log. */
function formatLines({ name, run }: ShownRun): string[] {
  const trace = run.outcome.record?.trace ?? [];
  const senders = new Set(trace.flatMap(({ type, cause }) => (type === 'deliver' ? [cause] : [])));
  const steps = new Map<number, TraceEvent[]>();
  for (const event of trace) {
    if (event.host !== undefined) steps.set(event.event, [...(steps.get(event.event) ?? []), event]);
  }
  /** The latest clock of each machine, and the clock after each event. */
  const latest = new Map<string, Readonly<Record<string, number>>>();
  const clocks = new Map<number, Readonly<Record<string, number>>>();
  const lines = [`=== ${name} ===`];
  for (const [number, events] of steps) {
    const { host, cause, atUs } = events[0]!;
    if (host === undefined) continue;
    const texts = events.flatMap((event) => formatEvent(event) ?? []);
    if (texts.length === 0 && !senders.has(number)) continue;
    const previous = latest.get(host) ?? {};
    const received = events.some(({ type }) => type === 'deliver') ? (clocks.get(cause) ?? {}) : {};
    const clock: Record<string, number> = { ...previous };
    for (const [other, count] of Object.entries(received)) clock[other] = Math.max(clock[other] ?? 0, count);
    clock[host] = (previous[host] ?? 0) + 1;
    latest.set(host, clock);
    clocks.set(number, clock);
    lines.push(`${moment(atUs)} ${texts.join('; ') || 'timer'}`, `${host} ${JSON.stringify(clock)}`);
  }
  return lines;
}

function formatEvent(event: TraceEvent): string | undefined {
  switch (event.type) {
    case 'deliver':
      return `${event.message} from ${event.from}`;
    case 'operation': {
      const { f, key, value, stage } = event;
      const parts = [f, key, value].flatMap((part) => (part === undefined ? [] : [valueText(part)]));
      return `${stage} ${parts.join(' ')}`;
    }
    default:
      return lifeText(event);
  }
}
