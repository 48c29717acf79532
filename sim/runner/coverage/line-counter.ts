/** Finds out which lines of a user's module are executed, with V8's own counters. */
import { readFile } from 'node:fs/promises';
import { type Profiler, Session } from 'node:inspector';
import { SourceMap } from 'node:module';
import { fileURLToPath } from 'node:url';
import { packageRoot } from '../../installation.ts';
import { near } from '../../loader/module-error.ts';

/** The lines with code of one source file, and those that were executed. */
export interface ExecutedLines {
  readonly file: string;
  readonly lines: ReadonlySet<number>;
  readonly executed: ReadonlySet<number>;
}

/** A word of a bundle, and the line that it comes from. */
interface Word {
  readonly offset: number;
  readonly file: string;
  readonly line: number;
}

/** Start it before the module is loaded: V8 cannot count inside functions that it has compiled before. */
export class LineCounter {
  readonly #session = new Session();
  readonly #words = new Map<string, readonly Word[]>();

  constructor() {
    this.#session.connect();
    this.#session.post('Profiler.enable');
    this.#session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  }

  /**
   * What was executed since the last call.
   * @param url the bundle of the module
   */
  async take(url: string): Promise<ExecutedLines[]> {
    const scripts = await new Promise<Profiler.ScriptCoverage[]>((resolve, reject) => {
      this.#session.post('Profiler.takePreciseCoverage', (error, taken) =>
        error === null ? resolve(taken.result) : reject(error),
      );
    });
    const ranges = scripts
      .filter((script) => script.url === url)
      .flatMap(({ functions }) => functions.flatMap((one) => one.ranges))
      .sort((left, right) => left.startOffset - right.startOffset || right.endOffset - left.endOffset);
    const words = this.#words.get(url) ?? wordsOf(await readFile(fileURLToPath(url), 'utf8'));
    this.#words.set(url, words);
    return linesOf(words, ranges);
  }
}

/** @param ranges nested, outer ones first; the innermost range around a word says whether it was executed */
function linesOf(words: readonly Word[], ranges: readonly Profiler.CoverageRange[]): ExecutedLines[] {
  const files = new Map<string, { lines: Set<number>; executed: Set<number> }>();
  const around: Profiler.CoverageRange[] = [];
  let next = 0;
  for (const { offset, file, line } of words) {
    for (; next < ranges.length && ranges[next]!.startOffset <= offset; next += 1) {
      while (around.length > 0 && around.at(-1)!.endOffset <= ranges[next]!.startOffset) around.pop();
      around.push(ranges[next]!);
    }
    while (around.length > 0 && around.at(-1)!.endOffset <= offset) around.pop();
    const own = files.get(file) ?? { lines: new Set(), executed: new Set() };
    files.set(file, own);
    own.lines.add(line);
    if ((around.at(-1)?.count ?? 0) > 0) own.executed.add(line);
  }
  return [...files].map(([file, own]) => ({ file, ...own }));
}

/** The words of a bundle that come from the user's files. Brackets and semicolons alone are not code that runs. */
function wordsOf(bundle: string): Word[] {
  const comment = '//# sourceMappingURL=data:application/json;base64,';
  const [code = '', encoded = ''] = bundle.split(comment);
  const map = new SourceMap(JSON.parse(Buffer.from(encoded, 'base64').toString('utf8')));
  const own = ['protocols/', 'sim/'].map((folder) => new URL(folder, packageRoot).href);
  const words: Word[] = [];
  let lineOffset = 0;
  for (const [generatedLine, text] of code.split('\n').entries()) {
    for (const { index } of text.matchAll(/[\w$"'`]+/g)) {
      const entry = map.findEntry(generatedLine, index);
      if (!('originalSource' in entry) || entry.generatedLine !== generatedLine) continue;
      const { originalSource, originalLine } = entry;
      if (own.some((folder) => originalSource.startsWith(folder))) continue;
      const file = near(fileURLToPath(originalSource));
      words.push({ offset: lineOffset + index, file, line: originalLine + 1 });
    }
    lineOffset += text.length + 1;
  }
  return words;
}
