import type { Operation } from '../../../check/index.ts';
import type { TraceEventOf } from '../../world/events.ts';
import type { CounterexampleStep } from '../candidates.ts';
import type { Scene } from '../scene.ts';
import type { Repetition } from '../steps.ts';
import type { TracedMessage, Turn } from './turns.ts';

/** Where something is in the trace. */
export interface TracePlace {
  readonly event: number;
  readonly seq: number;
}

/** A slice has the parts up to some `distance` from the violation. */
export type Part = { readonly distance: number } & (
  | { readonly type: 'message'; readonly message: TracedMessage; readonly repetition?: Repetition }
  | {
      readonly type: 'operation';
      readonly operation: Operation;
      readonly begin: TraceEventOf<'operation'>;
      readonly end: TraceEventOf<'operation'> | undefined;
    }
  | {
      readonly type: 'step';
      readonly step: CounterexampleStep;
      readonly place: TracePlace;
      /** Empty if it concerns the network or the whole run. */
      readonly hosts: readonly string[];
    }
);

export const stepPart = (
  step: CounterexampleStep,
  { event, seq }: TracePlace,
  hosts: readonly string[],
  distance: number,
): Part => ({ type: 'step', step, place: { event, seq }, hosts, distance });

/** After everything that a program did in a turn, but before a kill in the middle of it. */
export const endOf = ({ event, first, events }: Turn): TracePlace => ({
  event,
  seq: (events.findLast(({ type }) => type !== 'kill' && type !== 'halt') ?? first).seq + 0.5,
});

/** After everything that has happened before the violation. */
export const endOfScene = ({ trace }: Scene): TracePlace => ({
  event: trace.at(-1)?.event ?? 0,
  seq: Number.MAX_SAFE_INTEGER,
});
