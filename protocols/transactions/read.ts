/** Reads of the data of a participant or a service. */

import { object, text } from '../building-blocks/shape.ts';
import { type Message, Refused } from '../host.ts';

export type ReadWire = {
  /** From a client: returns the data under a key. */
  read(ask: { key: string }): { data: Message };
};

export const readShape = object({ key: text });

/** @throws Refused the state answers no reads, or not this one */
export function answerRead(state: { read?(key: string): Message }, key: string): { data: Message } {
  if (state.read === undefined) throw new Refused('this machine answers no reads');
  return { data: state.read(key) };
}
