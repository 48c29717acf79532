/** JSON whose whole numbers keep all of their digits. */
import { Unreadable } from './findings.ts';
import { historyLimits } from './limits.ts';

/**
 * Like `JSON.parse`, but whole numbers that are too large for a number become strings, so that different ones stay
 * different.
 * @throws SyntaxError if it is not JSON
 * @throws Unreadable if more than 200 brackets are open
 */
export function parseExactly(text: string): unknown {
  const value: unknown = JSON.parse(text);
  if (text.length > 2 * historyLimits.depth && isDeeper(value, historyLimits.depth)) {
    throw new Unreadable(`more than ${historyLimits.depth} brackets are open`, 'expected fewer');
  }
  return mayHaveLongInteger(text) ? JSON.parse(text.replace(stringOrLongInteger, quotedIfUnsafe)) : value;
}

const isDeeper = (value: unknown, depth: number): boolean =>
  typeof value === 'object' &&
  value !== null &&
  (depth === 0 || Object.values(value).some((inner) => isDeeper(inner, depth - 1)));

/** Looks at every eighth character: 16 digits in a row include two of them. This takes no time, unlike an expression. */
function mayHaveLongInteger(text: string): boolean {
  let wasDigit = false;
  for (let at = 7; at < text.length; at += 8) {
    const code = text.charCodeAt(at);
    const isDigit = code >= 48 && code <= 57;
    if (isDigit && wasDigit) return /\d{16}/.test(text);
    wasDigit = isDigit;
  }
  return false;
}

const stringOrLongInteger = /"(?:[^"\\]|\\.)*"|(?<![\d.eE+-])-?\d{16,}(?![\d.eE])/g;

const quotedIfUnsafe = (token: string): string =>
  token.startsWith('"') || Number.isSafeInteger(Number(token)) ? token : `"${token}"`;
