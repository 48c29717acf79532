/** The modules of one process, or of one incarnation of a protocol. Loaders share compiled code, and no variables. */
import { dirname, isAbsolute } from 'node:path';
import { expectSlowEvent } from '../guards/pump.ts';
import { type CommonJs, createCommonJs } from './commonjs.ts';
import { type ModuleEnvironment, missError } from './environment.ts';
import { EsModule, ForeignModule, type Importable, type ModuleBindings } from './es-module.ts';
import type { Resolution } from './resolver.ts';
import type { SourceFile } from './sources.ts';

type Importer = Pick<SourceFile, 'file' | 'folder' | 'isLikeCommonJs'>;

export class Loader {
  readonly #environment: ModuleEnvironment;
  /** Keyed by the file plus the query string of the URL with which it was imported. */
  readonly #esModules = new Map<string, EsModule>();
  readonly #foreign = new Map<string, ForeignModule>();
  /** What `require` returns for ES modules. */
  readonly #required = new Map<EsModule, unknown>();
  #commonJs: CommonJs | undefined;
  #main: string | undefined;

  constructor(environment: ModuleEnvironment) {
    this.#environment = environment;
  }

  get commonJs(): CommonJs {
    this.#commonJs ??= createCommonJs(this.#environment, {
      require: (source) => this.#require(source),
      importFor: (source) => this.importFor(source),
    });
    return this.#commonJs;
  }

  /**
   * Runs a file as the main module.
   * @param text its content, if it is not on the real disk
   * @returns its exports, and a promise if it is waiting for a top-level `await`
   */
  run(
    file: string,
    text?: string,
  ): { exports(): Record<string, unknown>; readonly pending: Promise<unknown> | undefined } {
    const { sources, pathOf } = this.#environment;
    expectSlowEvent();
    const source = text === undefined ? sources.get(file) : sources.fromText(file, text);
    this.#main = file;
    if (source.interface !== undefined) {
      const module = this.#esModule(source);
      return { pending: module.evaluate(), exports: () => module.exports() };
    }
    const { Module } = this.commonJs;
    const path = pathOf(file);
    const exports =
      text === undefined
        ? Module._load(path, null, true)
        : Object.assign(new Module(path), { filename: path })._compile(text, path);
    return { pending: undefined, exports: () => ({ default: exports, ...(exports as object) }) };
  }

  /** The function that implements `import()` in a module. */
  importFor(importer: Importer): (specifier: unknown) => Promise<unknown> {
    const load = async (specifier: unknown) => {
      // As in Node, nothing is loaded until the caller's synchronous code has finished.
      await undefined;
      const text = String(specifier);
      const module = this.#importable(this.#resolve(text, importer), text, importer);
      await module.evaluate();
      return module.namespace();
    };
    return (specifier) => this.#environment.global.Promise.resolve(load(specifier));
  }

  #resolve(specifier: string, importer: Importer): Resolution {
    const { graph, sources, fileOf, paths } = this.#environment;
    if (!/^(file:|\/)/.test(specifier)) return graph.resolve(specifier, importer);
    const file = fileOf(paths.fromUrl(new URL(specifier, 'file:///')));
    return sources.resolver.resolve(file, importer.folder, 'import');
  }

  #importable(resolution: Resolution, specifier: string, importer: Importer): Importable {
    const { graph, pathOf, outside } = this.#environment;
    if (specifier.startsWith('data:')) return this.#inline(specifier, importer);
    // An absolute path is in the program's view of the file system, so it must be mapped to a real file first.
    const file = /^(file:|\/)/.test(specifier) ? this.#resolve(specifier, importer) : resolution;
    if (typeof file !== 'string') throw missError(file.miss, specifier, pathOf(importer.file), true);
    const source = graph.moduleIn(file);
    if (source !== undefined) return this.#esModule(source, /^(?:[./]|file:)[^?#]*(.*)/.exec(specifier)?.[1]);
    const key = `${importer.isLikeCommonJs} ${file}`;
    let module = this.#foreign.get(key);
    if (module === undefined) {
      const load = () =>
        outside(file) ?? this.commonJs.Module._load(isAbsolute(file) ? pathOf(file) : file, undefined);
      module = new ForeignModule(load, importer.isLikeCommonJs);
      this.#foreign.set(key, module);
    }
    return module;
  }

  #inline(url: string, { folder }: Importer): Importable {
    const [, type = '', data = ''] = /^data:([^,]*),(.*)$/s.exec(url) ?? [];
    const text = type.endsWith(';base64') ? Buffer.from(data, 'base64').toString() : decodeURIComponent(data);
    const { global, sources } = this.#environment;
    if (type.includes('json')) return new ForeignModule(() => global.JSON.parse(text), false);
    return this.#esModule(sources.fromText(`${folder}/[data].mjs`, text), url);
  }

  /** Creates a module and all that it imports, without running any. */
  #esModule(source: SourceFile, query = ''): EsModule {
    const known = this.#esModules.get(source.file + query);
    if (known !== undefined) return known;
    expectSlowEvent();
    const { graph, scope, evaluate, loading, loaded } = this.#environment;
    const linked = graph.link(source, scope.names);
    const create = (connections: ModuleBindings) => {
      const meta = source.mentionsMeta ? this.#metaOf(source, query) : undefined;
      const parameters = [
        connections,
        this.importFor(source),
        meta,
        ...(source.isTyped && source.mentionsCommonJs ? this.#commonJsOf(source) : []),
      ];
      return evaluate(linked.compiled)(...parameters, ...scope.values) as () => unknown;
    };
    const module: EsModule = new EsModule(source, linked, create, (run) => {
      const pending = loading(source.file, run);
      if (pending === undefined) loaded?.(source.file, () => module.exports());
      return pending;
    });
    this.#esModules.set(source.file + query, module);
    try {
      const { requests } = source.interface!;
      module.connect(
        graph.requestsOf(source).map((file, at) => this.#importable(file, requests[at]!.specifier, source)),
      );
    } catch (error) {
      this.#esModules.delete(source.file + query);
      throw error;
    }
    return module;
  }

  #metaOf(source: SourceFile, query: string): object {
    const { pathOf, paths } = this.#environment;
    const filename = pathOf(source.file);
    const url = paths.toUrl(filename).href + query;
    const resolve = (specifier: string): string => {
      if (/^([./]|file:)/.test(specifier)) return new URL(specifier, url).href;
      const file = this.#resolve(specifier, source);
      if (typeof file !== 'string') throw missError(file.miss, specifier, filename, true);
      return isAbsolute(file) ? paths.toUrl(pathOf(file)).href : file;
    };
    return {
      __proto__: null,
      dirname: dirname(filename),
      filename,
      main: source.file === this.#main,
      resolve,
      url,
    };
  }

  /** The variables of CommonJS, for TypeScript that mixes both kinds. */
  #commonJsOf({ file }: SourceFile): unknown[] {
    const filename = this.#environment.pathOf(file);
    const module = Object.assign(new this.commonJs.Module(filename), { filename });
    const require = this.commonJs.requireFor(module);
    if (file === this.#main) require.main = module;
    return [module.exports, require, module, filename, dirname(filename)];
  }

  #require(source: SourceFile): unknown {
    const module = this.#esModule(source);
    if (this.#required.has(module)) return this.#required.get(module);
    if (module.awaits()) {
      const message = 'require() cannot be used on an ESM graph with top-level await. Use import() instead.';
      throw Object.assign(new Error(message), { code: 'ERR_REQUIRE_ASYNC_MODULE' });
    }
    void module.evaluate();
    const namespace = module.namespace() as Record<string, unknown>;
    // Compiled code takes the default export only from modules with this mark.
    const marked = () =>
      Object.create(null, {
        __esModule: { value: true, enumerable: true },
        ...Object.getOwnPropertyDescriptors(namespace),
      });
    const exports =
      'module.exports' in namespace
        ? namespace['module.exports']
        : 'default' in namespace
          ? marked()
          : namespace;
    this.#required.set(module, exports);
    return exports;
  }
}
