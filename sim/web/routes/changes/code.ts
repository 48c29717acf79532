/** Reads the syntax tree of a program's file, and finds the traced functions in it. */

import { dirname } from 'node:path';
import type { AnyNode, CallExpression, Program } from 'acorn';
import { unlessFailed } from '../../../check/plain.ts';
import type { Resolver } from '../../../sandbox/modules/resolver.ts';
import { parsed } from '../../../sandbox/modules/syntax.ts';
import { needsCompiler, withoutTypes } from '../../../sandbox/modules/typescript.ts';
import type { Span, TracedFunction } from './tracer.ts';

/** What is needed of the project around a file. */
export type ProjectSettings = Pick<Resolver, 'resolve' | 'tsconfigAround'>;

export type FunctionNode = Extract<AnyNode, { params: unknown }>;

export interface ParsedFile {
  readonly file: string;
  /** The file as JavaScript, with the same lines as its source. */
  readonly code: string;
  readonly tree: Program;
}

export interface TracedFile extends ParsedFile {
  /** What the trace knows about each function. One that it does not list has no runs. */
  readonly functions: ReadonlyMap<AnyNode, Pick<TracedFunction, 'name' | 'runs'>>;
}

/** Undefined if the text cannot be parsed. */
export function parseFile(file: string, text: string, project: ProjectSettings): ParsedFile | undefined {
  const plain = text.startsWith('\uFEFF') ? text.slice(1) : text;
  return unlessFailed(() => {
    const code = needsCompiler(file)
      ? withoutTypes(plain, file, project.tsconfigAround(dirname(file))?.options ?? {})
      : plain;
    return { file, code, tree: parsed(code, file, 'either') };
  });
}

/**
 * Matches traced functions to the file's syntax tree. Undefined if a request ran a function that is not in the tree, since nothing could
 * then be said about that request.
 */
export function withTrace(source: ParsedFile, traced: readonly TracedFunction[]): TracedFile | undefined {
  const unmatched = new Set(traced);
  const functions = new Map<AnyNode, Pick<TracedFunction, 'name' | 'runs'>>();
  // Match by end position, since V8 starts a method at its name and acorn does not. If two ends coincide, as in `a => b => c`, take the
  // nearest start.
  const latestFirst = traced.toSorted((left, right) => right.from - left.from);
  for (const node of nodesIn(source.tree).filter(isFunction)) {
    const found = latestFirst.find(({ from, to }) => to === node.end && from <= node.start);
    if (found !== undefined) unmatched.delete(found);
    functions.set(node, found ?? { name: '', runs: [] });
  }
  // V8 also counts the top level of a file and the initializers of a class as functions, and the loader adds some without text.
  const isGenerated = ({ name, from, to }: TracedFunction) =>
    name.startsWith('<') || from === to || (from === 0 && to >= source.tree.end);
  const isLost = [...unmatched].some((each) => !isGenerated(each) && requestsOf(each).length > 0);
  return isLost ? undefined : { ...source, functions };
}

export const requestsOf = ({ runs }: Pick<TracedFunction, 'runs'>): string[] =>
  runs.flatMap(({ request }) => request ?? []);

/** Whether a function has run for no request in particular: during the start, the logins or a pause. */
export const isShared = ({ runs }: Pick<TracedFunction, 'runs'>): boolean =>
  runs.some(({ request }) => request === undefined);

export const liesIn = ({ start, end }: AnyNode, { from, to }: Span): boolean => from <= start && end <= to;

export const isFunction = (node: AnyNode): node is FunctionNode => 'params' in node;

/** Unlike acorn-walk, this includes the names of properties, imports and exports. */
export const childrenOf = (node: AnyNode): AnyNode[] =>
  Object.values(node)
    .flat()
    .filter((value) => typeof value?.type === 'string');

/** A node and all below it. */
export const nodesIn = (node: AnyNode): AnyNode[] => [node, ...childrenOf(node).flatMap(nodesIn)];

/** The value of a string without computed parts. */
export function stringOf(node: AnyNode | undefined): string | undefined {
  if (node?.type === 'TemplateLiteral' && node.expressions.length === 0)
    return node.quasis[0]!.value.cooked ?? undefined;
  return node?.type === 'Literal' && typeof node.value === 'string' ? node.value : undefined;
}

/** The name that an identifier or a string spells. */
export const nameOf = (node: AnyNode | undefined): string | undefined =>
  node?.type === 'Identifier' || node?.type === 'PrivateIdentifier' ? node.name : stringOf(node);

/** The name of a variable, or the last one in `object.property`. */
export const lastNameOf = (node: AnyNode): string | undefined =>
  nameOf(node.type === 'MemberExpression' ? node.property : node);

const routeMethods = new Set(['get', 'post', 'put', 'patch', 'delete', 'all']);

/** Whether a node is a call such as `app.post('/path', …)`. The path tells it from `cache.put('key', …)`. */
export function isRoute(node: AnyNode): node is CallExpression {
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return false;
  const [path] = node.arguments;
  const start = path?.type === 'TemplateLiteral' ? path.quasis[0]!.value.raw : stringOf(path);
  return routeMethods.has(nameOf(node.callee.property) ?? '') && start?.startsWith('/') === true;
}

/** What esbuild and TypeScript turn decorators into: `__decorate([decorator], Class.prototype, 'method', …)`. */
export const isDecoration = (node: AnyNode): boolean =>
  node.type === 'CallExpression' && ['__decorateClass', '__decorate'].includes(nameOf(node.callee) ?? '');
