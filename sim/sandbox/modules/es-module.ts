/** One ES module in one process: its variables, and the order in which it runs (ECMA-262, "Cyclic Module Records"). */

import { propertiesOf } from '../../check/plain.ts';
import type { Linked } from './graph.ts';
import type { SourceFile } from './sources.ts';
import { type Imported, names } from './syntax.ts';

/** Something that an ES module can import. */
export interface Importable {
  /** Runs the module, unless that has happened. Returns a promise if it has to wait for a top-level `await`. */
  evaluate(): Promise<unknown> | undefined;
  /** A function that reads an export; undefined if there is none with this name. */
  getter(name: string, seen?: Importable[]): (() => unknown) | undefined;
  names(seen?: Importable[]): string[];
  namespace(): unknown;
}

/** What the function of a module gets as `$module`; see `graph.ts`. */
export interface ModuleBindings {
  readonly live: object;
  declare(getters: readonly (() => unknown)[]): void;
  constant(index: number): unknown;
}

type Body = () => unknown;

export class EsModule implements Importable {
  readonly #source: SourceFile;
  readonly #linked: Linked;
  readonly #around: (run: Body) => unknown;
  readonly #create: (connections: ModuleBindings) => Body;
  #requests: readonly Importable[] = [];
  readonly #getters = new Map<string, () => unknown>();
  #body: Body | undefined;
  #state: 'new' | 'visiting' | 'started' | 'finished' = 'new';
  #pending: Promise<unknown> | undefined;
  #failure: { readonly error: unknown } | undefined;
  #namespace: object | undefined;

  /** @param around a wrapper that is called to run the module's body */
  constructor(
    source: SourceFile,
    linked: Linked,
    create: (connections: ModuleBindings) => Body,
    around: (run: Body) => unknown,
  ) {
    this.#around = around;
    this.#source = source;
    this.#linked = linked;
    this.#create = create;
  }

  /** @param requests in the order of `Interface.requests` */
  connect(requests: readonly Importable[]): void {
    this.#requests = requests;
    const { isInCycle, live, constants } = this.#linked;
    const { exports, awaits } = this.#source.interface!;
    const variables = Object.create(null);
    for (const [local, imported] of live)
      Object.defineProperty(variables, local, { get: this.#reader(imported) });
    const body = this.#create({
      live: variables,
      declare: (getters) => {
        for (const [index, [name]] of exports.entries()) this.#getters.set(name, getters[index]!);
      },
      constant: (index) => this.#find(constants[index]!)?.(),
    });
    this.#body = body;
    if (!isInCycle) return;
    const steps = body() as Generator;
    steps.next();
    this.#body = awaits ? () => steps.next() : () => void steps.next();
  }

  /** Whether this module, or one that it imports, has a top-level `await`. */
  awaits(seen = new Set<Importable>()): boolean {
    if (seen.has(this)) return false;
    seen.add(this);
    return (
      this.#source.interface!.awaits ||
      this.#requests.some((request) => request instanceof EsModule && request.awaits(seen))
    );
  }

  evaluate(): Promise<unknown> | undefined {
    if (this.#failure !== undefined) throw this.#failure.error;
    if (this.#state !== 'new') return this.#pending;
    this.#state = 'visiting';
    try {
      const waiting = this.#requests
        .map((request) => request.evaluate())
        .filter((promise) => promise !== undefined);
      this.#state = 'started';
      this.#pending = waiting.length === 0 ? this.#run() : Promise.all(waiting).then(() => this.#run());
      return this.#pending;
    } catch (error) {
      this.#failure = { error };
      throw error;
    }
  }

  #run(): Promise<unknown> | undefined {
    const result = this.#around(this.#body!) as Promise<unknown> | undefined;
    if (result !== undefined) return result.then(() => this.#finish());
    this.#finish();
    return undefined;
  }

  #finish(): void {
    this.#state = 'finished';
    this.#pending = undefined;
    const value = this.#getters.get('default')?.();
    if (
      typeof value === 'function' &&
      Object.getOwnPropertyDescriptor(value, 'name')?.value === names.default
    ) {
      Reflect.defineProperty(value, 'name', { value: 'default' });
    }
  }

  getter(name: string, seen: Importable[] = []): (() => unknown) | undefined {
    const getter = this.#getters.get(name);
    if (getter !== undefined) return getter;
    const { exports, reexports, stars } = this.#source.interface!;
    // Through `require` or `import()`, other modules can see this one before it has started.
    if (exports.some(([exported]) => exported === name)) return () => this.#getters.get(name)?.();
    const passed = reexports.find(([exported]) => exported === name);
    if (passed !== undefined) return this.#reader(passed[1]);
    if (name === 'default' || seen.includes(this)) return undefined;
    seen.push(this);
    for (const star of stars) {
      const found = this.#requests[star]!.getter(name, seen);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  names(seen: Importable[] = []): string[] {
    if (seen.includes(this)) return [];
    seen.push(this);
    const { exports, reexports, stars } = this.#source.interface!;
    const all = [...exports, ...reexports].map(([name]) => name);
    for (const star of stars)
      all.push(...this.#requests[star]!.names(seen).filter((name) => name !== 'default'));
    return all;
  }

  namespace(): object {
    if (this.#namespace !== undefined) return this.#namespace;
    const { exports, reassigned } = this.#source.interface!;
    const fixed = exports.filter(([, local]) => this.#state === 'finished' && !reassigned.includes(local));
    this.#namespace = createNamespace(this, new Set(fixed.map(([name]) => name)));
    return this.#namespace;
  }

  /** The exports of the module as they are now, in a plain object. That is much cheaper than a namespace. */
  exports(): Record<string, unknown> {
    const exports: Record<string, unknown> = {};
    for (const name of this.names().sort()) exports[name] = this.getter(name)?.();
    return exports;
  }

  #find({ from, name }: Imported): (() => unknown) | undefined {
    const module = this.#requests[from]!;
    return name === null ? () => module.namespace() : module.getter(name);
  }

  #reader(imported: Imported): () => unknown {
    let getter: (() => unknown) | undefined;
    const read = () => {
      getter ??= this.#find(imported);
      return getter?.();
    };
    if (!this.#source.isLikeCommonJs) return read;
    // Entities and services often import each other, so their decorators may read classes that do not exist yet. Ignore that error.
    return () => {
      try {
        return read();
      } catch {
        return undefined;
      }
    };
  }
}

/** @param fixed the names whose values can no longer change */
function createNamespace(module: Importable, fixed: ReadonlySet<string>): object {
  const namespace = Object.create(null, { [Symbol.toStringTag]: { value: 'Module' } });
  for (const name of [...new Set(module.names())].sort()) {
    const get = module.getter(name) ?? (() => undefined);
    Object.defineProperty(namespace, name, {
      enumerable: true,
      ...(fixed.has(name) ? { value: get() } : { get }),
    });
  }
  return Object.preventExtensions(namespace);
}

/** A module of another kind, as an ES module sees it: CommonJS, JSON or a built-in one. */
export class ForeignModule implements Importable {
  readonly #load: () => unknown;
  readonly #isCompiled: boolean;
  #loaded: { readonly exports: unknown } | undefined;
  #namespace: object | undefined;

  /** @param isCompiled whether the importer follows the conventions of compilers for `default`, rather than those of Node */
  constructor(load: () => unknown, isCompiled: boolean) {
    this.#load = load;
    this.#isCompiled = isCompiled;
  }

  evaluate(): undefined {
    this.#loaded ??= { exports: this.#load() };
    return undefined;
  }

  get #exports(): Record<string, unknown> {
    this.evaluate();
    return propertiesOf(this.#loaded!.exports);
  }

  getter(name: string): (() => unknown) | undefined {
    const exports = this.#exports;
    if (name === 'default' && !(this.#isCompiled && exports.__esModule)) return () => this.#loaded!.exports;
    return name in exports ? () => exports[name] : undefined;
  }

  names(): string[] {
    return ['default', ...Object.keys(this.#exports)];
  }

  namespace(): unknown {
    const exports = this.#exports;
    // Without `esModuleInterop`, `* as` gives the exports themselves, so a program may call a function or use inherited methods.
    const isPlain = Object.getPrototypeOf(Object.getPrototypeOf(exports) ?? Object.prototype) === null;
    if (this.#isCompiled && !isPlain && !(exports.__esModule && 'default' in exports)) {
      this.#namespace ??= new Proxy(exports, {
        get: (_, key) => (key === 'default' ? exports : Reflect.get(exports, key)),
      });
    }
    this.#namespace ??= createNamespace(this, new Set(['default']));
    return this.#namespace;
  }
}
