/** Reads the lines that a sweep has never run, for its page. */

import type { UnexecutedCode } from '../../../reports/page/data.ts';
import type { FileCoverage } from '../../engine/index.ts';
import { readSource } from '../../sandbox/modules/whole-file.ts';

/** Longer lines are cut off, and further lines of a file are only counted, since it is probably a bundle. */
const [lengthMax, linesMax] = [200, 300];

/** Each run of such lines is shown with the line before it, which tends to say whose code it is. */
export function unexecutedIn(files: readonly FileCoverage[], read = readSource): UnexecutedCode[] {
  return files.flatMap(({ file, lines, faultFree, faults }) => {
    const executed = new Set([...faultFree, ...faults]);
    const missed = lines.filter((line) => !executed.has(line));
    if (missed.length === 0) return [];
    const texts = read(file).split(/\r?\n/);
    const excerpts: UnexecutedCode['excerpts'][number][number][][] = [];
    for (const line of missed.slice(0, linesMax).filter((other) => other <= texts.length)) {
      const last = excerpts.at(-1)?.at(-1)?.line ?? Number.NEGATIVE_INFINITY;
      const goesOn = line - last <= 3;
      if (!goesOn) excerpts.push([]);
      for (let at = goesOn ? last + 1 : Math.max(1, line - 1); at <= line; at += 1)
        excerpts.at(-1)!.push({ line: at, text: texts[at - 1]!.slice(0, lengthMax), hasRun: at < line });
    }
    return { file, count: missed.length, excerpts };
  });
}
