/**
 * Transcripts: what is done and what comes of it, side by side in one text file. A step is some lines of script, a
 * line `----`, and the text that is expected, up to a line `====`. `UPDATE_TRANSCRIPTS=1` writes what comes of it
 * into the file, to be read in review.
 *
 * The text of a random run starts with a line `run FINGERPRINT`, and is only compared while the run stays the same. `npm run pins`
 * records the new one.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { isRelease } from '../release.ts';

const update = process.env.UPDATE_TRANSCRIPTS === '1';

/**
 * One test for each step of `test/transcripts/<name>.txt`; its first line, a comment, is the title.
 * @param furtherExamples matches the scripts that only a release or an update runs
 */
export function transcript(
  name: string,
  execute: (script: readonly string[]) => string | Promise<string>,
  furtherExamples?: RegExp,
): void {
  const file = fileURLToPath(new URL(`./${name}.txt`, import.meta.url));
  const text = readFileSync(file, 'utf8');
  const written: string[] = [];
  const steps = text.split(/^====\n/m).filter((step) => step.trim() !== '');
  for (const step of steps) {
    const [script = '', expected = ''] = step.split(/^----\n/m);
    const lines = script.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
    if (!isRelease && !update && furtherExamples?.test(script)) continue;
    const title = /^# (.+)$/m.exec(script)?.[1] ?? lines.join('; ');
    test(title, async () => {
      const actual = `${await execute(lines)}\n`;
      written.push(`${script}----\n${actual}====\n`);
      const [run, recordedRun] = [actual, expected].map((output) => /^run \w{16}\n/.exec(output)?.[0]);
      const isOtherRun = run !== undefined && recordedRun !== undefined && run !== recordedRun;
      if (!update && isOtherRun) return console.warn(`${name}: "${title}" is another run now; npm run pins`);
      if (!update)
        return expect(actual, 'if the change is intended, run again with UPDATE_TRANSCRIPTS=1').toBe(
          expected,
        );
      if (written.length === steps.length) writeFileSync(file, written.join(''));
    });
  }
}
