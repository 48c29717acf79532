/** The JavaScript side of a simulated thread: a context with its own global object and intrinsics, and its own modules. */

import { EventEmitter } from 'node:events';
import { dirname } from 'node:path';
import stream from 'node:stream';
import { inspect } from 'node:util';
import { monitorKey } from '../../../../protocols/building-blocks/monitor.ts';
import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import { simulatedPaths } from '../../../platform/paths.ts';
import { createInspectableContext } from '../../../sandbox/guards/inspection.ts';
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import type { ModuleEnvironment } from '../../../sandbox/modules/environment.ts';
import { Loader } from '../../../sandbox/modules/loader.ts';
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import { wrappersKey } from '../../../sandbox/modules/patches.ts';
import { names, untranslated } from '../../../sandbox/modules/syntax.ts';
import { bcryptJsWrappers } from '../crypto/bcrypt.ts';
import { withOwnTemporal } from '../intrinsics/temporal.ts';
import { parseNodeOptions, preloadsOf } from '../node-arguments.ts';
import { nodeHostFile, type Project } from '../project.ts';
import type { Runtime } from '../runtime.ts';
import { ClientLibraries } from '../tasks/client-libraries.ts';
import { Addons } from './addons.ts';
import { modules as allowList } from './allow-list.ts';
import { completeGlobals, completeModule } from './builtins.ts';
import { adaptCallSites } from './call-sites.ts';
import { announceTypeScript, compilerInPlaceOf } from './compilers.ts';
import { type Global, Intrinsics } from './intrinsics.ts';
import { addIntrospection } from './introspection.ts';
import { keepReversible, OwnChanges, watch, watchSetting } from './shared-objects.ts';
import { createVm } from './vm.ts';

/** What a thread simulates of Node. */
export interface Simulated {
  readonly host: ProcessHost;
  readonly runtime: Pick<Runtime, 'process' | 'loop' | 'library'>;
  /**
   * The factories of the simulated modules, by name without `node:`, and that of `skerry/node`. Each is called at most
   * once. Other modules come from the library.
   */
  readonly modules: Readonly<Record<string, () => unknown>>;
  /** The simulated global variables. Getters are called on first use. */
  readonly globals: object;
  /** Replaces the members of JavaScript's own objects that would show real time or randomness. */
  adapt(global: Global): void;
}

export class Realm {
  readonly global = withOwnTemporal(createInspectableContext() as Global);
  /** What the main module exports, once it has been loaded. */
  mainExports = (): Readonly<Record<string, unknown>> => ({});
  readonly #intrinsics = new Intrinsics(this.global);
  readonly #project: Project;
  readonly #simulated: Simulated;
  readonly #loader: Loader;
  readonly #factories: Simulated['modules'];
  readonly #builtins = new Map<string, unknown>();

  constructor(project: Project, simulated: Simulated) {
    const { global } = this;
    const { library, process, loop } = simulated.runtime;
    const intrinsics = this.#intrinsics;
    this.#project = project;
    this.#simulated = simulated;
    this.#loader = new Loader(this.#environment());
    this.#factories = {
      ...addIntrospection({ library, process, intrinsics, Module: this.#loader.commonJs.Module }),
      vm: () => createVm(global, simulated.adapt),
      ...simulated.modules,
    };
    keepReversible(global);
    showSourcesAsWritten(global);
    adaptCallSites(global, (name) => project.knownPathOf(name));
    simulated.adapt(global);
    const realmGlobals = {
      global,
      structuredClone: (...all: [unknown]) => intrinsics.adopt(structuredClone(...all)),
    };
    completeGlobals(
      global,
      Object.defineProperties(realmGlobals, Object.getOwnPropertyDescriptors(simulated.globals)),
    );
    Object.defineProperties(global, {
      [Symbol.toStringTag]: { value: 'global', configurable: true },
      [wrappersKey]: { value: bcryptJsWrappers(simulated.host.run.setUp) },
      [monitorKey]: { get: () => Reflect.get(globalThis, monitorKey) },
    });
    watchBasics();
    const changes = new OwnChanges();
    loop.owner.presence = {
      enter() {
        changes.enter();
        intrinsics.enter();
      },
      leave() {
        intrinsics.leave();
        changes.leave();
      },
    };
  }

  /**
   * Runs the main module. Returns a promise if it has a top-level `await`.
   * @param file its real path
   * @param text its content, if it is not on the real disk
   */
  run(file: string, text?: string): Promise<unknown> | undefined {
    // For code that a program compiles itself.
    const value = this.#loader.importFor({ file, folder: dirname(file), isLikeCommonJs: false });
    Object.defineProperty(this.global, names.import, { value, configurable: true });
    const { process } = this.#simulated.runtime;
    Object.defineProperty(process, 'mainModule', {
      get: this.#loader.commonJs.main,
      set: (other) => Object.defineProperty(process, 'mainModule', { value: other, writable: true }),
      configurable: true,
    });
    const { pending, exports } = this.#loader.run(file, text);
    this.mainExports = exports;
    return pending;
  }

  /** Like `run`, after the modules that `--require` and `--import` name. */
  runMain(file: string, text: string | undefined, hasTypeScript = false): Promise<unknown> | undefined {
    const { process } = this.#simulated.runtime;
    const { id, run } = this.#simulated.host;
    for (const inspector of run.inspectors)
      inspector.started?.({ host: id, global: this.global, builtin: (name) => this.builtin(name) });
    if (hasTypeScript) announceTypeScript(this.#loader, process);
    let pending: Promise<unknown> | undefined;
    const { NODE_OPTIONS } = { ...process.env };
    const { refused } = parseNodeOptions(NODE_OPTIONS);
    if (refused !== undefined) unsupported(`${refused} in NODE_OPTIONS`, 'start the program without it');
    for (const { way, specifier } of preloadsOf(NODE_OPTIONS, process.execArgv)) {
      const folder = this.#project.fileOf(process.cwd());
      const load = this.#loader.importFor({ file, folder, isLikeCommonJs: false });
      if (way === 'import') pending = Promise.resolve(pending).then(() => load(specifier));
      else this.#loader.commonJs.Module.createRequire(simulatedPaths.join(process.cwd(), '/'))(specifier);
    }
    return pending === undefined ? this.run(file, text) : pending.then(() => this.run(file, text));
  }

  /** What `require` returns for a built-in module. */
  builtin(specifier: string): unknown {
    const name = specifier.replace(/^node:/, '');
    if (!this.#builtins.has(name)) {
      const isAvoided = allowList[name]?.isAvoided ?? allowList[name] === undefined;
      const simulated =
        this.#factories[name]?.() ?? (isAvoided ? undefined : this.#simulated.runtime.library.require(name));
      this.#builtins.set(name, completeModule(name, simulated as object | undefined));
    }
    return this.#builtins.get(name);
  }

  #nodeHost(): object | undefined {
    if (!this.#builtins.has('skerry/node'))
      this.#builtins.set('skerry/node', this.#factories['skerry/node']?.());
    return this.#builtins.get('skerry/node') as object | undefined;
  }

  #environment(): ModuleEnvironment {
    const project = this.#project;
    const { host, runtime } = this.#simulated;
    const addons = new Addons(project, { host, loop: runtime.loop, library: runtime.library });
    const { tasks } = this.#simulated.runtime.loop;
    const clientLibraries = new ClientLibraries(tasks);
    return {
      sources: project.sources,
      graph: project.graph,
      global: this.global,
      scope: { names: '', values: [] },
      evaluate: ({ script }) => script.runInContext(this.global),
      builtin: (name) => this.builtin(name),
      addon: (file) => addons.load(file),
      loading: (file, run) => {
        for (const inspector of host.run.inspectors) inspector.loading?.(file);
        return addons.loading(file, run);
      },
      loaded: (file, exports) => {
        clientLibraries.adapt(file, exports);
        addons.loaded(file, exports);
        for (const inspector of host.run.inspectors) inspector.loaded?.(file, exports);
      },
      outside: (file) =>
        file === nodeHostFile()
          ? this.#nodeHost()
          : (compilerInPlaceOf(file, this.#loader, this.#simulated.runtime.process) ?? addons.finder(file)),
      paths: simulatedPaths,
      pathOf: (file) => project.pathOf(file),
      fileOf: (path) => project.fileOf(path),
      nodePath: () => this.#simulated.runtime.process.env.NODE_PATH,
      read: (path) => {
        const fs: Untyped = this.builtin('fs');
        return tasks.unobserved(() =>
          fs.statSync(path, { throwIfNoEntry: false })?.isFile() ? fs.readFileSync(path, 'utf8') : undefined,
        );
      },
    };
  }
}

/** Some programs tell functions apart by their source. */
function showSourcesAsWritten({ Function: { prototype } }: Global): void {
  const shown: () => string = new Proxy(prototype.toString, {
    apply: (real, self) => untranslated(Reflect.apply(real, self === shown ? real : self, [])),
  });
  prototype.toString = shown;
}

let isWatching = false;

/** What every process can reach without asking for a module. */
function watchBasics(): void {
  if (isWatching) return;
  isWatching = true;
  for (const value of [EventEmitter, stream, Buffer, inspect, inspect.defaultOptions]) watch(value);
  watchSetting(
    () => EventEmitter.defaultMaxListeners,
    (count) => Reflect.set(EventEmitter, 'defaultMaxListeners', count),
  );
  for (const isObjectMode of [false, true]) {
    watchSetting(
      () => stream.getDefaultHighWaterMark(isObjectMode),
      (size) => stream.setDefaultHighWaterMark(isObjectMode, size),
    );
  }
}
