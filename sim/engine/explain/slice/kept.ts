/** The operations that shrinking has kept, and what they have changed. The failure needs them, however far from it they seem to be. */
import { fieldsOf, isStanding } from '../notes.ts';
import { callsOf, fewOperations, sendingTurns, type TracedCall } from './operations.ts';
import type { Part } from './part.ts';
import type { ReadableRun } from './reading.ts';
import type { Turn } from './turns.ts';

export interface KeptCall {
  readonly call: TracedCall;
  /** The first turn in which it has changed something that the violation shows. */
  readonly change: Turn | undefined;
}

/** Empty if the run was not shrunk, or if more operations remain than a reader could follow. */
export function keptCallsIn(reading: ReadableRun): KeptCall[] {
  const { scriptedOperations = 0 } = reading.scene.options;
  if (scriptedOperations === 0 || scriptedOperations > fewOperations) return [];
  return callsOf(reading)
    .sort((left, right) => left.begin.seq - right.begin.seq)
    .slice(0, scriptedOperations)
    .map((call) => ({ call, change: changeBy(call, reading) }));
}

function changeBy(call: TracedCall, { topic }: ReadableRun): Turn | undefined {
  const effects = new Set(sendingTurns(call));
  for (const turn of effects) {
    const { host, sent, continuations, differences, notes } = turn;
    const paths = [
      ...differences.map(({ path }) => path),
      ...notes.filter(isStanding).flatMap((note) => Object.keys(fieldsOf(note))),
    ];
    if (host !== call.begin.host && paths.some((path) => topic.shows(path))) return turn;
    for (const next of [...continuations, ...sent.flatMap(({ receiver }) => receiver ?? [])])
      if (next.event <= (call.end?.event ?? Number.POSITIVE_INFINITY)) effects.add(next);
  }
  return undefined;
}

/** Whether a part shows one of these operations, or its change. */
export const showsKeptCall = (part: Part, kept: readonly KeptCall[]): boolean =>
  kept.some(({ call, change }) => {
    if (part.type !== 'step') return part.type === 'operation' && part.begin === call.begin;
    const { step, place } = part;
    const isOfState =
      step.type === 'change' ||
      (step.type === 'event' && step.event.type === 'fact' && isStanding(step.event));
    return isOfState && place.event === change?.event;
  });
