/** Variables in a text, as Compose, Dockerfiles and shells write them: `$NAME`, `${NAME}`, `${NAME:-default}` and so on. */
import type { EnvironmentVariables } from './scripts.ts';

export interface KnownVariables {
  readonly values: EnvironmentVariables;
  /** Variables that are set, but whose values are private. They decide `${NAME:+text}`, and otherwise count as unset. */
  readonly withheld?: readonly string[];
}

interface Dialect {
  /** Whether `$name` stays as it is while it is unset. */
  isKept(name: string): boolean;
  /** What stands for a `${` that begins no variable. */
  invalid(rest: string): string;
}

/**
 * Fills in variables as Compose does. A missing value of `${NAME:?message}` is empty, where Compose gives up: a fresh checkout lacks
 * its secrets, and skerry makes them up.
 * @param invalid gets the text from a `${` that begins no variable. Default: that stays as it is
 */
export const interpolated = (
  text: string,
  known: KnownVariables,
  invalid: Dialect['invalid'] = () => '${',
): string => expanded(text, known, { isKept: () => false, invalid });

/** Fills in a command or a line of a Dockerfile. An unknown name in lower case stays, since it is probably a variable of a script. */
export const filledIn = (text: string, values: EnvironmentVariables): string =>
  expanded(text, { values }, { isKept: (name) => /^[a-z]/.test(name), invalid: () => '${' });

function expanded(text: string, known: KnownVariables, dialect: Dialect): string {
  const lookUp = (name: string) => (Object.hasOwn(known.values, name) ? known.values[name] : undefined);
  const start = /\$(?:\$|([a-z_]\w*)|\{(?:([a-z_]\w*)(:?[-+?]|(?=\})))?)/gi;
  let [result, done] = ['', 0];
  for (let match = start.exec(text); match !== null; match = start.exec(text)) {
    const [, bare, name, operator = ''] = match;
    const end = name === undefined ? -1 : closingBrace(text, start.lastIndex);
    result += text.slice(done, match.index);
    if (match[0] === '$$') result += '$';
    else if (bare !== undefined) result += lookUp(bare) ?? (dialect.isKept(bare) ? match[0] : '');
    else if (name === undefined || end < 0) {
      result += dialect.invalid(text.slice(match.index));
      start.lastIndex = match.index + 2;
    } else {
      const value = lookUp(name);
      const isSet = operator.startsWith(':') ? Boolean(value) : value !== undefined;
      const other = () => expanded(text.slice(start.lastIndex, end), known, dialect);
      if (operator.endsWith('+')) result += isSet || known.withheld?.includes(name) ? other() : '';
      else result += operator.endsWith('-') && !isSet ? other() : (value ?? '');
      start.lastIndex = end + 1;
    }
    done = start.lastIndex;
  }
  return result + text.slice(done);
}

/** The brace that closes a variable. If the braces in it are unbalanced, that is the last one; -1 if there is none. */
function closingBrace(text: string, from: number): number {
  let depth = 1;
  for (let at = from; at < text.length; at++) {
    if (text[at] === '{') depth++;
    else if (text[at] === '}' && --depth === 0) return at;
  }
  const last = text.lastIndexOf('}');
  return last < from ? -1 : last;
}
