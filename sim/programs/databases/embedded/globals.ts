/** Replaces the time and the randomness of the thread in which an embedded server runs. */
import crypto from 'node:crypto';

interface Timer {
  readonly atUs: number;
  readonly task: () => void;
}

/** Time stands still during a call, so a server that looks at the clock this often is waiting for it. */
const readingsMax = 10_000_000;

export class Globals {
  /** Whether `setTimeout` has any effect. */
  hasTimers = false;
  #monotonicUs = 0;
  #wallUs = 0;
  #readings = 0;
  #seed = 0;
  /** Numbers and bytes are counted separately, because PGlite calls `Math.random` only when a thread first loads it. */
  #draws = { numbers: 0, bytes: 0 };
  /** The pending timers, in the order in which they were set. */
  readonly #timers = new Set<Timer>();

  /** @param onSpin the server waits for the clock in a loop */
  constructor(onSpin: () => void) {
    const read = (ms: number) => {
      this.#readings += 1;
      if (this.#readings > readingsMax) onSpin();
      return ms;
    };
    const now = () => read(Math.floor(this.#wallUs / 1000));
    Date.now = now;
    globalThis.Date = new Proxy(Date, {
      construct: (target, args, newTarget) =>
        Reflect.construct(target, args.length > 0 ? args : [now()], newTarget),
    });
    performance.now = () => read(this.#monotonicUs / 1000);
    Math.random = () => this.#bytes('numbers', 4).readUInt32BE() / 2 ** 32;
    Object.assign(crypto, {
      randomFillSync: (view: Uint8Array) => {
        new Uint8Array(view.buffer, view.byteOffset, view.byteLength).set(
          this.#bytes('bytes', view.byteLength),
        );
        return view;
      },
    });
    Object.assign(globalThis, {
      setTimeout: (task: () => void, ms = 0) => ({
        cancel: this.hasTimers ? this.after(ms, task) : undefined,
      }),
      clearTimeout: (timer?: { cancel?: () => void }) => timer?.cancel?.(),
    });
  }

  get deadlineUs(): number {
    return this.#earliest()?.atUs ?? Number.POSITIVE_INFINITY;
  }

  setTime(monotonicUs: number, wallUs: number): void {
    this.#monotonicUs = monotonicUs;
    this.#wallUs = wallUs;
    this.#readings = 0;
  }

  /** Forgets the timers, and begins a new sequence of random bytes. */
  restart(seed: number): void {
    this.#timers.clear();
    this.#seed = seed;
    this.#draws = { numbers: 0, bytes: 0 };
  }

  after(ms: number, task: () => void): () => void {
    const timer = { atUs: this.#monotonicUs + Math.max(1, Math.ceil(ms)) * 1000, task };
    this.#timers.add(timer);
    return () => void this.#timers.delete(timer);
  }

  /** Returns false if no timer is due. */
  fireNext(): boolean {
    const timer = this.#earliest();
    if (timer === undefined || timer.atUs > this.#monotonicUs) return false;
    this.#timers.delete(timer);
    timer.task();
    return true;
  }

  #earliest(): Timer | undefined {
    return [...this.#timers].sort((a, b) => a.atUs - b.atUs)[0];
  }

  #bytes(stream: 'numbers' | 'bytes', outputLength: number): Buffer {
    this.#draws[stream] += 1;
    return crypto
      .createHash('shake256', { outputLength })
      .update(`${this.#seed} ${stream} ${this.#draws[stream]}`)
      .digest();
  }
}
