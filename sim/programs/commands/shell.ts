/** Expands the words of a command line as a shell would. No shell is ever started. */
import { type ParseEntry, parse, quote } from 'shell-quote';
import { splitLine } from '../process/children/shell.ts';

export type ShellVariables = Readonly<Record<string, string>>;

/** A command cannot be simulated, or names something that does not exist. */
export class CommandError extends Error {
  readonly hint: string | undefined;
  constructor(message: string, hint?: string) {
    super(message);
    this.hint = hint;
  }
}

/** A command needs a real shell, or another program that is not simulated, to start its Node programs. */
export class NeedsShell extends CommandError {}

export interface ShellCommand {
  /** The operator before it. */
  readonly operator: string;
  /** The words, with the values that the variables have when its turn comes. */
  words(env: ShellVariables): string[];
}

export const separateMachines = 'give each program its own entry under "machines"';

/** @throws CommandError the line uses more of the shell than variables, redirections, `&&`, `||`, `;` and `|` */
export function scriptCommands(line: string): ShellCommand[] {
  if (/`|\$\(/.test(line.replace(/^\s*#.*|'[^']*'|\\./g, '')))
    throw new NeedsShell(
      `the substitution in "${line}" needs a real shell`,
      'replace the substitution with its result',
    );
  return splitLine(line).map(({ after, words, redirections }) => {
    if (after === '&') throw needsShell('&', line, separateMachines);
    if (redirections.some((text) => /^\d?</.test(text))) throw needsShell('<', line);
    return { operator: after, words: (env) => words.flatMap((word) => expand(word, env, line)) };
  });
}

const needsShell = (operator: string, line: string, hint = 'name the Node program that it starts') =>
  new NeedsShell(`the "${operator}" in "${line}" needs a real shell`, hint);

function expand(word: string, env: ShellVariables, line: string): string[] {
  const lookUp = (expression: string) => {
    const [name = '', fallback = ''] = expression.split(/:?[-=](.*)/s);
    return env[name] || fallback;
  };
  // A variable that stands alone and without quotes may hold any number of words.
  const [, name, expression = name] = /^\$(?:(\w+)|\{([^}]+)\})$/.exec(word) ?? [];
  if (expression !== undefined) return lookUp(expression).match(/\S+/g) ?? [];
  let tokens: ParseEntry[];
  try {
    tokens = parse(word, lookUp);
  } catch (error) {
    throw new CommandError(`"${line}" is not a valid command: ${(error as Error).message}`);
  }
  const parts = tokens.map((token) => {
    if (typeof token === 'string') return token;
    // shell-quote mistakes a # inside a word for the start of a comment.
    if ('comment' in token) return `#${token.comment}`;
    if (token.op === 'glob') return token.pattern;
    throw needsShell(token.op, line);
  });
  return [parts.join('')];
}

/** A script with its arguments in place of each `$@` that stands alone. */
export const withArguments = (script: string, args: readonly string[]): string =>
  script.replace(/(?<!\S)("?)\$(?:[@*]|\{[@*]\})\1(?![^\s;])/g, () => quote([...args]));

/** Separates the options that match from the other words. Each takes a value, as `--port 80` or `--port=80`. */
export function takeOption(words: readonly string[], name: RegExp): { values: string[]; rest: string[] } {
  const [values, rest]: [string[], string[]] = [[], []];
  for (let at = 0; at < words.length; at += 1) {
    if (words[at] === '--') return { values, rest: [...rest, ...words.slice(at)] };
    const [key = '', attached] = words[at]!.split(/=(.*)/s);
    if (name.test(key)) values.push(attached ?? words[++at] ?? '');
    else rest.push(words[at]!);
  }
  return { values, rest };
}

/** The words from the first one that is neither an option nor the value of one. */
export function afterOptions(words: readonly string[], withValue = /^$/): string[] {
  const rest = [...words];
  while (rest[0]?.startsWith('-')) rest.splice(0, withValue.test(rest[0]) ? 2 : 1);
  return rest;
}
