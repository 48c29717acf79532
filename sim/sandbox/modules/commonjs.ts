/**
 * CommonJS for one process: the class `Module`. Every `require` passes through the same members as in Node (`_load`,
 * `_resolveFilename`, `_extensions`, `_compile`), because tracing libraries and aliases replace them.
 */
import { isBuiltin } from 'node:module';
import { dirname, extname, isAbsolute, join } from 'node:path';
import { isInPackage, type PathRules } from '../../platform/paths.ts';
import { expectSlowEvent } from '../guards/pump.ts';
import { type ModuleEnvironment, missError } from './environment.ts';
import { foldersFrom, isPath } from './resolver.ts';
import type { SourceFile } from './sources.ts';

export interface CommonJsModule {
  id: string;
  /** The path by which the program knows the module. */
  filename: string | null;
  exports: unknown;
  loaded: boolean;
  paths: string[];
  readonly children: CommonJsModule[];
  require(specifier: string): unknown;
  load(path: string): void;
  _compile(text: string, path: string): unknown;
}

/** How CommonJS reaches ES modules. */
interface EsModules {
  require(source: SourceFile): unknown;
  /** The function that implements `import()` in a module. */
  importFor(source: SourceFile): unknown;
}

export type CommonJs = ReturnType<typeof createCommonJs>;

type Parent = Pick<CommonJsModule, 'filename'> & Partial<CommonJsModule>;
type Extensions = Record<string, (module: CommonJsModule, path: string) => void>;

export function createCommonJs(environment: ModuleEnvironment, esModules: EsModules) {
  const { sources, global, scope, paths } = environment;
  /** The files that exist only on the program's own disk. */
  const written = new Set<string>();
  let main: CommonJsModule | undefined;

  class Module implements CommonJsModule {
    static _cache: Record<string, CommonJsModule | undefined> = Object.create(null);
    static globalPaths: string[] = [];
    static _extensions: Extensions = Object.assign(Object.create(null), {
      '.js': (module, path) => void module._compile(readSource(path), path),
      '.json'(module, path) {
        module.exports = parseJson(path);
      },
      '.node'(module, path) {
        module.exports = environment.addon(environment.fileOf(path));
      },
    } satisfies Extensions);

    id: string;
    path: string;
    exports: unknown = new global.Object();
    filename: string | null = null;
    loaded = false;
    children: CommonJsModule[] = new global.Array();
    declare parent: Parent | null | undefined;
    paths: string[];

    constructor(id = '', parent?: Parent | null) {
      this.id = id;
      this.path = dirname(id);
      this.paths = Module._nodeModulePaths(this.path);
      Object.defineProperty(this, 'parent', { value: parent, writable: true, configurable: true });
      parent?.children?.push(this);
    }

    require(specifier: string): unknown {
      if (typeof specifier === 'string' && specifier !== '') return Module._load(specifier, this, false);
      const code = specifier === '' ? 'ERR_INVALID_ARG_VALUE' : 'ERR_INVALID_ARG_TYPE';
      throw Object.assign(new TypeError('The "id" argument must be a non-empty string'), { code });
    }

    load(path: string): void {
      expectSlowEvent();
      this.filename = path;
      (Module._extensions[extname(path)] ?? Module._extensions['.js']!)(this, path);
      this.loaded = true;
    }

    _compile(text: string, path: string): unknown {
      const file = environment.fileOf(path);
      const source = sources.isTextOf(file, text) ? sources.get(file) : sources.fromText(file, text);
      if (source.interface !== undefined) {
        this.exports = esModules.require(source);
        return undefined;
      }
      const outer = environment.evaluate(source.asCommonJs(scope.names));
      const run = outer(esModules.importFor(source), ...scope.values) as (...all: unknown[]) => unknown;
      const result = environment.loading(
        file,
        run.bind(this.exports, this.exports, requireFor(this), this, path, dirname(path)),
      );
      environment.loaded?.(file, () => this.exports);
      return result;
    }

    static _load(specifier: string, parent: Parent | null | undefined, isMain = false): unknown {
      const path = Module._resolveFilename(specifier, parent, isMain);
      if (!isAbsolute(path)) return environment.builtin(path.replace(/^node:/, ''));
      const known = Module._cache[path];
      if (known !== undefined) return known.exports;
      const outside = environment.outside(environment.fileOf(path));
      if (outside !== undefined) return outside;
      const module = new Module(path, parent);
      if (isMain) main = Object.assign(module, { id: '.' });
      Module._cache[path] = module;
      try {
        module.load(path);
      } finally {
        // Use `finally` rather than `catch`, so that a debugger still stops where the error was thrown.
        if (!module.loaded) delete Module._cache[path];
      }
      return module.exports;
    }

    static _resolveFilename(
      specifier: string,
      parent?: Parent | null,
      _isMain?: boolean,
      options?: { paths?: string[] },
    ): string {
      if (isBuiltin(specifier) && sources.resolver.replacementOf(specifier) === undefined) return specifier;
      const from = parent?.filename ?? '/[eval]';
      const real = isAbsolute(specifier) ? environment.fileOf(specifier) : specifier;
      const folders = options?.paths?.map((path) => environment.fileOf(path)) ?? [
        dirname(environment.fileOf(from)),
      ];
      const all = folders.map((folder) => sources.resolver.resolve(real, folder, 'require'));
      if (options?.paths === undefined && !isPath(specifier) && typeof all[0] !== 'string')
        all.push(
          ...addedFolders(parent).map((added) =>
            sources.resolver.resolve(join(added, specifier), added, 'require'),
          ),
        );
      const found = all.find((resolved) => typeof resolved === 'string') ??
        all[0] ?? { miss: 'MODULE_NOT_FOUND' };
      if (typeof found === 'string') return isAbsolute(found) ? environment.pathOf(found) : found;
      const writtenFile = isPath(specifier)
        ? findWritten(paths.resolve(dirname(from), specifier))
        : undefined;
      if (writtenFile === undefined) throw missError(found.miss, specifier, from, false);
      return writtenFile;
    }

    static _initPaths(): void {
      const folders = environment.nodePath?.()?.split(':').filter(Boolean) ?? [];
      Module.globalPaths = folders.map((folder) => paths.resolve('/', folder));
    }

    static _nodeModulePaths(folder: string): string[] {
      return [...packageFoldersFrom(folder, paths)];
    }

    static createRequire(from: string | URL) {
      const path = String(from).startsWith('file:') ? paths.fromUrl(String(from)) : String(from);
      const filename = path.endsWith('/') || path.endsWith(paths.sep) ? `${path}noop.js` : path;
      return requireFor(Object.assign(new Module(filename), { filename }));
    }
  }

  function requireFor(module: CommonJsModule) {
    const require = (specifier: string): unknown => module.require(specifier);
    const find = (specifier: string, options?: { paths?: string[] }) =>
      Module._resolveFilename(specifier, module, false, options);
    find.paths = (specifier: string) => (isBuiltin(specifier) ? null : module.paths);
    require.resolve = find;
    require.main = main;
    require.extensions = Module._extensions;
    require.cache = Module._cache;
    return require;
  }

  /** The real folders in which a program wants packages to be looked for, after the usual ones. */
  function addedFolders(parent: Parent | null | undefined): string[] {
    const usual = packageFoldersFrom(dirname(parent?.filename ?? '/'), paths);
    const added = (parent?.paths ?? []).filter((folder) => !usual.includes(folder));
    return [...added, ...Module.globalPaths].map((folder) => environment.fileOf(paths.resolve('/', folder)));
  }

  function findWritten(base: string): string | undefined {
    if (isInPackage(base)) return undefined;
    const path = ['', '.js', '.json', '/index.js']
      .map((end) => base + end)
      .find((candidate) => environment.read(candidate) !== undefined);
    if (path !== undefined) written.add(path);
    return path;
  }

  const readSource = (path: string): string =>
    (written.has(path) ? environment.read(path) : undefined) ?? sources.text(environment.fileOf(path));

  /** A program may have changed its own JSON files. Those of packages never change. */
  function parseJson(path: string): unknown {
    const text = (isInPackage(path) ? undefined : environment.read(path)) ?? readSource(path);
    try {
      return global.JSON.parse(text.replace(/^\uFEFF/, ''));
    } catch (error) {
      throw Object.assign(error as Error, { message: `${path}: ${(error as Error).message}` });
    }
  }

  Module._initPaths();
  return { Module, requireFor, main: () => main };
}

const packageFolders = new Map<string, readonly string[]>();

function packageFoldersFrom(folder: string, paths: PathRules): readonly string[] {
  if (!packageFolders.has(folder)) {
    const outer = foldersFrom(folder).filter((ancestor) => !ancestor.endsWith('node_modules'));
    packageFolders.set(
      folder,
      outer.map((ancestor) => paths.join(ancestor, 'node_modules')),
    );
  }
  return packageFolders.get(folder)!;
}
