/** From argv to an exit code: finds the command, parses its options, and explains errors. */

import { type ParseArgsConfig, parseArgs } from 'node:util';
import { version } from '../installation.ts';
import { MissingPackageError } from '../loader/optional-packages.ts';
import { hintFor, nearest } from '../scenario/nearest.ts';
import { quoted, sentence } from './arguments.ts';
import { type Command, ParsedArgs, type Session } from './command.ts';
import { commands } from './commands.ts';
import { type ExitCode, exitCodes, worst } from './exit.ts';
import { sayInternalError } from './internal-error.ts';
import type { Terminal } from './terminal.ts';
import { UsageError } from './usage-error.ts';

/** Runs the command line. Never throws: an error becomes an explanation and an exit code. */
export async function program(argv: readonly string[], session: Session): Promise<ExitCode> {
  try {
    return await dispatch(argv, session);
  } catch (error) {
    return explain(error, argv, session.terminal);
  }
}

async function dispatch([first, ...rest]: readonly string[], session: Session): Promise<ExitCode> {
  const { terminal } = session;
  if (first === undefined) {
    for (const line of (await help(terminal)).split('\n')) terminal.say(line);
    return exitCodes.usage;
  }
  if (['--version', '-v', 'version'].includes(first)) {
    terminal.print(version());
    return exitCodes.ok;
  }
  if (['--help', '-h', 'help'].includes(first)) {
    terminal.printText(await help(terminal, rest[0]));
    return exitCodes.ok;
  }
  const command = await commandNamed(first);
  const { given, wantsHelp } = parse(command, rest);
  if (!wantsHelp) {
    const code = await command.run(given, session);
    const isInterrupted = session.signal.aborted && commands.get(first)?.isService !== true;
    return isInterrupted ? worst([code, exitCodes.interrupted]) : code;
  }
  terminal.printText(await help(terminal, first));
  return exitCodes.ok;
}

async function help(terminal: Terminal, name?: string): Promise<string> {
  const { commandHelp, mainHelp } = await import('./help.ts');
  if (name === undefined) return mainHelp(terminal);
  return commandHelp(await commandNamed(name), terminal);
}

function commandNamed(name: string): Promise<Command> {
  const entry = commands.get(name);
  if (entry !== undefined) return entry.load();
  const hint = hintFor(name, [...commands.keys()]);
  const reason = name.startsWith('-')
    ? 'the first word is a command, not an option'
    : 'there is no such command';
  throw new UsageError(
    `${quoted(name)}: ${reason}`,
    hint && sentence(hint),
    /\.(ya?ml|json)$/.test(name) ? `To run a scenario: skerry run ${name}` : 'skerry --help explains them.',
  );
}

/** Splits words into options and operands. Values stay text: each command interprets its own. */
function parse(command: Command, words: readonly string[]): { given: ParsedArgs; wantsHelp: boolean } {
  const options: ParseArgsConfig['options'] = { help: { type: 'boolean', short: 'h' } };
  for (const [name, { value, short }] of Object.entries(command.options)) {
    options[name] = {
      type: value === undefined ? 'boolean' : 'string',
      ...(short !== undefined && { short }),
    };
  }
  // Not strict: Node's messages would not suggest what to type instead.
  const { tokens } = parseArgs({ args: [...words], options, strict: false, tokens: true });
  const positional: string[] = [];
  const values = new Map<string, string[]>();
  let wantsHelp = false;
  for (const token of tokens) {
    if (token.kind === 'positional') positional.push(token.value);
    if (token.kind !== 'option') continue;
    const { name, value = '', inlineValue } = token;
    if (name === 'help') {
      wantsHelp = true;
      continue;
    }
    const spec = Object.hasOwn(command.options, name) ? command.options[name] : undefined;
    if (spec === undefined) throw unknownOption(command, words[token.index]!);
    if (spec.value === undefined && inlineValue) throw new UsageError(`--${name} takes no value`);
    // In `--seed --bail` the seed is missing.
    const isMissing = !inlineValue && value.startsWith('--');
    values.set(name, [...(values.get(name) ?? []), isMissing ? '' : value]);
  }
  return { given: new ParsedArgs(command, positional, values), wantsHelp };
}

/** @param word as typed: `--sede=5` */
function unknownOption({ name, options }: Command, word: string): UsageError {
  const typed = word.replace(/=.*$/s, '');
  const shown = Object.keys(options).filter((option) => options[option]?.hidden !== true);
  const near = typed.length > 2 ? nearest(typed.replace(/^-+/, ''), shown) : undefined;
  return new UsageError(
    `skerry ${name} has no option ${typed}`,
    near && `Did you mean "--${near}"?`,
    `skerry ${name} --help lists them.`,
  );
}

/** Explains a user's mistake; an error of skerry's own gets a stack trace and a request to report it. */
export function explain(error: unknown, argv: readonly string[], terminal: Terminal): ExitCode {
  const { bad } = terminal.sayPalette;
  if (error instanceof UsageError) {
    terminal.say(`${bad('error:')} ${error.message}`);
    for (const hint of error.hints) terminal.say(`  ${hint}`);
    return exitCodes.usage;
  }
  if (error instanceof MissingPackageError) {
    return explain(new UsageError(error.message, `To install it: ${error.command}`), argv, terminal);
  }
  sayInternalError(error instanceof Error ? (error.stack ?? error.message) : String(error), argv, terminal);
  return exitCodes.internal;
}
