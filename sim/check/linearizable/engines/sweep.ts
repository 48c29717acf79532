/**
 * The calls and returns of a register's operations in the order of time, with the places that the frontier needs: a slot
 * for each pending operation, and a tally for each value with writes of unknown outcome that may still be read.
 */

import { eventsOf } from './events.ts';
import { Kind, type RegisterHistory } from './register-history.ts';

export interface EventSweep {
  /** The calls and returns, as `eventsOf` encodes them. */
  readonly events: Int32Array;
  /** By operation: the index of the event of its call. */
  readonly calledAt: Int32Array;
  /** By operation: its place among those pending, or -1 for writes of unknown outcome. */
  readonly slot: Int32Array;
  readonly slots: number;
  /** By value: its place among values with writes of unknown outcome, or -1 if it has none that is read. */
  readonly tally: Int32Array;
  readonly tallies: number;
  /** By value: the event at which its last read returns, or -1 if it is never read. */
  readonly lastRead: Int32Array;
  /**
   * By value: the calls of its writes of unknown outcome are `unknownCalls[unknownStart[v]]` up to, but not
   * including, that of v + 1.
   */
  readonly unknownStart: Int32Array;
  readonly unknownCalls: Int32Array;
}

/** Hands out places from 0 on, and reuses those that are returned. */
class Places {
  readonly #free: number[] = [];
  count = 0;

  take(): number {
    return this.#free.pop() ?? this.count++;
  }

  giveBack(place: number): void {
    this.#free.push(place);
  }
}

export function sweepOf({ count, kind, from, to, call, returned, values }: RegisterHistory): EventSweep {
  const events = eventsOf(call, returned);
  const calledAt = new Int32Array(count);
  const slot = new Int32Array(count).fill(-1);
  const tally = new Int32Array(values.count).fill(-1);
  const lastRead = new Int32Array(values.count).fill(-1);
  const unknownStart = new Int32Array(values.count + 1);
  for (let at = 0; at < events.length; at++) {
    const operation = ~events[at]!;
    if (operation >= 0 && kind[operation] === Kind.read) lastRead[from[operation]!] = at;
  }
  const slots = new Places();
  const tallies = new Places();
  for (let at = 0; at < events.length; at++) {
    const event = events[at]!;
    if (event < 0) {
      slots.giveBack(slot[~event]!);
      const value = from[~event]!;
      if (value !== -1 && lastRead[value] === at && tally[value] !== -1) tallies.giveBack(tally[value]!);
      continue;
    }
    calledAt[event] = at;
    const value = to[event]!;
    if (Number.isFinite(returned[event])) slot[event] = slots.take();
    else if (lastRead[value]! > at) {
      unknownStart[value + 1]!++;
      if (tally[value] === -1) tally[value] = tallies.take();
    }
  }
  for (let value = 0; value < values.count; value++) unknownStart[value + 1]! += unknownStart[value]!;
  const unknownCalls = new Int32Array(unknownStart[values.count]!);
  const next = unknownStart.slice();
  for (let at = 0; at < events.length; at++) {
    const event = events[at]!;
    if (event < 0 || slot[event] !== -1) continue;
    const value = to[event]!;
    if (lastRead[value]! > at) unknownCalls[next[value]!++] = at;
  }
  return {
    events,
    calledAt,
    slot,
    slots: slots.count,
    tally,
    tallies: tallies.count,
    lastRead,
    unknownStart,
    unknownCalls,
  };
}
