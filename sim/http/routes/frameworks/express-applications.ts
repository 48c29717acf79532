/** Notes the applications of Express as they are created. Searching the heap for them takes seconds, which is half of a small `skerry init`. */
import type { Untyped } from '../reader.ts';

/** Whether this is the module in which Express 4 and 5 define their applications. */
export const definesApplications = (file: string): boolean =>
  /[/\\]node_modules[/\\]express[/\\]lib[/\\]application\.js$/.test(file);

export class ExpressApplications {
  /** The applications of each thread, weakly keyed by the thread's `Function.prototype` so that they do not outlive it. */
  readonly #created = new WeakMap<object, object[]>();

  /** @param methods the exports of the module that defines applications */
  watch(methods: Untyped): void {
    const [created, { init }] = [this.#created, methods];
    methods.init = function (this: object, ...args: unknown[]) {
      const key = Object.getPrototypeOf(this);
      created.set(key, [...(created.get(key) ?? []), this]);
      return init.apply(this, args);
    };
  }

  createdIn(thread: typeof globalThis): readonly object[] {
    return this.#created.get(thread.Function.prototype) ?? [];
  }
}
