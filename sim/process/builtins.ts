/** Built-in objects of JavaScript and the web that would show real time or the state of the memory. */

import type { Clock } from '../../protocols/host.ts';
import type { Global } from './realm/intrinsics.ts';

/** Gives the objects of a new context the time and the randomness of its process. */
export function adaptIntrinsics(global: Global, now: () => number, random: () => number): void {
  const OwnDate = global.Date;
  OwnDate.now = () => Math.floor(now());
  global.Date = new Proxy(OwnDate, {
    apply: () => new OwnDate(now()).toString(),
    construct: (target, args, newTarget) =>
      Reflect.construct(target, args.length === 0 ? [now()] : args, newTarget),
  });
  OwnDate.prototype.constructor = global.Date;
  global.Math.random = random;
  Object.assign(global, { WeakRef: StrongRef, FinalizationRegistry: IdleRegistry });
  compileAtOnce(Reflect.get(global, 'WebAssembly'));
}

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
class StrongRef {
  readonly #target: object;
  constructor(target: object) {
    this.#target = target;
  }
  deref(): object {
    return this.#target;
  }
}

class IdleRegistry {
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

/** In the background, compiling would finish at an unpredictable time. */
function compileAtOnce(real: Assembly): void {
  Object.assign(real, {
    compile: async (bytes: Uint8Array) => new real.Module(bytes),
    instantiate: async (source: Uint8Array | object, imports?: object) => {
      if (source instanceof real.Module) return new real.Instance(source, imports);
      const module = new real.Module(source as Uint8Array);
      return { module, instance: new real.Instance(module, imports) };
    },
  });
}
