/** From argv to an exit code. yargs parses, validates, dispatches, and writes the help and the completions. */

import yargs, { type Argv, type FallbackCompletionFunction } from 'yargs';
import { spelledAsKnown } from '../check/names/letter-case.ts';
import { CannotTell } from '../platform/cannot-tell.ts';
import { version } from '../platform/installation.ts';
import { badScenarios, UsageError } from '../platform/usage-error.ts';
import { ModuleError } from '../sandbox/modules/module-error.ts';
import { MissingPackageError } from '../sandbox/modules/optional-packages.ts';
import {
  type Command,
  type CommandContext,
  type CommandPlugin,
  type CommandTable,
  ParsedArgs,
} from './command.ts';
import { commandsWith } from './commands.ts';
import { type ExitCode, exitCodes, exitCodesHelp, worst } from './exit.ts';
import { sayInternalError } from './internal-error.ts';
import { explainRejection, type Reached } from './rejection.ts';
import { showBuilds } from './terminal/building.ts';
import { openTerminal, type Terminal } from './terminal/terminal.ts';

declare module 'yargs' {
  interface Argv<T> {
    /** This method is missing from the type declarations, which are those of yargs 17.0. */
    usageConfiguration(configuration: { readonly 'hide-types': boolean }): this;
  }
}

const usage = `$0 <command>

A deterministic simulator for distributed systems: it injects faults, checks
what clients saw, and replays every failure from its seed.`;

const gettingStarted = `Getting started:
  $0 run raft/partition  \tRaft under network partitions
  $0 list  \twhat else is built in
  $0 init  \ta scenario for your system, or a new protocol

${exitCodesHelp}

More: $0 <command> --help. Tab completion: $0 completion >> ~/.bashrc`;

/** Values stay exactly as typed: `007` is a seed, `a.b` is no object, and `--no-shrink` is an option like any other. */
const literally = {
  'parse-numbers': false,
  'parse-positional-numbers': false,
  'dot-notation': false,
  'camel-case-expansion': false,
  'boolean-negation': false,
};

const helpColumnsDefault = 80;
/** `timeout` and `npx` deliver a signal twice, to the process and to its group. */
const echoMs = 500;

/** Runs the command line in this process, and ends the process. */
export async function main(argv: readonly string[], plugins: readonly CommandPlugin[]): Promise<void> {
  const terminal = openTerminal();
  showBuilds(terminal);
  const interruption = new AbortController();
  let interruptedMs: number | undefined;
  const interrupt = () => {
    interruptedMs ??= performance.now();
    if (performance.now() - interruptedMs > echoMs) process.exit(exitCodes.interrupted);
    interruption.abort();
  };
  process.on('SIGINT', interrupt).on('SIGTERM', interrupt);
  process.on('uncaughtException', (error) => process.exit(reportError(error, argv, terminal)));
  process.exitCode = await program(argv, { terminal, plugins, signal: interruption.signal });
  const isWritten = await terminal.flush();
  // A timer left behind by a user's module would keep the process alive. A script must not take missing results for a pass.
  process.exit(process.exitCode || (isWritten ? exitCodes.ok : exitCodes.usage));
}

/** Runs the command line. Never throws: an error becomes an explanation and an exit code. */
export async function program(argv: readonly string[], context: CommandContext): Promise<ExitCode> {
  try {
    if (/^completion (bash|zsh|fish)$/.test(argv.join(' '))) {
      // yargs takes the shell from the environment.
      process.env.SHELL = argv[1];
      return await dispatch(['completion'], context);
    }
    return await dispatch(argv[0] === 'help' ? [...argv.slice(1), '--help'] : argv, context);
  } catch (error) {
    // A command that is interrupted before it has any result throws the reason of the signal.
    if (context.signal.aborted && error === context.signal.reason) return exitCodes.interrupted;
    return reportError(error, argv, context.terminal);
  }
}

async function dispatch(argv: readonly string[], context: CommandContext): Promise<ExitCode> {
  const { terminal } = context;
  const commands = commandsWith(context.plugins);
  let reached: Reached = { path: [], commands };
  let suggestions: readonly string[] = [];
  let code: ExitCode = exitCodes.ok;
  let output = '';

  const register = (parser: Argv, table: CommandTable, parents: readonly string[]): void => {
    for (const [name, entry] of Object.entries(table)) {
      const path = [...parents, name];
      if ('commands' in entry) {
        parser.command(name, entry.about, (inner) => {
          reached = { path, commands: entry.commands };
          register(inner.usage(`$0 ${path.join(' ')} <command>\n\n${entry.about}.`), entry.commands, path);
        });
        continue;
      }
      const builder = async (inner: Argv, wantsHelp?: boolean) => {
        const command = await entry.load();
        reached = { path, command };
        if (argv[0] === '--get-yargs-completions')
          suggestions = await suggestionsAfter(argv.at(-2)!, command);
        // yargs lays out the help before every command, and wrapping it is slow.
        if (!wantsHelp) inner.wrap(null);
        declare(inner, command, entry.about);
      };
      parser.command(name, entry.about, builder, async (parsed) => {
        const command = await entry.load();
        code = await perform(command, parsedArgs(command, parsed, parsed._.slice(path.length)), context);
      });
    }
    parser.demandCommand().strictCommands();
  };

  const complete: FallbackCompletionFunction = (current, _parsed, suggest, done) =>
    suggest((_error, words = []) => {
      // Without suggestions, the shell offers file names.
      done(
        current.startsWith('-') ? words : [...words.filter((word) => !word.startsWith('-')), ...suggestions],
      );
    });

  const parser = yargs()
    .scriptName('skerry')
    .locale('en')
    .parserConfiguration(literally)
    .strictOptions()
    .usage(usage)
    .epilogue(gettingStarted)
    .usageConfiguration({ 'hide-types': true })
    .wrap(terminal.columns ?? helpColumnsDefault)
    .help('help', 'Show this help')
    .version('version', 'Show the version', version())
    .alias({ help: 'h', version: 'v' })
    .completion('completion', false, complete)
    .fail((message, error) => {
      throw message ? Object.assign(new Error(message), { name: 'YError' }) : error;
    });
  register(parser, commands, []);
  if (argv.length === 0) {
    for (const line of (await parser.getHelp()).split('\n')) terminal.say(line);
    return exitCodes.usage;
  }
  try {
    await parser.parseAsync(argv, {}, (_error, _parsed, text) => {
      output = text;
    });
  } catch (error) {
    // After an asynchronous builder, errors of the parser itself bypass `fail`. Both kinds have this name.
    const isRejection = error instanceof Error && error.name === 'YError';
    throw isRejection ? await explainRejection(error.message, reached, argv, commands) : error;
  }
  if (output !== '') terminal.printText(output.replace(/^[A-Z][a-z ]+:$/gm, terminal.palette.strong));
  return code;
}

/** The values of an option that takes one, or else the operands. yargs adds an option's `choices`. */
async function suggestionsAfter(word: string, { options, operands }: Command): Promise<readonly string[]> {
  const [, option] =
    Object.entries(options).find(([name, { short }]) => [`--${name}`, `-${short}`].includes(word)) ?? [];
  return (option?.value === undefined ? await operands?.() : option.suggestions) ?? [];
}

/** Tells yargs the options of a command, and the text of its help. */
function declare(parser: Argv, { name, takes, options, examples, details }: Command, about: string): void {
  parser
    .usage(`${['$0', name, takes].join(' ').trim()}\n\n${about}.`)
    .strictCommands(false)
    .hide('version');
  for (const [option, spec] of Object.entries(options)) {
    const { value, about, short, choices, conflicts, group, hidden, repeatable } = spec;
    parser.option(option, {
      // With a fixed number of values, no option swallows an operand.
      ...(value === undefined
        ? { type: 'boolean', nargs: 0, describe: about }
        : { type: 'string', nargs: 1, describe: `<${value}> ${about}${repeatable ? ' (repeatable)' : ''}` }),
      ...(short && { alias: short }),
      ...(choices && { choices, coerce: (given: unknown) => spelledAs(given, choices) }),
      ...(conflicts && { conflicts }),
      group: `${group ?? 'Options'}:`,
      hidden,
    });
  }
  // In one column, because yargs would break a command that is wider than half of the terminal.
  for (const [command, purpose] of examples) parser.example(`# ${purpose}\n${continued(command)}`, '');
  if (details !== undefined) parser.epilogue(details);
}

/** Breaks a long command before its options, so that it can still be pasted into a shell. */
function continued(command: string): string {
  const room = helpColumnsDefault - 6;
  return command.split(/ (?=--)/).reduce((text, part) => {
    const used = text.length - text.lastIndexOf('\n');
    return `${text} ${used + part.length > room ? '\\\n' : ''}${part}`;
  });
}

function parsedArgs(
  command: Command,
  parsed: Readonly<Record<string, unknown>>,
  operands: readonly unknown[],
): ParsedArgs {
  const given = Object.keys(command.options).filter((name) => parsed[name] !== undefined);
  const values = given.map((name) => [name, [parsed[name]].flat().map(String)] as const);
  return new ParsedArgs(command, operands.map(String), new Map(values));
}

async function perform(command: Command, given: ParsedArgs, context: CommandContext): Promise<ExitCode> {
  const { signal, terminal } = context;
  if (command.runsUntilStopped) return command.run(given, context);
  if (command.isAllOrNothing) {
    const interrupted = new Promise<ExitCode>((resolve) =>
      signal.addEventListener('abort', () => {
        terminal.say('interrupted');
        resolve(exitCodes.interrupted);
      }),
    );
    return Promise.race([command.run(given, context), interrupted]);
  }
  signal.addEventListener('abort', () =>
    terminal.say(
      'interrupted: the results so far follow, if there are any (interrupt again to exit at once)',
    ),
  );
  const code = await command.run(given, context);
  return signal.aborted ? worst([code, exitCodes.interrupted]) : code;
}

/** Explains a usage error; an error of skerry's own gets a stack trace and a request to report it. */
function reportError(error: unknown, argv: readonly string[], terminal: Terminal): ExitCode {
  if (error instanceof MissingPackageError) {
    return reportError(new UsageError(error.message, `To install it: ${error.command}`), argv, terminal);
  }
  if (error instanceof ModuleError) return reportError(badScenarios(error.problems), argv, terminal);
  if (error instanceof CannotTell) {
    terminal.say(`${terminal.sayPalette.caution('inconclusive:')} ${error.message}`);
    return exitCodes.inconclusive;
  }
  if (error instanceof UsageError) {
    terminal.say(`${terminal.sayPalette.bad('error:')} ${error.message}`);
    for (const hint of error.hints) terminal.say(`  ${hint}`);
    return exitCodes.usage;
  }
  sayInternalError(error instanceof Error ? (error.stack ?? error.message) : String(error), argv, terminal);
  return exitCodes.internal;
}

/** The value of an option with `choices`, or its values if it is repeated. */
function spelledAs(given: unknown, choices: readonly string[]): unknown {
  if (Array.isArray(given)) return given.map((value) => spelledAs(value, choices));
  return typeof given === 'string' ? spelledAsKnown(given, choices) : given;
}
