/** A route for each query and mutation that introspection shows (GraphQL specification, section 4). */

import { guesses, wordsOf } from '../guesses.ts';
import type { Schema } from './json-schema.ts';
import { bodyOf, mountPoints, type RouteReader } from './reader.ts';
import type { ApplicationRoute } from './route.ts';
import { objectSchema } from './schemas.ts';

interface TypeReference {
  readonly kind: string;
  readonly name: string;
  readonly ofType?: TypeReference | null;
}

interface Field {
  readonly name: string;
  readonly type: TypeReference;
  readonly args: readonly Field[];
  readonly defaultValue?: string | null;
}

interface NamedType extends TypeReference {
  readonly fields: readonly Field[] | null;
  readonly inputFields: readonly Field[] | null;
  readonly enumValues: readonly { readonly name: string }[] | null;
  readonly possibleTypes: readonly TypeReference[] | null;
}

const reference = `type { kind name ${'ofType { kind name '.repeat(5)}${'}'.repeat(6)}`;
const query = `query IntrospectionQuery { __schema { queryType { name } mutationType { name } types {
  kind name enumValues { name } possibleTypes { name } inputFields { name defaultValue ${reference} }
  fields { name ${reference} args { name defaultValue ${reference} } } } } }`;

export const graphql: RouteReader = {
  name: 'its GraphQL schema',
  async read(application) {
    const routes: ApplicationRoute[] = [];
    const seen = new Set<string>();
    for (const path of mountPoints(application, guesses.graphqlRoute, guesses.graphqlRoute.values)) {
      const schema = bodyOf(await application.ask('POST', path || '/', { query }))?.data?.__schema;
      // Some servers answer at every path.
      if (!schema || seen.has(JSON.stringify(schema))) continue;
      seen.add(JSON.stringify(schema));
      const types = new Types(schema.types);
      for (const kind of ['mutation', 'query'])
        for (const field of types.named(schema[`${kind}Type`] ?? {})?.fields ?? [])
          routes.push({ method: 'POST', path: path || '/', ...types.operation(kind, field) });
    }
    return routes;
  },
};

const isRequired = ({ type, defaultValue }: Field) => type.kind === 'NON_NULL' && !defaultValue;

const written = ({ kind, name, ofType }: TypeReference): string =>
  ofType ? (kind === 'LIST' ? `[${written(ofType)}]` : `${written(ofType)}!`) : name;

const scalars: readonly (readonly [RegExp, Schema])[] = [
  [/Int$|^Long$/, { type: 'integer' }],
  [/Float|Decimal|Money/, { type: 'number' }],
  [/^Boolean$/, { type: 'boolean' }],
  [/^Date$/, { type: 'string', format: 'date' }],
  [/DateTime|Timestamp/i, { type: 'string', format: 'date-time' }],
  [/Email/, { type: 'string', format: 'email' }],
  [/UUID/i, { type: 'string', format: 'uuid' }],
  [/JSON/i, { type: 'object' }],
  [/./, { type: 'string' }],
];

class Types {
  readonly #types: ReadonlyMap<string, NamedType>;
  readonly #inputs = new Map<string, Schema>();

  constructor(types: readonly NamedType[]) {
    this.#types = new Map(types.map((type) => [type.name, type]));
  }

  named({ name, ofType }: TypeReference): NamedType | undefined {
    return ofType ? this.named(ofType) : this.#types.get(name);
  }

  operation(kind: string, { name, type, args }: Field) {
    // The optional arguments of a query are mostly filters, which only make its document long.
    const used = args.filter(
      (argument) => kind === 'mutation' || isRequired(argument) || guesses.id.test(argument.name),
    );
    const list = (write: (argument: Field) => string) =>
      used.length === 0 ? '' : `(${used.map(write).join(', ')})`;
    const variables = list(
      (argument) =>
        `$${argument.name}: ${written(argument.type).replace(/!$/, isRequired(argument) ? '!' : '')}`,
    );
    const call = name + list((argument) => `${argument.name}: $${argument.name}`);
    const document = `${kind}${variables} { ${call}${this.#selection(type, 2)} }`;
    return { operation: name, body: this.#object(used), encoding: { kind: 'graphql', document } as const };
  }

  #object(fields: readonly Field[]): Schema {
    return objectSchema(fields.map((field) => [field.name, this.#schema(field.type), isRequired(field)]));
  }

  #schema({ kind, name, ofType }: TypeReference): Schema {
    if (ofType)
      return kind === 'LIST' ? { type: 'array', items: this.#schema(ofType) } : this.#schema(ofType);
    const { enumValues, inputFields } = this.#types.get(name) ?? {};
    if (enumValues) return { type: 'string', enum: enumValues.map((value) => value.name) };
    if (!inputFields) return scalars.find(([pattern]) => pattern.test(name))![1];
    if (!this.#inputs.has(name)) {
      // An input may contain itself.
      this.#inputs.set(name, {});
      Object.assign(this.#inputs.get(name)!, this.#object(inputFields));
    }
    return this.#inputs.get(name)!;
  }

  /** `taken` has the types of the fields that other members of a union select: fields of one name must have the same type. */
  #selection(reference: TypeReference, depth: number, taken = new Map<string, string>()): string {
    const { kind, fields, possibleTypes } = this.named(reference) ?? {};
    if (kind === 'UNION') {
      const members = possibleTypes!
        .slice(0, 4)
        .map((member) => `... on ${member.name}${this.#selection(member, depth, taken)}`);
      return ` { __typename ${members.join(' ')} }`;
    }
    if (!fields) return '';
    const usable = fields.filter(
      ({ name, type, args }) =>
        !args.some(isRequired) && (taken.get(name) ?? written(type)) === written(type),
    );
    const leaves = usable.filter(({ type }) => /SCALAR|ENUM/.test(this.named(type)?.kind ?? ''));
    // An object without an id is a payload or a page, which wraps what matters.
    const isWrapper = depth > 0 && !leaves.some(({ name }) => wordsOf(name) === 'id');
    const chosen = [leaves, isWrapper ? usable.filter((field) => !leaves.includes(field)) : []].flatMap(
      (group) => group.filter(({ name }, index) => index < 3 || guesses.essentialField.test(name)),
    );
    for (const { name, type } of chosen) taken.set(name, written(type));
    return ` { ${chosen.map(({ name, type }) => name + this.#selection(type, depth - 1)).join(' ') || '__typename'} }`;
  }
}
