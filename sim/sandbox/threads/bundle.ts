/** Lets worker threads run skerry's own TypeScript sources, as they must in its tests. */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Plugin } from 'esbuild';
import { isInPackage } from '../../platform/paths.ts';
import { cached } from '../modules/cache.ts';

/** Puts a module and all that it imports by relative path into one file in the cache, and returns its URL. */
export async function bundle(file: string): Promise<string> {
  const { build } = await import('esbuild');
  const { outputFiles } = await build({
    entryPoints: [file],
    bundle: true,
    write: false,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    sourcemap: 'inline',
    sourcesContent: false,
    // Paths in the source map are relative to this folder.
    outdir: '/',
    sourceRoot: 'file:///',
    logLevel: 'silent',
    plugins: [inPlace],
  });
  const { text } = outputFiles[0]!;
  const name = `${createHash('sha256').update(text).digest('hex').slice(0, 16)}-${basename(file)}.mjs`;
  return pathToFileURL(cached(name, text)).href;
}

/** The bundle lies elsewhere, so it names packages by their files, and each module keeps its own URL. */
const inPlace: Plugin = {
  name: 'in place',
  setup(building) {
    building.onResolve({ filter: /^[^./]/ }, async ({ path, kind, resolveDir, pluginData }) => {
      if (pluginData === inPlace || kind === 'entry-point') return undefined;
      const found = await building.resolve(path, { kind, resolveDir, pluginData: inPlace });
      const isPackage = isInPackage(found.path);
      return isPackage ? { path: pathToFileURL(found.path).href, external: true } : found;
    });
    building.onLoad({ filter: /\.ts$/ }, async ({ path }) => {
      const text = await readFile(path, 'utf8');
      const contents = text.replace(/\bimport\.meta\.url\b/g, JSON.stringify(pathToFileURL(path).href));
      return { contents, loader: 'ts', resolveDir: dirname(path) };
    });
  },
};
