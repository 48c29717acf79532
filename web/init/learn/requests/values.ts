/** Values to try for a field that is not a reference. Strings vary with `{key}`. */
import { Random, stringMatching } from 'fast-check';
import { xorshift128plus } from 'pure-rand/generator/xorshift128plus';
import { getOrCreate } from '../../../../sim/check/collections.ts';
import { asString, propertiesOf } from '../../../../sim/check/plain.ts';
import { fieldValues, guesses, someList, suggestedBy, wordsOf } from '../../../../sim/http/guesses.ts';
import type { Schema } from '../../../../sim/http/routes/json-schema.ts';
import { escapeTemplate } from '../../../../sim/http/template.ts';
import type { Column } from './tables.ts';

export interface ValueClues {
  readonly name: string;
  readonly schema: Schema;
  readonly column: Column | undefined;
  /** What the service has said about the field, the latest first. */
  readonly complaints: readonly string[];
  /** What the program has compared it with. */
  readonly mismatches: readonly (readonly string[] | RegExp)[];
}

/** Services reject reservations for the past, so dates lie this far after the start of a run: in June, unless the scenario has a `date`. */
const daysAhead = 160;

/** Values for the names of types and formats in JSON Schema and SQL, which messages use too. */
type ValuesByType = readonly (readonly [RegExp, ...unknown[]])[];

const matching = (types: ValuesByType, text: string): unknown[] =>
  types.flatMap(([pattern, ...values]) => (pattern.test(text) ? values : []));

function datesFor(name: string, startMs: number): unknown[] {
  const [birthday] = guesses.birthday.test(name) ? guesses.birthday.values : [];
  const days = daysAhead + Number(guesses.endDate.test(name));
  const day = birthday ?? new Date(startMs + days * 86_400_000).toISOString().slice(0, 10);
  return [`${day}T12:00:00.000Z`, day, Date.parse(day)];
}

const valuesNamed = (name: string, startMs: number): readonly unknown[] =>
  guesses.password.test(name)
    ? guesses.password.values
    : [
        ...suggestedBy<unknown>(fieldValues, name),
        ...(guesses.date.test(name) ? datesFor(name, startMs) : []),
      ];

/** The values that the words of a message suggest. */
export const hintedValues = (message: string, startMs: number): unknown[] =>
  guesses.kindOfValue.matchesIn(message).flatMap(([word]) => valuesNamed(word, startMs));

/** The values to try for a field, the likeliest first. */
export function valuesFor(
  { name, schema, column, complaints, mismatches }: ValueClues,
  startMs: number,
): unknown[] {
  const stem = wordsOf(name).replaceAll(' ', '-').padEnd(3, 'x');
  const [dates, named] = [datesFor(name, startMs), valuesNamed(name, startMs)];
  const passwords = guesses.password.test(name) ? guesses.password.values : [];
  const texts = [...named.filter((value) => typeof value === 'string'), `${stem}-{key}`];
  const byType: ValuesByType = [
    [/array|\[\]|\blist\b|iterable/i, someList, []],
    [/\be-?mail\b/i, 'user{key}@example.com'],
    [/[ug]uid/i, '{uuid}'],
    [/\bur[li]\b/i, 'https://example.com/{key}'],
    [/^date\b(?!-)/, dates[1]],
    [/\bdate|timestamp|iso ?8601/i, ...dates],
    [/\btime\b|hh:mm/i, guesses.endDate.test(name) ? '13:00' : '12:00'],
    [/bool/i, true, false],
    [
      /\b(big|small)?int(eger)?\b|number|numeric|decimal|float|double|\breal\b|positive/i,
      ...named.filter((value) => typeof value === 'number'),
      1,
      '1',
    ],
    [/object|\bjson|record/i, {}],
    [/string|text|char/i, ...texts],
  ];
  const ofLength = (length: number) =>
    length > 500
      ? []
      : passwords.length > 0
        ? [passwords[0]!.padEnd(length, 'xK4').slice(0, length)]
        : [
            `${'sample'.padEnd(length, 'x')}{key}`,
            `${'sample'.slice(0, Math.max(0, length - 3))}{key}`,
            'A'.repeat(length),
            '1'.repeat(length),
          ];
  const told = complaints.flatMap((whole) => {
    const text = guesses.rejectedValue
      .removedFrom(whole)
      .replace(/\w+/g, (word) => (word === name ? '' : word));
    const bounds = (text.match(/(?<![[./])\b\d{1,9}\b/g) ?? []).slice(0, 2).map(Number);
    const isLength = guesses.textLength.test(text);
    return [
      ...adminFirst(optionsIn(whole)),
      ...passwords,
      ...(/\^/.test(text)
        ? []
        : bounds.flatMap((bound): unknown[] =>
            isLength ? ofLength(bound) : bound === 8601 ? [] : [bound, bound + 1],
          )),
      ...(guesses.lettersOnly.test(text) ? guesses.lettersOnly.values : []),
      ...matching(byType, text),
      ...generated(/\^.*\$/.exec(whole)?.[0].replaceAll('\\\\', '\\')),
    ];
  });
  const { example, minLength = 0, maxLength, minimum, exclusiveMinimum, format, pattern } = schema;
  const least = typeof exclusiveMinimum === 'number' ? exclusiveMinimum + 1 : minimum;
  const limit = maxLength ?? Number(/char\D*(\d+)/.exec(column?.type ?? '')?.[1]);
  const examples = [example, schema.default, schema.examples?.[0]].flatMap((value) =>
    value == null ? [] : [literal(value)],
  );
  const listed = mismatches.flatMap((other) =>
    other instanceof RegExp ? [] : adminFirst(other).slice(0, 2).map(literal),
  );
  const declared = [
    ...(least !== undefined && least > 1 ? [least] : []),
    ...matching(byType, format ?? ''),
    ...(minLength > texts[0]!.length - 4 && named.length === 0 ? ofLength(minLength) : []),
    // Names must vary, so examples are only preferred for fields that take one of a fixed set of words.
    ...(guesses.category.test(name) ? examples : []),
    ...adminFirst(column?.options ?? []),
    ...matching(byType, String(schema.type ?? (named.includes(true) ? '' : (column?.type ?? '')))).slice(
      0,
      1,
    ),
  ];
  return [
    ...adminFirst(
      (schema.const === undefined ? (schema.enum ?? []) : [schema.const]).filter((value) => value !== null),
    )
      .slice(0, 3)
      .map(literal),
    ...(complaints.length > 0 ? listed : []),
    ...told,
    ...declared,
    ...named,
    `${stem}-{key}`,
    ...listed,
    ...examples,
    ...(limit < 20 ? ofLength(limit) : []),
    ...[pattern, ...mismatches.map((other) => asString(propertiesOf(other).source))].flatMap(generated),
    ...(column?.samples ?? []).filter((value) => /^[a-z_]{1,12}$/i.test(String(value ?? ''))).slice(0, 1),
    ...[1, 'samplevalue{key}', 'https://example.com/{key}', someList, {}, true, dates[0]],
  ];
}

/** Moves `admin` to the front: if a request may choose a role, that one opens the most routes. */
const adminFirst = <T>(options: readonly T[]): T[] =>
  options.toSorted(
    (left, right) => Number(guesses.admin.test(String(right))) - Number(guesses.admin.test(String(left))),
  );

/** A template that gives exactly this value. */
export const literal = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value), (_, part) => (typeof part === 'string' ? escapeTemplate(part) : part));

/** Where zod, Ajv, Joi and others list the values that they allow. */
const validatorOptions = /"(?:options|values|allowedValues|valids|choices|enum)":\[(.*?)\]/;

function optionsIn(text: string): unknown[] {
  // Whatever the wording, a list in brackets is likely to be that of the allowed values.
  const [, list = ''] =
    validatorOptions.exec(text) ??
    guesses.choices.matchesIn(text)[0] ??
    /\(([\w-]+(?:, [\w-]+)+)\)/.exec(text) ??
    [];
  const options = (list.match(/[\w/-]+(?:[.:]\w+)*/g) ?? []).filter((word) => !guesses.filler.test(word));
  return options.slice(0, 3).map((word) => (/^-?\d+$/.test(word) ? Number(word) : word));
}

/** By pattern. Each attempt at a request asks for the same patterns again, and fast-check is slow to prepare one. */
const samples = new Map<string, unknown[]>();

/** A string that matches a regular expression. If the pattern allows it, the string contains `{key}`, so that it varies. */
function generated(pattern: string | undefined): unknown[] {
  if (pattern === undefined || pattern.length > 200) return [];
  try {
    const expression = new RegExp(pattern);
    if (expression.test('12:00') && !expression.test('samplea')) return ['12:00', '13:00'];
    if (expression.test('samplea') && expression.test('samplek27')) return ['sample{key}'];
    return getOrCreate(samples, pattern, () => {
      const strings = stringMatching(expression, { size: 'xsmall' });
      return [literal(strings.generate(new Random(xorshift128plus(1)), undefined).value)];
    });
  } catch {
    // fast-check supports no lookarounds.
    return [];
  }
}

/** A copy of a template with a text in place of a variable. */
export const replaced = <T>(template: T, variable: string, text: string): T =>
  JSON.parse(JSON.stringify(template).replaceAll(`{${variable}}`, text));
