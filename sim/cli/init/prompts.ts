/** Asks the user a question in the terminal. */
import * as clack from '@clack/prompts';

export interface Prompts {
  /** @param choices the label of each value, in the order in which they are shown */
  choose<Value>(question: string, choices: readonly Choice<Value>[], initial?: Value): Promise<Value>;
  /**
   * Asks for one line, which the user may edit from `initial`.
   * @param mistakeIn returns why an answer cannot be accepted
   */
  line(
    question: string,
    initial: string,
    mistakeIn?: (answer: string) => string | undefined,
  ): Promise<string>;
}

export type Choice<Value> = readonly [value: Value, label: string];

/** The user has pressed Ctrl-C or Escape instead of answering. */
export class Cancelled extends Error {}

function answered<Value>(answer: Value | symbol): Value {
  if (clack.isCancel(answer)) throw new Cancelled();
  return answer as Value;
}

/** Undefined unless somebody sits at the terminal. Each prompt rejects with `Cancelled` if they refuse to answer. */
export function promptsOfTerminal(signal: AbortSignal): Prompts | undefined {
  if (!process.stdin.isTTY || !process.stdout.isTTY || process.env.TERM === 'dumb') return undefined;
  return {
    async choose(message, choices, initial) {
      const options = choices.map(([, label], value) => ({ value, label }));
      const initialValue = Math.max(
        0,
        choices.findIndex(([value]) => value === initial),
      );
      return choices[answered<number>(await clack.select({ message, options, initialValue, signal }))]![0];
    },
    async line(message, initialValue, mistakeIn) {
      const validate = (answer = '') => mistakeIn?.(answer.trim());
      return answered<string>(await clack.text({ message, initialValue, validate, signal })).trim();
    },
  };
}
