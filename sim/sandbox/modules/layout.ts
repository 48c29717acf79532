/**
 * Moves compiled code back to the lines and columns of its source. Stack traces, breakpoints and coverage then need no source
 * map, and are right under every test runner.
 */
import { SourceMap } from 'node:module';
import { parse, type Token, tokTypes } from 'acorn';

interface Place {
  readonly line: number;
  readonly column: number;
}

/** A line break after a `bindsNext` token, or before a `bindsPrevious` token, would change the meaning of the code. */
const bindsNext = /^(return|throw|yield|async|break|continue|using)$/;
const bindsPrevious = /^(\+\+|--|=>)$/;

/**
 * Moves each token back to its place in the source. Tokens that the compiler has moved or added stay next to their new neighbours.
 * @param code must not rely on line breaks to end statements
 */
export function inOriginalPlaces(code: string, map: string): string {
  const tokens = tokensOf(code);
  const places = placesOf(tokens, new SourceMap(JSON.parse(map)));
  const parts: string[] = [];
  let [line, column] = [0, 0];
  let previous: Token | undefined;
  for (const [index, token] of tokens.entries()) {
    const text = code.slice(token.start, token.end);
    const place = isTemplate(token) || isTemplate(previous) ? undefined : places.get(index);
    const isBound =
      bindsPrevious.test(text) || bindsNext.test(code.slice(previous?.start ?? 0, previous?.end ?? 0));
    let gap = previous === undefined || previous.end === token.start ? '' : ' ';
    if (place !== undefined && place.line > line && !isBound) {
      gap = '\n'.repeat(place.line - line) + ' '.repeat(place.column);
    } else if (place?.line === line && place.column > column) gap = ' '.repeat(place.column - column);
    const lines = (gap + text).split('\n');
    line += lines.length - 1;
    column = (lines.length > 1 ? 0 : column) + lines.at(-1)!.length;
    parts.push(gap, text);
    previous = token;
  }
  return parts.join('');
}

const isTemplate = (token: Token | undefined): boolean =>
  token?.type === tokTypes.template || token?.type === tokTypes.invalidTemplate;

function tokensOf(code: string): Token[] {
  const parsedAs = (sourceType: 'module' | 'commonjs') => {
    const onToken: Token[] = [];
    const leniency = { allowImportExportEverywhere: true, allowReturnOutsideFunction: true };
    parse(code, { ...leniency, ecmaVersion: 'latest', sourceType, locations: true, onToken });
    return onToken;
  };
  try {
    return parsedAs('module');
  } catch {
    // Only CommonJS may have code that is not strict.
    return parsedAs('commonjs');
  }
}

/** The original places of as many tokens as can keep their order (a longest increasing subsequence), by their index. */
function placesOf(tokens: readonly Token[], map: SourceMap): Map<number, Place> {
  interface Link extends Place {
    readonly index: number;
    readonly before: Link | undefined;
  }
  /** The last link of the best chain of each length. */
  const ends: Link[] = [];
  for (const [index, { loc }] of tokens.entries()) {
    const { line, column } = loc!.start;
    const entry = map.findEntry(line - 1, column);
    // An entry may begin with the spaces before its token.
    const previous = tokens[index - 1]?.loc?.end;
    const earliest = previous?.line === line ? previous.column : 0;
    if (!('originalLine' in entry) || entry.generatedLine !== line - 1 || entry.generatedColumn < earliest)
      continue;
    const length = ends.findLastIndex((end) => end.line <= entry.originalLine) + 1;
    ends[length] = {
      index,
      line: entry.originalLine,
      column: entry.originalColumn,
      before: ends[length - 1],
    };
  }
  const places = new Map<number, Place>();
  for (let link = ends.at(-1); link !== undefined; link = link.before) places.set(link.index, link);
  return places;
}
