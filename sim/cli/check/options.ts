/** Turns the options of all checkers into options of `skerry check`. */
import { checkerOptionText } from '../../../reports/commands/check.ts';
import { type Checker, type CheckerOption, checkers } from '../../check/checkers.ts';
import { spelledAsKnown } from '../../check/names/letter-case.ts';
import { parseDuration } from '../../engine/scenario/notation/units.ts';
import { UsageError } from '../../platform/usage-error.ts';
import { near, quoted, sentence, shellWord } from '../arguments.ts';
import type { OptionSpec, ParsedArgs } from '../command.ts';

/** `writeOrder` as an option: `write-order`. */
export const dashed = (name: string): string =>
  name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);

/** The flag that turns off one that is on by default: `overdraft` for `no-overdraft`, and the other way round. */
const opposite = (flag: string): string => (flag.startsWith('no-') ? flag.slice(3) : `no-${flag}`);

const isOnByDefault = (option: CheckerOption): boolean => option.type === 'flag' && option.default;

/** The options of all checkers, each once. */
export function checkerOptions(): Record<string, OptionSpec> {
  const specs: Record<string, OptionSpec> = {};
  for (const { options } of checkers.values()) {
    for (const [name, option] of Object.entries(options)) {
      const about = `${checkerOptionText(option)} (${takersOf(name)})`;
      specs[dashed(name)] ??= {
        about,
        group: 'Checker options',
        ...(option.type !== 'flag' && operandOf(option)),
      };
      if (!isOnByDefault(option)) continue;
      specs[opposite(dashed(name))] ??= {
        about: `Turn off --${dashed(name)}, which is the default (${takersOf(name)})`,
        group: 'Checker options',
        conflicts: [dashed(name)],
      };
    }
  }
  return specs;
}

function operandOf(option: CheckerOption): Pick<OptionSpec, 'value' | 'example'> {
  switch (option.type) {
    case 'duration':
      return { value: 'TIME', example: '500ms' };
    case 'choice':
      return { value: 'NAME', example: option.of[0] ?? '' };
    case 'json':
      return { value: 'JSON', example: '0' };
    default:
      return { value: 'N', example: '3' };
  }
}

/** Which checkers have an option: by name if there are few, otherwise by kind. */
function takersOf(name: string): string {
  const takers = [...checkers.values()].filter(({ options }) => Object.hasOwn(options, name));
  return takers.length <= 4 ? takers.map((taker) => taker.name).join(', ') : 'models and consistency';
}

/**
 * The given options of a checker, by name.
 * @throws UsageError if an option belongs to other checkers, or has an invalid value
 */
export function givenOptions(
  given: ParsedArgs,
  { name: checker, options }: Checker,
): Record<string, unknown> {
  const values: Record<string, unknown> = {};
  const known = new Set([...checkers.values()].flatMap((entry) => Object.keys(entry.options)));
  for (const name of known) {
    const flag = [dashed(name), opposite(dashed(name))].find((candidate) => given.flag(candidate));
    if (flag === undefined) continue;
    const option = Object.hasOwn(options, name) ? options[name] : undefined;
    if (option === undefined) {
      const flags = Object.keys(options).map((optionName) => `--${dashed(optionName)}`);
      const hint = flags.length === 0 ? 'It has no options.' : `Its options: ${flags.join(', ')}`;
      throw new UsageError(`--${flag} is not an option of ${checker}; it applies to ${takersOf(name)}`, hint);
    }
    values[name] =
      option.type === 'flag' ? flag === dashed(name) : valueFrom(flag, option, given.text(flag) ?? '');
  }
  return values;
}

function valueFrom(flag: string, option: CheckerOption, text: string): unknown {
  switch (option.type) {
    case 'duration': {
      const read = parseDuration(text);
      if (read.ok) return read.value / 1000;
      const { message, hint } = read.problem;
      throw new UsageError(`--${flag}: ${message}`, hint && sentence(hint));
    }
    case 'choice':
      if (option.of.includes(spelledAsKnown(text, option.of))) return spelledAsKnown(text, option.of);
      throw new UsageError(
        `--${flag} must be one of ${option.of.join(', ')}, not ${quoted(text)}`,
        near(text, option.of),
      );
    case 'json':
      try {
        return JSON.parse(text);
      } catch {
        throw new UsageError(
          `--${flag} ${quoted(text)} is not JSON`,
          `Strings need quotation marks: --${flag} '"a"'`,
        );
      }
    default:
      if (/^-?\d+$/.test(text)) return Number(text);
      throw new UsageError(`--${flag} must be a whole number, not ${quoted(text)}`);
  }
}

/** The options that repeat the check. The format is not among them, because the core has its own. */
export function sameSettings(given: ParsedArgs, isCore = false): string[] {
  const words: string[] = [];
  const options = checkerOptions();
  const names = ['model', ...Object.keys(options)];
  const flags = isCore ? [] : ['independent', 'no-independent'];
  for (const name of isCore ? names : [...names, 'format']) {
    if (options[name] !== undefined && options[name].value === undefined && given.flag(name))
      words.push(`--${name}`);
    else for (const value of given.list(name)) words.push(`--${name} ${shellWord(value)}`);
  }
  for (const name of flags) if (given.flag(name)) words.push(`--${name}`);
  return words;
}
