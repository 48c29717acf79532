/** The events with which a machine goes on with something that it has begun. */
import type { TraceEvent } from '../world/events.ts';

/** Stands for an event of an ordinary program, such as a short timer, that is only part of a longer reaction. No run records one. */
export interface Continuation extends Pick<TraceEvent, 'seq' | 'event' | 'cause' | 'atUs'> {
  readonly type: 'continuation';
  readonly host: string;
}

/** An event of a trace that has been prepared for a slice. */
export type ReadEvent = TraceEvent | Continuation;

export const continuationAt = ({ seq, event, cause, atUs }: ReadEvent, host: string): Continuation => ({
  type: 'continuation',
  ...{ seq, event, cause, atUs, host },
});

/** A protocol continues when a file operation ends. */
export const isContinuing = ({ type }: ReadEvent): boolean => type === 'continuation' || type === 'disk';
