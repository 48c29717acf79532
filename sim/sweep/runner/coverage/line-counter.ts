/** Finds out which lines of a user's module are executed, with V8's own counters. */
import type { Profiler } from 'node:inspector';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { tokenizer } from 'acorn';
import { packageRoot } from '../../../platform/installation.ts';
import { isInPackage } from '../../../platform/paths.ts';
import { startCounters } from '../../../sandbox/harness/v8-counters.ts';
import { near } from '../../../sandbox/modules/module-error.ts';
import type { Compiled, SourceFile } from '../../../sandbox/modules/sources.ts';

/** The lines with code of one source file, and those that were executed. */
export interface ExecutedLines {
  readonly file: string;
  readonly lines: ReadonlySet<number>;
  readonly executed: ReadonlySet<number>;
}

/** A word of a compiled module, and its line. */
interface Word {
  readonly offset: number;
  readonly file: string;
  readonly line: number;
}

/** Must be started before the module is loaded: V8 cannot count inside functions that it has already compiled. */
export class LineCounter {
  readonly #takeCounts = startCounters('blocks');
  readonly #words = new WeakMap<Compiled, readonly Word[]>();

  /** What was executed since the last call. */
  take(sources: readonly SourceFile[]): ExecutedLines[] {
    const scripts = this.#takeCounts();
    return sources.filter(isUsers).flatMap((source) => {
      // The last form is the one that runs.
      const compiled = source.compiled.at(-1);
      if (compiled === undefined) return [];
      const ranges = scripts
        .filter(({ url }) => url === pathToFileURL(source.file).href || url === source.file)
        .flatMap(({ functions }) => functions.flatMap((counted) => counted.ranges))
        .sort((left, right) => left.startOffset - right.startOffset || right.endOffset - left.endOffset);
      if (!this.#words.has(compiled)) this.#words.set(compiled, wordsOf(compiled));
      return linesOf(this.#words.get(compiled)!, ranges);
    });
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
    const coverage = files.get(file) ?? { lines: new Set(), executed: new Set() };
    files.set(file, coverage);
    coverage.lines.add(line);
    if ((around.at(-1)?.count ?? 0) > 0) coverage.executed.add(line);
  }
  return [...files].map(([file, coverage]) => ({ file, ...coverage }));
}

/** Brackets and semicolons alone are not code that runs, nor are comments and imports. */
function wordsOf({ file, text, headLength }: Compiled): Word[] {
  const words: Word[] = [];
  for (const { type, start, loc } of tokenizer(text, { ecmaVersion: 'latest', locations: true })) {
    const isWord = type.keyword !== undefined || /^\w/.test(type.label);
    if (isWord && start >= headLength) words.push({ offset: start, file: near(file), line: loc!.start.line });
  }
  return words;
}

const ofSkerry = ['protocols/', 'sim/', 'dist/'].map((folder) => fileURLToPath(new URL(folder, packageRoot)));
const isUsers = ({ file }: SourceFile): boolean =>
  !isInPackage(file) && !ofSkerry.some((folder) => file.startsWith(folder));
