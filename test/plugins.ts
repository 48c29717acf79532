/** The folders of the registered plug-ins, for the tests of the whole project. */

import { readFileSync } from 'node:fs';

const registry = readFileSync(new URL('../sim/plugins.ts', import.meta.url), 'utf8');

export const plugins = [...registry.matchAll(/ from '\.\.\/(\w+)\/plugin\.ts'/g)].map(
  ([, folder]) => folder!,
);

export const docsFolders = ['docs', ...plugins.map((folder) => `${folder}/docs`)];
