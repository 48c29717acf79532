/** Reads and validates an OpenAPI document (3.0, 3.1, or Swagger 2.0), as far as requests are generated from it. */
import { readFile } from 'node:fs/promises';
import type SwaggerParser from '@apidevtools/swagger-parser';
import { type Document, isNode, isPair, isScalar, LineCounter, parseDocument, visit } from 'yaml';
import { ModuleError, near } from '../../modules/module-error.ts';
import type { Problem } from '../../scenario/problem.ts';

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
  readonly writeOnly?: boolean;
  readonly pattern?: string;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly minItems?: number;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly exclusiveMinimum?: number | boolean;
  readonly exclusiveMaximum?: number | boolean;
  readonly multipleOf?: number;
}

export interface Parameter {
  readonly name: string;
  readonly in: string;
  readonly required?: boolean;
  readonly example?: unknown;
  /** In Swagger 2.0, most parameters are their own schema. */
  readonly schema?: Schema;
}

interface Link {
  readonly operationId?: string;
  readonly operationRef?: string;
  readonly parameters?: Readonly<Record<string, unknown>>;
}

type Content = Readonly<Record<string, { readonly schema?: Schema }>>;

interface WrittenOperation {
  readonly operationId?: string;
  readonly parameters?: readonly Parameter[];
  readonly requestBody?: { readonly content: Content; readonly required?: boolean };
  readonly responses?: Readonly<
    Record<
      string,
      {
        readonly content?: Content;
        readonly schema?: Schema;
        readonly links?: Readonly<Record<string, Link>>;
      }
    >
  >;
}

interface Api {
  readonly servers?: readonly { readonly url: string }[];
  readonly basePath?: string;
  readonly paths?: Readonly<
    Record<string, Readonly<Record<string, WrittenOperation>> & Pick<WrittenOperation, 'parameters'>>
  >;
}

export interface ApiOperation {
  /** Its `operationId`, or else its method and path. */
  readonly name: string;
  readonly method: string;
  readonly path: string;
  /** What precedes the path on the server: `/api/v1`. */
  readonly base: string;
  readonly parameters: readonly Parameter[];
  readonly body?: { readonly key: 'json' | 'form'; readonly schema: Schema };
  /** Of its first successful response. */
  readonly result?: Schema;
  readonly links: readonly Link[];
}

/**
 * The operations whose bodies are JSON or forms, if they need any.
 * @throws ModuleError with the line of the first mistake; the system's error if the file cannot be read
 */
export async function readOperations(file: string, parser: typeof SwaggerParser): Promise<ApiOperation[]> {
  const lines = new LineCounter();
  const document = parseDocument(await readFile(file, 'utf8'), { lineCounter: lines, prettyErrors: false });
  const rejected = (offset: number, code: 'syntax' | 'invalid-file', message: string) => {
    const { line, col: column } = lines.linePos(offset);
    return new ModuleError([{ file: near(file), line, column, code, message } satisfies Problem]);
  };
  const [syntax] = document.errors;
  if (syntax !== undefined) throw rejected(syntax.pos[0], 'syntax', syntax.message);
  const api = await parser.validate(file, { resolve: { http: false } }).catch((error) => {
    const { offset, message } = mistakeOf(error, document);
    throw rejected(offset, 'invalid-file', `invalid OpenAPI document: ${message}`);
  });
  return operationsOf(api as Api);
}

interface Detail {
  readonly instancePath: string;
  readonly keyword: string;
  readonly message: string;
  readonly params: {
    readonly missingProperty?: string;
    readonly additionalProperty?: string;
    readonly allowedValues?: readonly unknown[];
  };
}

/** The parser reports every variant of its schema that does not fit. The deepest one is what the author meant. */
function mistakeOf(error: Error & { readonly details?: readonly Detail[] }, document: Document) {
  const depth = ({ instancePath }: Detail) => instancePath.split('/').length;
  const [detail] = (error.details ?? [])
    .filter(
      ({ keyword, params }) =>
        !['oneOf', 'anyOf', 'if'].includes(keyword) && params.missingProperty !== '$ref',
    )
    .sort((left, right) => depth(right) - depth(left));
  if (detail === undefined) {
    const message = error.message.split('\n')[0]!;
    return { offset: brokenReference(document, error.message) ?? 0, message };
  }
  const { additionalProperty: key, allowedValues } = detail.params;
  const path = stepsOf(detail.instancePath);
  const what = key === undefined ? detail.message : `has an unknown key, "${key}"`;
  const allowed = allowedValues === undefined ? '' : `: ${allowedValues.join(', ')}`;
  const message = `${path.slice(-3).join('.') || 'it'} ${what}${allowed}`;
  return { offset: offsetOf(document, key === undefined ? path : [...path, key]), message };
}

/** Of a JSON Pointer (RFC 6901). */
export const stepsOf = (pointer: string): string[] =>
  pointer
    .split('/')
    .slice(1)
    .map((step) => decodeURIComponent(step).replaceAll('~1', '/').replaceAll('~0', '~'));

/** Follows a path through references, as far as this file has it. */
function offsetOf(document: Document, path: readonly string[]): number {
  let reached: unknown[] = [];
  // The status of a response is often written as a number.
  const keyFor = (step: string) => [step, Number(step)].find((key) => document.hasIn([...reached, key]));
  for (const step of path) {
    const target = document.getIn([...reached, '$ref']);
    if (keyFor(step) === undefined && typeof target === 'string' && target.startsWith('#'))
      reached = stepsOf(target);
    const key = keyFor(step);
    if (key === undefined) break;
    reached.push(key);
  }
  const node = document.getIn(reached, true);
  return (isNode(node) && node.range?.[0]) || 0;
}

/** The first reference that leads nowhere in this file, or to a file that the complaint names. */
function brokenReference(document: Document, complaint: string): number | undefined {
  let offset: number | undefined;
  visit(document, (_, node) => {
    if (!isPair(node) || String(node.key) !== '$ref' || !isScalar(node.value)) return undefined;
    const [file = '', pointer = ''] = String(node.value.value).split('#');
    const isBroken =
      file === '' ? !document.hasIn(stepsOf(pointer)) : complaint.includes(file.replace(/^[./]+/, ''));
    offset = isBroken ? node.value.range?.[0] : undefined;
    return isBroken ? visit.BREAK : undefined;
  });
  return offset;
}

const methods = ['get', 'post', 'put', 'patch', 'delete'];

export function operationsOf({ paths = {}, servers, basePath }: Api): ApiOperation[] {
  const base = (basePath ?? servers?.[0]?.url.replace(/^[^/]*\/\/[^/]*/, '') ?? '').replace(/\/$/, '');
  return Object.entries(paths).flatMap(([path, item]) =>
    methods.flatMap((verb): ApiOperation[] => {
      const { operationId, parameters: ownParameters = [], requestBody, responses } = item[verb] ?? {};
      const isOverridden = ({ name }: Parameter) => ownParameters.some((other) => other.name === name);
      const parameters = [
        ...(item.parameters ?? []).filter((shared) => !isOverridden(shared)),
        ...ownParameters,
      ];
      const json =
        schemaIn(requestBody?.content, /json/) ??
        parameters.find((parameter) => parameter.in === 'body')?.schema;
      const form = schemaIn(requestBody?.content, /x-www-form-urlencoded/);
      const body = json
        ? ({ key: 'json', schema: json } as const)
        : form && ({ key: 'form', schema: form } as const);
      if (item[verb] === undefined || (body === undefined && requestBody?.required)) return [];
      const [, response] = Object.entries(responses ?? {}).find(([status]) => status.startsWith('2')) ?? [];
      const result = schemaIn(response?.content, /json|\*/) ?? response?.schema;
      const method = verb.toUpperCase();
      const name = operationId ?? `${method} ${path}`;
      const links = Object.values(response?.links ?? {});
      return [
        {
          name,
          method,
          path,
          base,
          parameters,
          links,
          ...(body && verb !== 'get' && { body }),
          ...(result && { result }),
        },
      ];
    }),
  );
}

const schemaIn = (content: Content | undefined, type: RegExp): Schema | undefined =>
  Object.entries(content ?? {}).find(([name]) => type.test(name))?.[1].schema;

/** A schema as one alternative: all parts of `allOf`, and the first of `oneOf` or `anyOf` that is not null. */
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
