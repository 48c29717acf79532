/** The module `vm` of a process: "this context" is that of the process, and new contexts get its clock and randomness. */
import vm from 'node:vm';
import { withOwnTemporal } from '../intrinsics/temporal.ts';
import type { Global } from './intrinsics.ts';

type Options = (vm.ScriptOptions & vm.RunningScriptInNewContextOptions) | string | undefined;

/** @param adapt replaces what would show real time or randomness in a context */
export function createVm(global: Global, adapt: (global: Global) => void): object {
  const createContext = (sandbox?: vm.Context, options?: vm.CreateContextOptions): vm.Context => {
    if (typeof sandbox === 'object' && sandbox !== null && vm.isContext(sandbox)) return sandbox;
    const context = withOwnTemporal(vm.createContext(sandbox, options));
    adapt(intrinsicsOf(context));
    return context;
  };
  class Script extends vm.Script {
    override runInThisContext(options?: vm.RunningScriptOptions): unknown {
      return this.runInContext(global, options);
    }

    override runInNewContext(sandbox?: vm.Context, options?: vm.RunningScriptInNewContextOptions): unknown {
      const { contextName: name, contextCodeGeneration: codeGeneration, microtaskMode } = options ?? {};
      return this.runInContext(createContext(sandbox, { name, codeGeneration, microtaskMode }), options);
    }
  }
  const named = (options: Options) => (typeof options === 'string' ? { filename: options } : options);
  return {
    Script,
    createContext,
    createScript: (code: string, options: Options) => new Script(code, options),
    runInThisContext: (code: string, options: Options) =>
      new Script(code, options).runInThisContext(named(options)),
    runInNewContext: (code: string, sandbox?: vm.Context, options?: Options) =>
      new Script(code, options).runInNewContext(sandbox, named(options)),
    compileFunction: (code: string, parameters?: string[], options?: vm.CompileFunctionOptions) =>
      vm.compileFunction(code, parameters, { parsingContext: global, ...options }),
  };
}

/**
 * A view of the global object of a context. What is assigned to it does not show in the program's sandbox as an enumerable
 * property, and what the program has put into the sandbox is hidden.
 */
function intrinsicsOf(context: vm.Context): Global {
  const global: Global = vm.runInContext('globalThis', context);
  return new Proxy(global, {
    set: (_, key, value) =>
      Object.hasOwn(context, key) ||
      Reflect.defineProperty(context, key, { value, writable: true, configurable: true }),
  });
}
