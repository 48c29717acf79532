/**
 * Scripts are named after their real files, for debuggers and reports. But packages ask call sites for the file of their caller, and
 * then look next to it, so there they must find the path that the program knows.
 */
import type { Global } from './intrinsics.ts';

type Format = (error: Error, sites: NodeJS.CallSite[]) => unknown;

const naming: readonly PropertyKey[] = ['getFileName', 'getScriptNameOrSourceURL'];

/** @param pathOf must leave a name alone that is no real file */
export function adaptCallSites(global: Global, pathOf: (name: string) => string): void {
  /** Packages save the present function and put it back later. */
  const adapted = new WeakSet<object>();
  let current: unknown;
  const adapt = (format: Format): Format => {
    const wrapper: Format = (error, sites) =>
      format.call(
        global.Error,
        error,
        sites.map((site) => withPath(site, pathOf)),
      );
    adapted.add(wrapper);
    return wrapper;
  };
  Object.defineProperty(global.Error, 'prepareStackTrace', {
    get: () => current,
    set(format: unknown) {
      // A subclass inherits this setter.
      if (this !== global.Error)
        Object.defineProperty(this, 'prepareStackTrace', {
          value: format,
          writable: true,
          configurable: true,
        });
      else current = typeof format === 'function' && !adapted.has(format) ? adapt(format as Format) : format;
    },
    configurable: true,
  });
}

/** The methods of call sites cannot be replaced, and accept no other receiver. */
const withPath = (site: NodeJS.CallSite, pathOf: (name: string) => string): NodeJS.CallSite =>
  new Proxy(site, {
    get(_, key) {
      const member = Reflect.get(site, key);
      if (typeof member !== 'function' || key === 'constructor') return member;
      return naming.includes(key) ? () => pathOf(member.call(site)) : member.bind(site);
    },
  });
