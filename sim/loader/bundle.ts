/**
 * Turns a module in TypeScript or JavaScript, and everything it imports by relative path, into one file that Node can
 * import. Packages are not bundled: imports of them name the file that the importer would have resolved. `skerry` and `skerry/*`
 * refer to this installation, so that a user's module and the simulator share their classes.
 */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { basename, dirname, resolve, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { BuildFailure, BuildOptions, Loader, Metafile, Plugin } from 'esbuild';
import { resolveOwn, runsFromSource } from '../installation.ts';
import type { Problem } from '../scenario/problem.ts';
import type { Mutant } from '../search/mutation.ts';
import { cached } from './cache.ts';
import { instantiable } from './instances.ts';
import { ModuleError, near } from './module-error.ts';

export interface Bundle {
  /** The bundled file, ready to import. */
  readonly url: string;
  /** SHA-256 of the program in hexadecimal. It does not depend on where the files are. */
  readonly hash: string;
  /** The source files, relative to the folder of the entry, sorted. */
  readonly modules: readonly string[];
  /** Whether the file exports a function `instance`, which runs the program and returns its exports. */
  readonly isFunction: boolean;
  /** The bugs that it contains. */
  readonly mutants: readonly Mutant[];
}

/** Plants bugs in the code of a bundle. `folder` is the base of relative paths in its source map. */
export type Plant = (
  code: string,
  map: string,
  folder: string,
) => Promise<{ readonly code: string; readonly mutants: readonly Mutant[] }>;

/**
 * @param file the entry, an absolute path; problems call it by its path from the working directory
 * @param hasInstances the file exports a function `instance` in place of the program's exports, if that is possible
 * @param plant plants bugs in it
 * @throws ModuleError a file is missing or has a syntax error
 */
export async function bundle(file: string, hasInstances = false, plant?: Plant): Promise<Bundle> {
  const folder = dirname(file);
  const outside = new Map<string, string>();
  const plugins = [connections(outside), ownPlaces()];
  const { code: built, map, metafile } = await inOneFile(file, { conditions: [], plugins });
  const hash = createHash('sha256')
    .update(portable(built, folder, outside))
    .digest('hex');
  const { code, mutants } = (await plant?.(built, map, folder)) ?? { code: built, mutants: [] };
  const imports = Object.values(metafile.outputs).flatMap((one) => one.imports);
  const paths = imports.flatMap(({ path, kind }) => (kind === 'import-statement' ? [path] : []));
  const asFunction = hasInstances ? await instantiable(code, map, [...new Set(paths)]) : undefined;
  const program = asFunction ?? { code, map };
  return {
    url: await stored(`${basename(file)}.mjs`, program.code, withAbsoluteSources(program.map, folder)),
    hash,
    modules: Object.keys(metafile.inputs).sort(),
    isFunction: asFunction !== undefined,
    mutants: mutants.map((mutant) => ({ ...mutant, file: near(mutant.file) })),
  };
}

/**
 * Puts a module and everything it imports into one ES module, with a source map.
 * @throws ModuleError a file is missing or has a syntax error
 */
export async function inOneFile(
  file: string,
  options: Pick<BuildOptions, 'conditions' | 'plugins' | 'external' | 'keepNames'>,
): Promise<{ code: string; map: string; metafile: Metafile }> {
  const folder = dirname(file);
  // Only users' modules need esbuild, and it takes longer to load than most of skerry.
  const { build } = await import('esbuild');
  const built = await build({
    ...options,
    entryPoints: [file],
    absWorkingDir: folder,
    bundle: true,
    write: false,
    outdir: folder,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    sourcemap: 'external',
    sourcesContent: true,
    metafile: true,
    logLevel: 'silent',
  }).catch((error: BuildFailure) => {
    if (!Array.isArray(error.errors)) throw error;
    const optional = missingInPackages(error);
    if (optional.length < error.errors.length) throw new ModuleError(problemsOf(error, folder));
    return optional;
  });
  if (Array.isArray(built)) {
    return inOneFile(file, { ...options, external: [...(options.external ?? []), ...built] });
  }
  const { outputFiles, metafile } = built;
  const [map, code] = [true, false].map(
    (isMap) => outputFiles.find(({ path }) => path.endsWith('.map') === isMap)!.text,
  ) as [string, string];
  return { code, map, metafile };
}

/** Resolves imports: skerry from this installation, packages as the importer would, everything else into the bundle. */
function connections(outside: Map<string, string>): Plugin {
  return {
    name: 'connections',
    setup(building) {
      building.onResolve({ filter: /^[^./]/ }, async (asked) => {
        const { path, kind, resolveDir, pluginData, namespace } = asked;
        if (pluginData === connections || kind === 'entry-point' || /^([A-Za-z]:|node:|data:|#)/.test(path))
          return;
        if (path === 'skerry' || path.startsWith('skerry/')) {
          const own = resolveOwn(path);
          if (own === undefined) return { errors: [{ text: `skerry exports no "${path}"` }] };
          return runsFromSource ? { path: own } : external(own, path);
        }
        const found = await building.resolve(path, { kind, resolveDir, namespace, pluginData: connections });
        // Built-in modules, and errors, which esbuild reports best itself.
        if (found.external || found.errors.length > 0) return found;
        return found.path.includes(`${sep}node_modules${sep}`) ? external(found.path, path) : found;
      });
    },
  };
  function external(path: string, specifier: string) {
    const { href } = pathToFileURL(path);
    outside.set(href, specifier);
    return { path: href, external: true };
  }
}

const loaders: Readonly<Record<string, Loader>> = {
  ts: 'ts',
  mts: 'ts',
  cts: 'ts',
  js: 'js',
  mjs: 'js',
  cjs: 'js',
};

/** The beginning of a module up to its first statement: comments, and the directive that must come first. */
const head = /^(?:#!.*|\s+|\/\/.*|\/\*[\s\S]*?\*\/|(['"])use strict\1;?)*/;

/**
 * Calls such as `require('./routes/' + name)`. For these, esbuild would add every file of the folder, of whatever kind. Programs load
 * what they need, see `process/computed-names.ts`.
 */
const patterns = /\b(require|import)\(\s*(?=(['"])\.{1,2}\/[^'"\n]*\2\s*\+|`\.[^`]*\$\{)/g;

/**
 * Each module keeps its own `import.meta.url`, `__dirname` and the like in the bundle.
 * @param pathOf what the program sees as the path of a file
 * @param main the file for which `require.main` is `module`
 * @param translated the text of a file as it is compiled
 */
export const ownPlaces = (
  pathOf = (file: string): string => file,
  main?: string,
  translated = (text: string, _file: string): string => text,
): Plugin => ({
  name: 'own places',
  setup(building) {
    building.onLoad({ filter: /\.[cm]?[jt]s$/, namespace: 'file' }, async ({ path }) => {
      const written = await readFile(path, 'utf8');
      const text = translated(written, path);
      if (
        text === written &&
        !/import\.meta\.|__(dir|file)name|require\.main/.test(text) &&
        text.search(patterns) < 0
      )
        return undefined;
      const filename = pathOf(path);
      const own = {
        url: pathToFileURL(filename).href,
        dirname: dirname(filename),
        filename,
        main: path === main,
      };
      const variables = `var __dirname = ${JSON.stringify(own.dirname)}, __filename = ${JSON.stringify(filename)};`;
      const isDeclared = /\b(const|let|var)\s+__(dir|file)name\b/.test(text);
      const contents = text
        .replace(/\bimport\.meta\.(url|dirname|filename|main)\b/g, (_, key: keyof typeof own) =>
          JSON.stringify(own[key]),
        )
        .replace(main === undefined ? /$^/ : patterns, "$1(Object('') + ")
        .replace(/\brequire\.main\b/g, (whole) => (path === main ? 'module' : whole))
        .replace(head, (whole) => (isDeclared || !/__(dir|file)name/.test(text) ? whole : whole + variables));
      return { contents, loader: loaders[path.slice(path.lastIndexOf('.') + 1)]!, resolveDir: dirname(path) };
    });
  },
});

/** The program without paths of this machine. */
function portable(code: string, folder: string, outside: ReadonlyMap<string, string>): string {
  let text = code;
  for (const [href, specifier] of outside) text = text.replaceAll(href, specifier);
  return text.replaceAll(pathToFileURL(folder).href, 'file:.').replaceAll(folder, '.');
}

/** A source map with absolute sources, so that stack traces name the user's files. */
export function withAbsoluteSources(map: string, folder: string): string {
  const parsed = JSON.parse(map) as { sources: string[] };
  parsed.sources = parsed.sources.map((source) => pathToFileURL(resolve(folder, source)).href);
  return JSON.stringify(parsed);
}

/**
 * Writes a program and its source map to a file that Node can import, and returns its URL.
 * @param title the end of its name; the beginning is a hash of the content
 */
export async function stored(title: string, code: string, map: string): Promise<string> {
  const inline = Buffer.from(map).toString('base64');
  const text = `${code}//# sourceMappingURL=data:application/json;base64,${inline}\n`;
  const name = `${createHash('sha256').update(text).digest('hex').slice(0, 16)}-${title}`;
  return pathToFileURL(await cached(name, text)).href;
}

const missingName = /^Could not resolve "(.+)"$/;

/** What packages import although it is not installed, such as drivers for other databases. They may never need it. */
const missingInPackages = ({ errors }: BuildFailure): string[] =>
  errors.flatMap(({ text, location }) => {
    const [, name] = missingName.exec(text) ?? [];
    return name !== undefined && /(^|\/)node_modules\//.test(location?.file ?? '') ? [name] : [];
  });

function problemsOf({ errors }: BuildFailure, folder: string): Problem[] {
  return errors.map(({ text, location, notes }) => {
    const [, missing] = missingName.exec(text) ?? [];
    if (missing !== undefined && location === null) {
      return { file: near(resolve(folder, missing)), code: 'not-found', message: 'there is no such file' };
    }
    const file = location === null ? folder : resolve(folder, location.file);
    const place = location !== null && { line: location.line, column: location.column + 1 };
    const hint = notes[0]?.text;
    // esbuild advises to leave the package out of the bundle, which is no help here.
    if (missing !== undefined && hint?.includes('as external')) {
      const [name] = /^(@[^/]+\/)?[^/]+/.exec(missing) ?? [missing];
      const message = `the package "${name}" was not found`;
      return { file: near(file), ...place, code: 'invalid-file', message, hint: `run npm install ${name}` };
    }
    return {
      file: near(file),
      ...place,
      code: 'invalid-file',
      message: text,
      ...(hint !== undefined && hint !== '' && { hint }),
    };
  });
}
