/** What a command is, and the arguments it receives. */

import type { FallbackModel } from '../init/cluster/scenario-text.ts';
import { UsageError } from '../platform/usage-error.ts';
import type { Loaded } from '../sweep/load/load.ts';
import type { LoadablePlugin } from '../sweep/load/plugins.ts';
import type { JobRunner } from '../sweep/runner/worker-pool.ts';
import { forgottenOption, near, quoted, sentence } from './arguments.ts';
import type { ExitCode } from './exit.ts';
import type { Terminal } from './terminal/terminal.ts';

export interface Command {
  /** The name as it is typed: `cluster serve`. */
  readonly name: string;
  /** The operands in the usage line: `<scenario.yaml|folder …>`. */
  readonly takes: string;
  readonly options: Readonly<Record<string, OptionSpec>>;
  readonly examples: readonly (readonly [command: string, about: string])[];
  /** Text below the examples in the command's help. */
  readonly details?: string;
  /** Whether the command runs until it is stopped, so that an interrupt is its normal end. */
  readonly runsUntilStopped?: boolean;
  /** Whether it has no results to show before its end, so that an interrupt ends it at once. */
  readonly isAllOrNothing?: boolean;
  /** The names that operands may have, besides files; for shell completion. */
  operands?(): Promise<readonly string[]>;
  run(given: ParsedArgs, context: CommandContext): Promise<ExitCode>;
}

/** By name. `about` is the line in the help. Commands are loaded on use: `skerry check` needs no simulator. */
export type CommandTable = Readonly<
  Record<
    string,
    { readonly about: string } & ({ load(): Promise<Command> } | { readonly commands: CommandTable })
  >
>;

export interface OptionSpec {
  readonly about: string;
  /** The placeholder of the option's value: `--jobs N`. A flag has none. */
  readonly value?: string;
  readonly short?: string;
  /** A value to suggest when the option is given without one. */
  readonly example?: string;
  /** Whether the help says that the option may be repeated. */
  readonly repeatable?: boolean;
  /** The only values that the option takes. */
  readonly choices?: readonly string[];
  /** Values for shell completion; unlike with `choices`, others are allowed. */
  readonly suggestions?: readonly string[];
  /** `--budget shrink=30s` sets the part `shrink`, which is read as the option `budget shrink`. */
  readonly parts?: readonly string[];
  /** Options that cannot be given together with this one. */
  readonly conflicts?: readonly string[];
  /** The heading under which the help lists the option. Default: Options. */
  readonly group?: string;
  readonly hidden?: boolean;
}

/** What a command has to work with, apart from its arguments. */
export interface CommandContext {
  readonly terminal: Terminal;
  readonly plugins: readonly CommandPlugin[];
  /** Aborted by the first interrupt. */
  readonly signal: AbortSignal;
  /** Performs the command's runs. By default, the command starts workers of its own. */
  readonly pool?: JobRunner;
  /** The work of a sweep of one scenario whose seeds were not chosen. Default: `effortDefault`. */
  readonly effort?: number;
}

/** What a plug-in adds to the command line. */
export interface CommandPlugin extends LoadablePlugin {
  readonly commands: CommandTable;
  /** Further options of `skerry run`. */
  readonly runOptions: Readonly<Record<string, OptionSpec>>;
  /** Applies those options to the scenarios. */
  adjust(scenarios: readonly Loaded[], given: ParsedArgs): Promise<readonly Loaded[]>;
  /** What it adds to the help of `skerry init`. */
  readonly initHelp: {
    readonly examples: readonly (readonly [command: string, about: string])[];
    readonly details: string;
  };
  /** What `skerry init` offers for a cluster that fits none of the workloads. */
  readonly fallbackModel: FallbackModel;
  /** Writes a scenario for a project that is no cluster. Resolves with undefined if it finds nothing that it knows. */
  init(request: InitRequest, context: CommandContext): Promise<ExitCode | undefined>;
}

/** What the user has asked `skerry init` for. */
export type InitRequest = { readonly budgetMs: number | undefined } & (
  | { readonly of: 'command'; readonly command: string }
  /** `folder` is already the working directory, and `file` may not exist yet. */
  | { readonly of: 'scenario'; readonly folder: string; readonly file: string }
  /** The path is that of a program, or else the name of a new protocol. */
  | { readonly of: 'project'; readonly path: string | undefined }
);

/** The arguments of a command, as typed. */
export class ParsedArgs {
  readonly positional: readonly string[];
  readonly #command: Command;
  readonly #values = new Map<string, readonly string[]>();

  /** @param values of the options that were given; that of a flag is `true` */
  constructor(
    command: Command,
    positional: readonly string[],
    values: ReadonlyMap<string, readonly string[]>,
  ) {
    this.#command = command;
    this.positional = positional;
    for (const [name, texts] of values) {
      for (const text of texts) {
        const [key, value] = partOf(command, name, text);
        this.#values.set(key, [...(this.#values.get(key) ?? []), value]);
      }
    }
  }

  flag(name: string): boolean {
    return this.#values.has(name);
  }

  /** All values of a repeatable option, in order. */
  list(name: string): readonly string[] {
    const values = this.#values.get(name) ?? [];
    if (values.includes('')) throw missingValue(this.#command, name);
    return values;
  }

  /** The value of an option, undefined if it was not given. */
  text(name: string): string | undefined {
    const values = this.list(name);
    if (values.length > 1) {
      throw new UsageError(
        `--${name} was given ${values.length} times: ${values.join(', ')}`,
        'Pass this option only once.',
      );
    }
    return values[0];
  }

  /** @throws UsageError if there are more than `most` positional arguments */
  atMost(most: number): void {
    const extra = this.positional[most];
    if (extra === undefined) return;
    const { name, takes, options } = this.#command;
    const forgotten = forgottenOption(extra);
    throw new UsageError(
      `unexpected argument "${extra}"`,
      forgotten && forgotten.option in options ? sentence(forgotten.hint) : undefined,
      `Type skerry ${name}${takes && ` ${takes}`}, or skerry ${name} --help.`,
    );
  }

  /** The same options for another command, as far as it has them, and `more`. */
  for(
    command: Command,
    positional: readonly string[],
    more: Readonly<Record<string, string>> = {},
  ): ParsedArgs {
    const values = [...this.#values].filter(([name]) => Object.hasOwn(command.options, name));
    const added = Object.entries(more).map(([name, value]) => [name, [value]] as const);
    return new ParsedArgs(command, positional, new Map([...values, ...added]));
  }
}

function partOf({ options }: Command, name: string, text: string): readonly [key: string, value: string] {
  const parts = options[name]?.parts;
  const [, part, value = ''] = /^(\w+)=(.+)$/.exec(text) ?? [];
  if (parts === undefined || part === undefined) return [name, text];
  if (parts.includes(part)) return [`${name} ${part}`, value];
  throw new UsageError(
    `--${name} has no part ${quoted(part)}`,
    near(part, parts),
    `Its parts: ${parts.join(', ')}`,
  );
}

/** The error for an option that was given without its value. */
export function missingValue({ options }: Command, name: string): UsageError {
  const { value = 'a value', example } = options[name] ?? {};
  return new UsageError(`--${name} needs ${value}`, example && `For example: --${name} ${example}`);
}
