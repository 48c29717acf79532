/** The examples in docstrings: `@example`, up to the next tag or the end of the comment. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { plugins } from './plugins.ts';

const root = fileURLToPath(new URL('..', import.meta.url));

/** Only those that can be compiled: they import what they use. */
export const docstringExamples = (): string[] =>
  ['protocols', 'sim', ...plugins].flatMap((folder) =>
    // What a plug-in exports is at the top of its folder.
    readdirSync(join(root, folder), { recursive: !plugins.includes(folder), encoding: 'utf8' })
      .filter((name) => name.endsWith('.ts'))
      .flatMap((name) => examplesIn(readFileSync(join(root, folder, name), 'utf8')))
      .filter((code) => code.includes("from 'skerry")),
  );

const examplesIn = (text: string): string[] =>
  [...text.matchAll(/^ \* @example\n((?: \*(?! @|\/).*\n)+)/gm)].map(([, lines = '']) =>
    lines.replace(/^ \* ?/gm, ''),
  );
