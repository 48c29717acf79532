/** Built-in objects of JavaScript and the web that would show real time or the state of the memory. */

import type { Clock } from '../../protocols/host.ts';

// Captured at load, because guards replace them during a run.
const RealDate = Date;
const RealMath = Math;

/** A `Date` that tells the time of a host. Its instances are ordinary dates. */
export const createDate = (now: () => number): DateConstructor =>
  new Proxy(RealDate, {
    apply: () => new RealDate(now()).toString(),
    construct: (target, args, newTarget) =>
      Reflect.construct(target, args.length === 0 ? [now()] : args, newTarget),
    get: (target, key) => (key === 'now' ? () => RealMath.floor(now()) : Reflect.get(target, key)),
  });

/** Measures virtual time, and records nothing. */
export function createPerformance(clock: Pick<Clock, 'now' | 'elapsed'>): object {
  const elapsed = () => clock.elapsed();
  const none = () => {};
  const mark = (name: string) => ({
    name,
    entryType: 'mark',
    startTime: elapsed(),
    duration: 0,
    detail: null,
  });
  return {
    now: elapsed,
    timeOrigin: clock.now(),
    mark,
    measure: mark,
    toJSON: () => ({}),
    markResourceTiming: none,
    clearMarks: none,
    clearMeasures: none,
    clearResourceTimings: none,
    getEntries: () => [],
    getEntriesByName: () => [],
    getEntriesByType: () => [],
    timerify: (task: unknown) => task,
    eventLoopUtilization: () => ({ idle: 0, active: 0, utilization: 0 }),
  };
}

/** When memory is collected cannot be repeated, so here it never is. */
export class StrongRef {
  readonly #target: object;
  constructor(target: object) {
    this.#target = target;
  }
  deref(): object {
    return this.#target;
  }
}

export class IdleRegistry {
  register(): void {}
  unregister(): boolean {
    return false;
  }
}

/** Neither the web's types nor Node's are available here. */
interface Assembly {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object, imports?: object) => object;
}
const real = (globalThis as unknown as { readonly WebAssembly: Assembly }).WebAssembly;

/** Compiles at once: in the background, it would finish at an unpredictable time. */
export const webAssembly: object = Object.create(real, {
  compile: { value: async (bytes: Uint8Array) => new real.Module(bytes) },
  instantiate: {
    value: async (source: Uint8Array | object, imports?: object) => {
      if (source instanceof real.Module) return new real.Instance(source, imports);
      const module = new real.Module(source as Uint8Array);
      return { module, instance: new real.Instance(module, imports) };
    },
  },
});
