/**
 * In Node, the global timers, clocks and random numbers are those of the machine, and each machine has its own instance of a
 * library. In a page, all machines share the library's build for browsers, so the run would be another one. It is refused instead.
 */

/** Makes these globals throw. Returns a function that throws again if one was called since it was last asked. */
export function refuseGlobals(): () => void {
  let refusal: Error | undefined;
  const refuse = (name: string): never => {
    refusal ??= new Error(`the protocol uses ${name}, which skerry only simulates in Node`);
    throw refusal;
  };
  const places: readonly (readonly [prefix: string, owner: object, keys: readonly string[]])[] = [
    ['', globalThis, ['setTimeout', 'setInterval', 'setImmediate']],
    ['AbortSignal.', AbortSignal, ['timeout']],
    ['Date.', Date, ['now']],
    ['performance.', performance, ['now']],
    ['Math.', Math, ['random']],
    ['crypto.', crypto, ['getRandomValues', 'randomUUID']],
  ];
  for (const [prefix, owner, keys] of places) {
    for (const key of keys) Reflect.set(owner, key, () => refuse(prefix + key));
  }
  globalThis.Date = new Proxy(Date, {
    apply: () => refuse('Date'),
    construct: (target, args, newTarget) =>
      args.length === 0 ? refuse('new Date') : Reflect.construct(target, args, newTarget),
  });
  return () => {
    const error = refusal;
    refusal = undefined;
    if (error !== undefined) throw error;
  };
}
