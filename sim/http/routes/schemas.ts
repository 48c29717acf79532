/** Turns the schemas that a program holds into plain JSON Schemas. */
import { toJSONSchema } from 'zod';
import type { Schema } from './json-schema.ts';
import { readEach, type Untyped } from './reader.ts';

/** The steps of a JSON Pointer (RFC 6901). */
const stepsOf = (pointer: string): string[] =>
  pointer
    .split('/')
    .slice(1)
    .map((step) => decodeURIComponent(step).replaceAll('~1', '/').replaceAll('~0', '~'));

/** A copy without functions, in which references are replaced by their targets. Broken ones become `{}`. */
export function dereferenced(root: Untyped, named: Readonly<Record<string, unknown>> = {}): Untyped {
  const copies = new Map<object, object>();
  const copy = (value: Untyped, document: Untyped): unknown => {
    if (typeof value === 'function' || typeof value === 'symbol') return undefined;
    if (typeof value !== 'object' || value === null) return value;
    if (copies.has(value)) return copies.get(value);
    const result: Untyped = Array.isArray(value) ? [] : {};
    copies.set(value, result);
    if (typeof value.$ref === 'string') {
      copies.delete(value);
      const [name, pointer = ''] = value.$ref.split('#');
      const home = name === '' ? document : named[name];
      const target = stepsOf(pointer).reduce((node, step) => node?.[step], home);
      if (target?.$ref !== undefined) copies.set(value, result);
      return copy(target ?? {}, home);
    }
    for (const [key, item] of Object.entries(value)) result[key] = copy(item, document);
    return result;
  };
  return copy(root, root);
}

/** Reads JSON Schema, zod and Standard JSON Schema. The result is undefined for any other validator. */
export const schemaOf = (validator: Untyped, named?: Record<string, unknown>): Schema | undefined =>
  readEach(validator ? [validator] : [], () => dereferenced(converted(validator), named))[0];

function converted(validator: Untyped): unknown {
  if (validator._zod) return toJSONSchema(validator, { io: 'input', unrepresentable: 'any' });
  if (validator._def) return fromZod3(validator);
  if (validator['~standard']) return validator['~standard'].jsonSchema.input({ target: 'draft-07' });
  return validator.validate === undefined ? validator.valueOf() : undefined;
}

function fromZod3({
  _def: definition,
  shape,
  minLength,
  minValue,
  isEmail,
  isURL,
  isUUID,
  isDatetime,
}: Untyped): Schema {
  const inner = definition.innerType ?? definition.schema ?? definition.in ?? definition.options?.[0];
  if (inner) return fromZod3(inner);
  const type = definition.typeName.slice('Zod'.length).toLowerCase();
  if (shape)
    return objectSchema(
      Object.keys(shape).map((name) => [name, fromZod3(shape[name]), !shape[name].isOptional()]),
    );
  if (type === 'array') return { type, items: fromZod3(definition.type) };
  if (type === 'literal') return { const: definition.value };
  if (definition.values) return { enum: Object.values(definition.values) };
  if (!['string', 'number', 'boolean'].includes(type)) return {};
  const format =
    (isEmail && 'email') || (isURL && 'uri') || (isUUID && 'uuid') || (isDatetime && 'date-time');
  return {
    type,
    ...(format && { format }),
    ...(minLength && { minLength }),
    ...(minValue && { minimum: minValue }),
  };
}

export const objectSchema = (
  fields: readonly (readonly [name: string, schema: Schema, isRequired: boolean])[],
): Schema => ({
  type: 'object',
  properties: Object.fromEntries(fields),
  required: fields.filter(([, , isRequired]) => isRequired).map(([name]) => name),
});

/** Copies an object without the keys whose values are undefined. */
export const defined = <T extends object>(value: T) =>
  Object.fromEntries(Object.entries(value).filter(([, item]) => item !== undefined)) as {
    [K in keyof T]?: Exclude<T[K], undefined>;
  };
