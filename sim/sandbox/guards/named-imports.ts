/**
 * Brings wrappers to named imports such as `import { randomUUID } from 'node:crypto'`, where `syncBuiltinESMExports` does not. An import
 * holds a copy of the function, which is made before the first module runs, and so before skerry can wrap anything.
 */
import { createRequire, isBuiltin, syncBuiltinESMExports } from 'node:module';
import { readScopes } from './inspection.ts';
import { isMainRealm } from './main-realm.ts';
import { syntheticModules } from './runner-modules.ts';

/**
 * Whether `syncBuiltinESMExports` misses the imports of a built-in module. It skips those that exist only with the prefix `node:`, and
 * knows nothing of the modules that jest and the VM pools of Vitest make for their realms.
 */
export const hasFixedImports = (name: string): boolean => !isMainRealm || !isBuiltin(name);

/** Whether the export of a module is the wrapper of an imported value. Other imports stay as they are, since they may be mocks. */
type IsWrapperOf = (exported: unknown, imported: unknown) => boolean;

/** Updates the existing imports of modules with fixed imports. It needs the debugger, which is too slow for every run. */
export function updateFixedImports(names: readonly string[], isWrapperOf: IsWrapperOf): void {
  if (names.length === 0) return;
  if (isMainRealm) updateNodeModules(names);
  else updateRunnerModules(names, isWrapperOf);
}

function updateNodeModules(names: readonly string[]): void {
  const { BuiltinModule } = Object.assign({}, ...readScopes(syncBuiltinESMExports));
  for (const name of names) {
    const builtin = BuiltinModule.map.get(name);
    // It has no ES module until it is imported.
    if (builtin.module !== undefined) builtin.syncExports();
  }
}

function updateRunnerModules(names: readonly string[], isWrapperOf: IsWrapperOf): void {
  for (const module of syntheticModules()) {
    if (!names.includes(module.identifier.replace(/^node:/, ''))) continue;
    // jest would otherwise set the exports later, to the copies that it has made earlier. This finishes synchronously.
    if (module.status === 'linked') void module.evaluate();
    if (module.status !== 'evaluated') continue;
    const exports = createRequire(import.meta.url)(module.identifier);
    for (const [key, imported] of Object.entries(module.namespace))
      if (isWrapperOf(exports[key], imported)) module.setExport(key, exports[key]);
  }
}
