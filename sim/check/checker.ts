/** What every checker of histories looks like from outside: a name, options as data, and a function. */

import type { Option } from '../../protocols/options.ts';
import type { History, Operation } from './history.ts';
import { withSuggestion } from './names/nearest.ts';
import type { Verdict } from './verdict.ts';

type PlainOption = Exclude<Option, { type: 'text' }>;

/**
 * The definition of a checker option. A `json` option accepts any JSON value, and the checker uses its own default if you omit
 * it.
 */
export type CheckerOption = PlainOption | { readonly type: 'json'; readonly about: string };

/** The options of a checker, by name. */
export type CheckerOptionTable = Readonly<Record<string, CheckerOption>>;

/** The values that a table describes: numbers for durations (in milliseconds) and integers. */
type ValuesOf<Table extends CheckerOptionTable> = {
  readonly [Name in keyof Table]: Table[Name] extends { type: 'choice'; of: readonly (infer Choice)[] }
    ? Choice
    : Table[Name] extends { type: 'json' }
      ? unknown
      : Table[Name] extends { type: 'flag' }
        ? boolean
        : number;
};

/**
 * Limits how much work a checker can do. Only model-based checkers use the step budget and report progress. The others run in
 * nearly linear time.
 */
export interface CheckerLimits {
  readonly steps?: number;
  /** A progress callback. See `LinearizableOptions.watch`. */
  watch?(judged: number, violations: number): boolean;
}

/** The verdict of a checker, with the number of operations that it judged and the work that it took. */
export type CheckerVerdict = Verdict & {
  readonly operations: number;
  /** The number of keys, if they were judged separately. */
  readonly keys?: number;
  readonly steps?: number;
  /** The names of the algorithms that contributed to the verdict. */
  readonly engines: readonly string[];
};

/**
 * Checks histories against one model or consistency level. You can look up the built-in checkers by name in `checkers`.
 *
 * @example
 * import { checkers, historyOf } from 'skerry/check';
 *
 * const history = historyOf([{ process: 0, type: 'invoke', f: 'get', key: 'x' }, { process: 0, type: 'ok', f: 'get', key: 'x', value: 1 }]);
 * console.log(checkers.get('kv')!.judge(history).verdict); // failed: nobody wrote 1
 */
export interface Checker {
  readonly name: string;
  readonly kind: 'model' | 'transactions' | 'consistency';
  /** A one-sentence description of the checker. */
  readonly about: string;
  /** Maps each function that the checker supports to a description of its argument and result, where these are documented. */
  readonly vocabulary: Readonly<Record<string, string>>;
  readonly options: CheckerOptionTable;
  /** Returns the reason why the checker cannot handle an operation, or `undefined` if it can. */
  problem?(operation: Operation): string | undefined;
  /**
   * Checks a history and returns the verdict.
   *
   * @param options Option values, by name. Any option that you omit uses its default.
   * @throws HistoryError if the history is malformed, or has operations that the checker does not understand
   * @throws RangeError if there is no such option, or a value is not allowed
   */
  judge(
    history: History,
    options?: Readonly<Record<string, unknown>>,
    limits?: CheckerLimits,
  ): CheckerVerdict;
}

/** Defines a checker whose function gets all options, checked and with their defaults. */
export function checker<const Table extends CheckerOptionTable>({
  judge,
  ...definition
}: Omit<Checker, 'judge' | 'options'> & {
  readonly options: Table;
  judge(
    history: History,
    options: ValuesOf<Table>,
    limits: CheckerLimits,
  ): Verdict & Partial<Pick<CheckerVerdict, 'keys' | 'steps' | 'engines'>>;
}): Checker {
  const { name, options } = definition;
  return {
    ...definition,
    judge: (history, given = {}, limits = {}) => ({
      operations: history.length,
      engines: [name],
      ...judge(history, valuesOf(name, options, given) as ValuesOf<Table>, limits),
    }),
  };
}

function valuesOf(
  name: string,
  options: CheckerOptionTable,
  given: Readonly<Record<string, unknown>>,
): Readonly<Record<string, unknown>> {
  for (const key of Object.keys(given)) {
    if (Object.hasOwn(options, key)) continue;
    const known = Object.keys(options).join(', ') || 'none';
    throw new RangeError(
      `${name} has no option ${withSuggestion(key, Object.keys(options))}; its options are: ${known}`,
    );
  }
  return Object.fromEntries(
    Object.entries(options).map(([key, option]) => {
      if (option.type === 'json') return [key, given[key]];
      const value = given[key] ?? option.default;
      const expected = expectedBy(option, value);
      if (expected === undefined) return [key, value];
      throw new RangeError(`the option "${key}" of ${name} must be ${expected}, not ${value}`);
    }),
  );
}

/** What an option expects instead of a value; undefined if the value is allowed. */
function expectedBy(option: PlainOption, value: unknown): string | undefined {
  if (option.type === 'choice') {
    return option.of.some((allowed) => allowed === value) ? undefined : `one of ${option.of.join(', ')}`;
  }
  if (option.type === 'flag') return typeof value === 'boolean' ? undefined : 'true or false';
  if (option.type === 'share') {
    return typeof value === 'number' && value >= 0 && value <= 1 ? undefined : 'a number from 0 to 1';
  }
  const { min = 0 } = option;
  const max = option.type === 'integer' ? (option.max ?? Number.POSITIVE_INFINITY) : Number.POSITIVE_INFINITY;
  const isWhole = option.type === 'duration' || Number.isInteger(value);
  if (typeof value === 'number' && isWhole && value >= min && value <= max) return undefined;
  const noun = option.type === 'integer' ? 'a whole number' : 'a number of milliseconds';
  return `${noun} from ${min}${max === Number.POSITIVE_INFINITY ? '' : ` to ${max}`}`;
}

/** The value of every key before the first write. */
export const initial = { type: 'json', about: 'The value before the first write, as JSON' } as const;
