/** Facts: what a machine tells the checks of a contract. The contracts themselves are in `protocols/contracts`. */
import * as shape from './shape.ts';

/** A statement of a machine about itself, as plain data. */
export interface Fact {
  readonly type: string;
}

/** Describes one type of fact, for validation and for messages. */
export interface FactKind {
  /** Unique among all contracts, such as `saga/done`. */
  readonly id: string;
  /** The name of its contract. */
  readonly contract: string;
  /** The name under which `skerry/contracts` exports that. */
  readonly exportName: string;
  readonly type: string;
  /** Who reports it, and when. */
  readonly about: string;
  /** Its fields and their types, as TypeScript writes them. */
  readonly signature: string;
  /** The code of a valid fact. */
  readonly example: string;
  /** Returns what is wrong with a fact of this type, if anything. */
  readonly problemOf: shape.Shape<unknown>;
  /** Whether it says how things are now, and so is best reported as a function. */
  readonly isState?: boolean;
  /** Whether an item of its lists is replaced instead of changed, so that the same object means the same item. */
  readonly keepsItems?: boolean;
  /** What a trace shows of a fact whose fields are long, or change all the time. */
  summaryOf?(fact: Fact): object;
}

/** The facts of a contract, by type. */
export interface FactTable<F extends Fact = Fact> {
  readonly name: string;
  readonly facts: { readonly [Type in F['type']]: FactKind };
  /** Tells the compiler which facts belong here. This property never exists at run time. */
  readonly fact?: F;
}

/** A fact, or a function that returns its current value. */
export type Reportable<F extends Fact = Fact> = F | (() => F | undefined);

/** The type of a field: its name in TypeScript, and its validator. */
export type Field = readonly [type: string, shape: shape.Shape<unknown>];

export const string: Field = ['string', shape.text];
export const number: Field = ['number', shape.number];
export const count: Field = ['number', shape.count];
export const boolean: Field = ['boolean', shape.flag];
export const strings: Field = ['string[]', shape.list(shape.text)];
export const unknown: Field = ['unknown', shape.anything];

export const oneOf = (...values: string[]): Field => [
  values.map((value) => `'${value}'`).join(' | '),
  shape.oneOf(...values),
];

/** A field with other fields in it. A name that ends with `?` is optional. */
export function object(fields: Readonly<Record<string, Field>>): Field {
  const entries = Object.entries(fields);
  const shapes = entries.map(([name, [, fits]]) =>
    name.endsWith('?') ? [name.slice(0, -1), shape.optional(fits)] : [name, fits],
  );
  const text = entries.map(([name, [type]]) => `${name}: ${type}`).join(', ');
  const known = new Set(shapes.map(([name]) => name));
  const fits = shape.object(Object.fromEntries(shapes));
  // A misspelt optional field would silently weaken a check.
  const problemOf = (value: unknown) => {
    if (typeof value === 'object')
      for (const name in value) if (!known.has(name)) return `.${name} is not one of its fields`;
    return fits(value);
  };
  return [`{ ${text} }`, problemOf];
}

interface Description<F extends Fact> {
  readonly about: string;
  readonly fields: Readonly<Record<string, Field>>;
  /** The fields of an example, as code. */
  readonly example: string;
  readonly isState?: boolean;
  readonly keepsItems?: boolean;
  summaryOf?(fact: F): object;
}

export function factTable<F extends Fact>(
  name: string,
  exportName: string,
  descriptions: { readonly [Type in F['type']]: Description<Extract<F, { readonly type: Type }>> },
): FactTable<F> {
  const kinds = Object.entries<Description<never>>(descriptions).map(
    ([type, { fields, example, ...rest }]) => {
      const [signature, problemOf] = object({ type: oneOf(type), ...fields });
      const kind = { id: `${name}/${type}`, contract: name, exportName, type, signature, problemOf, ...rest };
      return [type, { ...kind, example: `{ type: '${type}', ${example} }` }];
    },
  );
  return { name, facts: Object.fromEntries(kinds) };
}
