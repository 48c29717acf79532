/**
 * The module `async_hooks` of a thread. Hooks are called for every promise of
 * the real process and make it several times slower. So the hooks of a thread are only enabled during quanta in which it runs.
 */
import { afterQuantum, running } from '../../../sandbox/guards/running.ts';
import { nodeInternals, type Untyped } from '../../../sandbox/modules/node-internals.ts';
import { derive, type NodeLibrary } from '../node-library.ts';
import { type EventLoop, Scope } from './event-loop.ts';

export function addAsyncHooks(library: NodeLibrary, loop: EventLoop): void {
  const internal = nodeInternals().require('internal/async_hooks');
  const { init_symbol, before_symbol, after_symbol, destroy_symbol, promise_resolve_symbol } =
    internal.symbols;
  /** The hooks that the program has enabled, and the real ones that call them. */
  const enabled = new Map<Untyped, Untyped>();
  let isActive = false;

  const suspend = () => {
    isActive = false;
    for (const real of enabled.values()) real.disable();
  };
  const resume = () => {
    if (isActive || enabled.size === 0) return;
    isActive = true;
    for (const real of enabled.values()) real.enable();
    afterQuantum(suspend);
  };
  const resourceOf = (key: symbol, args: readonly unknown[]): unknown =>
    key === before_symbol || key === after_symbol ? internal.executionAsyncResource() : args[3];
  const realOf = (hook: Untyped) => {
    const callbackOf = (key: symbol) =>
      hook[key] &&
      ((...args: unknown[]) => {
        if ((running() ?? loop.owner) !== loop.owner) return;
        if (resourceOf(key, args) instanceof Scope) return;
        try {
          hook[key](...args);
        } catch (error) {
          // Node would end the real process if a hook threw, so the error goes to the simulated one.
          loop.owner.uncaught(error);
        }
      });
    return nodeInternals()
      .require('async_hooks')
      .createHook({
        init: callbackOf(init_symbol),
        before: callbackOf(before_symbol),
        after: callbackOf(after_symbol),
        promiseResolve: callbackOf(promise_resolve_symbol),
      });
  };
  const methods = {
    enable() {
      if (!enabled.has(this)) enabled.set(this, realOf(this).enable());
      loop.onEnter = resume;
      resume();
      return this;
    },
    disable() {
      enabled.get(this)?.disable();
      enabled.delete(this);
      return this;
    },
  };

  // Node reports destroyed resources in real time, and some only when memory is collected. The latter are never
  // reported here.
  const destroyHooks = () => [...enabled.keys()].filter((hook) => hook[destroy_symbol] !== undefined);
  const destroyHooksExist = () => enabled.size > 0 && destroyHooks().length > 0;
  const emitDestroy = (id: number) => {
    if (!destroyHooksExist()) return;
    loop.poll(() => {
      for (const hook of destroyHooks()) hook[destroy_symbol](id);
    });
  };

  library.add({
    modules: {
      'internal/async_hooks': () =>
        derive(internal, { destroyHooksExist, emitDestroy, registerDestroyHook() {} }),
      async_hooks() {
        const copy = library.evaluate('async_hooks');
        Object.assign(Object.getPrototypeOf(copy.createHook({})), methods);
        return copy;
      },
    },
  });
}
