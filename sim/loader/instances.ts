/**
 * Instances of a user's module. A real process loses the variables of its modules when it is killed, and shares them with
 * no other process. So every incarnation of a machine runs an instance of its own.
 */
import type { BuildFailure } from 'esbuild';

/** Running a larger program for every boot of a machine would take too long. All machines then share one instance. */
const lengthMax = 300_000;

/**
 * Turns a bundled program into a module that exports a function `instance`, which runs the program and returns its exports.
 * @param map its source map
 * @param outside the modules that it imports
 * @returns undefined if the program is too large, or uses `await` outside of functions
 */
export async function instantiable(
  code: string,
  map: string,
  outside: readonly string[],
): Promise<{ readonly code: string; readonly map: string } | undefined> {
  if (code.length > lengthMax) return undefined;
  const { transform } = await import('esbuild');
  const inline = `//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString('base64')}\n`;
  const result = await transform(code + inline, {
    format: 'cjs',
    platform: 'node',
    target: 'node20',
    sourcemap: 'external',
    sourcesContent: true,
  }).catch((error: BuildFailure) => {
    if (Array.isArray(error.errors)) return undefined;
    throw error;
  });
  if (result === undefined) return undefined;
  const head = [
    ...outside.map((path, index) => `import * as outside${index} from ${JSON.stringify(path)};`),
    `const outside = new Map([${outside.map((path, index) => `[${JSON.stringify(path)}, outside${index}]`)}]);`,
    // Getters, because the guards replace functions of Node's modules.
    'const live = (module) => Object.defineProperties({ __esModule: true }, Object.fromEntries(',
    '  Object.keys(module).map((name) => [name, { enumerable: true, get: () => module[name] }])));',
    'const require = (path) => live(outside.get(path));',
    'export function instance() { const module = { exports: {} }; run(module); return module.exports; }',
    'function run(module) {',
  ];
  const parsed = JSON.parse(result.map) as { mappings: string };
  parsed.mappings = ';'.repeat(head.length) + parsed.mappings;
  return { code: `${head.join('\n')}\n${result.code}}\n`, map: JSON.stringify(parsed) };
}
