/** Reads and writes the options of a protocol, workload or check. */
import type { Option, OptionTable, OptionValues } from '../../../../protocols/options.ts';
import { listed } from '../../../check/names/nearest.ts';
import type { Issue, Path } from '../problem.ts';
import { unknownKey, unknownName } from './issues.ts';
import {
  formatDuration,
  formatOdds,
  notText,
  parseDuration,
  parseOdds,
  type Reading,
  shown,
} from './units.ts';

/**
 * Reads options and adds the defaults of the others.
 * @param otherKeys keys of `written` that are not options
 */
export function readOptions(
  written: Readonly<Record<string, unknown>>,
  table: OptionTable,
  path: Path,
  otherKeys: readonly string[] = [],
): { values: OptionValues; issues: Issue[] } {
  const issues: Issue[] = [];
  const values: Record<string, number | boolean | string> = {};
  for (const [name, option] of Object.entries(table)) values[name] = option.default;
  for (const [name, value] of Object.entries(written)) {
    if (otherKeys.includes(name)) continue;
    const option = Object.hasOwn(table, name) ? table[name] : undefined;
    if (option === undefined) {
      const known = [...otherKeys, ...Object.keys(table)];
      const issue = unknownKey(path, name, known);
      issues.push(known.length === 0 ? { ...issue, hint: 'there are no options here' } : issue);
    } else if (option.type === 'choice' && typeof value === 'string' && !option.of.includes(value)) {
      issues.push(unknownName(name, value, option.of, [...path, name]));
    } else {
      const reading = readOption(name, option, value);
      if (reading.ok) values[name] = reading.value;
      else issues.push({ path: [...path, name], ...reading.problem });
    }
  }
  issues.push(...conflicts(written, table, path));
  return { values, issues };
}

/** Options that would have no effect, because another one replaces them. */
function conflicts(written: Readonly<Record<string, unknown>>, table: OptionTable, path: Path): Issue[] {
  return Object.entries(table).flatMap(([name, option]) => {
    if (option.type !== 'choice' || (written[name] ?? option.default) === option.default) return [];
    const replaced = (option.replaces ?? []).filter((other) => Object.hasOwn(written, other));
    return replaced.map(
      (other): Issue => ({
        path: [...path, other],
        code: 'conflict',
        message: `${other} has no effect together with ${name}: ${written[name]}`,
        hint: `remove one of them`,
      }),
    );
  });
}

function readOption(name: string, option: Option, value: unknown): Reading<number | boolean | string> {
  const invalid = (expected: readonly string[], noun: string): Reading<never> => ({
    ok: false,
    problem: { code: 'invalid-value', expected, message: `${name} must be ${noun}, not ${shown(value)}` },
  });
  const outOfRange = (side: 'least' | 'most', limit: number | string): Reading<never> => ({
    ok: false,
    problem: {
      code: 'out-of-range',
      ...(side === 'least' ? { min: limit } : { max: limit }),
      message: `${name} must be at ${side} ${limit}, not ${shown(value)}`,
    },
  });
  switch (option.type) {
    case 'duration': {
      if (typeof value !== 'string') return { ok: false, problem: notText('duration', value) };
      const reading = parseDuration(value);
      if (!reading.ok) return reading;
      const ms = reading.value / 1_000;
      const { min = 0, max = Number.POSITIVE_INFINITY } = option;
      if (ms < min) return outOfRange('least', formatDuration(Math.round(min * 1_000)));
      return ms > max ? outOfRange('most', formatDuration(Math.round(max * 1_000))) : { ok: true, value: ms };
    }
    case 'integer': {
      const { min = Number.MIN_SAFE_INTEGER, max = Number.MAX_SAFE_INTEGER } = option;
      if (typeof value !== 'number' || !Number.isSafeInteger(value))
        return invalid(['integer'], 'a whole number');
      if (value < min) return outOfRange('least', min);
      return value > max ? outOfRange('most', max) : { ok: true, value };
    }
    case 'share': {
      if (typeof value !== 'number' && typeof value !== 'string') return invalid(['share'], 'a percentage');
      const reading = parseOdds(value);
      // Round to nine decimals, so that a value such as 1/3 can be written back exactly.
      if (reading.ok)
        return { ok: true, value: Math.round((reading.value[0] * 1e9) / reading.value[1]) / 1e9 };
      const { problem } = reading;
      return problem.code === 'invalid-value' ? invalid(['share'], 'a percentage such as 99.9%') : reading;
    }
    case 'flag':
      return typeof value === 'boolean' ? { ok: true, value } : invalid(['true', 'false'], 'true or false');
    case 'choice':
      return typeof value === 'string' ? { ok: true, value } : invalid(['name'], listed(option.of, 'or'));
    case 'text':
      return typeof value === 'string' && new RegExp(option.pattern ?? '').test(value)
        ? { ok: true, value }
        : invalid(['text'], `text like "${option.example ?? option.default}"`);
  }
}

/** Writes options for a file, without those that have their default value. */
export function writeOptions(
  values: OptionValues,
  table: OptionTable,
): Record<string, number | boolean | string> {
  const written: Record<string, number | boolean | string> = {};
  for (const [name, value] of Object.entries(values)) {
    if (value === table[name]?.default) continue;
    written[name] = writeOption(table[name], value);
  }
  return written;
}

export function writeOption(option: Option | undefined, value: OptionValues[string]): OptionValues[string] {
  if (typeof value !== 'number') return value;
  if (option?.type === 'duration') return formatDuration(Math.round(value * 1_000));
  if (option?.type !== 'share') return value;
  const odds = parseOdds(value);
  return odds.ok ? formatOdds(odds.value) : value;
}
