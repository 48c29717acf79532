/** What a command is, and the arguments it receives. */
import type { ExitCode } from './exit.ts';
import type { Terminal } from './terminal.ts';
import { UsageError } from './usage-error.ts';

export interface Command {
  readonly name: string;
  /** Its operands in the usage line: `<scenario.yaml|folder …>`. */
  readonly takes: string;
  readonly options: Readonly<Record<string, OptionSpec>>;
  readonly examples: readonly (readonly [command: string, about: string])[];
  /** Text below the examples in its help. */
  readonly details?: string;
  /** Names that its operands may have, besides files; for shell completion. */
  operands?(): Promise<readonly string[]>;
  run(given: ParsedArgs, session: Session): Promise<ExitCode>;
}

export interface OptionSpec {
  readonly about: string;
  /** The placeholder of its value: `--jobs N`. A flag has none. */
  readonly value?: string;
  readonly short?: string;
  /** A value to suggest when it is missing. */
  readonly example?: string;
  readonly repeatable?: boolean;
  readonly hidden?: boolean;
}

/** What a command has to work with, apart from its arguments. */
export interface Session {
  readonly terminal: Terminal;
  /** Aborted by the first interrupt. */
  readonly signal: AbortSignal;
}

/** The arguments of a command, as typed. */
export class ParsedArgs {
  readonly positional: readonly string[];
  readonly #command: Command;
  readonly #values: ReadonlyMap<string, readonly string[]>;

  /** @param values of the options; a flag has none, and a missing value is empty */
  constructor(
    command: Command,
    positional: readonly string[],
    values: ReadonlyMap<string, readonly string[]>,
  ) {
    this.#command = command;
    this.positional = positional;
    this.#values = values;
  }

  flag(name: string): boolean {
    return this.#values.has(name);
  }

  /** All values of a repeatable option, in order. */
  list(name: string): readonly string[] {
    const values = this.#values.get(name) ?? [];
    if (values.includes('')) throw this.#empty(name);
    return values;
  }

  /** The value of an option, undefined if it was not given. */
  text(name: string): string | undefined {
    const values = this.list(name);
    if (values.length > 1) {
      throw new UsageError(
        `--${name} was given ${values.length} times: ${values.join(', ')}`,
        'Give it once.',
      );
    }
    return values[0];
  }

  /** @throws Mistake if there are more than `most` positional arguments */
  atMost(most: number): void {
    const extra = this.positional[most];
    if (extra === undefined) return;
    const { name, takes } = this.#command;
    throw new UsageError(
      `"${extra}" is one argument too many`,
      `Type skerry ${name}${takes && ` ${takes}`}, or skerry ${name} --help.`,
    );
  }

  /**
   * The same options for another command, as far as it has them.
   * @param aliases options of this command by their names in the other one
   */
  for(
    command: Command,
    positional: readonly string[],
    aliases: Readonly<Record<string, string>> = {},
  ): ParsedArgs {
    const values = [...this.#values].map(([name, all]) => [aliases[name] ?? name, all] as const);
    return new ParsedArgs(
      command,
      positional,
      new Map(values.filter(([name]) => Object.hasOwn(command.options, name))),
    );
  }

  #empty(name: string): UsageError {
    const { value = 'a value', example } = this.#command.options[name] ?? {};
    return new UsageError(`--${name} needs ${value}`, example && `For example: --${name} ${example}`);
  }
}
