/** The layout of reports: colours and column widths. */

import type { Palette } from './palette.ts';
import { plainPalette } from './palette.ts';
import type { Report, Result } from './result.ts';
import type { PluginWords } from './words/plugin.ts';

export interface Style {
  readonly palette: Palette;
  /** The length of the longest scenario name, so that columns line up. */
  readonly nameWidth: number;
  /** The width for wrapping sentences. Absent for files and pipes, which are not wrapped. */
  readonly columns?: number;
  /** Whether results are explained in full: a failure with a space-time diagram, and a pass with all its figures and caveats. */
  readonly isExplained?: boolean;
  /** Whether a pass leaves out what was tried and its caveats, as it does among many scenarios. */
  readonly isBrief?: boolean;
  /** Whether diagrams may only contain ASCII characters. */
  readonly isAscii?: boolean;
  /** Those of the result that is shown. */
  readonly plugins?: readonly PluginWords[] | undefined;
}

/** For files and messages: no colours, and no wrapping. */
export const plainStyle: Style = { palette: plainPalette, nameWidth: 0 };

/** Turns each result into text as it arrives, and adds a summary at the end. Either may be empty. */
export interface Reporter {
  readonly name: string;
  /** A description in one line. */
  readonly about: string;
  /** Whether programs read the output. Data for people is printed without its line breaks. */
  readonly isForPrograms?: true;
  /** What a sweep must collect for it: coverage, or a recorded run even if none fails. */
  readonly needs?: 'coverage' | 'record';
  result?(result: Result, style: Style): string;
  end(report: Report, style: Style): string;
  /** Like `end`, for files: a large report does not fit into one string. */
  lines?(report: Report): Iterable<string>;
}

/** Narrower output is not wrapped. */
const COLUMNS_MIN = 40;

/** Stands for a space at which `wrapped` must not break a line. */
const noBreak = '\u{e000}';

/** Words that `wrapped` keeps on one line. The result must pass through it. */
export const unbroken = (text: string): string => text.replaceAll(' ', noBreak);

/** Any space except the one between a number and its unit of time, as in `3.265 s`. */
const breakableSpace = / (?!(?<=\d )[mµu]?s\b)/;

/**
 * Wraps a sentence between words and indents all lines but the first by `indent` columns. `used` columns of the first
 * line are taken already.
 */
export function wrapped(text: string, indent: number, used: number, columns: number | undefined): string {
  if (columns === undefined || columns < COLUMNS_MIN) return text.replaceAll(noBreak, ' ');
  const lines: string[] = [];
  let line = '';
  let room = columns - used;
  for (const word of text.split(breakableSpace)) {
    const longer = line === '' ? word : `${line} ${word}`;
    if (longer.length <= room || line === '') {
      line = longer;
      continue;
    }
    lines.push(line);
    line = word;
    room = columns - indent;
  }
  return [...lines, line].join(`\n${' '.repeat(indent)}`).replaceAll(noBreak, ' ');
}

/** A sentence below the first line of a result: indented, wrapped and painted. */
export const indented = (
  text: string,
  { columns }: { readonly columns?: number | undefined },
  paint = (plain: string): string => plain,
): string => `  ${paint(wrapped(text, 2, 2, columns))}`;

/** `mutual-exclusion` becomes `mutual exclusion`. */
export const spoken = (name: string): string => name.replaceAll('-', ' ');
