/** Finds the modules that jest or a VM pool of Vitest has made for its realm. Neither has a public way to ask. */
import vm from 'node:vm';
import { findHeirs, type Inspected, readScopes } from './inspection.ts';
import { isMainRealm, mainGlobal } from './main-realm.ts';

// Captured at load, because guards replace it. jest's version of it is a closure that can see the runtime.
const { exit } = process;

const cacheOfVitest = (): unknown =>
  (globalThis as Inspected).__vitest_vm_context__?.externalModulesExecutor?.cjs?.moduleCache;

const cacheOfJest = (): unknown =>
  Object.assign({}, ...readScopes(exit)).runtime?.registries?.getActiveEsmRegistry?.();

function cached(): unknown[] | undefined {
  const cache = cacheOfVitest() ?? cacheOfJest();
  return cache instanceof mainGlobal.Map ? [...cache.values()] : undefined;
}

/** `jest.resetModules` empties the cache, but the imports of the test file stay in use. */
const cachedAtLoad = isMainRealm ? [] : (cached() ?? []);

/** The modules whose exports the runner has set, among them one for each built-in module that has been imported. */
export function syntheticModules(): vm.SyntheticModule[] {
  // A search of the heap works in any runner, but takes seconds.
  const current = cached() ?? findHeirs(mainGlobal, vm.SyntheticModule.prototype);
  return [...cachedAtLoad, ...current].filter((module) => module instanceof vm.SyntheticModule);
}
