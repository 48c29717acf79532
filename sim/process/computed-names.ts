/**
 * Modules that a program loads by a name that it computes: a folder of routes, or the template engine of Express. Only the
 * running program knows these names. So a run that needs such a module starts again, with a program that contains it.
 */
import { createHash } from 'node:crypto';
import { createRequire, isBuiltin } from 'node:module';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Plugin } from 'esbuild';
import { interrupt, unguarded } from '../guards/guards.ts';
import { inOneFile } from '../loader/bundle.ts';
import { cached, fromCache } from '../loader/cache.ts';
import { ModuleError } from '../loader/module-error.ts';
import type { Project } from './project.ts';

/** `require` of a process. `compile.ts` adds the folder of the calling module wherever a name is computed. */
export interface Require {
  (name: string): unknown;
  /** The modules with computed names that the program contains, by kind of call, folder and name. */
  computed: Readonly<Record<string, () => unknown>>;
  from(folder: string): (name: string) => unknown;
  importFrom(folder: string): (name: string | URL) => Promise<unknown>;
}

interface Wanted {
  readonly kind: 'require' | 'import';
  /** A package, or an absolute path. */
  readonly name: string;
  /** The folder of the calling module. */
  readonly folder: string;
  /** Why it cannot be compiled. */
  failure?: string | undefined;
}

/** The function `require` of a process, by a name that no module declares. */
export const loader = '__loader';

const inTable = 'computed-names';

const missing = (name: string): string => `Cannot find module '${name}'`;

/** The modules with computed names that a program has needed so far, in any run. */
export class ComputedNames {
  readonly #project: Project;
  readonly #compile: () => Promise<void>;
  readonly #wanted = new Map<string, Wanted>();
  /** Those that the program does not contain yet. */
  readonly #lacking = new Map<string, Wanted>();

  /** Where other threads find what this one has learned. */
  readonly #cache: string;

  /**
   * @param program an absolute path
   * @param compile compiles the program, with `plugin`
   */
  constructor(program: string, project: Project, compile: () => Promise<void>) {
    this.#cache = `${createHash('sha256').update(program).digest('hex').slice(0, 16)}-names.json`;
    this.#project = project;
    this.#compile = compile;
  }

  /** Compiles the program for the first time, with the modules that earlier runs have needed. */
  async begin(): Promise<void> {
    const known = JSON.parse((await fromCache(this.#cache)) ?? '[]') as [string, Wanted][];
    for (const [key, wanted] of known) this.#wanted.set(key, wanted);
    if (known.length > 0 && (await failureOf(this.#compile())) === undefined) return;
    this.#wanted.clear();
    await this.#compile();
  }

  /**
   * @param builtin loads a built-in module
   * @param properties what all functions `require` of the process have
   */
  requireOf(builtin: (name: string) => unknown, properties: object): Require {
    const load = (kind: Wanted['kind'], folder: string, name: string): unknown => {
      if (isBuiltin(name)) return builtin(name);
      const isPath = /^(\.{0,2}\/|\.{1,2}$)/.test(name);
      const wanted = isPath ? { kind, folder: '/', name: resolve(folder, name) } : { kind, folder, name };
      const key = Object.values(wanted).join(' ');
      const found = require.computed[key];
      if (found !== undefined) return found();
      this.#lacking.set(key, wanted);
      interrupt(() => this.#extend());
      return standIn();
    };
    const from = (folder: string) =>
      Object.assign((name: string) => load('require', folder, name), {
        ...properties,
        resolve: (name: string) => (isBuiltin(name) ? name : this.#pathOf(folder, name)),
      });
    const importFrom = (folder: string) => async (name: string | URL) => {
      const text = String(name);
      const module = load('import', folder, text.startsWith('file:') ? fileURLToPath(text) : text);
      return isBuiltin(text) ? Object.create(module as object, { default: { value: module } }) : module;
    };
    const constant = (name: string) => {
      if (isBuiltin(name)) return builtin(name);
      throw Object.assign(new Error(missing(name)), { code: 'MODULE_NOT_FOUND' });
    };
    const require: Require = Object.assign(constant, { ...properties, computed: {}, from, importFrom });
    return require;
  }

  get areNone(): boolean {
    return this.#wanted.size === 0;
  }

  /** Adds the modules to a program, which loads them when it asks for them. */
  get plugin(): Plugin {
    const all = [...this.#wanted];
    const entries = all.map(([key, { kind, failure }], index) => {
      const load = `${kind}("${inTable}:${index}")`;
      const broken = `{ throw new SyntaxError(${JSON.stringify(failure)}); }`;
      return `${JSON.stringify(key)}: () => ${failure === undefined ? load : broken}`;
    });
    return {
      name: 'computed names',
      setup: (building) => {
        if (all.length === 0) return;
        building.initialOptions.inject = [inTable];
        building.onResolve({ filter: new RegExp(`^${inTable}$`) }, () => ({
          path: inTable,
          namespace: inTable,
        }));
        building.onResolve({ filter: new RegExp(`^${inTable}:`) }, async ({ path, kind }) => {
          const { name, folder } = all[Number(path.slice(inTable.length + 1))]![1];
          const found = await building.resolve(name.startsWith('/') ? this.#project.fileOf(name) : name, {
            kind,
            resolveDir: this.#project.fileOf(folder),
          });
          return found.errors.length === 0 ? found : { path: name, namespace: inTable };
        });
        building.onLoad({ filter: /^/, namespace: inTable }, ({ path }) => ({
          contents:
            path === inTable
              ? `${loader}.computed = {${entries.join()}};`
              : `throw Object.assign(new Error(${JSON.stringify(missing(path))}), { code: 'MODULE_NOT_FOUND' });`,
        }));
      },
    };
  }

  async #extend(): Promise<void> {
    const lacking = [...this.#lacking.values()];
    for (const [key, wanted] of this.#lacking) this.#wanted.set(key, wanted);
    this.#lacking.clear();
    const failure = await failureOf(this.#compile());
    if (failure !== undefined) {
      for (const wanted of lacking) {
        if (!wanted.name.startsWith('/')) continue;
        const own = await failureOf(inOneFile(this.#project.fileOf(wanted.name), {}));
        if (own?.problems[0]?.code !== 'not-found') wanted.failure = own?.message;
      }
      const isExplained = lacking.some((wanted) => wanted.failure !== undefined);
      if (!isExplained) for (const wanted of lacking) wanted.failure = failure.message;
      await this.#compile();
    }
    const working = [...this.#wanted].filter(([, wanted]) => wanted.failure === undefined);
    await cached(this.#cache, JSON.stringify(working));
  }

  #pathOf(folder: string, name: string): string {
    const { resolve: find } = createRequire(join(this.#project.fileOf(folder), 'any.js'));
    return this.#project.pathOf(
      unguarded(() => find(name.startsWith('/') ? this.#project.fileOf(name) : name)),
    );
  }
}

/** Why modules cannot be compiled; undefined if they can. */
const failureOf = (compiling: Promise<unknown>): Promise<ModuleError | undefined> =>
  compiling.then(
    () => undefined,
    (error: unknown) => {
      if (error instanceof ModuleError) return error;
      throw error;
    },
  );

/** More uses of one stand-in are probably an endless loop. */
const usesMax = 100_000;

/** Takes the place of a module until the run ends, so that the program goes on and names the next one. */
function standIn(): unknown {
  let uses = 0;
  const any: unknown = new Proxy(function any() {}, {
    get(_, key) {
      uses += 1;
      if (uses > usesMax) throw new Error('the run starts again');
      if (key === Symbol.toPrimitive) return () => '';
      return key === 'then' ? undefined : any;
    },
    apply: () => any,
    construct: () => any as object,
  });
  return any;
}
