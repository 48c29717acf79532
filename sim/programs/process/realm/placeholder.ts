/** What a package gets in place of its native addon: something that has every member, each of which is a placeholder again. */

interface PlaceholderUses {
  /** A member is called, or is turned into a primitive value or a list. */
  used(name: string): void;
  /** The members of the addon are listed. Nobody knows their names, so a copy will lack them. */
  listed(): void;
}

/** Whoever asks for these wants to know what kind of thing it is. */
const featureTests = new Set(['then', '__esModule', 'default']);

export function placeholder(uses: PlaceholderUses, name = ''): object {
  const use = <T>(result: T): T => {
    uses.used(name);
    return result;
  };
  function native(): void {}
  // Packages wrap the methods of native classes.
  Object.setPrototypeOf(native.prototype, new Proxy({}, { get }));
  function get(target: object, key: string | symbol, receiver: unknown): unknown {
    if (key === Symbol.toPrimitive) return () => use('');
    if (key === Symbol.iterator) return () => use([].values());
    if (typeof key === 'string' && !(key in target) && !featureTests.has(key))
      Object.defineProperty(target, key, {
        value: placeholder(uses, key),
        writable: true,
        configurable: true,
      });
    return Reflect.get(target, key, receiver);
  }
  return new Proxy(native, {
    get,
    has: (target, key) => key in target || (typeof key === 'string' && !featureTests.has(key)),
    apply: () => use(placeholder(uses, `${name}()`)),
    construct: () => use(placeholder(uses, `${name}()`)),
    ownKeys(target) {
      if (name === '') uses.listed();
      return Reflect.ownKeys(target);
    },
  });
}
