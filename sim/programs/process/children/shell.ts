/** As much of the syntax of a shell as it takes to tell which commands a line runs. Nothing is expanded. */
import { basename } from 'node:path/posix';

export interface SimpleCommand {
  /** The operator that joins it to the previous command: `;`, `&`, `&&`, `||`, `|` or a line break. */
  readonly after: string;
  readonly words: string[];
  /** Without spaces: `2>/dev/null`. */
  readonly redirections: string[];
}

const word = /(?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|\$\{[^}]*\}|[^\s;|&<>])+/.source;
const tokens = new RegExp(String.raw`#.*|(&&|\|\||[;|&\n])|(\d?[<>]+&?\s*${word})|(${word})`, 'g');

const unquoted = (word: string): string => word.replace(/'([^']*)'|"((?:\\.|[^"\\])*)"|\\(.)/g, '$1$2$3');

/** The line that a shell is asked to run; undefined if these words start no shell. */
export const shellLineOf = ([file = '', flag, line]: readonly string[]): string | undefined =>
  /^(ba|da|z)?sh$/.test(basename(file)) && flag === '-c' ? line : undefined;

/** Splits a line at its operators, and drops comments. Words keep their quotes, and a command may have no words. */
export function splitLine(line: string): SimpleCommand[] {
  const commands: SimpleCommand[] = [{ after: ';', words: [], redirections: [] }];
  for (const [, operator, redirection, text] of line.matchAll(tokens)) {
    const { words, redirections } = commands.at(-1)!;
    if (operator !== undefined) commands.push({ after: operator, words: [], redirections: [] });
    else if (redirection !== undefined) redirections.push(redirection.replace(/\s/g, ''));
    else if (text !== undefined) words.push(text);
  }
  return commands;
}

/** The line of commands that `splitLine` has returned. */
export const joinLine = (commands: readonly SimpleCommand[]): string =>
  commands
    .flatMap(({ after, words, redirections }) => [after, ...words, ...redirections])
    .slice(1)
    .join(' ');

/** The commands that a line runs, without quotes and without the variable assignments before their names. */
export const commandsIn = (line: string): SimpleCommand[] =>
  splitLine(line).flatMap(({ words, ...command }) => {
    const start = words.findIndex((text) => !/^\w+=/.test(text));
    return start < 0 ? [] : { words: words.slice(start).map(unquoted), ...command };
  });
