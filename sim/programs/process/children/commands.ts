/** The commands of a machine, other than Node. None is really run: each has the output that the scenario gives it, or is missing. */
import { basename } from 'node:path/posix';
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import { kernel } from '../system/os.ts';
import { commandsIn, shellLineOf } from './shell.ts';

export interface CommandOutput {
  readonly stdout: string;
  readonly stderr: string;
  readonly status: number;
}

const silent: CommandOutput = { stdout: '', stderr: '', status: 0 };

const everywhere: Readonly<Record<string, CommandOutput>> = {
  true: silent,
  cd: silent,
  export: silent,
  false: { ...silent, status: 1 },
  // Clients such as Stripe's put this into their user agent.
  'uname -a': { ...silent, stdout: `${kernel.type} ${kernel.release} ${kernel.machine}\n` },
};

const named = ([file = '', ...args]: readonly string[]): string[] => [basename(file), ...args];

export class Commands {
  readonly #mocks: ReadonlyMap<string, CommandOutput>;
  readonly #onMissing: (name: string) => void;

  /** @param mocks by the first words of a command, or by a whole line for the shell */
  constructor(mocks: Readonly<Record<string, CommandOutput>>, onMissing: (name: string) => void) {
    this.#mocks = new Map(Object.entries({ ...everywhere, ...mocks }));
    this.#onMissing = onMissing;
  }

  /** Undefined if the machine lacks the command. */
  run(words: readonly string[]): CommandOutput | undefined {
    const output = this.mockOf(words) ?? this.#builtIn(words);
    if (output !== undefined) return output;
    const line = shellLineOf(words);
    if (line !== undefined) return this.#runLine(line);
    this.#onMissing(basename(words[0]!));
    return undefined;
  }

  /** The mock that shares the most leading words with a command. */
  mockOf(words: readonly string[]): CommandOutput | undefined {
    const line = shellLineOf(words);
    if (line !== undefined) return this.#mocks.get(line);
    return words
      .flatMap((_, last) => [named(words), words].map((all) => all.slice(0, last + 1).join(' ')))
      .flatMap((start) => this.#mocks.get(start) ?? [])
      .at(-1);
  }

  #builtIn([name, ...args]: readonly string[]): CommandOutput | undefined {
    if (name === 'echo' && !/^-|[$`*]/.test(args.join(' ')))
      return { ...silent, stdout: `${args.join(' ')}\n` };
    const wanted = name === 'which' || (name === 'command' && args[0] === '-v') ? args.at(-1) : undefined;
    if (wanted === undefined) return undefined;
    if ([...this.#mocks.keys()].some((key) => key.split(' ')[0] === wanted))
      return { ...silent, stdout: `/usr/bin/${wanted}\n` };
    this.#onMissing(wanted);
    return { ...silent, status: 1 };
  }

  #runLine(line: string): CommandOutput {
    const result = { ...silent };
    const commands = commandsIn(line);
    let isSkipped = false;
    for (const [index, { after, words, redirections }] of commands.entries()) {
      if (after !== '|') isSkipped = after === (result.status === 0 ? '||' : '&&');
      if (isSkipped) continue;
      const found = this.run(words);
      let { stdout, stderr, status } = found ?? {
        ...silent,
        stderr: `/bin/sh: 1: ${words[0]}: not found\n`,
        status: 127,
      };
      const redirects = (pattern: RegExp) => redirections.some((text) => pattern.test(text));
      if (found !== undefined && redirects(/>(?![>&]|\/dev\/null$)/))
        unsupported('a command that writes to a file', 'replace the module that runs it, under "modules"');
      if (redirects(/^1?>&2$/)) stderr += stdout;
      if (redirects(/^2>&1$/)) stdout += stderr;
      if (!redirects(/^2>/)) result.stderr += stderr;
      if (!redirects(/^1?>/) && commands[index + 1]?.after !== '|') result.stdout += stdout;
      result.status = status;
    }
    return result;
  }
}
