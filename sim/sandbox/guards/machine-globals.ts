/** What a protocol gets instead of the global timers, clocks and random numbers: those of the machine whose turn it is. */
import { createHash } from 'node:crypto';

/** One incarnation of a machine. It is the same object in all its turns. */
export interface GlobalsSource {
  /** Unique in the run. */
  readonly name: string;
  readonly clock: {
    now(): number;
    elapsed(): number;
    after(ms: number, task: () => void): { cancel(): void };
  };
  /** 32 random bits, unsigned. */
  word(): number;
}

/** Node turns longer delays into 1 ms. */
const delayMsMax = 2 ** 31 - 1;
/** An immediate takes a moment, so that time passes for a loop that polls with it. */
export const immediateMs = 0.01;
/** The ids of Node's real timers are smaller. */
const firstId = 2 ** 40;

/** The timers that were converted to numbers. Entries stay, because a timer that has fired can be refreshed. */
const numbered = new WeakMap<GlobalsSource, Timeout[]>();

/** Like Node's `Timeout`. A machine stays up without timers, so `unref` changes nothing but `hasRef`. */
class Timeout {
  readonly #source: GlobalsSource;
  readonly #ms: number;
  readonly #repeats: boolean;
  /** Undefined once the timer is cleared. */
  #task: (() => void) | undefined;
  #pending: { cancel(): void } | undefined;
  #hasRef = true;
  #id: number | undefined;

  constructor(source: GlobalsSource, ms: number, repeats: boolean, callback: unknown, args: unknown[]) {
    if (typeof callback !== 'function') {
      const error = new TypeError('The "callback" argument must be of type function');
      throw Object.assign(error, { code: 'ERR_INVALID_ARG_TYPE' });
    }
    this.#source = source;
    this.#ms = ms;
    this.#repeats = repeats;
    this.#task = () => Reflect.apply(callback, this, args);
    this.refresh();
  }

  refresh(): this {
    if (this.#task === undefined) return this;
    this.#pending?.cancel();
    this.#pending = this.#source.clock.after(this.#ms, () => {
      this.#pending = undefined;
      if (this.#repeats) this.refresh();
      this.#task?.();
    });
    return this;
  }

  close(): this {
    this.#pending?.cancel();
    this.#pending = this.#task = undefined;
    return this;
  }

  ref(): this {
    this.#hasRef = true;
    return this;
  }

  unref(): this {
    this.#hasRef = false;
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  [Symbol.toPrimitive](): number {
    const timers = numbered.get(this.#source) ?? [];
    numbered.set(this.#source, timers);
    this.#id ??= firstId + timers.push(this) - 1;
    return this.#id;
  }
}

class Immediate extends Timeout {
  /** Otherwise, passing it to the real `clearImmediate` after the run would corrupt Node's count of immediates. */
  readonly _destroyed = true;
}

/** Whether this is a timer of a machine, or its id. */
export const isMachineTimer = (timer: unknown): boolean =>
  timer instanceof Timeout || (['number', 'string'].includes(typeof timer) && Number(timer) >= firstId);

function delayOf(delay: unknown): number {
  const ms = Number(delay);
  return ms >= 1 && ms <= delayMsMax ? Math.trunc(ms) : 1;
}

function clear(source: GlobalsSource, timer: unknown): void {
  (timer instanceof Timeout ? timer : numbered.get(source)?.[Number(timer) - firstId])?.close();
}

interface WaitOptions {
  readonly signal?: AbortSignal;
}

function wait(source: GlobalsSource, ms: number, value: unknown, { signal }: WaitOptions = {}) {
  return new Promise((resolve, reject) => {
    const abort = () => {
      timer.cancel();
      const error = new Error('The operation was aborted', { cause: signal!.reason });
      reject(Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' }));
    };
    const timer = source.clock.after(ms, () => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    });
    if (signal?.aborted) abort();
    else signal?.addEventListener('abort', abort, { once: true });
  });
}

function abortAfter(source: GlobalsSource, ms: unknown): AbortSignal {
  const controller = new AbortController();
  source.clock.after(delayOf(ms), () =>
    controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError')),
  );
  return controller.signal;
}

const fills = new WeakMap<GlobalsSource, number>();

/** Shrinking sets random choices to zero. The name and the count keep ids apart even then. */
export function fill<T extends ArrayBufferView>(source: GlobalsSource, view: T): T {
  const count = (fills.get(source) ?? 0) + 1;
  fills.set(source, count);
  const hash = createHash('shake256', { outputLength: view.byteLength });
  const bytes = hash.update(`${source.name} ${count} ${source.word()}`).digest();
  new Uint8Array(view.buffer, view.byteOffset, view.byteLength).set(bytes);
  return view;
}

function randomFillSync(
  source: GlobalsSource,
  buffer: ArrayBuffer | NodeJS.TypedArray,
  offset = 0,
  size?: number,
) {
  const view = ArrayBuffer.isView(buffer) ? buffer : new Uint8Array(buffer);
  fill(source, view.subarray(offset, size === undefined ? undefined : offset + size));
  return buffer;
}

function randomBytes(source: GlobalsSource, size: number, callback?: (error: null, bytes: Buffer) => void) {
  const bytes = fill(source, Buffer.alloc(size));
  if (callback === undefined) return bytes;
  source.clock.after(immediateMs, () => callback(null, bytes));
  return undefined;
}

/** Version 4 (RFC 9562, §5.4). */
function randomUUID(source: GlobalsSource): string {
  const bytes = fill(source, Buffer.alloc(16));
  bytes[6] = (bytes[6]! & 0x0f) | 0x40;
  bytes[8] = (bytes[8]! & 0x3f) | 0x80;
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

/** Version 7 (RFC 9562, §5.7): the time in milliseconds, and then random bits. */
function randomUUIDv7(source: GlobalsSource): string {
  const time = Math.max(0, Math.floor(source.clock.now())).toString(16).padStart(12, '0');
  return `${time.slice(0, 8)}-${time.slice(8)}-7${randomUUID(source).slice(15)}`;
}

const stamps = new WeakMap<object, number>();

/** An `Event` reads the real clock when it is created. It shows the time at which it was first asked instead. */
export function timeStampOf({ clock }: { readonly clock: { elapsed(): number } }, event: object): number {
  if (!stamps.has(event)) stamps.set(event, clock.elapsed());
  return stamps.get(event)!;
}

type MachineGlobal = (source: GlobalsSource, ...args: never[]) => unknown;

const timers: Readonly<Record<string, MachineGlobal>> = {
  setTimeout: (source, callback, delay, ...args) =>
    new Timeout(source, delayOf(delay), false, callback, args),
  setInterval: (source, callback, delay, ...args) =>
    new Timeout(source, delayOf(delay), true, callback, args),
  setImmediate: (source, callback, ...args) => new Immediate(source, immediateMs, false, callback, args),
  clearTimeout: clear,
  clearInterval: clear,
  clearImmediate: clear,
};

/** By their names in `forbidden.ts`. For a constructor, the function returns the arguments to call the real one with. For a getter, it gets the object. */
export const machineGlobals: Readonly<Record<string, MachineGlobal>> = {
  ...timers,
  ...Object.fromEntries(Object.entries(timers).map(([name, timer]) => [`timers.${name}`, timer])),
  'timers.promises.setTimeout': (source, delay, value, options) =>
    wait(source, delayOf(delay), value, options),
  'timers.promises.setImmediate': (source, value, options) => wait(source, immediateMs, value, options),
  'scheduler.wait': (source, delay, options) => wait(source, delayOf(delay), undefined, options),
  'scheduler.yield': (source) => wait(source, immediateMs, undefined),
  'AbortSignal.timeout': abortAfter,
  Date: ({ clock }) => new Date(clock.now()).toString(),
  'new Date': ({ clock }) => [clock.now()],
  'new File': ({ clock }, parts, name, options?: object) => [
    parts,
    name,
    { ...options, lastModified: Math.floor(clock.now()) },
  ],
  'Event.prototype.timeStamp': timeStampOf,
  'Date.now': ({ clock }) => Math.floor(clock.now()),
  'performance.now': ({ clock }) => clock.elapsed(),
  'Math.random': (source) => ((source.word() >>> 5) * 2 ** 26 + (source.word() >>> 6)) / 2 ** 53,
  'crypto.getRandomValues': fill,
  'crypto.randomFillSync': randomFillSync,
  'crypto.randomBytes': randomBytes,
  'crypto.randomUUID': randomUUID,
  'crypto.randomUUIDv7': randomUUIDv7,
};
