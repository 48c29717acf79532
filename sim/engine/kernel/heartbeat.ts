const slots = { event: 0, machine: 1, slice: 2, arrayBufferBytes: 3, job: 4, isSlow: 5 } as const;
const slotCount = Object.keys(slots).length;
const activityLengthMax = 120;

/**
 * Where a simulation is at the moment. In shared memory, a watchdog in another thread can read it while the simulation is stuck in
 * an endless loop.
 */
export class Heartbeat {
  static readonly bytes = (slotCount + activityLengthMax) * Float64Array.BYTES_PER_ELEMENT;
  readonly #values: Float64Array;

  /** @param memory `Heartbeat.bytes` long; threads that pass the same `SharedArrayBuffer` see the same heartbeat */
  constructor(memory: ArrayBufferLike = new ArrayBuffer(Heartbeat.bytes)) {
    this.#values = new Float64Array(memory);
  }

  /** Called before each event. */
  beat(event: number, machine: number): void {
    this.#values[slots.event] = event;
    this.#values[slots.machine] = machine;
    this.#values[slots.isSlow] = 0;
  }

  /** Whether the current event is known to need much processor time, because it loads modules or hashes a password. */
  get isSlow(): boolean {
    return this.#values[slots.isSlow] === 1;
  }

  set isSlow(isSlow: boolean) {
    this.#values[slots.isSlow] = Number(isSlow);
  }

  /** Called at the start and at the end of each slice of events. */
  toggleSlice(): void {
    this.#values[slots.slice] = this.slice + 1;
  }

  /** The number of the current event. */
  get event(): number {
    return this.#values[slots.event]!;
  }

  /** The index of the machine to which the current event belongs; -1 if it belongs to none. */
  get machine(): number {
    return this.#values[slots.machine]!;
  }

  /** Grows at the start and at the end of each slice. */
  get slice(): number {
    return this.#values[slots.slice]!;
  }

  /** Whether simulated programs are running, rather than the preparation of the run or its checks. */
  get isInSlice(): boolean {
    return this.slice % 2 === 1;
  }

  /** The size of all array buffers of the thread, which its memory limit does not cover. */
  get arrayBufferBytes(): number {
    return this.#values[slots.arrayBufferBytes]!;
  }

  set arrayBufferBytes(bytes: number) {
    this.#values[slots.arrayBufferBytes] = bytes;
  }

  /** What a job that consists of many runs is trying, for a line of progress. Empty for other jobs. */
  get activity(): string {
    return String.fromCharCode(...this.#values.subarray(slotCount).filter((code) => code > 0));
  }

  set activity(text: string) {
    for (let at = 0; at < activityLengthMax; at += 1) this.#values[slotCount + at] = text.charCodeAt(at) || 0;
  }

  /** The index of the job that the thread performs; -1 before the first one of a batch. */
  get job(): number {
    return this.#values[slots.job]!;
  }

  set job(index: number) {
    this.#values[slots.job] = index;
  }
}
