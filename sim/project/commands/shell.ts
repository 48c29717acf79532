/** Splits a line of the shell into commands. No shell is ever started. */
import { parse, quote } from 'shell-quote';

export type ShellVariables = Readonly<Record<string, string>>;

/** A command cannot be simulated, or names something that does not exist. */
export class CommandError extends Error {
  readonly hint: string | undefined;
  constructor(message: string, hint?: string) {
    super(message);
    this.hint = hint;
  }
}

export interface ShellCommand {
  /** The operator before it. */
  readonly operator: string;
  /** The words, with the values that the variables have when its turn comes. */
  words(env: ShellVariables): string[];
}

export const separateMachines = 'give each program its own entry under "machines"';

/** @throws CommandError the line uses more of the shell than variables, redirections, `&&`, `||`, `;` and `|` */
export function commandsIn(line: string): ShellCommand[] {
  if (/`|\$\(/.test(line.replace(/^\s*#.*|'[^']*'|\\./g, '')))
    throw new CommandError(
      `the substitution in "${line}" needs a real shell`,
      'replace the substitution with its result',
    );
  return split(line, {}).map(({ operator }, index) => ({
    operator,
    words: (env) => split(line, env)[index]!.words,
  }));
}

function split(line: string, env: ShellVariables) {
  const commands = [{ operator: ';', words: [] as string[] }];
  let isRedirected = false;
  for (const token of tokensOf(line, env)) {
    const { words } = commands.at(-1)!;
    if (isRedirected) isRedirected = false;
    else if (typeof token === 'string') words.push(token);
    else if ('comment' in token) break;
    else if (token.op === 'glob') words.push(token.pattern);
    else if (['&&', '||', ';', '|'].includes(token.op)) commands.push({ operator: token.op, words: [] });
    else if (token.op.startsWith('>')) isRedirected = true;
    else {
      const hint = token.op === '&' ? separateMachines : 'name the Node program that it starts';
      throw new CommandError(`the "${token.op}" in "${line}" needs a real shell`, hint);
    }
  }
  return commands;
}

function tokensOf(line: string, env: ShellVariables) {
  const lookUp = (expression: string) => {
    const [name = '', fallback = ''] = expression.split(/:?[-=](.*)/s);
    return env[name] || fallback;
  };
  // A variable that stands alone and without quotes may hold any number of words.
  const expanded = line.replace(
    /'[^']*'|"(?:\\.|[^"])*"|(?<!\S)\$(?:(\w+)|\{([^}]+)\})(?![^\s;])/g,
    (all, name, braced) => ((name ?? braced) ? quote(lookUp(name ?? braced).match(/\S+/g) ?? []) : all),
  );
  try {
    return parse(expanded.replace(/ [12]>/g, ' >'), lookUp);
  } catch (error) {
    throw new CommandError(`"${line}" is not a valid command: ${(error as Error).message}`);
  }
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
