/** Finds the fields that a route expects in its body: those that its code reads, and those of its validation schemas. */
import type { AnyNode, CallExpression } from 'acorn';
import { fullAncestor } from 'acorn-walk';
import { type Code, type Located, literalText, nameOf, type ParsedModule, propertyOf } from './code.ts';

/** The keys that lead to a field, from the outside in. `*` stands for the elements of a list. */
export type BodyPath = readonly string[];

/** Ends the path of an object that has more fields than the code shows. */
export const otherFields = '…';

/** The marks that end the paths of fields whose type is declared. */
export const typeMarks = { number: ':number', boolean: ':boolean', array: ':array' } as const;

/** The end of the path of a field with a type such as `Number` or `z.array`. Empty for all others. */
export const markOf = (type = ''): string[] =>
  Object.entries(typeMarks).flatMap(([name, mark]) =>
    type.toLowerCase().replace('integer', 'number') === name ? mark : [],
  );

/** The parts of the request that variables stand for. */
type Aliases = Map<string, BodyPath>;

/** Names and calls are followed this far. */
const depthMax = 4;
const requestNames = ['req', 'request'];

/** The fields of the body that the handlers use. The empty path is among them if they use the body at all. */
export function bodyFields(code: Code, handlers: readonly Located[]): BodyPath[] {
  const reader = new Reader(code);
  for (const handler of handlers) reader.readArgument(handler, 0);
  const isFilledIn = (path: BodyPath) => reader.filledIn.some((filled) => startsWith(path, filled));
  return reader.paths.filter((path) => path[0] === 'body' && !isFilledIn(path)).map((path) => path.slice(1));
}

class Reader {
  /** The paths that the code reads, starting from the request. */
  readonly paths: BodyPath[] = [];
  /** The fields that the code sets before it reads them, as in `user.id = uuid()`. */
  readonly filledIn: BodyPath[] = [];
  readonly #code: Code;

  constructor(code: Code) {
    this.#code = code;
  }

  /** Reads a handler or a schema, however it is named or wrapped. */
  readArgument(located: Located | undefined, depth: number): void {
    if (located === undefined || depth > depthMax) return;
    const { module, node } = located;
    if (node.type === 'Identifier' || node.type === 'MemberExpression')
      this.readArgument(this.#code.definitionOf(located), depth + 1);
    else this.#read(located, this.#requestIn(node), 0);
    for (const part of partsOf(node)) this.readArgument({ module, node: part }, depth + 1);
  }

  /** A handler may take its request apart: `({ body }, response) => …`. */
  #requestIn(node: AnyNode): Aliases {
    const aliases: Aliases = new Map();
    if ('params' in node && node.params[0]?.type === 'ObjectPattern') this.#bind(node.params[0], [], aliases);
    return aliases;
  }

  #read({ module, node: root }: Located, aliases: Aliases, depth: number): void {
    // Callbacks are visited before the calls that give their parameters a meaning.
    fullAncestor(root, (node) => this.#bindIn(node, aliases));
    fullAncestor(root, (node, _, ancestors) => {
      this.#bindIn(node, aliases);
      const parent = ancestors.at(-2);
      const isMethod = parent?.type === 'CallExpression' && parent.callee === node;
      const isTarget = parent?.type === 'AssignmentExpression' && parent.left === node;
      this.#noteFilledIn(node, aliases);
      const path = isMethod || isTarget ? undefined : (pathOf(node, aliases) ?? schemaPath(ancestors));
      if (path !== undefined) this.paths.push(path.at(-1) === 'length' ? path.slice(0, -1) : path);
      if (node.type === 'CallExpression' && depth < depthMax) this.#follow(module, node, aliases, depth);
    });
  }

  #noteFilledIn(node: AnyNode, aliases: Aliases): void {
    for (const field of fieldsSetBy(node, aliases)) {
      if (field !== undefined && field.length > 1 && !this.paths.some((path) => startsWith(path, field)))
        this.filledIn.push(field);
    }
  }

  #bindIn(node: AnyNode, aliases: Aliases): void {
    const elementOf = (list: AnyNode) => extended(pathOf(list, aliases), '*');
    if (node.type === 'VariableDeclarator' && node.init)
      this.#bind(node.id, pathOf(node.init, aliases), aliases);
    else if (node.type === 'ForOfStatement' && node.left.type === 'VariableDeclaration')
      this.#bind(node.left.declarations[0]!.id, elementOf(node.right), aliases);
    else if (node.type === 'CallExpression' && node.callee.type === 'MemberExpression') {
      const [callback] = node.arguments;
      if (/^(map|forEach)$/.test(nameOf(node.callee) ?? '') && callback && 'params' in callback)
        this.#bind(callback.params[0], elementOf(node.callee.object), aliases);
    }
  }

  #bind(pattern: AnyNode | undefined, path: BodyPath | undefined, aliases: Aliases): void {
    if (pattern === undefined || path === undefined) return;
    this.paths.push(path);
    if (pattern.type === 'Identifier') aliases.set(pattern.name, path);
    else if (pattern.type === 'AssignmentPattern') this.#bind(pattern.left, path, aliases);
    else if (pattern.type === 'ObjectPattern') {
      for (const property of pattern.properties)
        if (property.type === 'Property')
          this.#bind(property.value, extended(path, nameOf(property.key)), aliases);
    }
  }

  /** Reads the function or the schema to which a call gives a part of the request. */
  #follow(
    module: ParsedModule,
    { callee, arguments: values }: CallExpression,
    aliases: Aliases,
    depth: number,
  ): void {
    const field = /^(body|check)$/.test(nameOf(callee) ?? '') ? literalText(values[0]) : undefined;
    // As in express-validator.
    if (field !== undefined && callee.type === 'Identifier') this.paths.push(['body', ...field.split('.')]);
    const paths = values.map((value) => pathOf(value, aliases));
    if (paths.every((path) => path === undefined)) return;
    const isSchema = callee.type === 'MemberExpression' && isValidation(callee);
    const target = this.#code.definitionOf({ module, node: isSchema ? callee.object : callee });
    const known = this.paths.length;
    if (target !== undefined) {
      const inner: Aliases = new Map();
      const parameters = 'params' in target.node ? target.node.params : [];
      for (const [index, parameter] of parameters.entries()) this.#bind(parameter, paths[index], inner);
      this.#read(target, inner, depth + 1);
    }
    const isUnknownSchema = isSchema && nameOf(callee)!.startsWith('validate') && this.paths.length === known;
    if (isUnknownSchema && paths[0] !== undefined) this.paths.push([...paths[0], otherFields]);
  }
}

const extended = (path: BodyPath | undefined, key: string | undefined): BodyPath | undefined =>
  path === undefined || key === undefined ? undefined : [...path, key];

const startsWith = (path: BodyPath, start: BodyPath): boolean => start.every((key, at) => path[at] === key);

/** The fields that an expression sets, as in `user.id = …` or `{ ...user, id }`. */
function fieldsSetBy(node: AnyNode, aliases: Aliases): (BodyPath | undefined)[] {
  if (node.type === 'AssignmentExpression')
    return node.left.type === 'MemberExpression' ? [pathOf(node.left, aliases)] : [];
  if (node.type !== 'ObjectExpression') return [];
  return node.properties.map((property) =>
    property.type === 'Property' ? extended(pathOf(node, aliases), nameOf(property.key)) : undefined,
  );
}

const isValidation = (callee: AnyNode): boolean =>
  /^(parse|safeParse|validate)(Async)?$/.test(nameOf(callee) ?? '');

/** The handlers and schemas in a wrapper, in a list, or among options. */
function partsOf(node: AnyNode): AnyNode[] {
  if (node.type === 'ArrayExpression') return node.elements.filter((element) => element !== null);
  if (node.type === 'ObjectExpression')
    return node.properties.flatMap((property) =>
      property.type === 'Property' && /^(schema|body|handler)$/.test(nameOf(property.key) ?? '')
        ? property.value
        : [],
    );
  if (node.type !== 'CallExpression') return [];
  const { callee } = node;
  return callee.type === 'MemberExpression' && nameOf(callee) === 'bind' ? [callee.object] : node.arguments;
}

/** The part of the request that an expression is. */
function pathOf(node: AnyNode, aliases: Aliases): BodyPath | undefined {
  const name = nameOf(node) ?? '';
  switch (node.type) {
    case 'Identifier':
      return aliases.get(name) ?? (requestNames.includes(name) ? [] : undefined);
    case 'MemberExpression':
      return requestNames.includes(name) ? [] : extended(pathOf(node.object, aliases), nameOf(node));
    case 'AwaitExpression':
      return pathOf(node.argument, aliases);
    case 'ChainExpression':
      return pathOf(node.expression, aliases);
    case 'LogicalExpression':
      return pathOf(node.left, aliases);
    case 'ObjectExpression':
      return (
        node.properties
          .map((property) => property.type === 'SpreadElement' && pathOf(property.argument, aliases))
          .find(Boolean) || undefined
      );
    case 'CallExpression': {
      const [first] = node.arguments;
      if (pathOf(node.callee, aliases)?.join() === 'json') return ['body'];
      return first && /^parse(Async)?$/.test(nameOf(node.callee) ?? '') ? pathOf(first, aliases) : undefined;
    }
    default:
      return undefined;
  }
}

/** The field that a property describes in a schema of zod, Joi or yup, or in a JSON Schema. */
function schemaPath(ancestors: readonly AnyNode[]): BodyPath | undefined {
  const [owner, , node] = ancestors.slice(-3);
  if (node?.type !== 'Property') return undefined;
  const ownerName =
    owner?.type === 'CallExpression' ? nameOf(owner.callee) : owner?.type === 'Property' && nameOf(owner.key);
  if (!/^(object|keys|shape|properties)$/.test(ownerName || '')) return undefined;
  const keys = ancestors.flatMap((ancestor) =>
    ancestor.type === 'Property' ? (nameOf(ancestor.key) ?? []) : [],
  );
  if (keys.some((key) => /^(params|query(string)?|headers|response)$/.test(key))) return undefined;
  const type = typeOf(node.value);
  // A text may be called `body`, too.
  const start = (type === 'string' ? keys.slice(0, -1) : keys).indexOf('body') + 1;
  return ['body', ...keys.slice(start).filter((key) => key !== 'properties'), ...markOf(type)];
}

/** `number` for `z.number().min(1)` and for `{ type: 'number' }`; `array` for `z.number().array()`. */
function typeOf(schema: AnyNode): string | undefined {
  if (schema.type !== 'CallExpression' || schema.callee.type !== 'MemberExpression')
    return literalText(propertyOf(schema, 'type'));
  const [name, inner] = [nameOf(schema.callee), schema.callee.object];
  return name === 'array' || inner.type !== 'CallExpression' ? name : typeOf(inner);
}
