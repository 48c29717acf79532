/** yargs says what is wrong with a command line; this adds what to type instead. */

import { distances, nameDistance } from '../check/names/nearest.ts';
import { UsageError } from '../platform/usage-error.ts';
import { near, quoted, shellWord } from './arguments.ts';
import { type Command, type CommandTable, missingValue } from './command.ts';

/** How far yargs has come: to a command, or only to a table of commands. */
export interface Reached {
  /** The words that led there. */
  readonly path: readonly string[];
  readonly commands?: CommandTable;
  readonly command?: Command;
}

/** @param message of yargs, in English */
export async function explainRejection(
  message: string,
  { path, commands, command }: Reached,
  argv: readonly string[],
  all: CommandTable,
): Promise<UsageError> {
  const name = ['skerry', ...path].join(' ');
  if (command === undefined) return noCommand(name, commands ?? {}, argv[path.length], all);
  const { options } = command;
  const long = (key: string) => Object.keys(options).find((option) => options[option]?.short === key) ?? key;

  const [, unknown] = /^Unknown arguments?: ([^,]*)/.exec(message) ?? [];
  if (unknown !== undefined) {
    // `-sed` has become -s, -e and -d.
    const words = argv.map((word) => word.replace(/=.*$/s, ''));
    const isTyped = (word: string) =>
      word === `--${unknown}` || (/^-[^-]/.test(word) && word.includes(unknown));
    const typed = words.find(isTyped) ?? `--${unknown}`;
    return new UsageError(
      `${name} has no option ${typed}`,
      await optionHint(typed.replace(/^-+/, ''), command),
      `${name} --help lists the options.`,
    );
  }
  const [, empty] = /^Not enough arguments following: (.*)/.exec(message) ?? [];
  if (empty !== undefined) return missingValue(command, long(empty));
  const [, flag] = /^Argument unexpected for: (.*)/.exec(message) ?? [];
  if (flag !== undefined) return new UsageError(`--${long(flag)} takes no value`);
  const [, left, right] = /^Arguments (\S+) and (\S+) are mutually exclusive/.exec(message) ?? [];
  if (left !== undefined)
    return new UsageError(`--${left} and --${right} cannot be used together`, 'Remove one of them.');
  const [, option, value = ''] = /Argument: (\S+), Given: "(.*?)", /.exec(message) ?? [];
  if (option === undefined) return new UsageError(message, `${name} --help explains the options.`);
  const { choices = [] } = options[long(option)] ?? {};
  return new UsageError(
    `--${long(option)} must be one of ${choices.join(', ')}, not ${quoted(value)}`,
    near(value, choices),
  );
}

/** Suggests another option, an option that takes this word as its value, or a key of the scenario. */
async function optionHint(word: string, { options }: Command): Promise<string | undefined> {
  const shown = Object.keys(options).filter((option) => !options[option]?.hidden);
  if (shown.some((option) => word === `no-${option}` && options[option]!.value === undefined))
    return `Leave it out: --${word.slice(3)} is off by default.`;
  const taker = shown.find((option) =>
    (options[option]!.suggestions ?? options[option]!.choices)?.includes(word),
  );
  if (taker !== undefined) return `Did you mean "--${taker} ${word}"?`;
  // The notation of scenarios takes long to load, and some commands do without it.
  const assignment =
    'set' in options && (await import('../engine/scenario/hints/hints.ts')).assignmentFor(word);
  return assignment && shown.every((option) => nameDistance(word, option) > assignment.distance)
    ? `That is a setting of the scenario. For example: --set ${shellWord(assignment.text)}`
    : near(word, shown, '--');
}

function noCommand(
  name: string,
  table: CommandTable,
  word: string | undefined,
  all: CommandTable,
): UsageError {
  const names = Object.keys(table);
  const help = `${name} --help explains them.`;
  if (word === undefined || word.startsWith('-')) {
    return new UsageError(`${name} needs a command first: ${names.join(', ')}`, help);
  }
  if (name === 'skerry' && word === 'completion')
    return new UsageError('skerry completion takes a shell: bash, zsh or fish');
  const [group] = Object.entries(all).find(([, entry]) => Object.hasOwn(subcommands(entry), word)) ?? [];
  return new UsageError(
    `${name} has no command ${quoted(word)}`,
    // `test` is also a command of maelstrom, but few who type it mean that.
    group === undefined || names.some((other) => nameDistance(word, other) === distances.synonym)
      ? (near(word, names, `${name} `) ?? `Commands: ${names.join(', ')}`)
      : `Did you mean "skerry ${group} ${word}"?`,
    /\.(ya?ml|json)$/.test(word) ? `To run a scenario: skerry run ${word}` : help,
  );
}

const subcommands = (entry: CommandTable[string]): CommandTable =>
  'commands' in entry ? entry.commands : {};
