/**
 * Node's own JavaScript on simulated system calls. Modules such as `fs` and `http` are JavaScript on top of small native
 * *bindings*. A process evaluates the JavaScript of the running Node again, with bindings that are simulated. So classes, checks of
 * arguments and error messages are those of that version of Node, and nothing that a process changes in them reaches another.
 */

import { compileFunction } from 'node:vm';
import { unguarded } from '../../sandbox/guards/guards.ts';
import { nodeInternals, type Untyped } from '../../sandbox/modules/node-internals.ts';
import { knownBindings, stubMissing } from './missing-bindings.ts';

/** A real module or binding with some of its members replaced. */
export const derive = (real: object, overrides: object): Untyped =>
  Object.create(real, Object.getOwnPropertyDescriptors(overrides));

/** A class whose constructor has its first arguments already. Unlike a bound function, it has the `prototype` of the class. */
export const bindClass = (Class: Untyped, ...args: unknown[]): unknown =>
  Object.defineProperty(Class.bind(undefined, ...args), 'prototype', { value: Class.prototype });

/**
 * Factories of modules or bindings, by name. `below` returns the module as it would be without this part: from an
 * earlier part, or the real one.
 */
type Factories = Readonly<Record<string, (below: () => Untyped) => unknown>>;

/** What one area, such as files, adds to the library of a process. Each function is called once, on first use. */
export interface LibraryPart {
  /** The modules that the process evaluates again. All others are the real ones. */
  readonly copies?: RegExp;
  /** The replacements that copied modules get when they require these modules. */
  readonly modules?: Factories;
  /** The replacements that copied modules get from `internalBinding`. */
  readonly bindings?: Factories;
}

/** What the copies of Node's modules see of their process. */
export interface LibraryScope {
  readonly process: object;
  /** Replaces members of `primordials`, such as `DateNow`. */
  readonly primordials?: object;
  /** Global variables for the packages that Node bundles, such as undici. Node's own modules use none. */
  readonly globals?: () => Readonly<Record<string, unknown>>;
}

type ModuleFunction = (...parameters: unknown[]) => void;
const parameters = ['exports', 'require', 'module', 'process', 'internalBinding', 'primordials'];
const compiled = new Map<string, ModuleFunction>();

function compile(id: string, globals: readonly string[]): ModuleFunction {
  const key = [id, ...globals].join();
  if (!compiled.has(key)) {
    const builtins = nodeInternals().binding('builtins');
    compiled.set(
      key,
      // Node gives the scripts that start it other parameters.
      globals.length === 0 && !id.startsWith('internal/bootstrap/')
        ? builtins.compileFunction(id)
        : compileFunction(builtins.natives[id], [...parameters, ...globals], { filename: `node:${id}` }),
    );
  }
  return compiled.get(key)!;
}

/** The built-in modules of one process. */
export class NodeLibrary {
  readonly #scope: LibraryScope;
  readonly #parts: LibraryPart[] = [];
  readonly #modules = new Map<string, { exports: unknown }>();
  readonly #bindings = new Map<string, unknown>();
  #primordials: object | undefined;

  constructor(scope: LibraryScope) {
    this.#scope = scope;
    // Node's own function would load the real modules.
    const defineLazyProperties = this.#defineLazyProperties.bind(this);
    this.add({ modules: { 'internal/util': (below) => derive(below(), { defineLazyProperties }) } });
  }

  /** The object that the copies of Node's modules see as `process`. */
  get process(): Untyped {
    return this.#scope.process;
  }

  /** Adds a part to the library. Later parts take precedence. */
  add(part: LibraryPart): this {
    this.#parts.unshift(part);
    for (const id of Object.keys(part.modules ?? {})) this.#modules.delete(id);
    return this;
  }

  readonly require = (name: string): Untyped => {
    const id = name.startsWith('node:') ? name.slice('node:'.length) : name;
    const known = this.#modules.get(id);
    if (known !== undefined) return known.exports;
    const create = this.#layered('modules', id, () => nodeInternals().require(id));
    if (create === undefined) {
      // A real module is not remembered: a later part may replace it.
      return this.#parts.some(({ copies }) => copies?.test(id))
        ? this.evaluate(id)
        : // Some use randomness while they load, which happens once and is no part of any run.
          unguarded(() => nodeInternals().require(id));
    }
    const exports = create();
    this.#modules.set(id, { exports });
    return exports;
  };

  readonly binding = (name: string): Untyped => {
    if (!this.#bindings.has(name)) {
      const real = nodeInternals().binding(name);
      const create = this.#layered('bindings', name, () => real);
      if (create === undefined && knownBindings.has(name)) return real;
      this.#bindings.set(name, stubMissing(name, create?.() ?? {}, real));
    }
    return this.#bindings.get(name);
  };

  /**
   * Makes the copy of a module. For entries of `modules` that change the copy afterwards.
   * @param overrides replaces members of `primordials` for this module only
   */
  evaluate(id: string, overrides?: object): Untyped {
    const { process, primordials = {} } = this.#scope;
    this.#primordials ??= derive(nodeInternals().primordials, primordials);
    const globals = (id.startsWith('internal/deps/') && this.#scope.globals?.()) || {};
    const module = { exports: {} };
    this.#modules.set(id, module);
    const seen = overrides === undefined ? this.#primordials : derive(this.#primordials!, overrides);
    const given = [module.exports, this.require, module, process, this.binding, seen];
    compile(id, Object.keys(globals))(...given, ...Object.values(globals));
    return module.exports;
  }

  /** Undefined if no part has a factory with this name. */
  #layered(kind: 'modules' | 'bindings', name: string, real: () => unknown): (() => unknown) | undefined {
    if (!this.#parts.some((part) => part[kind]?.[name] !== undefined)) return undefined;
    const factories = this.#parts.flatMap((part) => part[kind]?.[name] ?? []);
    return factories.reduceRight<() => unknown>((below, create) => () => create(below), real);
  }

  #defineLazyProperties(target: object, id: string, keys: readonly string[], enumerable = true): void {
    for (const key of keys) defineLazy(target, key, () => this.require(id)[key], enumerable);
  }
}

/** An ordinary property whose value is made when it is first read. */
export function defineLazy(owner: object, key: string, create: () => unknown, enumerable = true): void {
  const set = (value: unknown) => {
    Reflect.defineProperty(owner, key, { value, writable: true, configurable: true, enumerable });
    return value;
  };
  let made: { readonly value: unknown } | undefined;
  const get = () => {
    made ??= { value: set(create()) };
    return made.value;
  };
  Reflect.defineProperty(owner, key, { get, set, configurable: true, enumerable });
}
