/** The code fences of a page of the documentation: the files that they write, their commands, and what those print. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';

interface Fence {
  readonly language: string;
  readonly file: string | undefined;
  readonly body: string;
}

interface Command {
  readonly line: string;
  /** The output in the page. */
  readonly output: string;
  /** The fences before it. */
  readonly after: number;
}

export const fencesOf = (text: string): Fence[] =>
  [...text.matchAll(/^(`{3,})(\w*)(?: file=(\S+))?\n([\s\S]*?)^\1$/gm)].map(
    ([, , language = '', file, body = '']) => ({ language, file, body }),
  );

export const commandsOf = (fences: readonly Fence[]): Command[] =>
  fences.flatMap(({ language, body }, after) =>
    language !== 'console'
      ? []
      : body
          .split(/^(?=\$ )/m)
          .filter((part) => part.startsWith('$ '))
          .map((part) => {
            const [first = '', ...rest] = part.split('\n');
            return { line: first.slice(2).trim(), output: rest.join('\n').trim(), after };
          }),
  );

/** Writes the fences that name a file to a folder. `diff` fences change their file. */
export function writeFences(fences: readonly Fence[], folder: string, adapt = (body: string) => body): void {
  for (const { language, file, body } of fences) {
    if (file === undefined) continue;
    const target = join(folder, file);
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, language === 'diff' ? changed(target, body) : adapt(body));
  }
}

/** The file with the lines of a diff (` `, `-`, `+`) applied where its old lines are. */
function changed(file: string, diff: string): string {
  const side = (left: string) =>
    diff
      .split('\n')
      .filter((line) => line !== '' && !line.startsWith(left))
      .map((line) => `${line.slice(1)}\n`)
      .join('');
  const text = readFileSync(file, 'utf8');
  expect(text).toContain(side('+'));
  return text.replace(side('+'), () => side('-'));
}

/** Without numbers, which differ between machines. */
export const shape = (text: string): string =>
  text
    .trim()
    .split('\n')
    .map((line) =>
      line
        .replace(/(\d[\d.]*(us|ms|s|m|h|k|M)?)+(?=\b|×)/g, '#')
        .replace(/(# ?)+/g, '#')
        .replace(/checked by [a-z, ]+ in/, 'checked by # in')
        .replace(/\s+/g, ' ')
        .trim(),
    )
    .join('\n');

/** Whether a text has the parts of a page, in order, with any lines where the page has `…`. */
export function fits(printed: string, shown: string): boolean {
  const parts = shape(shown).split(/^…$/m);
  const text = shape(printed);
  if (parts.length === 1) return text === parts[0];
  let at = 0;
  for (const part of parts) {
    const found = text.indexOf(part.trim(), at);
    if (found < 0) return false;
    at = found + part.trim().length;
  }
  return text.startsWith(parts[0]!.trim()) && text.endsWith(parts.at(-1)!.trim());
}
