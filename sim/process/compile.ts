/**
 * Turns an ordinary Node program into a module that can be started again and again, each time as a process of its own. The
 * program and its packages become one CommonJS function. Its parameters replace the global variables that would show real
 * time, randomness or the outside world; `guards.ts` reports whatever it uses besides.
 */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { SourceMap } from 'node:module';
import { basename, dirname, resolve } from 'node:path';
import { type Node, parse } from 'acorn';
import { full } from 'acorn-walk';
import type { Plugin } from 'esbuild';
import { resolveOwn } from '../installation.ts';
import { inOneFile, ownPlaces, stored, withAbsoluteSources } from '../loader/bundle.ts';
import { remembered } from '../loader/cache.ts';
import { ModuleError, near } from '../loader/module-error.ts';
import { type ComputedNames, loader } from './computed-names.ts';
import { withDecoratedTypes } from './decorators.ts';
import type { Globals } from './globals.ts';
import type { Project } from './project.ts';

export interface Compiled {
  readonly url: string;
  /** SHA-256 of the program in hexadecimal. It does not depend on where the files are. */
  readonly hash: string;
  /** The source files, relative to the folder of the entry, sorted. */
  readonly modules: readonly string[];
}

/** What the module exports: runs the program from its first line. Resolves when it has run to its end. */
export type Start = (globals: Globals) => Promise<void>;

const parameters: readonly (keyof Globals)[] = [
  ...(['require', 'module', 'exports', 'process', 'console', 'global', 'globalThis'] as const),
  ...(['Date', 'Math', 'performance', 'crypto'] as const),
  ...(['fetch', 'AbortSignal', 'WeakRef', 'FinalizationRegistry', 'WebAssembly'] as const),
  ...([
    'setTimeout',
    'clearTimeout',
    'setInterval',
    'clearInterval',
    'setImmediate',
    'clearImmediate',
  ] as const),
];

/**
 * @param file an absolute path
 * @throws ModuleError a file is missing or has a syntax error
 */
export async function compile(file: string, project: Project, names: ComputedNames): Promise<Compiled> {
  const folder = dirname(file);
  // Unlike CommonJS, an ES module allows top-level await.
  let hasDecorators = false;
  const translated = (text: string, path: string): string => {
    const typed = withDecoratedTypes(text, path);
    hasDecorators ||= typed !== text;
    return typed;
  };
  const places = ownPlaces((path) => project.pathOf(path), file, translated);
  const plugins = [places, dataOf(project), ownModules, noAddons, plainNames];
  const build = (more: readonly Plugin[]) =>
    inOneFile(file, { plugins: [...more, ...plugins], keepNames: hasDecorators });
  let built = await build([names.plugin]);
  // Where there are decorators, services and tables are called like their classes, which esbuild may rename.
  if (hasDecorators) built = await build([names.plugin]);
  // What earlier runs have needed does not identify a program.
  const plain = names.areNone ? built : await build([]);
  const body = asFunctionBody(built.code);
  // Parsing takes longer than everything else here, and each worker needs the result.
  const source = [surveyed, namesIn, parameters, body].join('\n');
  const { undeclared, loads } = await remembered('survey', source, () => surveyed(body, near(file)));
  const sources = loads.length === 0 ? undefined : new SourceMap(JSON.parse(built.map));
  const code = withFolders(body, loads, (line, column) => {
    const entry = sources!.findEntry(line, column);
    return 'originalSource' in entry ? dirname(project.pathOf(resolve(folder, entry.originalSource))) : '/';
  });
  const head = [
    `module.exports = ({ ${parameters.join(', ')} }) => { const ${loader} = require;`,
    undeclared.length === 0
      ? ''
      : `var ${undeclared.map((name) => `${name} = globalThis.${name}`).join(', ')};`,
    'return (async function () {',
  ];
  const map = JSON.parse(built.map) as { mappings: string };
  map.mappings = ';'.repeat(head.length) + map.mappings;
  const whole = `${head.join('\n')}\n${code}\n}).call(module.exports);\n};\n`;
  return {
    url: await stored(`${basename(file)}.cjs`, whole, withAbsoluteSources(JSON.stringify(map), folder)),
    hash: createHash('sha256').update(plain.code).digest('hex'),
    modules: Object.keys(plain.metafile.inputs).sort(),
  };
}

/** Programs use this installation of skerry, even if their own packages contain none. */
const ownModules: Plugin = {
  name: 'own modules',
  setup(building) {
    building.onResolve({ filter: /^skerry(\/|$)/ }, ({ path }) => {
      const own = resolveOwn(path);
      return own === undefined ? undefined : { path: own };
    });
  },
};

/** The entry may be a script without a suffix, as programs that are called from a shell. */
const plainNames: Plugin = {
  name: 'plain names',
  setup(building) {
    building.onLoad({ filter: /[\\/][^\\/.]+$/ }, async ({ path }) => ({
      contents: await readFile(path, 'utf8'),
      loader: 'js',
    }));
  },
};

/** A program reads its JSON files when it starts, because it may have changed them. Those of packages never change. */
const dataOf = (project: Project): Plugin => ({
  name: 'data',
  setup(building) {
    building.onLoad({ filter: /\.json$/, namespace: 'file' }, ({ path }) => {
      const own = project.pathOf(path);
      if (own.includes('/node_modules/') || project.find(own) === undefined) return undefined;
      const text = `require('node:fs').readFileSync(${JSON.stringify(own)}, 'utf8')`;
      return { contents: `module.exports = JSON.parse(${text});`, loader: 'js', resolveDir: dirname(path) };
    });
  },
});

const noAddons: Plugin = {
  name: 'no addons',
  setup(building) {
    building.onLoad({ filter: /\.node$/ }, ({ path }) => ({
      errors: [{ text: `${basename(path)} is a native addon, which cannot be simulated` }],
    }));
  },
};

/** Turns a module into the body of a function. Line breaks stay where they are, because the source map refers to lines. */
function asFunctionBody(module: string): string {
  const imports = /^import (?:([\w$]+)(?:, )?)?(?:\* as ([\w$]+)|\{([^}]*)\})?(?: from )?("[^"]+");$/gm;
  return module
    .replace(/^#!/, '//')
    .replace(imports, (_, standard?: string, all?: string, names?: string, path?: string) => {
      const whole = [standard, all].map((name) =>
        name === undefined ? '' : `const ${name} = require(${path});`,
      );
      const parts =
        names === undefined ? '' : `const {${names.replaceAll(' as ', ': ')}} = require(${path});`;
      return `${whole.join('')}${parts}` || `require(${path});`;
    })
    .replace(/^export default /gm, 'module.exports = ')
    .replace(/^export (\{[^}]*\});$/gm, (_, names: string) => names.replace(/[^\n]/g, ''));
}

/** esbuild calls `require` so where it does not know the module. */
const unbound = '__require';

/** Where a program refers to `require` or `import()`, although not by the constant name of a built-in module. */
interface Load {
  readonly start: number;
  readonly isImport: boolean;
}

interface Survey {
  /**
   * The variables that a program assigns without declaring them. In Node they are global, that is, they belong to one
   * process; here several processes share the globals.
   */
  readonly undeclared: readonly string[];
  /** In their order. */
  readonly loads: readonly Load[];
}

function surveyed(code: string, file: string): Survey {
  const declared = new Set<string>(parameters);
  const assigned = new Set<string>();
  const loads = new Map<number, Load>();
  const declare = (pattern: Pattern | null | undefined): void => {
    for (const name of namesIn(pattern)) declared.add(name);
  };
  let tree: Node;
  try {
    tree = parse(code, { ecmaVersion: 'latest', allowAwaitOutsideFunction: true });
  } catch (error) {
    const message = (error as Error).message;
    throw new ModuleError([{ file, code: 'invalid-file', message }]);
  }
  full(tree, (node) => {
    const { type, id, params, param, left, name, start, callee } = node as Pattern;
    if (type === 'AssignmentExpression' || type === 'ForOfStatement' || type === 'ForInStatement') {
      for (const name of namesIn(left)) assigned.add(name);
    }
    if (type === 'ImportExpression') loads.set(start, { start, isImport: true });
    if (type === 'Identifier' && name === unbound) loads.set(start, { start, isImport: false });
    // The name of a built-in module needs no folder. Inner nodes come first.
    if (callee?.name === unbound && code[callee.end + 1] === '"') loads.delete(callee.start);
    if (id?.name === unbound) loads.delete(id.start);
    declare(id);
    declare(param);
    for (const one of params ?? []) declare(one);
  });
  return {
    undeclared: [...assigned].filter((name) => !declared.has(name)).sort(),
    loads: [...loads.values()].sort((one, other) => one.start - other.start),
  };
}

/** @param folderAt the folder of the module from which a line and column come, both counted from 0 */
function withFolders(
  code: string,
  loads: readonly Load[],
  folderAt: (line: number, column: number) => string,
): string {
  const parts: string[] = [];
  let [end, line, lineStart] = [0, 0, 0];
  for (const { start, isImport } of loads) {
    for (let next = code.indexOf('\n', lineStart); next >= 0 && next < start; ) {
      line += 1;
      lineStart = next + 1;
      next = code.indexOf('\n', lineStart);
    }
    const folder = JSON.stringify(folderAt(line, start - lineStart));
    parts.push(code.slice(end, start), `${loader}.${isImport ? 'importFrom' : 'from'}(${folder})`);
    end = start + (isImport ? 'import' : unbound).length;
  }
  return parts.join('') + code.slice(end);
}

/** The fields of the nodes that bind names, as in ESTree. */
interface Pattern extends Node {
  readonly name?: string;
  readonly id?: Pattern | null;
  readonly params?: readonly Pattern[];
  readonly param?: Pattern | null;
  readonly left?: Pattern;
  readonly callee?: Pattern;
  readonly argument?: Pattern;
  readonly value?: Pattern;
  readonly elements?: readonly (Pattern | null)[];
  readonly properties?: readonly Pattern[];
}

function namesIn(pattern: Pattern | null | undefined): string[] {
  switch (pattern?.type) {
    case 'Identifier':
      return [pattern.name!];
    case 'AssignmentPattern':
      return namesIn(pattern.left);
    case 'RestElement':
      return namesIn(pattern.argument);
    case 'Property':
      return namesIn(pattern.value);
    case 'ArrayPattern':
      return pattern.elements!.flatMap(namesIn);
    case 'ObjectPattern':
      return pattern.properties!.flatMap(namesIn);
    default:
      return [];
  }
}
