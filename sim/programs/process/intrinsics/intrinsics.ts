/** The objects of JavaScript that would show real time, the real machine or the state of the memory. */
import type { Global } from '../realm/intrinsics.ts';
import { adaptDate, adaptSharedDates } from './date.ts';
import { adaptIntl } from './locale.ts';
import { adaptTemporal } from './temporal.ts';
import { timeZoneOf } from './time-zone.ts';

/** The simulated time, randomness and time zone that replace the real ones. */
interface IntrinsicSources {
  now(): number;
  random(): number;
  /** The value of the environment variable `TZ`. */
  timeZone(): string | undefined;
}

/** Makes the built-in objects of a new context use the simulated sources. */
export function adaptIntrinsics(global: Global, { now, random, timeZone }: IntrinsicSources): void {
  const zoneOf = () => {
    const zone = timeZoneOf(timeZone());
    if (!zone.isReal) adaptSharedDates();
    return zone;
  };
  zoneOf();
  adaptDate(global, now, zoneOf);
  adaptIntl(global, now, zoneOf);
  adaptTemporal(global, now, zoneOf);
  global.Math.random = random;
  Object.assign(global, { WeakRef: StrongRef, FinalizationRegistry: IdleRegistry });
  const assembly = Reflect.get(global, 'WebAssembly');
  Object.assign(assembly, compilingAtOnce(assembly));
}

/** Replaces `WeakRef`. Garbage collection cannot be repeated, so the target is never collected. */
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

type Download = Response | Promise<Response>;

/** The asynchronous functions of `WebAssembly`. In the background, compiling would finish at an unpredictable time. */
export function compilingAtOnce(real: Assembly) {
  const compile = async (bytes: Uint8Array) => new real.Module(bytes);
  const instantiate = async (source: Uint8Array | object, imports?: object) => {
    if (source instanceof real.Module) return new real.Instance(source, imports);
    const module = new real.Module(source as Uint8Array);
    return { module, instance: new real.Instance(module, imports) };
  };
  return {
    compile,
    instantiate,
    compileStreaming: async (source: Download) => compile(await (await source).bytes()),
    instantiateStreaming: async (source: Download, imports?: object) =>
      instantiate(await (await source).bytes(), imports),
  };
}
