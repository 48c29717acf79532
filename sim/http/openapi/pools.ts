/** A few values that satisfy the schema of a field. They are few so that requests collide. */
import type * as FastCheck from 'fast-check';
import { hashText } from '../../kernel/choices.ts';
import type { Schema } from './document.ts';

const poolSize = 2;
const enumMax = 3;

/** The examples of the schema first, then generated values. The same name and schema always give the same values. */
export function poolOf(name: string, schema: Schema, fc: typeof FastCheck): unknown[] {
  if (schema.const !== undefined) return [schema.const];
  if (schema.enum !== undefined) return schema.enum.filter((value) => value !== null).slice(0, enumMax);
  const examples = [schema.example, ...(Array.isArray(schema.examples) ? schema.examples : [])];
  const samples = fc.sample(arbitraryOf(name, schema, fc), {
    seed: hashText(name),
    numRuns: 20,
    unbiased: true,
  });
  return [
    ...new Set([...examples.filter((value) => value !== undefined && value !== null), ...samples]),
  ].slice(0, poolSize);
}

function arbitraryOf(name: string, schema: Schema, fc: typeof FastCheck): FastCheck.Arbitrary<unknown> {
  const type = [schema.type].flat().find((candidate) => candidate !== 'null');
  if (type === 'boolean') return fc.boolean();
  return type === 'integer' || type === 'number' ? numbers(name, schema, fc) : texts(name, schema, fc);
}

/** Small positive numbers if they are allowed: quantities and amounts that a service accepts, and the first ids. */
function numbers(name: string, schema: Schema, fc: typeof FastCheck): FastCheck.Arbitrary<number> {
  const { minimum, maximum, exclusiveMinimum: above, exclusiveMaximum: below, multipleOf: unit = 1 } = schema;
  const [low, high] = [
    typeof above === 'number' ? above : minimum,
    typeof below === 'number' ? below : maximum,
  ];
  const isExclusive = (bound: number | boolean | undefined) => bound !== undefined && bound !== false;
  const least =
    low === undefined ? -Infinity : isExclusive(above) ? Math.floor(low / unit) + 1 : Math.ceil(low / unit);
  const most =
    high === undefined ? Infinity : isExclusive(below) ? Math.ceil(high / unit) - 1 : Math.floor(high / unit);
  if (least > most) return fc.constant((low! + high!) / 2);
  const min = Math.max(least, Math.min(1, most));
  return fc
    .integer({ min, max: Math.min(most, min + (/id$/i.test(name) ? 1 : 4)) })
    .map((count) => count * unit);
}

function texts(
  name: string,
  { format, pattern, minLength = 0, maxLength = Infinity }: Schema,
  fc: typeof FastCheck,
): FastCheck.Arbitrary<string> {
  const word = (length: number) =>
    fc.string({
      unit: fc.constantFrom(...'abcdefghijklmnopqrstuvwxyz'),
      minLength: length,
      maxLength: length,
    });
  // Runs begin on 1 January 2026, and services reject reservations for the past.
  const day = fc.integer({ min: 10, max: 28 }).map((number) => `2026-06-${number}`);
  const fits = (length: number) => Math.min(maxLength, Math.max(minLength, length));
  if (pattern !== undefined) {
    try {
      const matching = fc.stringMatching(new RegExp(pattern), { size: 'small' });
      const fitting = fc
        .sample(matching, { seed: 1, numRuns: 200 })
        .filter(({ length }) => length === fits(length));
      if (fitting.length > 0) return fc.constantFrom(...fitting);
    } catch {
      // fast-check does not support lookarounds. A value that the service rejects shows as a request that never succeeds.
    }
  }
  switch (format ?? /email|password/i.exec(name)?.[0].toLowerCase()) {
    case 'uuid':
      return fc.uuid({ version: 4 });
    case 'date':
      return day;
    case 'date-time':
      return day.map((date) => `${date}T12:00:00.000Z`);
    case 'email':
      return word(5).map((user) => `${user}@example.com`);
    case 'uri':
    case 'url':
      return word(5).map((page) => `https://example.com/${page}`);
    case 'password':
      return word(fits(12) - 3).map((letters) => `${letters}A1!`);
    default:
      return word(fits(5));
  }
}
