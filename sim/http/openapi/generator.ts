/** Writes the operations of an OpenAPI document as the `requests` and `variables` of a scenario. */
import type * as FastCheck from 'fast-check';
import type { DataMap, SourceData } from '../../scenario/notation/source.ts';
import { builtInVariables } from '../requests/plan.ts';
import { type ApiOperation, flattened, type Parameter, type Schema } from './document.ts';
import { poolOf } from './pools.ts';
import { type CaptureSource, isForeignKey, sourcesByLink, sourcesByName, wantedBy } from './sources.ts';

const depthMax = 5;

export class Generator {
  readonly requests: Record<string, DataMap> = {};
  readonly variables: Record<string, SourceData> = {};
  readonly #operations: readonly ApiOperation[];
  readonly #given: ReadonlySet<string>;
  readonly #fc: typeof FastCheck;
  /** By the name of the operation. */
  readonly #captures = new Map<string, Record<string, string>>();

  /** @param given the variables that the scenario has. They stand for the parameters and fields of the same name. */
  constructor(operations: readonly ApiOperation[], given: ReadonlySet<string>, fc: typeof FastCheck) {
    this.#operations = operations;
    this.#given = given;
    this.#fc = fc;
    for (const operation of operations) this.requests[operation.name] = this.#request(operation);
    for (const [name, capture] of this.#captures) this.requests[name]!.capture = capture;
  }

  #request(operation: ApiOperation): DataMap {
    const { method, base, path, parameters, body } = operation;
    const variableFor = (parameter: Parameter) => this.#parameter(operation, parameter);
    const needed = (place: string) =>
      parameters.filter((parameter) => parameter.in === place && parameter.required);
    const address = path.replace(/\{(.+?)\}/g, (_, name) =>
      variableFor(needed('path').find((parameter) => parameter.name === name) ?? { name, in: 'path' }),
    );
    const query = needed('query').map(
      (parameter) => `${encodeURIComponent(parameter.name)}=${variableFor(parameter)}`,
    );
    const key = parameters.find(
      (parameter) => parameter.in === 'header' && /^(x-)?idempotency-key$/i.test(parameter.name),
    );
    const headers = [
      // The scenario says how to log in.
      ...needed('header').flatMap((parameter) =>
        parameter === key || /^authorization$/i.test(parameter.name)
          ? []
          : [[parameter.name, variableFor(parameter)]],
      ),
      ...(key === undefined ? [] : [[key.name, '{uuid}']]),
    ];
    return {
      request: `${method} ${base}${address}${query.length === 0 ? '' : `?${query.join('&')}`}`,
      ...(headers.length > 0 && { headers: Object.fromEntries(headers) }),
      ...(body && { [body.key]: this.#value(operation, 'body', body.schema, 0) }),
      ...(key && { retries: 2 }),
    };
  }

  #parameter(operation: ApiOperation, parameter: Parameter): string {
    const { name, example, schema = parameter as Schema } = parameter;
    if (this.#given.has(name)) return `{${name}}`;
    const { resource, field } = wantedBy(operation, name);
    const linked = sourcesByLink(operation, name, this.#operations);
    const isReference = parameter.in === 'path' || isForeignKey(name);
    const sources =
      linked.length > 0 || !isReference ? linked : sourcesByName({ resource, field }, this.#operations);
    const variable = isReference ? `${resource}_${field}` : name;
    return this.#captured(variable, sources) ?? this.#pooled(variable, { example, ...flattened(schema) });
  }

  /** An object has its required fields, or all if it requires none. A list has as few elements as it may, and at least one. */
  #value(operation: ApiOperation, name: string, given: Schema, depth: number): SourceData {
    if (this.#given.has(name)) return `{${name}}`;
    const schema = flattened(given);
    const { items, properties, required = [], minItems = 1 } = schema;
    if (items !== undefined) {
      return Array.from({ length: depth < depthMax ? Math.max(1, minItems) : 0 }, () =>
        this.#value(operation, name, items, depth + 1),
      );
    }
    if (properties !== undefined || schema.type === 'object') {
      const isSent = ([key, { readOnly }]: [string, Schema]) =>
        !readOnly && (required.includes(key) || (required.length === 0 && key !== 'id'));
      const fields = depth < depthMax ? Object.entries(properties ?? {}).filter(isSent) : [];
      return Object.fromEntries(
        fields.map(([key, part]) => [key, this.#value(operation, key, part, depth + 1)]),
      );
    }
    if (!isForeignKey(name)) return this.#pooled(name, schema);
    const wanted = wantedBy(operation, name);
    const others = sourcesByName(wanted, this.#operations).filter((source) => source.operation !== operation);
    return this.#captured(`${wanted.resource}_id`, others) ?? this.#pooled(`${wanted.resource}_id`, schema);
  }

  #captured(variable: string, sources: readonly CaptureSource[]): string | undefined {
    if (this.#given.has(variable)) return `{${variable}}`;
    if (sources.length === 0) return undefined;
    const isFree = (name: string) =>
      !(name in this.variables) &&
      sources.every(
        ({ operation, query }) => (this.#captures.get(operation.name)?.[name] ?? query) === query,
      );
    const name = firstName(variable, isFree);
    for (const { operation, query } of sources) {
      this.#captures.set(operation.name, { ...this.#captures.get(operation.name), [name]: query });
    }
    return `{${name}}`;
  }

  /** Fields with the same name and schema share their values. */
  #pooled(variable: string, schema: Schema): string {
    const pool = poolOf(variable, schema, this.#fc) as SourceData[];
    const isCaptured = (name: string) => [...this.#captures.values()].some((capture) => name in capture);
    const name = firstName(
      variable,
      (candidate) =>
        !isCaptured(candidate) && JSON.stringify(this.variables[candidate] ?? pool) === JSON.stringify(pool),
    );
    this.variables[name] = pool;
    return `{${name}}`;
  }
}

/** The first of `name`, `name2`, `name3` … that is free. */
function firstName(wanted: string, isFree: (name: string) => boolean): string {
  const stem = wanted.replace(/[^\w-]/g, '_').replace(/^(?![a-z_])/i, '_');
  for (let number = 1; ; number += 1) {
    const name = number === 1 ? stem : `${stem}${number}`;
    if (!builtInVariables.includes(name) && isFree(name)) return name;
  }
}
