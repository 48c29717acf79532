/**
 * Shapes: what the requests of a protocol look like, so that a machine can check those of others before a handler sees them.
 *
 * A shape is a function that returns undefined for a value that fits, and otherwise what is wrong with it: the path of the first
 * part that does not fit, and what was expected there (`.entries[2].term is not an integer from 0`). Any function of this
 * kind is a shape.
 */
import type { Message } from './message.ts';

declare const type: unique symbol;

/** Validates that a value has type `T`. It returns `undefined` if the value matches, and a description of the problem otherwise. */
export interface Shape<out T> {
  (value: unknown): string | undefined;
  /** Lets the compiler tell shapes apart. This property never exists at run time. */
  readonly [type]?: T;
}

/** The type of the values that a shape matches. */
export type TypeOf<S> = S extends Shape<infer T> ? T : never;

const shapeOf =
  <T>(what: string, fits: (value: unknown) => boolean): Shape<T> =>
  (value) =>
    fits(value) ? undefined : ` is not ${what}`;

/** Matches any string. */
export const text = shapeOf<string>('a string', (value) => typeof value === 'string');
/** Matches a boolean. */
export const flag = shapeOf<boolean>('true or false', (value) => typeof value === 'boolean');
/** Matches any number, including fractions. */
export const number = shapeOf<number>('a number', (value) => typeof value === 'number');
/** Matches `null`. Use it for requests that have no payload. */
export const nothing = shapeOf<null>('null', (value) => value === null);
/** Matches a `Uint8Array`. */
export const bytes = shapeOf<Uint8Array>('an array of bytes', (value) => value instanceof Uint8Array);
/** Matches a string, a number or `null`, which are the values that a key-value store can hold. */
export const scalar = shapeOf<string | number | null>(
  'a string, a number or null',
  (value) => value === null || typeof value === 'string' || typeof value === 'number',
);
/** Matches any message, but not a missing property. */
export const anything = shapeOf<Message>('there', (value) => value !== undefined);

/** Matches an integer from `min` to `max`, inclusive. */
export const integer = (min: number, max = Number.MAX_SAFE_INTEGER) =>
  shapeOf<number>(
    max === Number.MAX_SAFE_INTEGER ? `an integer from ${min}` : `an integer from ${min} to ${max}`,
    (value) => Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max,
  );
/** Matches a non-negative integer, such as a term or an index. */
export const count = integer(0);

/** Matches any of the given values. */
export const oneOf = <const V extends readonly (string | number)[]>(...values: V) =>
  shapeOf<V[number]>(values.join(' or '), (value) => values.some((allowed) => allowed === value));

/** Matches `null` or the given shape. */
export const nullable =
  <T>(shape: Shape<T>): Shape<T | null> =>
  (value) =>
    value === null ? undefined : shape(value);

/** Matches a missing property or the given shape. */
export const optional =
  <T>(shape: Shape<T>): Shape<T | undefined> =>
  (value) =>
    value === undefined ? undefined : shape(value);

/** Matches a value that satisfies both shapes. */
export const both =
  <A, B>(left: Shape<A>, right: Shape<B>): Shape<A & B> =>
  (value) =>
    left(value) ?? right(value);

/** Matches a value that satisfies at least one of the two shapes. */
export const either =
  <A, B>(left: Shape<A>, right: Shape<B>): Shape<A | B> =>
  (value) =>
    left(value) && right(value);

/** Matches an array in which every item has the given shape. */
export const list =
  <T>(item: Shape<T>): Shape<readonly T[]> =>
  (value) => {
    if (!Array.isArray(value)) return ' is not an array';
    for (let index = 0; index < value.length; index += 1) {
      const wrong = item(value[index]);
      if (wrong !== undefined) return `[${index}]${wrong}`;
    }
    return undefined;
  };

/** Matches a fixed-length array. Optional items at the end can be omitted. */
export const tuple =
  <const S extends readonly Shape<unknown>[]>(
    ...items: S
  ): Shape<{ readonly [I in keyof S]: TypeOf<S[I]> }> =>
  (value) => {
    if (!Array.isArray(value) || value.length > items.length) return ` is not an array of ${items.length}`;
    for (const [index, item] of items.entries()) {
      const wrong = item(value[index]);
      if (wrong !== undefined) return `[${index}]${wrong}`;
    }
    return undefined;
  };

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

type Fields = Readonly<Record<string, Shape<unknown>>>;

/**
 * Matches an object with the given properties. Extra properties are allowed, because a later version of the protocol may add
 * some.
 */
export function object<F extends Fields>(fields: F): Shape<{ readonly [K in keyof F]: TypeOf<F[K]> }> {
  const [keys, shapes] = [Object.keys(fields), Object.values(fields)];
  return (value) => {
    if (!isObject(value)) return ' is not an object';
    for (let at = 0; at < keys.length; at += 1) {
      const wrong = shapes[at]!(value[keys[at]!]);
      if (wrong !== undefined) return `.${keys[at]}${wrong}`;
    }
    return undefined;
  };
}

/**
 * Matches an object with arbitrary keys whose values all have the given shape. Keys that every object inherits, such as
 * `constructor`, are rejected because a lookup would find them even in an empty object.
 */
export const record =
  <T>(item: Shape<T>): Shape<Readonly<Record<string, T>>> =>
  (value) => {
    if (!isObject(value)) return ' is not an object';
    for (const key of Object.keys(value)) {
      if (key in Object.prototype) return ` has the key ${key}`;
      const wrong = item(value[key]);
      if (wrong !== undefined) return `[${JSON.stringify(key)}]${wrong}`;
    }
    return undefined;
  };

/**
 * Matches a discriminated union. The property named by `tag` selects the shape that the object must have.
 *
 * @example
 * variants('kind', { put: object({ key: text, value: scalar }), delete: object({ key: text }) });
 */
export function variants<Tag extends string, V extends Fields>(
  tag: Tag,
  shapes: V,
): Shape<{ [K in keyof V & string]: { readonly [P in Tag]: K } & TypeOf<V[K]> }[keyof V & string]> {
  const known = oneOf(...Object.keys(shapes));
  return (value) => {
    if (!isObject(value)) return ' is not an object';
    const name = value[tag];
    const wrong = known(name);
    return wrong === undefined ? shapes[name as string]!(value) : `.${tag}${wrong}`;
  };
}
