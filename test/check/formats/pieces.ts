/** Texts read in pieces, and damaged texts. */

import * as fc from 'fast-check';
import { HistoryReader, type ReadOptions, type RecordedHistory } from '../../../sim/check/formats/read.ts';
import { readHistory } from '../../../sim/check/index.ts';

/** Where a text has mistakes: `line` or `line:column`. */
export const mistakesIn = (text: string, options: ReadOptions = {}): string[] =>
  readHistory(text, options).findings.map(({ line, column }) =>
    column === undefined ? `${line}` : `${line}:${column}`,
  );

/** Reads a text in pieces of `size` characters. */
export function inPieces(
  text: string,
  size: number,
  format?: string,
  options: ReadOptions = {},
): RecordedHistory {
  const reader = new HistoryReader({ ...options, ...(format !== undefined && { format }) });
  for (let at = 0; at < text.length; at += size) reader.push(text.slice(at, at + size));
  return reader.end();
}

/** The text with some parts replaced or left out. */
export function mutated(text: string): fc.Arbitrary<string> {
  const change = fc.record({
    at: fc.nat(text.length),
    length: fc.nat(12),
    by: fc.oneof(
      fc.constantFrom('', '{', '}', '[', ']', '"', '\\', '\n', '#', ':', ';', '\t', 'nil', '-1'),
      fc.string(),
    ),
  });
  return fc
    .array(change, { minLength: 1, maxLength: 5 })
    .map((changes) =>
      changes.reduce((now, { at, length, by }) => now.slice(0, at) + by + now.slice(at + length), text),
    );
}
