/** Finds out which functions of the user's code each request runs, with V8's own counters. */
import type { Profiler } from 'node:inspector';
import { fileURLToPath } from 'node:url';
import { isInPackage } from '../../../platform/paths.ts';
import { unguarded } from '../../../sandbox/guards/guards.ts';
import { expectSlowEvent } from '../../../sandbox/guards/pump.ts';
import { startCounters } from '../../../sandbox/harness/v8-counters.ts';
import type { SourceFile } from '../../../sandbox/modules/sources.ts';

/** Offsets in the code of a file, which for TypeScript is the JavaScript that is made of it. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

export interface TracedFunction extends Span {
  /** The function's name, or empty if it is anonymous. */
  readonly name: string;
  /** The requests that ran the function, and the blocks that each skipped. `request` is undefined for start-up, logins and idle time. */
  readonly runs: { readonly request: string | undefined; readonly skipped: readonly Span[] }[];
}

export interface CodeTrace {
  /** The names of the requests that were sent. */
  readonly requests: readonly string[];
  /** The functions of each file that a program has loaded, by its absolute path. The top level of a file counts as one. */
  readonly files: Readonly<Record<string, readonly TracedFunction[]>>;
}

/** Must be created before the programs are loaded: V8 cannot count inside functions that it has already compiled. */
export class CodeTracer {
  readonly #takeCounts = startCounters('blocks');
  readonly #taken: (readonly [request: string | undefined, Profiler.ScriptCoverage[]])[] = [];

  /** Attributes the code that has run since the last call to `request`, or to start-up if that is undefined. */
  readonly note = (request: string | undefined): void => {
    expectSlowEvent();
    const scripts = unguarded(this.#takeCounts);
    this.#taken.push([request, scripts.filter(({ url }) => !isInPackage(url) && !url.startsWith('node:'))]);
  };

  trace(sources: readonly SourceFile[]): CodeTrace {
    const ofProject = sources.filter(({ file, compiled }) => !isInPackage(file) && compiled.length > 0);
    return {
      requests: [...new Set(this.#taken.flatMap(([request]) => request ?? []))],
      files: Object.fromEntries(ofProject.map((source) => [source.file, this.#functionsIn(source)])),
    };
  }

  #functionsIn(source: SourceFile): TracedFunction[] {
    const spanOf = spansIn(source);
    const functions = new Map<string, TracedFunction>();
    for (const [request, scripts] of this.#taken)
      for (const { functionName: name, ranges } of scripts.flatMap(({ url, functions: all }) =>
        (url.startsWith('file:') ? fileURLToPath(url) : url) === source.file ? all : [],
      )) {
        const [whole, ...blocks] = ranges;
        const key = `${whole!.startOffset} ${whole!.endOffset}`;
        if (!functions.has(key)) functions.set(key, { name, ...spanOf(whole!), runs: [] });
        const skipped = blocks.filter(({ count }) => count === 0).map(spanOf);
        if (whole!.count > 0) functions.get(key)!.runs.push({ request, skipped });
      }
    return [...functions.values()];
  }
}

/** The offset at which each line of a text begins, and then that of its end. */
const lineStartsIn = (text: string): number[] => [
  0,
  ...[...text.matchAll(/\n/g)].map(({ index }) => index + 1),
  text.length,
];

/** Turns offsets in the compiled text into those in the file's code, which has the same lines and columns. */
function spansIn({ code, compiled }: SourceFile): (range: Profiler.CoverageRange) => Span {
  const { text: whole, headLength } = compiled.at(-1)!;
  const [ofCompiled, ofFile] = [lineStartsIn(whole.slice(headLength)), lineStartsIn(code)];
  const offsetOf = (offset: number) => {
    const inBody = Math.max(0, offset - headLength);
    const line = ofCompiled.findLastIndex((start) => start <= inBody);
    const start = ofFile[line] ?? code.length;
    return Math.min(start + inBody - ofCompiled[line]!, ofFile[line + 1] ?? code.length);
  };
  return ({ startOffset, endOffset }) => ({ from: offsetOf(startOffset), to: offsetOf(endOffset) });
}
