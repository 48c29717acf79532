/**
 * Keeps text from users and from the network from controlling a terminal: keys, values, logs, errors, names of machines and
 * files may contain escape sequences, line breaks, or characters that reverse the direction of writing.
 */
import { withTexts } from '../sim/check/with-texts.ts';

/** Everything that a terminal interprets, except line breaks and tabs. */
const control = /(?![\n\t])[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;

/**
 * Replaces control characters by `\u001b` and the like, but keeps line breaks. In JSON, where they can only occur in strings,
 * this does not change the data.
 */
export const printable = (text: string): string =>
  text.replace(control, (sign) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, '0')}`);

const lineBreak = /\r\n|[\n\r\v\f\u0085\u2028\u2029]/g;
const lineBreakSign = '⏎';

/** Shows the line breaks in a text, so that it stays on its line. */
export const onOneLine = (text: string): string => text.replace(lineBreak, lineBreakSign);

/** The first `most` characters of a text, and an ellipsis if it has more. */
export const cut = (text: string, most: number): string =>
  text.length > most ? `${text.slice(0, most)}…` : text;

/** The lines of a message. Line breaks in a single one are data, and are shown. */
export const printableLines = (lines: readonly string[]): string =>
  lines.map((line) => printable(onOneLine(line))).join('\n');

/** Leaves colours in the text, with which test runners mark differences. Everything else is as in `printable`. */
export function printableInColor(text: string): string {
  const [first = '', ...rest] = text.split('\x1b[');
  const parts = rest.map(
    (part) => `${/^[\d;]*m/.test(part) ? '\x1b' : printable('\x1b')}[${printable(part)}`,
  );
  return [printable(first), ...parts].join('');
}

/**
 * The same data with visible line breaks in all its strings and keys: none of them can start a line of a report, which
 * might then look like a result. Data without line breaks is returned as it is.
 */
export const withoutLineBreaks = <T>(data: T): T =>
  withTexts(data, (text) => (text.search(lineBreak) < 0 ? text : onOneLine(text)));
