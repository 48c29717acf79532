/** What a package.json says about modules. The rules are those of "Resolution algorithm specification" in Node's documentation. */

export interface Manifest {
  readonly name?: string;
  readonly version?: string;
  readonly type?: string;
  readonly main?: string;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
  readonly exports?: Target;
  readonly imports?: Readonly<Record<string, Target>>;
}

type Target = string | null | readonly Target[] | { readonly [conditionOrPath: string]: Target };

/** How a module is asked for. Packages may offer different files for each. */
export type Way = 'require' | 'import';

/** `@scope/name/sub/path` is the package `@scope/name` and the path `./sub/path`. */
export function splitSpecifier(specifier: string): { readonly name: string; readonly path: string } {
  const [name = specifier] = /^(@[^/]+\/)?[^/]+/.exec(specifier) ?? [];
  return { name, path: `.${specifier.slice(name.length)}` };
}

/** The file that a package exports as `path`, relative to the package; undefined if it exports none. */
export function exported(exports: Target, path: string, way: Way): string | undefined {
  const hasPaths = typeof exports === 'object' && Object.keys(exports ?? {})[0]?.startsWith('.');
  return mapped(hasPaths ? (exports as Record<string, Target>) : { '.': exports }, path, way);
}

/** Looks a name up in `exports` or `imports`. */
export function mapped(table: Readonly<Record<string, Target>>, name: string, way: Way): string | undefined {
  const match = bestMatch(Object.keys(table), name);
  return match && chosen(table[match.key]!, way)?.replaceAll('*', () => match.star);
}

/** The key that equals a name, or else the matching pattern with the longest prefix, and what its `*` stands for. */
export function bestMatch(keys: readonly string[], name: string): { key: string; star: string } | undefined {
  if (keys.includes(name)) return { key: name, star: '*' };
  const patterns = keys
    .filter((key) => key.includes('*'))
    .sort((left, right) => right.indexOf('*') - left.indexOf('*') || right.length - left.length);
  for (const key of patterns) {
    const [before = '', after = ''] = key.split('*');
    if (name.length < key.length || !name.startsWith(before) || !name.endsWith(after)) continue;
    return { key, star: name.slice(before.length, name.length - after.length) };
  }
  return undefined;
}

const conditions = ['node', 'node-addons', 'module-sync', 'default'];

/** Null if the package hides the path; undefined if no condition applies. */
function chosen(target: Target, way: Way): string | null | undefined {
  if (target === null || typeof target === 'string') return target;
  for (const [key, inner] of Object.entries(target)) {
    if (!Array.isArray(target) && key !== way && !conditions.includes(key)) continue;
    const found = chosen(inner, way);
    if (found !== undefined) return found;
  }
  return undefined;
}
