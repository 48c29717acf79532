/**
 * Keeps text from users and from the network from controlling a terminal: keys, values, logs, errors, names of machines and
 * files may contain escape sequences, line breaks, or characters that reverse the direction of writing.
 */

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

/** The same data with all its strings and keys replaced. Parts in which nothing changes are not copied. */
export function withTexts<T>(
  data: T,
  replace: (text: string) => unknown,
  { key = replace, number }: { readonly key?: typeof replace; number?(value: number): unknown } = {},
): T {
  const changed = new Map<object, object>();
  const open = new Set<object>();
  const convert = (value: unknown): unknown => {
    if (typeof value === 'string') return replace(value);
    if (number !== undefined && typeof value === 'number') return number(value);
    if (typeof value !== 'object' || value === null) return value;
    const known = changed.get(value);
    if (known !== undefined) return known;
    // What a test has thrown may contain itself.
    if (open.has(value)) return value;
    open.add(value);
    const result = Array.isArray(value) ? listOf(value, convert) : fieldsOf(value, convert, key);
    open.delete(value);
    // The reports compare operations by identity.
    if (result !== value) changed.set(value, result);
    return result;
  };
  // `convert` returns data of the same shape.
  return convert(data) as T;
}

type Convert = (value: unknown) => unknown;

function listOf(list: readonly unknown[], convert: Convert): readonly unknown[] {
  let result: unknown[] | undefined;
  for (const [index, value] of list.entries()) {
    const shown = convert(value);
    if (shown === value) continue;
    result ??= [...list];
    result[index] = shown;
  }
  return result ?? list;
}

function fieldsOf(value: object, convert: Convert, convertKey: (key: string) => unknown): object {
  // Bytes, maps and dates contain no text that is printed as it is.
  if (Object.getPrototypeOf(value) !== Object.prototype) return value;
  let isSame = true;
  const fields: [string, unknown][] = [];
  for (const [key, field] of Object.entries(value)) {
    const [name, shown] = [convertKey(key) as string, convert(field)];
    if (name !== key || shown !== field) isSame = false;
    fields.push([name, shown]);
  }
  return isSame ? value : Object.fromEntries(fields);
}
