/** Finds the responses that provide the ids which requests need: by links (OpenAPI 3.1 §4.8.20), and otherwise by their names. */
import { formatJsonPath } from '../../scenario/json-path.ts';
import { type ApiOperation, flattened, type Schema, stepsOf } from './document.ts';

/** Where a value can be captured. */
export interface CaptureSource {
  readonly operation: ApiOperation;
  readonly query: string;
}

/** A field of a kind of resource, both in lower case without separators: the `id` of a `pet`. */
export interface Field {
  readonly resource: string;
  readonly field: string;
}

const plain = (name: string): string => name.toLowerCase().replace(/[^a-z\d]/g, '');

const singular = (name: string): string =>
  plain(name)
    .replace(/ies$/, 'y')
    .replace(/(ss|x|ch|sh)es$/, '$1')
    .replace(/(?<!s)s$/, '');

/** The last fixed segment of a path. */
export const resourceOf = (path: string): string =>
  singular(path.split('/').findLast((part) => /^[^{]/.test(part)) ?? '');

/** Whether a field holds the id of another resource, as `petId` does. A document has no responses to observe, so only the name can tell. */
export const isForeignKey = (name: string): boolean => /[a-z\d](Id|ID|[_-]id)$/.test(name);

/** `petId` is the id of a pet. Other fields belong to the resource that they are part of. */
const fieldOf = (name: string, resource: string): Field =>
  isForeignKey(name)
    ? { resource: singular(name.slice(0, -2)), field: 'id' }
    : { resource, field: plain(name) };

/** What a parameter, or a field of the body, stands for. */
export const wantedBy = ({ path }: Pick<ApiOperation, 'path'>, name: string): Field =>
  fieldOf(name, resourceOf(path.split(`{${name}}`)[0]!));

/** Keys that only wrap the result. */
const isWrapper = (name: string): boolean => /^(data|items|results?|records|content|value)$/.test(name);

const depthMax = 4;

const fieldPath = (name: string): string => formatJsonPath([name]).slice(1);

/** The plain values in a response of this shape, each with the query that finds it. */
function fieldsIn(
  given: Schema,
  query: string,
  resource: string,
  depth = 0,
): (Field & { readonly query: string })[] {
  const { items, properties = {} } = flattened(given);
  if (depth >= depthMax) return [];
  if (items !== undefined) return fieldsIn(items, `${query}[*]`, resource, depth + 1);
  return Object.entries(properties).flatMap(([name, schema]) => {
    const part = flattened(schema);
    if (part.writeOnly) return [];
    const isLeaf = part.properties === undefined && part.items === undefined;
    if (isLeaf) return [{ ...fieldOf(name, resource), query: query + fieldPath(name) }];
    return fieldsIn(part, query + fieldPath(name), isWrapper(name) ? resource : singular(name), depth + 1);
  });
}

/** The operations that create such a value. If there are none, those that list the existing ones. */
export function sourcesByName(wanted: Field, operations: readonly ApiOperation[]): CaptureSource[] {
  const exact = sourcesOf(
    wanted,
    ({ resource, field }) => resource === wanted.resource && field === wanted.field,
    operations,
  );
  // The `username` of a profile is also that of an author. Ids mean nothing without their resource.
  return exact.length > 0 || wanted.field === 'id'
    ? exact
    : sourcesOf(wanted, ({ field }) => field === wanted.field, operations);
}

function sourcesOf(
  wanted: Field,
  isWanted: (field: Field) => boolean,
  operations: readonly ApiOperation[],
): CaptureSource[] {
  const needsIt = (operation: ApiOperation) =>
    operation.parameters.some(
      (parameter) => parameter.in === 'path' && isWanted(wantedBy(operation, parameter.name)),
    );
  const found = operations
    .filter((operation) => operation.result !== undefined && !needsIt(operation))
    .flatMap((operation) => {
      const ownResource = resourceOf(operation.path);
      const query = fieldsIn(operation.result!, '$', ownResource).find(isWanted)?.query;
      // An order repeats the id of its pet, but does not create one.
      const isEcho = Object.keys(flattened(operation.body?.schema ?? {}).properties ?? {}).some(
        (name) => isForeignKey(name) && isWanted(fieldOf(name, ownResource)),
      );
      return query === undefined || isEcho
        ? []
        : [{ operation, query, isOwn: ownResource === wanted.resource }];
    });
  const of = (method: string, isOwn: boolean) =>
    found.filter((candidate) => candidate.operation.method === method && candidate.isOwn === isOwn);
  return [of('POST', true), of('GET', true), of('POST', false)].find((some) => some.length > 0) ?? [];
}

/** The responses that link to a parameter of an operation. */
export function sourcesByLink(
  target: ApiOperation,
  parameter: string,
  operations: readonly ApiOperation[],
): CaptureSource[] {
  const reference = ['paths', target.path, target.method.toLowerCase()].join(' ');
  return operations.flatMap((operation) =>
    operation.links.flatMap(({ operationId, operationRef = '', parameters = {} }) => {
      if (operationId !== target.name && stepsOf(operationRef).join(' ') !== reference) return [];
      const [, expression] =
        Object.entries(parameters).find(
          ([name]) => name.replace(/^(path|query|header)\./, '') === parameter,
        ) ?? [];
      const [, pointer, header] = /^\$response\.(?:body#(.*)|header\.(.+))$/.exec(String(expression)) ?? [];
      if (header !== undefined) return [{ operation, query: `header ${header}` }];
      return pointer === undefined
        ? []
        : [
            {
              operation,
              query: formatJsonPath(
                stepsOf(pointer).map((step) => (/^\d+$/.test(step) ? Number(step) : step)),
              ),
            },
          ];
    }),
  );
}
