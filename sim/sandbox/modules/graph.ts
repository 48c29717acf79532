/**
 * How ES modules are connected. It is the same for all processes, and decides how each module is compiled: an import that cannot
 * change becomes a constant. The others are looked up at each use, through `with`.
 */
import { unguarded } from '../guards/guards.ts';
import { SourceError } from './module-error.ts';
import type { Resolution } from './resolver.ts';
import { type Compiled, commonJsNames, kindOf, type SourceFile, type SourceFiles } from './sources.ts';
import { type Imported, names } from './syntax.ts';

/** An ES module, ready to run. */
export interface Linked {
  /** Whether it imports itself through others. Its function is then a generator, which pauses once it has declared its exports. */
  readonly isInCycle: boolean;
  readonly constants: readonly Imported[];
  readonly live: readonly (readonly [local: string, Imported])[];
  readonly compiled: Compiled;
}

/** The variable behind an export. `foreign`: it may come from a module of another kind, whose exports are not known yet. */
type Origin = { readonly isReassigned: boolean } | 'foreign' | undefined;

export class ModuleGraph {
  readonly #sources: SourceFiles;
  readonly #isOutside: (file: string) => boolean;
  readonly #requests = new WeakMap<SourceFile, readonly Resolution[]>();
  readonly #linked = new WeakMap<SourceFile, Linked>();
  readonly #cycles = new WeakMap<SourceFile, boolean>();

  /** @param isOutside whether Node itself loads a file */
  constructor(sources: SourceFiles, isOutside: (file: string) => boolean = () => false) {
    this.#sources = sources;
    this.#isOutside = isOutside;
  }

  /** What each import of an ES module resolves to. */
  requestsOf(source: SourceFile): readonly Resolution[] {
    let found = this.#requests.get(source);
    if (found === undefined) {
      found = source.interface!.requests.map(({ specifier }) => this.resolve(specifier, source));
      this.#requests.set(source, found);
    }
    return found;
  }

  /** @param specifier the specifier of an import, which is parsed as a URL */
  resolve(
    specifier: string,
    { folder, isLikeCommonJs }: Pick<SourceFile, 'folder' | 'isLikeCommonJs'>,
  ): Resolution {
    const { resolver } = this.#sources;
    const path = /^[./]/.test(specifier) ? decodeURIComponent(specifier.replace(/[?#].*/, '')) : specifier;
    const required = isLikeCommonJs ? resolver.resolve(path, folder, 'require') : undefined;
    return typeof required === 'string' ? required : resolver.resolve(path, folder, 'import');
  }

  /**
   * The ES module in a file; undefined if it is of another kind.
   * @throws SourceError
   */
  moduleIn(file: Resolution): SourceFile | undefined {
    if (typeof file !== 'string' || kindOf(file) !== 'code' || this.#isOutside(file)) return undefined;
    const source = this.#sources.get(file);
    return source.interface && source;
  }

  /**
   * @param scope further names that the module gets from outside
   * @throws SourceError it imports a name that is not exported, or needs a module with a syntax error
   */
  link(source: SourceFile, scope: string): Linked {
    let linked = this.#linked.get(source);
    if (linked === undefined) {
      linked = unguarded(() => this.#link(source, scope));
      this.#linked.set(source, linked);
    }
    return linked;
  }

  #link(source: SourceFile, scope: string): Linked {
    const { imports, reexports, exports, awaits } = source.interface!;
    if (!this.#cycles.has(source)) this.#findCycles(source, []);
    const isInCycle = this.#cycles.get(source)!;
    if (!source.isTyped)
      for (const [, imported] of [...imports, ...reexports]) this.#mustExist(source, imported);
    const isLive = ([, imported]: (typeof imports)[number]): boolean => {
      const origin = this.#originOf(source, imported);
      return isInCycle || (typeof origin === 'object' && origin.isReassigned);
    };
    const [live, constants] = [imports.filter(isLive), imports.filter((binding) => !isLive(binding))];
    const parameters = [
      '$module',
      names.import,
      names.meta,
      ...(source.isTyped && source.mentionsCommonJs ? [commonJsNames] : []),
      scope,
    ];
    const head = [
      `(function (${parameters.join(', ')}) {`,
      live.length > 0 ? 'with ($module.live)' : '',
      `return ${awaits ? 'async' : ''} function${isInCycle ? '*' : ''} () { 'use strict';`,
      `$module.declare([${exports.map(([, local]) => `() => ${local}`)}]);`,
      isInCycle ? 'yield;' : '',
      ...constants.map(([local], index) => `const ${local} = $module.constant(${index});`),
    ].join(' ');
    return {
      isInCycle,
      live,
      constants: constants.map(([, imported]) => imported),
      compiled: source.compile(head),
    };
  }

  /**
   * Tarjan, "Depth-first search and linear graph algorithms" (1972), section 4.
   * @returns the lowest index of `open` that the module reaches
   */
  #findCycles(source: SourceFile, open: SourceFile[]): number {
    const index = open.push(source) - 1;
    let lowest = Number.POSITIVE_INFINITY;
    for (const file of this.requestsOf(source)) {
      const next = this.moduleIn(file);
      if (next === undefined || this.#cycles.has(next)) continue;
      const at = open.indexOf(next);
      lowest = Math.min(lowest, at >= 0 ? at : this.#findCycles(next, open));
    }
    if (lowest < index) return lowest;
    for (const member of open.splice(index)) this.#cycles.set(member, lowest === index);
    return Number.POSITIVE_INFINITY;
  }

  #mustExist(source: SourceFile, imported: Imported): void {
    if (this.#originOf(source, imported) !== undefined) return;
    const { specifier, line, column } = source.interface!.requests[imported.from]!;
    const message = `The requested module '${specifier}' does not provide an export named '${imported.name}'`;
    throw new SourceError(message, source.file, line, column);
  }

  #originOf(importer: SourceFile, { from, name }: Imported, seen = new Set<string>()): Origin {
    if (name === null) return { isReassigned: false };
    const source = this.moduleIn(this.requestsOf(importer)[from]!);
    if (source === undefined) return 'foreign';
    const key = `${source.file}\0${name}`;
    if (seen.has(key)) return undefined;
    seen.add(key);
    const { exports, reexports, stars, reassigned } = source.interface!;
    const declared = exports.find(([exported]) => exported === name);
    if (declared !== undefined) return { isReassigned: reassigned.includes(declared[1]) };
    const passed = reexports.find(([exported]) => exported === name);
    if (passed !== undefined) return this.#originOf(source, passed[1], seen);
    const origins =
      name === 'default' ? [] : stars.map((star) => this.#originOf(source, { from: star, name }, seen));
    return origins.find((origin) => typeof origin === 'object') ?? origins.find(Boolean);
  }
}
