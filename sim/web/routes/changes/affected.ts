/** Which requests a change of the code can affect. Wherever that is in doubt, all of them are. */
import { type AnyNode, getLineInfo } from 'acorn';
import { Resolver } from '../../../sandbox/modules/resolver.ts';
import { possibleCallers } from './callers.ts';
import {
  isFunction,
  isRoute,
  isShared,
  nameOf,
  nodesIn,
  type ProjectSettings,
  parseFile,
  requestsOf,
  type TracedFile,
  withTrace,
} from './code.ts';
import { differencesOf, type TreeDifference } from './differences.ts';
import type { CodeTrace } from './tracer.ts';

/** `everything` names the place that is to blame. `isUnreadable` says that the file could not be understood, changed or not. */
export type Affected =
  | { readonly requests: readonly string[] }
  | { readonly everything: { readonly file: string; readonly line?: number; readonly isUnreadable?: true } };

/**
 * The requests that have run a changed function, or that may call it on another occasion.
 * @param oldTexts the earlier text of each changed file, all of which are in the trace
 */
export function affectedBy(
  oldTexts: ReadonlyMap<string, string>,
  trace: CodeTrace,
  textOf: (file: string) => string,
  project: ProjectSettings = new Resolver(),
): Affected {
  const files = new Map<string, TracedFile>();
  for (const [file, functions] of Object.entries(trace.files)) {
    const source = parseFile(file, textOf(file), project);
    const traced = source && withTrace(source, functions);
    if (traced === undefined) return { everything: { file, isUnreadable: true } };
    files.set(file, traced);
  }
  const changed = new Set<AnyNode>();
  const requests: string[] = [];
  for (const [file, oldText] of oldTexts) {
    const [old, now] = [parseFile(file, oldText, project), files.get(file)!];
    if (old === undefined) return { everything: { file, isUnreadable: true } };
    const differences = differencesOf(old.tree, now.tree);
    for (const difference of differences) {
      if (isHarmless(difference, differences, old.tree, now.tree)) continue;
      const functions = changedFunctions(difference, now);
      if (functions === undefined)
        return { everything: { file, line: getLineInfo(now.code, difference.at).line } };
      for (const node of functions) changed.add(node);
    }
    // A closure that one request has created may be run by another.
    for (const node of [...changed].flatMap(nodesIn))
      requests.push(...requestsOf(now.functions.get(node) ?? { runs: [] }));
  }
  return { requests: [...new Set([...requests, ...possibleCallers(changed, [...files.values()], project)])] };
}

/** Undefined if the difference is in code that runs for no request in particular. */
function changedFunctions(
  { kind, node, around }: TreeDifference,
  { functions }: TracedFile,
): AnyNode[] | undefined {
  const hasRun = (each: AnyNode) => functions.get(each)!.runs.length > 0;
  const isForRequests = (each: AnyNode) => !isShared(functions.get(each)!);
  const inside = kind === 'removed' ? [] : nodesIn(node).filter(isFunction);
  if (!inside.every(isForRequests)) return undefined;
  // A function that has never run belongs to the one that creates it.
  const owner = around.find(hasRun);
  if (owner !== undefined && isForRequests(owner)) return around.filter(isForRequests);
  const added = kind === 'added' ? functionsAddedBy(node) : [];
  return added.length > 0 && added.every(hasRun) ? added : undefined;
}

/** The functions that a statement or a member of a class declares, or adds a route for. Empty if it does anything else. */
function functionsAddedBy(node: AnyNode): AnyNode[] {
  switch (node.type) {
    case 'FunctionDeclaration':
      return [node];
    case 'MethodDefinition':
      return node.computed ? [] : [node.value];
    case 'ExportNamedDeclaration':
      return node.declaration ? functionsAddedBy(node.declaration) : [];
    case 'VariableDeclaration': {
      const values = node.declarations.map(({ init }) => init);
      return values.every((value) => value && isFunction(value)) ? (values as AnyNode[]) : [];
    }
    case 'ExpressionStatement': {
      const { expression } = node;
      if (!isRoute(expression)) return [];
      // In `app.use(lock).post(…)`, the route is not all that is new.
      if (nodesIn(expression.callee).some(({ type }) => type === 'CallExpression')) return [];
      const all = nodesIn(expression).filter(isFunction);
      return all.filter((inner) => !all.some((outer) => outer.start < inner.start && inner.end <= outer.end));
    }
    default:
      return [];
  }
}

/** What esbuild and TypeScript turn decorators into: `__decorate([decorator], Class.prototype, 'method', …)`. */
const decoratorHelpers = new Set(['__decorateClass', '__decorate']);

/** Whether a difference only accompanies another one, which is judged by itself. */
function isHarmless(
  { kind, node }: TreeDifference,
  all: readonly TreeDifference[],
  old: AnyNode,
  now: AnyNode,
): boolean {
  if (node.type === 'ImportSpecifier') {
    // Code that has the name in both versions now means something else by it, such as a global.
    return !nodesIn(kind === 'added' ? old : now).some((other) => isVariable(other, node.local.name));
  }
  if (kind !== 'added' || node.type !== 'ExpressionStatement' || node.expression.type !== 'CallExpression')
    return false;
  const {
    callee,
    arguments: [, , method],
  } = node.expression;
  const isAddedMethod = (other: TreeDifference) =>
    other.kind === 'added' &&
    other.node.type === 'MethodDefinition' &&
    nameOf(other.node.key) === nameOf(method);
  return decoratorHelpers.has(nameOf(callee) ?? '') && all.some(isAddedMethod);
}

const isVariable = (node: AnyNode, name: string): boolean => node.type === 'Identifier' && node.name === name;
