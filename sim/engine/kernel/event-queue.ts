/**
 * The pending events of a simulation, ordered by (time, tie, insertion): a 4-ary heap in typed arrays. With 200 events
 * pending, a push and a pop take tens of nanoseconds and allocate nothing. Cancelling is O(log n).
 *
 * Invariants
 * 1. `pop` takes the smallest pending event by (time, tie, insertion).
 * 2. A handle refers to one event only: once that event was popped or cancelled, cancelling it again does nothing.
 */
import { invariant } from './invariant.ts';

/** Refers to a pending event; 0 refers to none. */
export type EventHandle = number;

/** A pending event; see `EventQueue.push` for its fields. */
export type PendingEvent = Pick<EventQueue, 'timeUs' | 'kind' | 'subject' | 'cause' | 'payload'> & {
  readonly tie: number;
};

/** A handle is `generation * slotsMax + slot`, which stays an exact integer for 2^29 generations. */
const slotsMax = 2 ** 24;

export class EventQueue {
  /** The fields of the event that was popped last. */
  timeUs = 0;
  kind = 0;
  subject = 0;
  cause = 0;
  payload: unknown = undefined;

  #size = 0;
  #inserted = 0;
  #free: number[] = [];
  #slots = 0;
  // The times of the events, by position in the heap, so that the times of siblings share a cache line.
  #heapTimes: Float64Array;
  #heapSlots: Uint32Array;
  // The fields of the events, by slot. An event keeps its slot while it moves through the heap.
  #ties: Uint32Array;
  #insertions: Float64Array;
  #positions: Uint32Array;
  /** Goes up when a slot is released, which invalidates old handles to it. Never 0. */
  #generations: Uint32Array;
  #kinds: Uint8Array;
  #subjects: Int32Array;
  #causes: Float64Array;
  #payloads: unknown[] = [];

  constructor(capacity = 64) {
    this.#heapTimes = new Float64Array(capacity);
    this.#heapSlots = new Uint32Array(capacity);
    this.#ties = new Uint32Array(capacity);
    this.#insertions = new Float64Array(capacity);
    this.#positions = new Uint32Array(capacity);
    this.#generations = new Uint32Array(capacity);
    this.#kinds = new Uint8Array(capacity);
    this.#subjects = new Int32Array(capacity);
    this.#causes = new Float64Array(capacity);
  }

  get size(): number {
    return this.#size;
  }

  /** The time of the next event; infinity if none is pending. */
  get nextUs(): number {
    return this.#size === 0 ? Number.POSITIVE_INFINITY : this.#heapTimes[0]!;
  }

  /**
   * @param tie orders events of equal time, smallest first; events with equal ties are first in, first out
   * @param kind below 256; its meaning is up to the handler of the events
   * @param subject what the event is about; its meaning is up to the handler
   * @param cause the number of the event that scheduled this one
   * @throws RangeError 2^24 events are pending
   */
  push(
    timeUs: number,
    tie: number,
    kind: number,
    subject: number,
    cause: number,
    payload: unknown,
  ): EventHandle {
    invariant(kind >= 0 && kind < 256, 'the kind of an event fits into a byte');
    const slot = this.#takeSlot();
    this.#ties[slot] = tie;
    this.#insertions[slot] = this.#inserted;
    this.#inserted += 1;
    this.#kinds[slot] = kind;
    this.#subjects[slot] = subject;
    this.#causes[slot] = cause;
    this.#payloads[slot] = payload;
    const position = this.#size;
    this.#size = position + 1;
    this.#siftUp(position, timeUs, slot);
    return this.#generations[slot]! * slotsMax + slot;
  }

  /** Moves the smallest event into the fields above; false if none is pending. */
  pop(): boolean {
    if (this.#size === 0) return false;
    const slot = this.#heapSlots[0]!;
    this.timeUs = this.#heapTimes[0]!;
    this.kind = this.#kinds[slot]!;
    this.subject = this.#subjects[slot]!;
    this.cause = this.#causes[slot]!;
    this.payload = this.#payloads[slot];
    this.#release(slot);
    this.#size -= 1;
    const last = this.#size;
    if (last > 0) this.#siftDown(0, this.#heapTimes[last]!, this.#heapSlots[last]!);
    return true;
  }

  /** Removes an event; false if it was no longer pending. */
  cancel(handle: EventHandle): boolean {
    // The remainder operator is slow for numbers beyond 32 bits.
    const generation = Math.floor(handle / slotsMax);
    const slot = handle - generation * slotsMax;
    if (generation === 0 || slot >= this.#slots || this.#generations[slot] !== generation) return false;
    const position = this.#positions[slot]!;
    this.#release(slot);
    invariant(
      position < this.#size && this.#heapSlots[position] === slot,
      'a pending event knows its place in the heap',
    );
    this.#size -= 1;
    const last = this.#size;
    if (position === last) return true;
    const time = this.#heapTimes[last]!;
    const moved = this.#heapSlots[last]!;
    const parent = (position - 1) >> 2;
    if (position > 0 && this.#isBefore(time, moved, parent)) this.#siftUp(position, time, moved);
    else this.#siftDown(position, time, moved);
    return true;
  }

  /** Moves the chosen events `byUs` earlier, but not before `nowUs`. They keep their order and their handles. Returns how many there were. */
  bringForward(
    isChosen: (kind: number, subject: number, payload: unknown) => boolean,
    byUs: number,
    nowUs: number,
  ): number {
    invariant(byUs >= 0, 'events are only brought forward');
    const slots = this.#heapSlots
      .subarray(0, this.#size)
      .filter((slot) => isChosen(this.#kinds[slot]!, this.#subjects[slot]!, this.payloads[slot]))
      .sort((left, right) =>
        this.#isBefore(this.#heapTimes[this.#positions[left]!]!, left, this.#positions[right]!) ? -1 : 1,
      );
    for (const slot of slots) {
      const position = this.#positions[slot]!;
      const timeUs = this.#heapTimes[position]!;
      if (timeUs === nowUs) continue;
      if (timeUs - byUs <= nowUs) {
        // Overdue events line up behind everything that is due now.
        this.#ties[slot] = 2 ** 32 - 1;
        this.#insertions[slot] = this.#inserted++;
      }
      this.#siftUp(position, Math.max(nowUs, timeUs - byUs), slot);
    }
    return slots.length;
  }

  /** Copies of all pending events, in no order. */
  pending(): PendingEvent[] {
    return Array.from(this.#heapSlots.subarray(0, this.#size), (slot, position) => ({
      timeUs: this.#heapTimes[position]!,
      tie: this.#ties[slot]!,
      kind: this.#kinds[slot]!,
      subject: this.#subjects[slot]!,
      cause: this.#causes[slot]!,
      payload: this.#payloads[slot],
    }));
  }

  #takeSlot(): number {
    const slot = this.#free.pop();
    if (slot !== undefined) return slot;
    invariant(this.#slots === this.#size, 'every slot is free or holds a pending event');
    const fresh = this.#slots;
    if (fresh === this.#heapTimes.length) this.#grow();
    this.#slots = fresh + 1;
    this.#generations[fresh] = 1;
    return fresh;
  }

  /** The payloads of all waiting events, in no order and with gaps. */
  get payloads(): readonly unknown[] {
    return this.#payloads;
  }

  #release(slot: number): void {
    this.#payloads[slot] = undefined;
    this.#generations[slot] = this.#generations[slot]! + 1;
    this.#free.push(slot);
  }

  #isBefore(time: number, slot: number, position: number): boolean {
    const otherTime = this.#heapTimes[position]!;
    if (time !== otherTime) return time < otherTime;
    const other = this.#heapSlots[position]!;
    const tie = this.#ties[slot]!;
    const otherTie = this.#ties[other]!;
    if (tie !== otherTie) return tie < otherTie;
    return this.#insertions[slot]! < this.#insertions[other]!;
  }

  #siftUp(start: number, time: number, slot: number): void {
    const times = this.#heapTimes;
    const slots = this.#heapSlots;
    const positions = this.#positions;
    let position = start;
    while (position > 0) {
      const parent = (position - 1) >> 2;
      if (!this.#isBefore(time, slot, parent)) break;
      const parentSlot = slots[parent]!;
      times[position] = times[parent]!;
      slots[position] = parentSlot;
      positions[parentSlot] = position;
      position = parent;
    }
    times[position] = time;
    slots[position] = slot;
    positions[slot] = position;
  }

  #siftDown(start: number, time: number, slot: number): void {
    const times = this.#heapTimes;
    const slots = this.#heapSlots;
    const positions = this.#positions;
    const size = this.#size;
    let position = start;
    for (;;) {
      const first = position * 4 + 1;
      if (first >= size) break;
      const best = first + 4 <= size ? this.#smallestOfFour(first) : this.#smallest(first, size);
      if (this.#isBefore(time, slot, best)) break;
      const bestSlot = slots[best]!;
      times[position] = times[best]!;
      slots[position] = bestSlot;
      positions[bestSlot] = position;
      position = best;
    }
    times[position] = time;
    slots[position] = slot;
    positions[slot] = position;
  }

  /** Computes the position instead of branching: a processor cannot predict which of four random times is the smallest. */
  #smallestOfFour(first: number): number {
    const times = this.#heapTimes;
    const left = first + +(times[first + 1]! < times[first]!);
    const right = first + 2 + +(times[first + 3]! < times[first + 2]!);
    const hasTie =
      times[first] === times[first + 1] ||
      times[first + 2] === times[first + 3] ||
      times[left] === times[right];
    return hasTie
      ? this.#smallest(first, first + 4)
      : left + (right - left) * +(times[right]! < times[left]!);
  }

  /** The position of the smallest event from `first` up to `end`. */
  #smallest(first: number, end: number): number {
    let best = first;
    for (let other = first + 1; other < end; other += 1) {
      if (this.#isBefore(this.#heapTimes[other]!, this.#heapSlots[other]!, best)) best = other;
    }
    return best;
  }

  #grow(): void {
    const capacity = this.#heapTimes.length * 2;
    if (capacity > slotsMax) throw new RangeError(`more than ${slotsMax} events are pending`);
    const enlarge = <T extends { set(from: T): void }>(to: T, from: T): T => {
      to.set(from);
      return to;
    };
    this.#heapTimes = enlarge(new Float64Array(capacity), this.#heapTimes);
    this.#heapSlots = enlarge(new Uint32Array(capacity), this.#heapSlots);
    this.#ties = enlarge(new Uint32Array(capacity), this.#ties);
    this.#insertions = enlarge(new Float64Array(capacity), this.#insertions);
    this.#positions = enlarge(new Uint32Array(capacity), this.#positions);
    this.#generations = enlarge(new Uint32Array(capacity), this.#generations);
    this.#kinds = enlarge(new Uint8Array(capacity), this.#kinds);
    this.#subjects = enlarge(new Int32Array(capacity), this.#subjects);
    this.#causes = enlarge(new Float64Array(capacity), this.#causes);
  }
}
