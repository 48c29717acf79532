/** Values to try for a field that is not a reference. Strings vary with `{key}`; numbers are small, so that stock runs out. */
import { sample, stringMatching } from 'fast-check';
import { escapeTemplate } from '../../http/template.ts';
import type { Schema } from '../routes/json-schema.ts';
import { isPassword, wordsOf } from './names.ts';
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

/** As a value, it stands for a list with one element, which is a field of its own. */
export const someList = ['…'] as const;
export const emailTemplate = 'user{key}@example.com';
const passwords = ['Correct-horse-1!', 'Horse7Battery@', 'Horse7Batt'];
/** Services reject reservations for the past, so dates lie this far after the start of a run: in June, unless the scenario has a `date`. */
const daysAhead = 160;
const dayAfter = (startMs: number, days: number) =>
  new Date(startMs + days * 86_400_000).toISOString().slice(0, 10);
const datesOn = (day: string) => [`${day}T12:00:00.000Z`, day, Date.parse(day)];

type Guesses = readonly (readonly [RegExp, ...unknown[]])[];

const byName: Guesses = [
  [
    /^(is|has|can|allow|accept|agree)\b|\b(completed?|done|active|enabled|published|public|terms)$/,
    true,
    false,
  ],
  [/e ?mail( address)?$/, emailTemplate],
  [/^(user ?name|login|handle|nick ?name)$/, 'tester{key}'],
  [/\b(first|last|full|given|family|sur) ?name$/, 'Taylor'],
  [/\b(callback url|redirect\b)/, '/'],
  [/\b(url|uri|link|image|avatar|website|homepage|endpoint|href|photo)$/, 'https://example.com/{key}'],
  [/\b(phone|mobile)\b/, '+14155552671', '4155552671'],
  // Use long durations, because requests cannot collide over something that expires at once.
  [/\b(ttl|timeout|ms|seconds|lease|expires in)\b/, 60_000, 3_600, 60],
  [/\bcard( number)?$/, '4242424242424242'],
  [/\b(stock|balance|capacity|inventory)\b/, 3, 100],
  [
    /\b(amount|quantity|qty|count|price|cost|total|seats|rating|score|number|points|cents|order|position|version|page|duration|days|lat|lng|l\w+itude)$/,
    1,
    100,
    '1',
  ],
  [/^(age|limit|take|size)$/, 20],
  [/\byear$/, 2025],
  [/\b(cron|schedule)\b/, '0 3 1 6 *'],
  [/\bcolou?r$/, '#336699'],
  [/\bcurrency\b/, 'USD', 'usd'],
  [/\bcountry\b/, 'US'],
  [/\b(locale|language|lang)\b/, 'en'],
  [/\btime ?zone$/, 'UTC'],
  [/\b(zip|postal)/, '94103'],
  [/\b(domain|host ?name)$/, '{key}.example.com'],
  [/\bidempotency\b/, '{uuid}'],
  [/^(meta ?data|settings|options|config|attributes|data|input|payload)$/, {}],
  [/\b(ids|tags|items|list|lines|roles|permissions)$/, someList, []],
];

const matching = (guesses: Guesses, text: string): unknown[] =>
  guesses.flatMap(([pattern, ...values]) => (pattern.test(text) ? values : []));

/** The values that the words of a message suggest. */
export const hintedValues = (message: string, startMs: number): unknown[] =>
  (
    message
      .toLowerCase()
      .match(/\b(url|domain|email|phone|colou?r|currency|country|date|amount|number)\b/g) ?? []
  ).flatMap((word) => (word === 'date' ? datesOn(dayAfter(startMs, daysAhead)) : matching(byName, word)));

/** The values to try for a field, the likeliest first. */
export function valuesFor(
  { name, schema, column, complaints, mismatches }: ValueClues,
  startMs: number,
): unknown[] {
  const words = wordsOf(name);
  const stem = words.replaceAll(' ', '-').padEnd(3, 'x');
  const isEnd = /\b(ends?|until|to|out|due|expir\w+)\b/.test(words);
  const dates = datesOn(
    /birth|dob/.test(words) ? '1990-06-10' : dayAfter(startMs, daysAhead + Number(isEnd)),
  );
  const named = isPassword(name)
    ? passwords
    : [
        ...matching(byName, words),
        ...(/\b(date|time|at|deadline|dob)$|^(date|start|end|birth|check ?(in|out))/.test(words)
          ? dates
          : []),
      ];
  const texts = [...named.filter((value) => typeof value === 'string'), `${stem}-{key}`];
  const byType: Guesses = [
    [/array|\[\]|\blist\b|iterable/i, someList, []],
    [/\be-?mail\b/i, emailTemplate],
    [/[ug]uid/i, '{uuid}'],
    [/\bur[li]\b/i, 'https://example.com/{key}'],
    [/^date\b(?!-)/, dates[1]],
    [/\bdate|timestamp|iso ?8601/i, ...dates],
    [/\btime\b|hh:mm/i, isEnd ? '13:00' : '12:00'],
    [/bool/i, true, false],
    [/alpha|only.*letters|identifier|syntax/i, 'sample{key}', 'Sample', 'SAMPLE'],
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
      : isPassword(name)
        ? [passwords[0]!.padEnd(length, 'xK4').slice(0, length)]
        : [
            `${'sample'.padEnd(length, 'x')}{key}`,
            `${'sample'.slice(0, Math.max(0, length - 3))}{key}`,
            'A'.repeat(length),
            '1'.repeat(length),
          ];
  const told = complaints.flatMap((whole) => {
    const text = whole
      .replace(/\b(received|got|but)\b[^,}]*/gi, '')
      .replace(/\w+/g, (word) => (word === name ? '' : word));
    const bounds = (text.match(/(?<![[./])\b\d{1,9}\b/g) ?? []).slice(0, 2).map(Number);
    const isLength = /char|length|long|short|string/i.test(text);
    return [
      ...adminFirst(optionsIn(whole)),
      ...(isPassword(name) ? passwords : []),
      ...(/\^/.test(text)
        ? []
        : bounds.flatMap((bound): unknown[] =>
            isLength ? ofLength(bound) : bound === 8601 ? [] : [bound, bound + 1],
          )),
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
    ...(/\b(type|kind|status|state|role|mode|method|provider|strategy)$/.test(words) ? examples : []),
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
    ...[pattern, ...mismatches.map((other) => Object(other).source)].flatMap(generated),
    ...(column?.samples ?? []).filter((value) => /^[a-z_]{1,12}$/i.test(String(value ?? ''))).slice(0, 1),
    ...[1, 'samplevalue{key}', 'https://example.com/{key}', someList, {}, true, dates[0]],
  ];
}

/** Moves `admin` to the front: if a request may choose a role, that one opens the most routes. */
const adminFirst = <T>(options: readonly T[]): T[] =>
  options.toSorted(
    (left, right) => Number(/^admin$/i.test(String(right))) - Number(/^admin$/i.test(String(left))),
  );

/** A template that gives exactly this value. */
export const literal = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value), (_, part) => (typeof part === 'string' ? escapeTemplate(part) : part));

function optionsIn(text: string): unknown[] {
  const [, list = ''] =
    /"(?:options|values|allowedValues|valids|choices|enum)":\[(.*?)\]/.exec(text) ??
    /(?:one of(?: the following)?(?: values)?|either|\b(?:allowed|valid) \w+(?: are|:)|(?:expected|must be)(?= \\?["'[(])|must be(?= \w+(?:,| or) ))(.*?)(?:received|\}|$)/i.exec(
      text,
    ) ??
    [];
  const options = (list.match(/[\w/-]+(?:[.:]\w+)*/g) ?? []).filter(
    (word) => !/^(or|the|allowed|values)$/.test(word),
  );
  return options.slice(0, 3).map((word) => (/^-?\d+$/.test(word) ? Number(word) : word));
}

/** A string that matches a regular expression. If the pattern allows it, the string contains `{key}`, so that it varies. */
function generated(pattern: string | undefined): unknown[] {
  if (pattern === undefined || pattern.length > 200) return [];
  try {
    const expression = new RegExp(pattern);
    if (expression.test('12:00') && !expression.test('samplea')) return ['12:00', '13:00'];
    if (expression.test('samplea') && expression.test('samplek27')) return ['sample{key}'];
    return sample(stringMatching(expression, { size: 'xsmall' }), {
      seed: 1,
      numRuns: 1,
      unbiased: true,
    }).map(literal);
  } catch {
    // fast-check supports no lookarounds.
    return [];
  }
}

/** A copy of a template with a text in place of a variable. */
export const replaced = <T>(template: T, variable: string, text: string): T =>
  JSON.parse(JSON.stringify(template).replaceAll(`{${variable}}`, text));
