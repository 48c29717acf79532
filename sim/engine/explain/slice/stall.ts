/** The steps that say what has stopped, for programs that get no slice. */

import type { TraceEvent } from '../../world/events.ts';
import type { MessageReader } from '../../world/sockets/bytes.ts';
import type { CounterexampleStep } from '../candidates.ts';
import type { Scene } from '../scene.ts';
import { isPacket, withAnswers, withReadMessages } from '../socket-messages.ts';
import { stepsOf, usualDetail } from './arrange.ts';
import { partsOfFault } from './faults.ts';
import { readRun } from './reading.ts';
import { mayHaveStalled, stopParts, stopsIn, unnamedRequest } from './stops.ts';

/** The room for the contents of a message, in characters. */
const room = 75;

export function stallSteps(scene: Scene, reader: MessageReader): CounterexampleStep[] {
  if (!mayHaveStalled(scene)) return [];
  const reading = readRun(scene, withAnswers(withStatementsAsCalls(withReadMessages(scene.trace, reader))));
  const stops = stopsIn(reading);
  const faults = [...new Set(stops.flatMap((stop) => stop.faults))];
  const parts = [...stopParts(stops, reading), ...faults.flatMap((fault) => partsOfFault(fault, 0, reading))];
  return stepsOf(parts, reading, usualDetail(room, reading));
}

/**
 * The bytes between a program and its database say nothing to a reader. What the program sends is named after the tables or keys of the statement
 * that follows it, and what the database sends is an answer.
 */
function withStatementsAsCalls(trace: readonly TraceEvent[]): TraceEvent[] {
  const databases = new Set<string>();
  const unnamed = new Map<string, number>();
  /** By the number of a packet, which its lost attempts have, too. */
  const names = new Map<number | undefined, string>();
  for (const event of trace) {
    if (event.type === 'deliver' && event.isStream) unnamed.set(`${event.from} ${event.to}`, event.packet);
    if (event.type !== 'statement' || event.connection === undefined) continue;
    const link = `${event.client} ${event.host}`;
    databases.add(event.host);
    const places = [...new Set([...event.reads, ...event.writes])].map((place) =>
      place.slice(event.host.length + 1),
    );
    if (places.length > 0) names.set(unnamed.get(link), `${unnamedRequest} for ${places.join(', ')}`);
    unnamed.delete(link);
  }
  return trace.map((event): TraceEvent => {
    if (!isPacket(event) || !event.isStream) return event;
    if (databases.has(event.from))
      return { ...event, role: 'reply' as const, message: 'tcp/answer', body: undefined };
    return databases.has(event.to)
      ? {
          ...event,
          role: 'call' as const,
          message: names.get(event.packet) ?? unnamedRequest,
          body: undefined,
        }
      : event;
  });
}
