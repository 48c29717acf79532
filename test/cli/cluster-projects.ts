/** Projects in which `skerry init` is run. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { skerryIn, type workplace } from './skerry.ts';

export const twoScripts =
  '{ "type": "module", "scripts": { "a": "node server.js 4001", "b": "node server.js 4002" } }';

/** Returns a function that writes a project below the folder of a workplace. */
export const projectsIn = ({ folder, write, start }: ReturnType<typeof workplace>) =>
  function project(name: string, files: Readonly<Record<string, string>>) {
    for (const [file, text] of Object.entries({ 'package.json': '{ "type": "module" }', ...files }))
      write(join(name, file), text);
    return {
      skerry: (...words: string[]) => start(words, {}, name).ended,
      run: (...words: string[]) => skerryIn(join(folder, name), ['run', ...words]),
      read: (file = 'skerry.yaml') => readFileSync(join(folder, name, file), 'utf8'),
      write: (file: string, text: string) => write(join(name, file), text),
    };
  };
