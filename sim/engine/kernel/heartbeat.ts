const slots = {
  event: 0,
  machine: 1,
  quantum: 2,
  arrayBufferBytes: 3,
  job: 4,
  isSlow: 5,
  progress: 6,
  query: 7,
  repeats: 8,
  isInApplication: 9,
  hasPartialResult: 10,
  isAskedToStop: 11,
} as const;
const slotCount = Object.keys(slots).length;
const textLengthMax = 120;
/** Where each text begins. */
const texts = { activity: slotCount, request: slotCount + textLengthMax } as const;

/**
 * Where a simulation is at the moment. In shared memory, a watchdog in another thread can read it while the simulation is stuck in
 * an endless loop.
 */
export class Heartbeat {
  static readonly bytes = (slotCount + 2 * textLengthMax) * Float64Array.BYTES_PER_ELEMENT;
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
    this.#values[slots.isInApplication] = 0;
  }

  /** Whether the current event is known to need much processor time, because it loads modules or hashes a password. */
  get isSlow(): boolean {
    return this.#values[slots.isSlow] === 1;
  }

  set isSlow(isSlow: boolean) {
    this.#values[slots.isSlow] = Number(isSlow);
  }

  /** Called at the start and at the end of each quantum of events. */
  toggleQuantum(): void {
    this.#values[slots.quantum] = this.quantum + 1;
  }

  /** The number of the current event. */
  get event(): number {
    return this.#values[slots.event]!;
  }

  /** The index of the machine to which the current event belongs; -1 if it belongs to none. */
  get machine(): number {
    return this.#values[slots.machine]!;
  }

  /** Grows at the start and at the end of each quantum. */
  get quantum(): number {
    return this.#values[slots.quantum]!;
  }

  /** Whether simulated programs are running, rather than the preparation of the run or its checks. */
  get isInQuantum(): boolean {
    return this.quantum % 2 === 1;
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
    return this.#textAt(texts.activity);
  }

  set activity(text: string) {
    this.#setText(texts.activity, text);
  }

  /** Grows whenever a program changes something outside its memory, or asks for something that it has not asked for in this event. */
  get progress(): number {
    return this.#values[slots.progress]!;
  }

  set progress(count: number) {
    this.#values[slots.progress] = count;
  }

  /** Grows whenever a program asks for something that it has already asked for in this event. */
  get repeats(): number {
    return this.#values[slots.repeats]!;
  }

  set repeats(count: number) {
    this.#values[slots.repeats] = count;
  }

  /** Whether the current event runs the code of an application, which may have much to compute. */
  get isInApplication(): boolean {
    return this.#values[slots.isInApplication] === 1;
  }

  set isInApplication(isInApplication: boolean) {
    this.#values[slots.isInApplication] = Number(isInApplication);
  }

  /** The number of the query that a database is carrying out in this thread, or 0. */
  get query(): number {
    return this.#values[slots.query]!;
  }

  set query(number: number) {
    this.#values[slots.query] = number;
  }

  /** On whose behalf the program was last known to act. Empty if that is not known. */
  get request(): string {
    return this.#textAt(texts.request);
  }

  set request(text: string) {
    this.#setText(texts.request, text);
  }

  /** The index of the job that the thread performs; -1 before the first one of a batch. */
  get job(): number {
    return this.#values[slots.job]!;
  }

  set job(index: number) {
    this.#values[slots.job] = index;
  }

  /** Whether the current job would have something to report if it were asked to stop. */
  get hasPartialResult(): boolean {
    return this.#values[slots.hasPartialResult] === 1;
  }

  set hasPartialResult(hasPartialResult: boolean) {
    this.#values[slots.hasPartialResult] = Number(hasPartialResult);
  }

  /** Whether the thread that waits for the job wants its result now. Each run then ends within a few events. */
  get isAskedToStop(): boolean {
    return this.#values[slots.isAskedToStop] === 1;
  }

  set isAskedToStop(isAskedToStop: boolean) {
    this.#values[slots.isAskedToStop] = Number(isAskedToStop);
  }

  #textAt(from: number): string {
    const codes = this.#values.subarray(from, from + textLengthMax);
    return String.fromCharCode(...codes).split('\0')[0]!;
  }

  #setText(from: number, text: string): void {
    for (let at = 0; at < Math.min(text.length + 1, textLengthMax); at += 1)
      this.#values[from + at] = text.charCodeAt(at) || 0;
  }
}
