/** Writes HTML pages: one file that needs nothing else, with a simulator inside. */

import { existsSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import type { BuildFailure, Plugin } from 'esbuild';
import { packageRoot } from '../../platform/installation.ts';
import { masked } from '../../programs/secrets/secrets.ts';

/** The code of a simulator for browsers, or why there is none. */
export type PageSimulator = { readonly code: string } | { readonly whyNotRunnable: string };

/** Stands for the server from which a page comes, and which simulates for it. */
export const localServer = { isLive: true } as const;

const builtFile = (name: string): URL => new URL(`dist/${name}`, packageRoot);

/**
 * @param data plain data, which the page shows
 * @returns the text of the file
 */
export function pageText(data: object, simulator: PageSimulator | typeof localServer): string {
  const offline = readFileSync(builtFile('page.html'), 'utf8');
  const template =
    'isLive' in simulator ? offline.replace("default-src 'none'", "$&; connect-src 'self'") : offline;
  const blocks: Readonly<Record<string, string>> = {
    DATA: packed(JSON.stringify(masked(data))),
    SIMULATOR: 'code' in simulator ? packed(masked(simulator.code)) : '',
  };
  return template.replace(/<!--(DATA|SIMULATOR)-->/g, (_, name: string) => blocks[name]!);
}

/** Base64 contains nothing that could be mistaken for markup. */
const packed = (text: string): string => gzipSync(text, { level: 9 }).toString('base64');

/** Bundles by what they contain: the pages of one command often need the same. */
const bundled = new Map<string, Promise<PageSimulator>>();

/**
 * Bundles a simulator that knows some of the built-in protocol families, and users' modules.
 * @param names the protocols, workloads, checks and models that scenarios use
 * @param modules the absolute paths of the modules, by the names of their protocols in scenarios
 */
export function bundleSimulator(
  names: Iterable<string>,
  modules: ReadonlyMap<string, string> = new Map(),
): Promise<PageSimulator> {
  const known: Readonly<Record<string, readonly string[]>> = JSON.parse(
    readFileSync(builtFile('page/library/families.json'), 'utf8'),
  );
  const used = [...names];
  const families = [...new Set(['general', ...used.flatMap((name) => known[name] ?? [])])].sort();
  const code = [
    `import { createCatalogue, serve, withModule } from 'skerry/serve';`,
    ...families.map((name, number) => `import * as family${number} from 'skerry/families/${name}';`),
    `let catalogue = createCatalogue(${families.map((_, number) => `family${number}`).join(', ')});`,
    ...[...modules].flatMap(([protocol, file], number) => [
      `import * as module${number} from ${JSON.stringify(file)};`,
      `const added${number} = withModule(catalogue, ${JSON.stringify(protocol)}, module${number});`,
      `if (added${number}.ok) catalogue = added${number}.catalogue;`,
    ]),
    'serve(catalogue);',
  ].join('\n');
  const simulator = bundled.get(code) ?? bundle(code, [...modules.values()][0]);
  // Users may change their modules while a program watches them.
  if (modules.size === 0) bundled.set(code, simulator);
  return simulator;
}

async function bundle(contents: string, module = fileURLToPath(packageRoot)): Promise<PageSimulator> {
  const { build } = await import('esbuild');
  try {
    const { outputFiles } = await build({
      stdin: { contents, resolveDir: dirname(module) },
      bundle: true,
      minify: true,
      write: false,
      platform: 'browser',
      target: 'es2022',
      logLevel: 'silent',
      plugins: [ownLibrary],
    });
    return { code: outputFiles[0]!.text };
  } catch (error) {
    const { errors } = error as BuildFailure;
    if (!Array.isArray(errors)) throw error;
    const { text = 'its protocol cannot be bundled for browsers', location } = errors[0] ?? {};
    return { whyNotRunnable: location == null ? text : `${text} (${location.file}:${location.line})` };
  }
}

/** `skerry` and `skerry/*` are the parts of this installation that run in browsers. */
const ownLibrary: Plugin = {
  name: 'own library',
  setup(building) {
    building.onResolve({ filter: /^skerry(\/|$)/ }, ({ path }) => {
      const name = path === 'skerry' ? 'main' : path.slice('skerry/'.length);
      const file = fileURLToPath(builtFile(`page/library/${name}.js`));
      if (existsSync(file)) return { path: file };
      return { errors: [{ text: `its protocol imports "${path}", which does not run in browsers` }] };
    });
    building.onResolve({ filter: /^node:/ }, ({ path }) => ({
      errors: [{ text: `its protocol imports "${path}", which browsers do not have` }],
    }));
  },
};
