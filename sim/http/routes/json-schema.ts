/** The part of JSON Schema from which requests are made. */

/** A JSON Schema without references. It may contain itself. */
export interface Schema {
  readonly type?: string | readonly string[];
  readonly format?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly items?: Schema;
  readonly allOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly default?: unknown;
  readonly example?: unknown;
  readonly examples?: readonly unknown[];
  readonly readOnly?: boolean;
  readonly pattern?: string;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly minItems?: number;
  readonly minimum?: number;
  readonly exclusiveMinimum?: number | boolean;
}

/** Flattens a schema by merging in all parts of `allOf`, and the first alternative of `oneOf` or `anyOf` that is not null. */
export function flattened({ allOf = [], oneOf, anyOf, ...direct }: Schema): Schema {
  const chosen = (oneOf ?? anyOf ?? []).filter(({ type }) => type !== 'null').slice(0, 1);
  const parts = [...[...allOf, ...chosen].map(flattened), direct];
  const properties = parts.flatMap((part) => part.properties ?? []);
  return Object.assign(
    {},
    ...parts,
    properties.length > 0 && { properties: Object.assign({}, ...properties) },
    {
      required: parts.flatMap(({ required }) => (Array.isArray(required) ? required : [])),
    },
  );
}
