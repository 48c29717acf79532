/**
 * Where users' protocols, checks and scenarios run: in skerry's own realm, under the guards. A realm for each incarnation would
 * cost more than a whole run.
 */
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { realPaths } from '../../platform/paths.ts';
import { createConsole } from '../guards/console.ts';
import { isMainRealm } from '../guards/main-realm.ts';
import type { ModuleEnvironment } from './environment.ts';
import type { Compiled } from './sources.ts';

const require = createRequire(import.meta.url);
const functions = new WeakMap<Compiled, ReturnType<ModuleEnvironment['evaluate']>>();

function evaluate(compiled: Compiled): ReturnType<ModuleEnvironment['evaluate']> {
  if (!functions.has(compiled)) {
    const { script, text, file } = compiled;
    const named = `${text}\n//# sourceURL=${pathToFileURL(file)}`;
    // biome-ignore lint/security/noGlobalEval: jest runs skerry in a context that only `eval` reaches
    functions.set(compiled, isMainRealm ? script.runInThisContext() : globalThis.eval(named));
  }
  return functions.get(compiled)!;
}

/** @param outside the modules that Node has loaded, by file */
export function inSharedRealm(
  { sources, graph }: Pick<ModuleEnvironment, 'sources' | 'graph'>,
  outside: (file: string) => object | undefined,
): ModuleEnvironment {
  const global = ownGlobal();
  return {
    sources,
    graph,
    global: globalThis,
    scope: { names: 'globalThis, global, console', values: [global, global, createConsole()] },
    evaluate,
    builtin: (name) => require(`node:${name}`),
    addon: require,
    loading: (_, run) => run(),
    outside,
    paths: realPaths,
    pathOf: (file) => file,
    fileOf: (path) => path,
    read: () => undefined,
  };
}

/** The global variables that users' modules have added. */
const added = new Set<PropertyKey>();

/** A `globalThis` for one incarnation, so that state such as `globalThis.store ??= new Map()` does not survive a restart. */
function ownGlobal(): object {
  const isShared = (target: object, key: PropertyKey) => !(key in target) && !added.has(key);
  return new Proxy(Object.create(null), {
    get: (target, key) => (isShared(target, key) ? Reflect.get(globalThis, key) : target[key]),
    has: (target, key) => key in target || (!added.has(key) && key in globalThis),
    set(target, key, value) {
      if (!(key in globalThis)) added.add(key);
      // The real global is set, too, so that a polyfill is also found by its bare name.
      if (added.has(key)) Reflect.set(globalThis, key, value);
      return Reflect.set(target, key, value);
    },
  });
}
