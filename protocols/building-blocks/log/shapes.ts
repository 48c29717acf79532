/** The shapes of messages that all protocols with a replicated log share. */
import type { Message } from '../../host.ts';
import {
  anything,
  count,
  flag,
  list,
  number,
  object,
  optional,
  type Shape,
  text,
  tuple,
  variants,
} from '../shape.ts';
import type { Snapshot } from './snapshot.ts';

export const relayed = { relay: flag, id: optional(text), attempt: optional(count) };

const members = { voters: list(text), learners: optional(list(text)) };

const commandShape = (operation: Shape<Message>) =>
  variants('kind', {
    noop: object({}),
    register: object({}),
    write: object({ session: text, seq: count, operation, at: optional(number) }),
    time: object({ at: number }),
    configuration: object(members),
  });

/** @param operation the shape of the operations of the state machine */
export const logShapes = (operation: Shape<Message>) => ({
  register: object(relayed),
  write: object({ ...relayed, session: text, seq: count, operation }),
});

/** The fields of a `Stretch`. */
export const stretch = (operation: Shape<Message>) => ({
  prevIndex: count,
  prevTerm: count,
  entries: list(object({ term: count, command: commandShape(operation) })),
});

export const logEnd = { lastIndex: count, lastTerm: count };
export const snapshotPart = { ...logEnd, text, offset: count, length: count };

/** What a snapshot contains, apart from the state of the machine. */
export const snapshotShape: Shape<Snapshot> = object({
  ...logEnd,
  hash: number,
  state: object({
    machine: anything,
    sessions: list(tuple(text, count, count, anything, optional(flag))),
    configuration: object({ index: count, term: count, ...members }),
    timeMs: number,
  }),
});
