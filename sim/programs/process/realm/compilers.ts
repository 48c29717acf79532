/**
 * What a process gets in place of the packages that compile TypeScript while it runs. Migration tools load them to read their
 * configuration. The real ones need native code or loader hooks, and skerry compiles TypeScript anyway.
 */

import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { withSlashes } from '../../../platform/paths.ts';
import { unguarded } from '../../../sandbox/guards/guards.ts';
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import type { Loader } from '../../../sandbox/modules/loader.ts';
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import { typeScriptHooks } from '../node-arguments.ts';

const hook = new RegExp(`/node_modules/(${typeScriptHooks})/(?!node_modules/).*\\.[cm]?js$`);

export const isTypeScriptHook = (file: string): boolean => hook.test(withSlashes(file));

/** Leaves the marks by which tools tell that they may load `.ts` files. */
export function announceTypeScript({ commonJs }: Loader, process: Untyped): object {
  const { _extensions: extensions } = commonJs.Module;
  extensions['.ts'] ??= extensions['.js']!;
  const unregister = () => {};
  const service = Object.assign(unregister, { unregister, enabled: () => true, config: { options: {} } });
  process[Symbol.for('ts-node.register.instance')] = service;
  return service;
}

/** The exports that replace those of a hook, or of esbuild. Undefined for any other file. */
export function compilerInPlaceOf(file: string, loader: Loader, process: Untyped): object | undefined {
  if (withSlashes(file).endsWith('/node_modules/esbuild/lib/main.js')) return createEsbuild();
  if (!isTypeScriptHook(file)) return undefined;
  const service = announceTypeScript(loader, process);
  const load = loader.importFor({ file, folder: dirname(file), isLikeCommonJs: false });
  return {
    register: () => service,
    require: (specifier: string, from: string) => loader.commonJs.Module.createRequire(from)(specifier),
    tsImport: (specifier: string, from: Untyped) =>
      load(specifier.startsWith('.') ? new URL(specifier, from.parentURL ?? from).href : specifier),
  };
}

/**
 * Some tools bundle their hook, which then calls esbuild. Transforming a text reads no file and always gives the same result, so
 * skerry's copy of esbuild does it.
 */
function createEsbuild(): object {
  const real = () => createRequire(import.meta.url)('esbuild');
  const transformSync = (text: string, options: object) =>
    unguarded(() => real().transformSync(text, options));
  const build = () =>
    unsupported(
      'bundling with esbuild',
      'build the project first, and run the result with NODE_ENV=production',
    );
  return {
    ...{ version: unguarded(real).version, transformSync, build, buildSync: build, context: build },
    transform: async (text: string, options: object) => transformSync(text, options),
    stop: async () => {},
  };
}
